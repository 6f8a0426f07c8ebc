package dev.quorate.cli.migrate.files;

/** Encodes and decodes the special values of {@code ephemeralOwner} that mark ZooKeeper's container and TTL znodes. */
public final class Owners {
    public static final long CONTAINER = Long.MIN_VALUE;

    private static final long TTL_MASK = (1L << 40) - 1;
    private static final long TTL_PREFIX = 0xFFL << 56;

    /** ZooKeeper 3.5.3 marked a TTL by the top bit alone. */
    private static final long OLD_TTL_PREFIX = Long.MIN_VALUE;

    private Owners() {}

    /** Returns the time to live that an owner stands for, or 0. */
    static long ttlMs(long owner) {
        long prefix = owner & ~TTL_MASK;
        return prefix == TTL_PREFIX || prefix == OLD_TTL_PREFIX ? owner & TTL_MASK : 0;
    }

    static long ofTtl(long ttlMs) {
        return TTL_PREFIX | ttlMs;
    }
}
