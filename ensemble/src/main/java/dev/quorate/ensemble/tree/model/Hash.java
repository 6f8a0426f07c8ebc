package dev.quorate.ensemble.tree.model;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The hash functions for the tree's digest and name index. They are platform-independent. The digest is stored in
 * snapshots, so they must not change within a feature level.
 */
public final class Hash {
    /** The hash of the root's path. */
    public static final long ROOT = 0x9E3779B97F4A7C15L;

    private static final long PRIME = 0x100000001B3L;
    private static final long FACTOR = 0xC2B2AE3D27D4EB4FL;
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private Hash() {}

    /** Avalanches the bits of a value (the MurmurHash3 finalizer). */
    static long mix(long value) {
        long z = (value ^ (value >>> 33)) * 0xFF51AFD7ED558CCDL;
        z = (z ^ (z >>> 33)) * 0xC4CEB9FE1A85EC53L;
        return z ^ (z >>> 33);
    }

    /** Combines two values. The order matters. */
    public static long mix(long first, long second) {
        return mix(first * FACTOR + second);
    }

    /** Hashes a path segment (64-bit FNV-1a). */
    public static long name(byte[] bytes, int from, int to) {
        long hash = 0xCBF29CE484222325L;
        for (int i = from; i < to; i++) {
            hash = (hash ^ bytes[i]) * PRIME;
        }
        return hash;
    }

    /** Hashes the absolute path in the first {@code end} bytes. An empty path means the root. */
    public static long path(byte[] path, int end) {
        long hash = ROOT;
        for (int from = 1, to = 1; from < end; from = ++to) {
            while (to < end && path[to] != '/') {
                to++;
            }
            hash = mix(hash, name(path, from, to));
        }
        return hash;
    }

    /**
     * Hashes with SipHash-1-3 (Aumasson and Bernstein, 2012), so that clients can find colliding names only by brute
     * force.
     */
    public static long strong(long key, byte[] bytes, int from, int to) {
        long v0 = 0x736F6D6570736575L ^ key;
        long v1 = 0x646F72616E646F6DL ^ ROOT;
        long v2 = 0x6C7967656E657261L ^ key;
        long v3 = 0x7465646279746573L ^ ROOT;
        int words = (to - from) / 8 + 1;
        for (int i = 0; i < words + 3; i++) {
            long word = i < words ? word(bytes, from + i * 8, from, to) : 0;
            v2 ^= i == words ? 0xFF : 0;
            v3 ^= word;
            v0 += v1;
            v1 = Long.rotateLeft(v1, 13) ^ v0;
            v0 = Long.rotateLeft(v0, 32);
            v2 += v3;
            v3 = Long.rotateLeft(v3, 16) ^ v2;
            v0 += v3;
            v3 = Long.rotateLeft(v3, 21) ^ v0;
            v2 += v1;
            v1 = Long.rotateLeft(v1, 17) ^ v2;
            v2 = Long.rotateLeft(v2, 32);
            v0 ^= word;
        }
        return v0 ^ v1 ^ v2 ^ v3;
    }

    /** Returns the next 8 bytes, or the final bytes combined with the total length. */
    private static long word(byte[] bytes, int at, int from, int to) {
        if (at + 8 <= to) {
            return (long) LONG.get(bytes, at);
        }
        long word = (long) (to - from) << 56;
        for (int i = at; i < to; i++) {
            word |= (bytes[i] & 0xFFL) << ((i - at) * 8);
        }
        return word;
    }

    public static long bytes(byte[] array, int from, int to) {
        long hash = (to - from) * FACTOR;
        int at = from;
        for (; at <= to - 8; at += 8) {
            hash = (hash ^ (long) LONG.get(array, at)) * FACTOR;
            hash ^= hash >>> 32;
        }
        for (; at < to; at++) {
            hash = (hash ^ array[at]) * PRIME;
        }
        return mix(hash);
    }

    public static long text(String text) {
        long hash = text.length();
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * PRIME;
        }
        return mix(hash);
    }
}
