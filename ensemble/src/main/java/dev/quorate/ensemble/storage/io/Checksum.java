package dev.quorate.ensemble.storage.io;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Computes and verifies the CRC32C of a buffer range that contains a 4-byte slot for its own checksum. During the
 * computation the slot holds a big-endian seed. Seeding each range with the checksum of the previous one forms a chain
 * that detects missing, duplicated and reordered ranges.
 */
public final class Checksum {
    private final CRC32C crc = new CRC32C();

    /** Computes the checksum, stores it in the slot and returns it. */
    public int seal(ByteBuffer buffer, int from, int length, int slot, int seed) {
        buffer.putInt(slot, seed);
        int sum = of(buffer, from, length);
        buffer.putInt(slot, sum);
        return sum;
    }

    /** Returns true if the slot holds the correct checksum. The buffer is unchanged on return. */
    public boolean matches(ByteBuffer buffer, int from, int length, int slot, int seed) {
        int stored = buffer.getInt(slot);
        buffer.putInt(slot, seed);
        int sum = of(buffer, from, length);
        buffer.putInt(slot, stored);
        return sum == stored;
    }

    private int of(ByteBuffer buffer, int from, int length) {
        int position = buffer.position();
        int limit = buffer.limit();
        crc.reset();
        crc.update(buffer.limit(from + length).position(from));
        buffer.limit(limit).position(position);
        return (int) crc.getValue();
    }
}
