package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Bytes;

/**
 * Computes the password that Apache ZooKeeper gives a session, so that sessions survive a migration. In every release
 * it is the first 16 bytes of a {@code java.util.Random} that is seeded with the session id. Anyone who knows the id
 * can compute it.
 */
public final class ZooKeeperPassword {
    private static final long SEED = 0xB3415C00L;
    private static final int BYTES = 16;

    // The linear congruential generator that the Java specification prescribes.
    private static final long MULTIPLIER = 0x5DEECE66DL;
    private static final long INCREMENT = 0xB;
    private static final long MASK = (1L << 48) - 1;

    private ZooKeeperPassword() {}

    public static Bytes of(long sessionId) {
        byte[] password = new byte[BYTES];
        long state = (sessionId ^ SEED ^ MULTIPLIER) & MASK;
        for (int at = 0; at < BYTES; at += Integer.BYTES) {
            state = (state * MULTIPLIER + INCREMENT) & MASK;
            for (int i = 0; i < Integer.BYTES; i++) {
                password[at + i] = (byte) (state >>> (16 + 8 * i));
            }
        }
        return new Bytes(password);
    }
}
