package dev.quorate.ensemble.admin;

import dev.quorate.admin.AdminJson;
import dev.quorate.admin.DeleteTenantRequest;
import dev.quorate.admin.MalformedBodyException;
import dev.quorate.admin.Routes;
import dev.quorate.admin.SetTenantRequest;
import dev.quorate.admin.TenantSpec;
import dev.quorate.admin.TenantsResponse;
import dev.quorate.ensemble.member.client.TenantStatus;
import dev.quorate.ensemble.tree.TenantDefinitions;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.ensemble.tree.model.Tenants;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/** Handles the routes below {@code POST /v1/tenants}. Any member in sync accepts them, because changes are replicated. */
public final class TenantCommands {
    /** The sizes of MD5, SHA-1, SHA-2 and SHA-3 hashes. */
    private static final Set<Integer> HASH_BYTES = Set.of(16, 20, 28, 32, 48, 64);

    private enum Refusal {
        LEVEL_TOO_LOW,
        SKIP_ACL
    }

    private final MembershipCommands.CommandSubmitter submitter;
    private final Supplier<Tenants> definitions;
    private final Supplier<List<TenantStatus>> states;
    private final boolean skipsAcl;

    /** All three functions are called on the loop. */
    public TenantCommands(
            MembershipCommands.CommandSubmitter submitter,
            Supplier<Tenants> definitions,
            Supplier<List<TenantStatus>> states,
            boolean skipsAcl) {
        this.submitter = submitter;
        this.definitions = definitions;
        this.states = states;
        this.skipsAcl = skipsAcl;
    }

    /** Ignores the body. */
    public AdminCommands.Action list(String body) {
        return view -> (view.isServing() ? listing(name -> true) : MembershipCommands.notServing(view)).completed();
    }

    /** Parses a {@link SetTenantRequest}. */
    public AdminCommands.Action set(String body) {
        try {
            SetTenantRequest request = AdminJson.readRequest(body, SetTenantRequest.class);
            Tenant tenant = toTenant(request.tenant());
            var command = new Command.SetTenant(tenant, request.adopt(), version(request.fromVersion()));
            return view -> skipsAcl ? refuseSkipAcl().completed() : submit(view, tenant.name(), command);
        } catch (MalformedBodyException e) {
            return view -> CommandResult.badArguments(e.getMessage()).completed();
        }
    }

    /** Parses a {@link DeleteTenantRequest}. */
    public AdminCommands.Action delete(String body) {
        try {
            DeleteTenantRequest request = AdminJson.readRequest(body, DeleteTenantRequest.class);
            var command =
                    new Command.DeleteTenant(request.name(), request.deleteData(), version(request.fromVersion()));
            return view -> submit(view, request.name(), command);
        } catch (MalformedBodyException e) {
            return view -> CommandResult.badArguments(e.getMessage()).completed();
        }
    }

    /** Returns the tenant that a request to this route changes. It is empty for other routes and malformed bodies. */
    public static String tenantNamedBy(String route, String body) {
        try {
            return switch (route) {
                case Routes.SET_TENANT ->
                    AdminJson.readRequest(body, SetTenantRequest.class).tenant().name();
                case Routes.DELETE_TENANT ->
                    AdminJson.readRequest(body, DeleteTenantRequest.class).name();
                default -> "";
            };
        } catch (MalformedBodyException e) {
            return "";
        }
    }

    private static long version(@Nullable Long fromVersion) {
        return fromVersion == null ? Command.ANY_VERSION : fromVersion;
    }

    private static CommandResult refuseSkipAcl() {
        return CommandResult.error(
                409,
                Refusal.SKIP_ACL,
                "This member sets skipACL, which lets every client use all data: restart all members without it");
    }

