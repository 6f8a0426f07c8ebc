package dev.quorate.ensemble.member.client;

import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates clients with ZooKeeper's {@code digest} and {@code ip} schemes. A client's identities are copied into
 * each of its writes, on every member's disk, so their number and size are limited.
 */
final class Authentication {
    static final String DIGEST = "digest";

    /** The maximum number of identities of a client, including its address. */
    static final int MAX_IDENTITIES = 100;

    /** The maximum total size of a client's identities. */
    static final int MAX_BYTES = 8 << 10;

    private static final int BYTES_PER_IDENTITY = 8;

    private final byte[] superDigest;

    /** @param superDigest {@code user:hash} of the superuser, or empty if there is none */
    Authentication(String superDigest) {
        this.superDigest = superDigest.getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Returns the caller with the authenticated identity added. Returns null if the scheme is unknown, the credentials
     * are missing, or the identities would exceed a limit.
     */
    @Nullable
    Caller authenticate(Caller caller, String scheme, @Nullable Bytes credentials) {
        return switch (scheme) {
            case "ip" -> caller;
            // Oversized credentials are not hashed, because that would stall the loop.
            case DIGEST ->
                credentials == null || credentials.length() > MAX_BYTES ? null : digest(caller, credentials.toArray());
            default -> null;
        };
    }

    /** Returns the approximate size that the identities add to each of the caller's transactions. */
    static int identityBytes(Caller caller) {
        int bytes = 0;
        for (AuthIdentity identity : caller.identities()) {
            bytes += BYTES_PER_IDENTITY + identity.scheme().length()
                    + identity.id().getBytes(StandardCharsets.UTF_8).length;
        }
        return bytes;
    }

    private @Nullable Caller digest(Caller caller, byte[] userAndPassword) {
        String user = userOf(userAndPassword);
        String id = user + ":" + Base64.getEncoder().encodeToString(sha1(userAndPassword));
        List<AuthIdentity> identities = new ArrayList<>(caller.identities());
        add(identities, new AuthIdentity(DIGEST, id));
        boolean isSuper = superDigest.length > 0
                && MessageDigest.isEqual(superDigest, id.getBytes(StandardCharsets.UTF_8));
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

    /** ZooKeeper's digest scheme uses SHA-1, and existing ACLs contain these hashes. */
    private static byte[] sha1(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-1").digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("The JDK does not provide SHA-1", e);
        }
    }
}
