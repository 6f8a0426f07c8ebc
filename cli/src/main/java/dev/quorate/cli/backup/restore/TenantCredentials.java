package dev.quorate.cli.backup.restore;

import dev.quorate.admin.IssuedPasswords;
import dev.quorate.admin.TenantSpec;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Tenant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The mixin for {@code --tenant-credentials}. It has no default: keeping the credentials undoes the revocations since
 * the backup, and dropping them stops every application.
 */
public final class TenantCredentials {
    private static final String NAME = "--tenant-credentials";

    /** The operator's Job chooses with this, because its tools image may be one that lacks the option. */
    private static final String VARIABLE = "QUORATE_TENANT_CREDENTIALS";

    private static final int MAX_NAMED = 10;

    @Option(
            names = NAME,
            paramLabel = "CHOICE",
            description = "Required if the backup's tenants have credentials: keep, drop, or drop-issued for only the"
                    + " passwords that an operator has issued. Default: " + VARIABLE + ".")
    private @Nullable String choice;

    public boolean isGiven() {
        return choice != null;
    }

    /** Returns what becomes of each tenant, or null if the user has not chosen. */
    public @Nullable UnaryOperator<TenantSpec> chosen(Map<String, String> environment) throws IOException {
        String text = Objects.requireNonNullElse(choice, environment.getOrDefault(VARIABLE, ""));
        return switch (text) {
            case "" -> null;
            case "keep" -> tenant -> tenant;
            case "drop" -> TenantSpec::locked;
            case "drop-issued" -> issued(environment)::applyTo;
            default ->
                throw CliException.usage(
                        (isGiven() ? NAME : VARIABLE) + " is '" + text + "': expected keep, drop or drop-issued");
        };
    }

    private static IssuedPasswords issued(Map<String, String> environment) throws IOException {
        String file = environment.get(IssuedPasswords.VARIABLE);
        try {
            return file == null ? IssuedPasswords.NONE : IssuedPasswords.parse(Files.readString(Path.of(file)));
        } catch (IllegalArgumentException e) {
            throw CliException.usage(IssuedPasswords.VARIABLE + " is '" + file + "': " + e.getMessage());
        }
    }

    /** Returns the tenants whose credentials change, as they are afterward. It fails if a choice is needed and missing. */
    public static List<Tenant> changes(OfflineTree tree, @Nullable UnaryOperator<TenantSpec> chosen) {
        List<Tenant> open = tree.tenants().all().stream()
                .filter(tenant -> credentials(tenant).hasCredentials())
                .toList();
        if (open.isEmpty()) {
            return List.of();
        }
        if (chosen == null) {
            var named = open.stream().map(TenantCredentials::credentials).toList();
            throw new CliException(
                    ExitCode.CONFLICT,
                    "Nothing was restored. The backup has credentials of tenants, which would work again even if they"
                            + " were revoked since: " + TenantSpec.describeCredentials(named, MAX_NAMED)
                            + ". To accept that, add " + NAME + " keep. With " + NAME + " drop, the tenants are locked"
                            + " until 'quorate tenant' gives them credentials");
        }
        return open.stream()
                .map(tenant -> keepOnly(tenant, chosen.apply(credentials(tenant))))
                .filter(tenant -> !tenant.equals(tree.tenants().named(tenant.name())))
                .toList();
    }

    /** Returns a sentence for the credentials that {@link #changes} drops, and one for those that it keeps, if any. */
    public static List<String> describe(OfflineTree tree, List<Tenant> changes) {
        var changed = changes.stream().collect(Collectors.toMap(Tenant::name, TenantCredentials::credentials));
        var dropped = new ArrayList<TenantSpec>();
        var kept = new ArrayList<TenantSpec>();
        for (Tenant tenant : tree.tenants().all()) {
            TenantSpec before = credentials(tenant);
            TenantSpec after = changed.getOrDefault(tenant.name(), before);
            if (changed.containsKey(tenant.name())) {
                dropped.add(new TenantSpec(
                        before.name(),
                        before.path(),
                        without(before.identities(), after.identities()),
                        without(before.passwordHashes(), after.passwordHashes()),
                        before.limits()));
            }
            if (after.hasCredentials()) {
                kept.add(after);
            }
        }
        var sentences = new ArrayList<String>();
        if (!dropped.isEmpty()) {
            sentences.add("Dropped credentials of tenants: " + TenantSpec.describeCredentials(dropped, MAX_NAMED)
                    + ". Add the current ones with 'quorate tenant'");
        }
        if (!kept.isEmpty()) {
            sentences.add("Kept credentials of tenants: " + TenantSpec.describeCredentials(kept, MAX_NAMED)
                    + ". If one was revoked after the backup, revoke it again with 'quorate tenant'");
        }
        return sentences;
    }

    private static List<String> without(List<String> all, List<String> kept) {
        return all.stream().filter(each -> !kept.contains(each)).toList();
    }

    private static TenantSpec credentials(Tenant tenant) {
        List<String> identities =
                tenant.identities().stream().map(TenantCredentials::text).toList();
        return new TenantSpec(
                tenant.name(), tenant.path(), identities, tenant.passwordHashes(), TenantSpec.Limits.NONE);
    }

    private static Tenant keepOnly(Tenant tenant, TenantSpec kept) {
        List<AuthIdentity> identities = tenant.identities().stream()
                .filter(identity -> kept.identities().contains(text(identity)))
                .toList();
        return new Tenant(tenant.name(), tenant.path(), identities, kept.passwordHashes(), tenant.limits());
    }

    private static String text(AuthIdentity identity) {
        return identity.scheme() + ":" + identity.id();
    }
}
