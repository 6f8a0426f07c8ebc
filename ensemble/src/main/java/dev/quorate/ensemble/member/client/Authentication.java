package dev.quorate.ensemble.member.client;

import dev.quorate.admin.TenantSpec;
import dev.quorate.ensemble.member.port.ClientConnection;
import dev.quorate.ensemble.member.port.FileLogin;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.port.Password;
import dev.quorate.ensemble.metrics.SessionMetrics;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.ensemble.tree.model.Tenants;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Derives a client's identities from its connection, its auth requests and its SASL user. They are copied into each of
 * its writes, on every member's disk, so their number and size are limited.
 */
final class Authentication {
    static final String DIGEST = "digest";
    static final String SASL = AuthIdentity.SASL;
    private static final String ENSEMBLE = "ensemble";

    /** The maximum number of identities of a client, including its address. */
    static final int MAX_IDENTITIES = 100;

    /** The maximum total size of a client's identities. */
    static final int MAX_BYTES = 8 << 10;

    private static final int BYTES_PER_IDENTITY = 8;

    private final byte[] superDigest;
    private final boolean digestEnabled;
    private final MessageDigest hash;
    private final Set<String> ensembleNames;
    private final boolean skipAcl;
    private final Supplier<@Nullable Password> superPassword;
    private final String x509Superuser;
    private final String saslAlias;

    /** A client needs an identity in one of these schemes. Empty if authentication is optional. */
    private final Set<String> requiredSchemes;

    Authentication(MemberSettings settings) {
        superDigest = settings.superDigest().getBytes(StandardCharsets.UTF_8);
        digestEnabled = settings.get(Settings.DIGEST_ENABLED);
        hash = messageDigest(settings.get(Settings.DIGEST_ALGORITHM));
        ensembleNames = settings.get(Settings.ENSEMBLE_AUTH_NAMES);
        skipAcl = settings.get(Settings.SKIP_ACL);
        superPassword = settings.security().superPassword();
        x509Superuser = settings.get(Settings.X509_SUPER_USER);
        saslAlias = settings.get(Settings.SASL_ALIAS);
        if (settings.get(Settings.REQUIRE_SASL)) {
            requiredSchemes = Set.of(SASL);
        } else {
            requiredSchemes = settings.get(Settings.ENFORCE_AUTH) ? settings.get(Settings.ENFORCED_SCHEMES) : Set.of();
        }
    }

    /**
     * Returns the caller of a new connection. With {@code skipACL} it is a superuser. That identity travels in each
     * write, so members with another setting or an older build reach the same outcome.
     */
    Caller newCaller(ClientConnection connection) {
        AuthIdentity address = new AuthIdentity("ip", connection.remoteAddress());
        Caller caller = new Caller(0, skipAcl ? List.of(address, AuthIdentity.SUPER) : List.of(address));
        if (connection.certificateChain().isEmpty()) {
            return caller;
        }
        String subject = connection
                .certificateChain()
                .getFirst()
                .getSubjectX500Principal()
                .getName();
        boolean isSuper = !subject.isEmpty() && subject.equals(x509Superuser);
        return Objects.requireNonNullElse(
                extend(caller, new AuthIdentity(AuthIdentity.X509, subject), isSuper), caller);
    }

    Set<String> requiredSchemes() {
        return requiredSchemes;
    }

    /** Returns whether the caller may send requests other than those that authenticate it. */
    boolean meetsRequirement(Caller caller) {
        if (requiredSchemes.isEmpty()) {
            return true;
        }
        for (int i = 0; i < caller.identities().size(); i++) {
            if (requiredSchemes.contains(caller.identities().get(i).scheme())) {
                return true;
            }
        }
        return false;
    }

    /** Returns the caller with a user added that SASL has proved, or null if the identities would exceed a limit. */
    @Nullable
    Caller withSaslUser(Caller caller, String user, boolean isSuper) {
        Caller extended = extend(caller, new AuthIdentity(SASL, user), isSuper);
        return extended == null || saslAlias.isEmpty()
                ? extended
                : extend(extended, new AuthIdentity(AuthIdentity.SASL_ALIAS, saslAlias), false);
    }

    /**
     * Adds what a tenant's password proves, whichever scheme carried it. Returns null if the identities would exceed a
     * limit.
     */
    static @Nullable Caller withTenantLogin(Caller caller, Tenant tenant, String passwordHash) {
        Caller extended = extend(caller, new AuthIdentity(SASL, tenant.name()), false);
        return extended == null ? null : extend(extended, tenant.login(passwordHash), false);
    }

    /** Returns the tenant with passwords that an auth request names as its user, or null. */
    static @Nullable Tenant tenantNamedBy(Request.Auth auth, Tenants tenants) {
        Tenant tenant = tenants.hasPasswords() && auth.scheme().equals(DIGEST) && auth.credentials() != null
                ? tenants.named(userOf(auth.credentials().toArray()))
                : null;
        return tenant == null || tenant.passwordHashes().isEmpty() ? null : tenant;
    }

