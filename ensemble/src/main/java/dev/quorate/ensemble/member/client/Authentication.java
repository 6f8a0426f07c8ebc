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
 * Who a client says to be, in ZooKeeper's schemes: {@code digest} proves a name, {@code ip} is known anyway. Whatever a
 * client proves goes with each of its writes, to every member and its disk; so it may not prove much.
 */
final class Authentication {
    /** How many identities a client may have, its address included. */
    static final int MAX_IDENTITIES = 100;

    /** What the identities of a client may take. */
    static final int MAX_BYTES = 8 << 10;

    private static final int BYTES_PER_IDENTITY = 8;

    private final byte[] superDigest;

    /** @param superDigest {@code user:hash} of the superuser; empty for none */
    Authentication(String superDigest) {
        this.superDigest = superDigest.getBytes(StandardCharsets.UTF_8);
    }

    /**
     * The caller with what the proof shows added; null when the scheme is unknown, the proof is no proof, or the caller
     * would have more identities than one may.
     */
    @Nullable
    Caller authenticate(Caller caller, String scheme, @Nullable Bytes proof) {
        return switch (scheme) {
            case "ip" -> caller;
            // Too long a proof is not even hashed: that would take the loop's time.
            case "digest" -> proof == null || proof.length() > MAX_BYTES ? null : digest(caller, proof.toArray());
            default -> null;
        };
    }

    /** About what the identities add to each entry of the log that the caller asks for. */
    static int bytes(Caller caller) {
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
        add(identities, new AuthIdentity("digest", id));
        boolean isSuper = superDigest.length > 0
                && MessageDigest.isEqual(superDigest, id.getBytes(StandardCharsets.UTF_8));
        if (isSuper) {
            add(identities, AuthIdentity.SUPER);
        }
        if (identities.size() == caller.identities().size()) {
            return caller;
        }
        Caller more = new Caller(caller.sessionId(), List.copyOf(identities));
        return identities.size() > MAX_IDENTITIES || bytes(more) > MAX_BYTES ? null : more;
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

    /** ZooKeeper's digest scheme is SHA-1; the hash stands in ACLs that clients have written. */
    private static byte[] sha1(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-1").digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-1", e);
        }
    }
}
