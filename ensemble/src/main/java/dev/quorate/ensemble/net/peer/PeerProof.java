package dev.quorate.ensemble.net.peer;

import dev.quorate.admin.PeerKeyId;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Computes the proof that a member has the shared key.
 *
 * <p>The proof is an HMAC-SHA-256 over the prover's role (dialer or acceptor), its rollback evidence and both hellos.
 * The hellos contain both ids and both nonces, so a proof is valid for one connection and one direction only.
 *
 * <p>During a rotation a member has two keys. It proves with the first, and accepts a proof with either.
 */
final class PeerProof {
    static final int BYTES = 32;

    private static final String ALGORITHM = "HmacSHA256";

    private final List<byte[]> keys;

    PeerProof(List<byte[]> keys) {
        this.keys = keys;
    }

    /**
     * @param dialer whether the prover opened the connection
     * @param evidence the prover's evidence that the verifier's disk was rolled back; usually empty
     */
    byte[] compute(boolean dialer, byte[] evidence, byte[] proverHello, byte[] verifierHello) {
        return compute(keys.getFirst(), dialer, evidence, proverHello, verifierHello);
    }

    /** Compares in constant time. The other parameters are those of {@link #compute}. */
    boolean accepts(byte[] given, boolean dialer, byte[] evidence, byte[] proverHello, byte[] verifierHello) {
        return keys.stream()
                .anyMatch(key ->
                        MessageDigest.isEqual(compute(key, dialer, evidence, proverHello, verifierHello), given));
    }

    List<String> keyIds() {
        return keys.stream().map(PeerKeyId::of).toList();
    }

    private static byte[] compute(
            byte[] key, boolean dialer, byte[] evidence, byte[] proverHello, byte[] verifierHello) {
        try {
            var mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(key, ALGORITHM));
            mac.update((byte) (dialer ? 1 : 2));
            mac.update(lengthOf(evidence));
            mac.update(evidence);
            mac.update(lengthOf(proverHello));
            mac.update(proverHello);
            mac.update(verifierHello);
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The JDK does not provide " + ALGORITHM, e);
        }
    }

    private static byte[] lengthOf(byte[] bytes) {
        return new byte[] {(byte) (bytes.length >>> 8), (byte) bytes.length};
    }
}
