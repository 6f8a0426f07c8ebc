package dev.quorate.admin;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * Computes the fingerprint of a peer key, the shared secret with which members authenticate each other.
 * {@link MemberStatus#peerKeyIds} reports these fingerprints.
 */
public final class PeerKeyId {
    private static final int BYTES = 4;

    private PeerKeyId() {}

    /**
     * Returns the start of the key's SHA-256 hash, in hexadecimal.
     *
     * @param key the content of the key file without the white space around it
     */
    public static String of(byte[] key) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(key), 0, BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("The JDK does not provide SHA-256", e);
        }
    }
}