    /** Returns the hash of the password in a request that names this tenant, or null if it is not one of its own. */
    static @Nullable String provedPasswordHash(Request.Auth auth, Tenant tenant) {
        String credentials = Objects.requireNonNull(auth.credentials()).text();
        String hash = TenantSpec.passwordHash(tenant.name(), credentials.substring(credentials.indexOf(':') + 1));
        byte[] given = hash.getBytes(StandardCharsets.UTF_8);
        boolean known = tenant.passwordHashes().stream()
                .anyMatch(each -> MessageDigest.isEqual(each.getBytes(StandardCharsets.UTF_8), given));
        return known ? hash : null;
    }

    /** Counts a request of the {@code ensemble} scheme by its result, and ignores other schemes. */
    void countEnsembleRequest(String scheme, @Nullable Bytes name, SessionMetrics metrics) {
        if (!scheme.equals(ENSEMBLE)) {
            return;
        }
        if (name == null || name.length() == 0 || ensembleNames.isEmpty()) {
            metrics.ensembleAuthSkips.increment();
        } else if (namesAnotherEnsemble(scheme, name)) {
            metrics.ensembleAuthFailures.increment();
        } else {
            metrics.ensembleAuthSuccesses.increment();
        }
    }

    /** Returns true if the request names an ensemble and this member is configured with other names only. */
    boolean namesAnotherEnsemble(String scheme, @Nullable Bytes name) {
        return scheme.equals(ENSEMBLE)
                && name != null
                && name.length() > 0
                && !ensembleNames.isEmpty()
                && (name.length() > MAX_BYTES || !ensembleNames.contains(name.text()));
    }

    /**
     * Returns the caller with the authenticated identity added. Returns null if the scheme is unknown or disabled,
     * the credentials are missing, or the identities would exceed a limit.
     */
    @Nullable
    Caller authenticate(Caller caller, String scheme, @Nullable Bytes credentials, boolean hasSuperPassword) {
        return switch (scheme) {
            case "ip", ENSEMBLE -> caller;
            // The TLS handshake has already added this identity.
            case AuthIdentity.X509 ->
                caller.identities().stream().anyMatch(known -> known.scheme().equals(scheme)) ? caller : null;
            // Oversized credentials are not hashed, because that would stall the loop.
            case DIGEST ->
                !digestEnabled || credentials == null || credentials.length() > MAX_BYTES
                        ? null
                        : digest(caller, credentials.toArray(), hasSuperPassword);
            default -> null;
        };
    }

    /** Returns the login of the superuser's password file, or null unless an auth request has that password. */
    @Nullable
    FileLogin superLogin(Request.Auth auth) {
        Password password = superPassword.get();
        if (password == null
                || !auth.scheme().equals(DIGEST)
                || auth.credentials() == null
                || auth.credentials().length() > MAX_BYTES) {
            return null;
        }
        byte[] expected = (AuthIdentity.SUPER_USER + ":" + password.text()).getBytes(StandardCharsets.UTF_8);
        return MessageDigest.isEqual(auth.credentials().toArray(), expected) ? password.login() : null;
    }

    /** Returns the approximate size that the identities add to each of the caller's transactions. */
    static int identityBytes(Caller caller) {
        int bytes = 0;
        for (AuthIdentity identity : caller.identities()) {
            bytes += BYTES_PER_IDENTITY
                    + identity.scheme().length()
                    + identity.id().getBytes(StandardCharsets.UTF_8).length;
        }
        return bytes;
    }

    private @Nullable Caller digest(Caller caller, byte[] userAndPassword, boolean hasSuperPassword) {
        String user = userOf(userAndPassword);
        String id = user + ":" + Base64.getEncoder().encodeToString(hash.digest(userAndPassword));
        boolean hasSuperDigest =
                superDigest.length > 0 && MessageDigest.isEqual(superDigest, id.getBytes(StandardCharsets.UTF_8));
        return extend(caller, new AuthIdentity(DIGEST, id), hasSuperDigest || hasSuperPassword);
    }

    /** Returns null if the identities would exceed a limit. */
    private static @Nullable Caller extend(Caller caller, AuthIdentity identity, boolean isSuper) {
        List<AuthIdentity> identities = new ArrayList<>(caller.identities());
        add(identities, identity);
        if (isSuper) {
            add(identities, AuthIdentity.SUPER);
        }
        if (identities.size() == caller.identities().size()) {
            return caller;
        }
        Caller extended = new Caller(caller.sessionId(), List.copyOf(identities));
        return identities.size() > MAX_IDENTITIES || identityBytes(extended) > MAX_BYTES ? null : extended;
    }

    private static void add(List<AuthIdentity> identities, AuthIdentity identity) {
        if (!identities.contains(identity)) {
            identities.add(identity);
        }
    }

    private static String userOf(byte[] userAndPassword) {
        String text = new String(userAndPassword, StandardCharsets.UTF_8);
        int colon = text.indexOf(':');
        return colon < 0 ? text : text.substring(0, colon);
    }

    private static MessageDigest messageDigest(String algorithm) {
        try {
            return MessageDigest.getInstance(algorithm);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("The JDK does not provide " + algorithm, e);
        }
    }
}