    private CompletionStage<CommandResult> submit(MemberView view, String name, Command change) {
        if (!view.isServing()) {
            return MembershipCommands.notServing(view).completed();
        }
        int level = view.status().membership().level();
        if (level < change.requiredLevel()) {
            return CommandResult.error(
                            409,
                            Refusal.LEVEL_TOO_LOW,
                            "Tenants need feature level " + change.requiredLevel() + ", and this ensemble is at "
                                    + level + ": 'quorate status' says why")
                    .completed();
        }
        var result = new CompletableFuture<CommandResult>();
        submitter.submit(change, (zxid, outcome) -> result.complete(toResult(name, outcome)));
        return result;
    }

    private CommandResult toResult(String name, Outcome outcome) {
        if (outcome instanceof Outcome.TenantRefused refused) {
            return CommandResult.error(409, refused.reason(), refused.message());
        }
        return outcome instanceof Outcome.TenantChanged
                ? listing(name::equals)
                : CommandResult.error(500, "The change failed: see this member's log");
    }

    private CommandResult listing(Predicate<String> isListed) {
        List<TenantsResponse.Tenant> listed = states.get().stream()
                .filter(state -> isListed.test(state.tenant().name()))
                .map(state -> new TenantsResponse.Tenant(
                        toSpec(state.tenant()),
                        state.usage().znodes(),
                        state.usage().bytes(),
                        state.connections(),
                        state.usage().watches(),
                        state.passwordConnections()))
                .toList();
        return new CommandResult(200, new TenantsResponse(definitions.get().version(), listed));
    }

    private static Tenant toTenant(TenantSpec spec) {
        TenantSpec.Limits limits = spec.limits();
        var tenant = new Tenant(
                spec.name(),
                spec.path(),
                spec.identities().stream().map(TenantCommands::toIdentity).toList(),
                spec.passwordHashes(),
                new Tenant.Limits(
                        limits.znodes(),
                        limits.bytes(),
                        limits.connections(),
                        limits.watches(),
                        limits.requestsPerSecond()));
        String problem = TenantDefinitions.problem(tenant);
        if (problem != null) {
            throw new MalformedBodyException(problem);
        }
        for (AuthIdentity identity : tenant.identities()) {
            if (identity.scheme().equals(AuthIdentity.X509)) {
                requireCanonicalSubject(identity.id());
            } else if (identity.scheme().equals("digest") && !endsWithHash(identity.id())) {
                throw new MalformedBodyException(
                        "A digest identity needs the hash from the application's ACLs, not the password: "
                                + "digest:USER:base64(sha1(USER:PASSWORD))");
            }
        }
        return tenant;
    }

    private static AuthIdentity toIdentity(String text) {
        int colon = text.indexOf(':');
        return new AuthIdentity(text.substring(0, Math.max(0, colon)), text.substring(colon + 1));
    }

    /** A password in place of the hash would match no login, and be stored in clear text. */
    private static boolean endsWithHash(String digestId) {
        String hash = digestId.substring(digestId.indexOf(':') + 1);
        return hash.matches("([A-Za-z0-9+/]{4})*[A-Za-z0-9+/]{2}([A-Za-z0-9+/]{2}|[A-Za-z0-9+/]=|==)")
                && HASH_BYTES.contains(Base64.getDecoder().decode(hash).length);
    }

    /** A subject is compared as text, so another spelling would match no certificate. */
    private static void requireCanonicalSubject(String subject) {
        String canonical;
        try {
            canonical = new X500Principal(subject).getName();
        } catch (IllegalArgumentException e) {
            throw new MalformedBodyException(
                    subject + " is not the subject of a certificate, such as CN=kafka,O=example", e);
        }
        if (!canonical.equals(subject)) {
            throw new MalformedBodyException("Write the identity x509:" + subject + " as x509:" + canonical);
        }
    }

    private static TenantSpec toSpec(Tenant tenant) {
        Tenant.Limits limits = tenant.limits();
        return new TenantSpec(
                tenant.name(),
                tenant.path(),
                tenant.identities().stream()
                        .map(identity -> identity.scheme() + ":" + identity.id())
                        .toList(),
                tenant.passwordHashes(),
                new TenantSpec.Limits(
                        limits.znodes(),
                        limits.bytes(),
                        limits.connections(),
                        limits.watches(),
                        limits.requestsPerSecond()));
    }
}
