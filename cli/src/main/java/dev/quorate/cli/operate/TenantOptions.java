package dev.quorate.cli.operate;

import dev.quorate.admin.TenantSpec;
import dev.quorate.cli.connect.SecretFiles;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import io.fabric8.kubernetes.api.model.Quantity;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options of {@code quorate tenant} that create a tenant or change its definition. */
final class TenantOptions {
    /** The stored hash is fast to compute and has no salt. */
    private static final int MIN_PASSWORD_CHARS = 16;

    @Option(names = "--path", paramLabel = "PATH", description = "Create the tenant with this subtree.")
    private @Nullable String path;

    @Option(names = "--adopt", description = "With --path, take over a subtree that exists.")
    private boolean adopt;

    @Option(
            names = "--add-password-file",
            paramLabel = "FILE",
            description =
                    "Add a password of 16 or more characters, for digest and SASL logins. The user is the tenant's name.")
    private @Nullable Path passwordFile;

    @Option(names = "--revoke-old-passwords", description = "Keep only the password that was added last.")
    private boolean revokeOldPasswords;

    @Option(
            names = "--add-identity",
            paramLabel = "IDENTITY",
            description = "Add sasl:USER, x509:SUBJECT or digest:USER:HASH. Repeatable.")
    private List<String> addedIdentities = new ArrayList<>();

    @Option(names = "--remove-identity", paramLabel = "IDENTITY", description = "Revoke an identity. Repeatable.")
    private List<String> removedIdentities = new ArrayList<>();

    @Option(names = "--lock", description = "Revoke all credentials. Only superusers can then use the subtree.")
    private boolean lock;

    @Option(
            names = "--max-znodes",
            paramLabel = "N",
            description = "Limit the znodes of the subtree. 0 removes any limit.")
    private @Nullable Long znodes;

    @Option(
            names = "--max-bytes",
            paramLabel = "N",
            converter = ByteCount.class,
            description = "Limit the size of the subtree, such as 65536 or 64Mi.")
    private @Nullable Long bytes;

    @Option(names = "--max-connections", paramLabel = "N", description = "Limit the connections to each member.")
    private @Nullable Long connections;

    @Option(names = "--max-watches", paramLabel = "N", description = "Limit the watches on each member.")
    private @Nullable Long watches;

    @Option(
            names = "--max-requests-per-second",
            paramLabel = "N",
            description = "Delay the requests above this rate on each member.")
    private @Nullable Long requestsPerSecond;

    /** Reads a number of bytes as Kubernetes writes it. */
    static final class ByteCount implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            try {
                long bytes = Quantity.getAmountInBytes(new Quantity(text)).longValueExact();
                if (bytes >= 0) {
                    return bytes;
                }
            } catch (IllegalArgumentException | ArithmeticException notASize) {
                // reported below, like a negative size
            }
            throw new TypeConversionException("'" + text + "' is not a size, such as 65536, 64Ki, 64Mi or 1Gi");
        }
    }

    boolean isGiven() {
        return adopt
                || revokeOldPasswords
                || lock
                || !addedIdentities.isEmpty()
                || !removedIdentities.isEmpty()
                || Stream.of(path, passwordFile, znodes, bytes, connections, watches, requestsPerSecond)
                        .anyMatch(Objects::nonNull);
    }

    boolean adopts() {
        return adopt;
    }

    /** @param current null if the tenant does not exist */
    TenantSpec applyTo(String name, @Nullable TenantSpec current) {
        if (lock && (passwordFile != null || !addedIdentities.isEmpty())) {
            throw CliException.usage("--lock cannot be combined with a new credential");
        }
        if (current == null) {
            if (path == null) {
                throw new CliException(ExitCode.NOT_FOUND, "There is no tenant " + name + ". Add --path to create it");
            }
            return applyTo(name, new TenantSpec(name, path, List.of(), List.of(), TenantSpec.Limits.NONE));
        }
        TenantSpec.Limits limits = current.limits();
        return new TenantSpec(
                name,
                Objects.requireNonNullElse(path, current.path()),
                lock ? current.locked().identities() : identities(current),
                lock ? List.of() : passwordHashes(current),
                new TenantSpec.Limits(
                        Objects.requireNonNullElse(znodes, limits.znodes()),
                        Objects.requireNonNullElse(bytes, limits.bytes()),
                        Objects.requireNonNullElse(connections, limits.connections()),
                        Objects.requireNonNullElse(watches, limits.watches()),
                        Objects.requireNonNullElse(requestsPerSecond, limits.requestsPerSecond())));
    }

    private List<String> identities(TenantSpec current) {
        var identities = new LinkedHashSet<>(current.identities());
        for (String removed : removedIdentities) {
            // A misspelled identity must not look revoked.
            if (!identities.removeIf(each ->
                    each.equals(removed) || TenantReport.withoutHash(each).equals(removed))) {
                throw new CliException(ExitCode.NOT_FOUND, "Tenant " + current.name() + " has no identity " + removed);
            }
        }
        identities.addAll(addedIdentities);
        return List.copyOf(identities);
    }

    private List<String> passwordHashes(TenantSpec current) {
        var hashes = new LinkedHashSet<>(current.passwordHashes());
        if (passwordFile != null) {
            String password =
                    SecretFiles.read("--add-password-file", passwordFile).strip();
            if (password.length() < MIN_PASSWORD_CHARS || !password.chars().allMatch(c -> c > ' ' && c <= '~')) {
                throw CliException.usage("The password in " + passwordFile + " must have at least " + MIN_PASSWORD_CHARS
                        + " ASCII characters and no white space. Create one with: head -c 24 /dev/urandom | base64");
            }
            hashes.addLast(TenantSpec.passwordHash(current.name(), password));
        }
        return revokeOldPasswords && !hashes.isEmpty() ? List.of(hashes.getLast()) : List.copyOf(hashes);
    }
}
