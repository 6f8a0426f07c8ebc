package dev.quorate.ensemble.storage.snapshot;

import dev.quorate.ensemble.storage.io.Checksum;
import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.DiskFile;
import dev.quorate.ensemble.zab.Payload;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Writes a snapshot to a temporary file and renames it once it is complete and durable. */
public final class SnapshotWriter implements Closeable {
    /** Frequent fsyncs keep each one short, because the log shares the thread and the disk. */
    private static final int FSYNC_INTERVAL_BYTES = 1 << 20;

    private static final int INITIAL_CAPACITY_BYTES = 8 << 10;
    private static final int MAX_CAPACITY_BYTES = SnapshotFormat.CHUNK_HEADER_BYTES + SnapshotFormat.MAX_CHUNK_BYTES;

    private final Disk disk;
    private final String dir;
    private final long zxid;
    private final DiskFile file;
    private final Checksum checksum = new Checksum();
    private ByteBuffer chunk = ByteBuffer.allocateDirect(INITIAL_CAPACITY_BYTES);
    private int crc;
    private long position;
    private long forced;
    private long contentBytes;

    public SnapshotWriter(Disk disk, String dir, long zxid) throws IOException {
        this.disk = disk;
        this.dir = dir;
        this.zxid = zxid;
        disk.delete(path());
        file = disk.create(path());
        chunk.putLong(SnapshotFormat.MAGIC).putLong(zxid).putInt(0);
        crc = checksum.seal(chunk, 0, SnapshotFormat.HEADER_BYTES, SnapshotFormat.HEADER_CRC_SLOT, 0);
        put();
    }

    public long zxid() {
        return zxid;
    }

    public void write(Payload bytes) throws IOException {
        int from = 0;
        while (from < bytes.size()) {
            ensureCapacity(bytes.size() - from);
            int length = Math.min(bytes.size() - from, chunk.remaining());
            chunk.put(bytes.bytes(), from, length);
            from += length;
            if (chunk.position() == MAX_CAPACITY_BYTES) {
                putChunk();
            }
        }
        contentBytes += bytes.size();
        if (position - forced >= FSYNC_INTERVAL_BYTES) {
            file.force();
            forced = position;
        }
    }

    /** Grows the buffer on demand up to the maximum chunk size, so that a small snapshot needs little memory. */
    private void ensureCapacity(int bytes) {
        int wanted = Math.min(MAX_CAPACITY_BYTES, chunk.position() + bytes);
        if (wanted > chunk.capacity()) {
            chunk = ByteBuffer.allocateDirect(Math.min(MAX_CAPACITY_BYTES, Math.max(wanted, 2 * chunk.capacity())))
                    .put(chunk.flip());
        }
    }

    /** Writes the trailer and renames the file. The snapshot is durable on return. */
    public void finish(long timeMs) throws IOException {
        putChunk();
        chunk.clear();
        chunk.putInt(SnapshotFormat.TRAILER_LENGTH).putInt(0).putLong(timeMs).putLong(contentBytes);
        checksum.seal(chunk, 0, SnapshotFormat.TRAILER_BYTES, SnapshotFormat.CHUNK_CRC_SLOT, crc);
        put();
        file.force();
        file.close();
        disk.rename(path(), dir + "/" + SnapshotFormat.name(zxid));
        disk.syncDir(dir);
    }

    private void putChunk() throws IOException {
        int content = chunk.position() - SnapshotFormat.CHUNK_HEADER_BYTES;
        if (content == 0) {
            return;
        }
        chunk.putInt(0, content);
        crc = checksum.seal(chunk, 0, chunk.position(), SnapshotFormat.CHUNK_CRC_SLOT, crc);
        put();
    }

    private void put() throws IOException {
        chunk.flip();
        int length = chunk.remaining();
        file.write(chunk, position);
        position += length;
        chunk.clear().position(SnapshotFormat.CHUNK_HEADER_BYTES);
    }

    private String path() {
        return dir + "/" + SnapshotFormat.TEMP_FILE_NAME;
    }

    /** Deletes the temporary file. */
    public void abandon() throws IOException {
        file.close();
        disk.delete(path());
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
