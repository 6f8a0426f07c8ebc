package dev.quorate.admin;

import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The complete definition of a tenant. A member returns it as it was sent, so {@link #equals} shows whether a change is
 * needed. A tenant without identities and passwords is locked: only superusers can use its subtree.
 *
 * @param name also the user name of its passwords
 * @param path the root of its subtree, which never changes
 * @param identities proved by other means than its passwords: {@code sasl:USER}, {@code x509:SUBJECT} or
 *     {@code digest:USER:HASH}. One of them may be the mark of its {@link #owner}
 * @param passwordHashes the {@link #passwordHash} of each valid password. A hash suffices for a SASL login, so it is
 *     as secret as the password
 */
public record TenantSpec(
        String name,
        String path,

        @MayBeAbsent @JsonDeserialize(using = FieldFormats.StringsReader.class)
        List<String> identities,

        @MayBeAbsent @JsonDeserialize(using = FieldFormats.StringsReader.class)
        List<String> passwordHashes,

        @MayBeAbsent Limits limits) {

    private static final int MAX_IDENTITIES = 16;
    private static final String OWNER_PREFIX = "digest:quorate.dev/owner/";

    /** A SHA-1 hash of zeros, which no known password has. */
    private static final String NO_PASSWORD = ":AAAAAAAAAAAAAAAAAAAAAAAAAAA=";

    /** Replaces absent fields with their defaults. */
    public TenantSpec {
        identities = List.copyOf(Objects.requireNonNullElse(identities, List.of()));
        passwordHashes = List.copyOf(Objects.requireNonNullElse(passwordHashes, List.of()));
        limits = Objects.requireNonNullElse(limits, Limits.NONE);
    }

    /** Each limit is 0 for none. The first two apply to the subtree, and the others to each member. */
    public record Limits(
            @MayBeAbsent @JsonDeserialize(using = FieldFormats.NumberOrZeroReader.class)
            long znodes,

            @MayBeAbsent @JsonDeserialize(using = FieldFormats.NumberOrZeroReader.class)
            long bytes,

            @MayBeAbsent @JsonDeserialize(using = FieldFormats.NumberOrZeroReader.class)
            long connections,

            @MayBeAbsent @JsonDeserialize(using = FieldFormats.NumberOrZeroReader.class)
            long watches,

            @MayBeAbsent @JsonDeserialize(using = FieldFormats.NumberOrZeroReader.class)
            long requestsPerSecond) {
        public static final Limits NONE = new Limits(0, 0, 0, 0, 0);
    }

    /**
     * Returns what the ensemble stores of a password: the hexadecimal MD5 of {@code NAME:zk-sasl-md5:PASSWORD}, which
     * is the secret of DIGEST-MD5. It is not salted, so use long random passwords, in ASCII.
     */
    public static String passwordHash(String name, String password) {
        byte[] text = (name + ":zk-sasl-md5:" + password).getBytes(StandardCharsets.UTF_8);
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(text));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("The JDK does not provide MD5", e);
        }
    }

    /**
     * Returns the uid of the Kubernetes namespace that the data belongs to. The operator stores it as an identity that no
     * client can prove, because members of feature level 3 replicate and back up identities, and tenants cannot change them.
     */
    public Optional<String> owner() {
        return identities.stream()
                .filter(this::isOwnerMark)
                .map(mark -> mark.substring(ownerPrefix().length(), mark.length() - NO_PASSWORD.length()))
                .findFirst();
    }

    /** Returns the tenant with this {@link #owner}. One that already has the most identities stays without. */
    public TenantSpec withOwner(String uid) {
        List<String> credentials = credentialIdentities();
        if (owner().equals(Optional.of(uid)) || credentials.size() >= MAX_IDENTITIES) {
            return this;
        }
        List<String> marked = Stream.concat(credentials.stream(), Stream.of(ownerPrefix() + uid + NO_PASSWORD))
                .toList();
        return new TenantSpec(name, path, marked, passwordHashes, limits);
    }

    /** Returns the identities with which a client can log in. */
    public List<String> credentialIdentities() {
        return identities.stream().filter(identity -> !isOwnerMark(identity)).toList();
    }

    /** Returns the tenant without credentials. It keeps its {@link #owner}. */
    public TenantSpec locked() {
        return new TenantSpec(
                name, path, identities.stream().filter(this::isOwnerMark).toList(), List.of(), limits);
    }

    public TenantSpec withoutPasswords() {
        return new TenantSpec(name, path, identities, List.of(), limits);
    }

    public boolean hasCredentials() {
        return !equals(locked());
    }

    /** Names the first tenants with their credentials, and counts the others. The text has no hash. */
    public static String describeCredentials(List<TenantSpec> tenants, int maxNamed) {
        return tenants.stream()
                        .limit(maxNamed)
                        .map(TenantSpec::describeCredentials)
                        .collect(Collectors.joining(", "))
                + (tenants.size() > maxNamed ? " and " + (tenants.size() - maxNamed) + " more" : "");
    }

    private String describeCredentials() {
        int passwords = passwordHashes.size();
        return Stream.concat(
                        Stream.of(passwords + (passwords == 1 ? " password" : " passwords"))
                                .filter(text -> passwords > 0),
                        credentialIdentities().stream()
                                .map(identity -> identity.replaceFirst("^(digest:.*):[^:]*$", "$1")))
                .collect(Collectors.joining(", ", name + " (", ")"));
    }

    /** Contains the name, because two tenants cannot share an identity. */
    private String ownerPrefix() {
        return OWNER_PREFIX + name + "/";
    }

    private boolean isOwnerMark(String identity) {
        return identity.startsWith(ownerPrefix()) && identity.endsWith(NO_PASSWORD);
    }

    /** Leaves out the credentials. */
    @Override
    public String toString() {
        return "Tenant " + name + " at " + path;
    }
}
