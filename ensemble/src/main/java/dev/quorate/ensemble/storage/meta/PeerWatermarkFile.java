package dev.quorate.ensemble.storage.meta;

import dev.quorate.ensemble.storage.io.DiskFile;
import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.Checksum;
import dev.quorate.ensemble.member.port.DiskWatermark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * What a member remembers of the disks of the others. Whatever once stood here stays true, so the file is written over
 * without an fsync that would get in the way of the log's. Each record has its own checksum, and lies within one sector.
 */
public final class PeerWatermarkFile {
    private static final String NAME = "lives";
    private static final int RECORD_BYTES = 64;
    private static final int MAX_BYTES = 64 << 10;
    /** Seeds the checksums: records of another format are passed over like damaged ones. */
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

    /** The records that are whole, in their order; none without the file. */
    public List<DiskWatermark> read() throws IOException {
        if (!exists()) {
            return List.of();
        }
        ByteBuffer buffer = ByteBuffer.allocate(MAX_BYTES);
        try (DiskFile file = disk.open(path())) {
            file.read(buffer, 0);
        }
        buffer.flip();
        List<DiskWatermark> lives = new ArrayList<>();
        for (int at = 0; at + RECORD_BYTES <= buffer.limit(); at += RECORD_BYTES) {
            buffer.position(at + Integer.BYTES);
            if (checksum.matches(buffer, at, RECORD_BYTES, at, MAGIC)) {
                lives.add(new DiskWatermark(buffer.getInt(), buffer.getLong(), buffer.getLong(), buffer.getLong(),
                        buffer.getLong()));
            }
        }
        return lives;
    }

    /** Has the file hold these; the disk is left alone when they are what was written last. */
    public void write(List<DiskWatermark> lives) throws IOException {
        ByteBuffer buffer = encode(lives);
        if (buffer.equals(written)) {
            return;
        }
        try (DiskFile file = exists() ? disk.open(path()) : disk.create(path())) {
            int bytes = Math.clamp(file.size(), buffer.limit(), MAX_BYTES);
            file.write(ByteBuffer.allocate(bytes).put(0, buffer, 0, buffer.limit()), 0);
        }
        written = buffer;
    }

    /** Forgets everything, durably. */
    public void delete() throws IOException {
        if (exists()) {
            disk.delete(path());
            disk.syncDir(dir);
        }
    }

    private ByteBuffer encode(List<DiskWatermark> lives) {
        ByteBuffer buffer = ByteBuffer.allocate(lives.size() * RECORD_BYTES);
        int at = 0;
        for (DiskWatermark life : lives) {
            buffer.position(at + Integer.BYTES).putInt(life.id()).putLong(life.incarnation()).putLong(life.boot())
                    .putLong(life.nonce()).putLong(life.zxid());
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
