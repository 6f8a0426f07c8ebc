package dev.quorate.ensemble.storage.meta;

import dev.quorate.ensemble.member.rollback.DiskWatermark;
import dev.quorate.ensemble.member.rollback.WatermarkStore;
import dev.quorate.ensemble.storage.io.Checksum;
import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Persists how far each other member's disk is known to have advanced (its {@link DiskWatermark}) in the file
 * {@code lives}, so that a disk that was rolled back can be detected. An old watermark remains true, so the file is
 * overwritten in place without an fsync, which would delay the log. Each record has its own checksum and lies within
 * one sector.
 *
 * <p>The file is a sequence of 64-byte records. Numbers are big-endian, and sizes are in bytes. Readers skip records
 * with a wrong crc, including zeroed ones.
 *
 * <pre>
 * record = crc 4, member id 4, incarnation 8, boot 8, nonce 8, zxid 8, zeros 24
 * crc    = CRC32C of the record, computed with "QLV1" in the crc field
 * </pre>
 */
public final class PeerWatermarkFile implements WatermarkStore {
    private static final String NAME = "lives";
    private static final int RECORD_BYTES = 64;
    private static final int MAX_BYTES = 64 << 10;
    /** Seeds the checksums, so that records of another format are skipped like corrupt ones. */
    private static final int MAGIC = 0x514c_5631;

    private final Disk disk;
    private final String dir;
    private final Checksum checksum = new Checksum();
    private ByteBuffer written = ByteBuffer.allocate(0);

    /** @param dir the member's dataDir */
    public PeerWatermarkFile(Disk disk, String dir) {
        this.disk = disk;
        this.dir = dir;
    }

    /** Returns the valid records in file order, or none if the file does not exist. */
    @Override
    public List<DiskWatermark> read() throws IOException {
        if (!exists()) {
            return List.of();
        }
        ByteBuffer buffer = ByteBuffer.allocate(MAX_BYTES);
        try (DiskFile file = disk.open(path())) {
            file.read(buffer, 0);
        }
        buffer.flip();
        List<DiskWatermark> watermarks = new ArrayList<>();
        for (int at = 0; at + RECORD_BYTES <= buffer.limit(); at += RECORD_BYTES) {
            buffer.position(at + Integer.BYTES);
            if (checksum.matches(buffer, at, RECORD_BYTES, at, MAGIC)) {
                watermarks.add(new DiskWatermark(
                        buffer.getInt(), buffer.getLong(), buffer.getLong(), buffer.getLong(), buffer.getLong()));
            }
        }
        return watermarks;
    }

    /** Replaces the content of the file. Does no I/O if it is unchanged since the last write. */
    @Override
    public void write(List<DiskWatermark> watermarks) throws IOException {
        ByteBuffer buffer = encode(watermarks);
        if (buffer.equals(written)) {
            return;
        }
        try (DiskFile file = exists() ? disk.open(path()) : disk.create(path())) {
            int bytes = Math.clamp(file.size(), buffer.limit(), MAX_BYTES);
            file.write(ByteBuffer.allocate(bytes).put(0, buffer, 0, buffer.limit()), 0);
        }
        written = buffer;
    }

    /** Durably deletes the file. */
    public void delete() throws IOException {
        if (exists()) {
            disk.delete(path());
            disk.syncDir(dir);
        }
    }

    private ByteBuffer encode(List<DiskWatermark> watermarks) {
        ByteBuffer buffer = ByteBuffer.allocate(watermarks.size() * RECORD_BYTES);
        int at = 0;
        for (DiskWatermark watermark : watermarks) {
            buffer.position(at + Integer.BYTES)
                    .putInt(watermark.id())
                    .putLong(watermark.incarnation())
                    .putLong(watermark.boot())
                    .putLong(watermark.nonce())
                    .putLong(watermark.zxid());
            checksum.seal(buffer, at, RECORD_BYTES, at, MAGIC);
            at += RECORD_BYTES;
        }
        return buffer.rewind();
    }

    private boolean exists() throws IOException {
        return disk.list(dir).contains(NAME);
    }

    private String path() {
        return dir + "/" + NAME;
    }
}
