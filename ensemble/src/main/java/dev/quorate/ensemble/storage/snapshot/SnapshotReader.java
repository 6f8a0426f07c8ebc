package dev.quorate.ensemble.storage.snapshot;

import dev.quorate.ensemble.storage.io.BadSectorReader;
import dev.quorate.ensemble.storage.io.Checksum;
import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.DiskFile;
import dev.quorate.ensemble.zab.Payload;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Reads the content of a snapshot file sequentially and verifies the checksum of every chunk. */
public final class SnapshotReader implements Closeable {
    private final String path;
    private final long zxid;
    private final DiskFile file;
    private final Checksum checksum = new Checksum();
    private final ByteBuffer chunk;
    private final BadSectorReader badSectors = new BadSectorReader();
    private int crc;
    private long position;
    private long offset;
    private long timeMs;
    private boolean atEnd;

    /** Thrown when a snapshot file fails verification. */
    public static final class CorruptSnapshotException extends IOException {
        private static final long serialVersionUID = 1;

        CorruptSnapshotException(String path, long position) {
            super("Snapshot " + path + " is damaged at byte " + position);
        }
    }

    SnapshotReader(Disk disk, String path, long zxid) throws IOException {
        this.path = path;
        this.zxid = zxid;
        file = disk.open(path);
        int largest = SnapshotFormat.CHUNK_HEADER_BYTES + SnapshotFormat.MAX_CHUNK_BYTES;
        chunk = ByteBuffer.allocate(Math.clamp(file.size(), SnapshotFormat.TRAILER_BYTES, largest));
        try {
            rewind();
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    /** Returns whether a snapshot file starts with these eight bytes. */
    public static boolean isMagic(long start) {
        return start == SnapshotFormat.MAGIC;
    }

    /** Opens a file of any name, for the zxid in its header. */
    public static SnapshotReader open(Disk disk, String path) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(SnapshotFormat.HEADER_BYTES);
        try (DiskFile file = disk.open(path)) {
            file.read(header, 0);
        }
        return new SnapshotReader(disk, path, header.getLong(Long.BYTES));
    }

    private void rewind() throws IOException {
        fill(0, SnapshotFormat.HEADER_BYTES);
        if (chunk.getLong(0) != SnapshotFormat.MAGIC
                || chunk.getLong(8) != zxid
                || !checksum.matches(chunk, 0, SnapshotFormat.HEADER_BYTES, SnapshotFormat.HEADER_CRC_SLOT, 0)) {
            throw new CorruptSnapshotException(path, 0);
        }
        crc = chunk.getInt(SnapshotFormat.HEADER_CRC_SLOT);
        position = SnapshotFormat.HEADER_BYTES;
        offset = 0;
        atEnd = false;
        readChunk();
    }

    /** Returns up to {@code maxBytes} of content at offset {@code from}. Cheap if it continues the previous read. */
    public Payload read(long from, int maxBytes) throws IOException {
        if (from < offset - (chunk.position() - SnapshotFormat.CHUNK_HEADER_BYTES)) {
            rewind();
        }
        while (!atEnd && offset + chunk.remaining() <= from) {
            offset += chunk.remaining();
            readChunk();
        }
        if (atEnd) {
            return new Payload(new byte[0]);
        }
        int skip = (int) (from - offset);
        chunk.position(chunk.position() + skip);
        offset += skip;
        byte[] bytes = new byte[Math.clamp(chunk.remaining() + file.size() - position, 0, maxBytes)];
        int filled = 0;
        while (filled < bytes.length && !atEnd) {
            int length = Math.min(bytes.length - filled, chunk.remaining());
            chunk.get(bytes, filled, length);
            filled += length;
            offset += length;
            if (!chunk.hasRemaining()) {
                readChunk();
            }
        }
        return new Payload(filled == bytes.length ? bytes : Arrays.copyOf(bytes, filled));
    }

    public boolean atEnd() {
        return atEnd;
    }

    /** Returns the time of the last transaction in the snapshot. Valid only once {@link #atEnd} is true. */
    long timeMs() {
        return timeMs;
    }

    /** Reads and verifies the rest of the file. */
    void verify() throws IOException {
        while (!atEnd) {
            offset += chunk.remaining();
            readChunk();
        }
    }

    private void readChunk() throws IOException {
        int available = (int) Math.min(chunk.capacity(), file.size() - position);
        fill(position, SnapshotFormat.CHUNK_HEADER_BYTES);
        int content = chunk.getInt(0);
        boolean trailer = content == SnapshotFormat.TRAILER_LENGTH;
        int length = trailer ? SnapshotFormat.TRAILER_BYTES : SnapshotFormat.CHUNK_HEADER_BYTES + content;
        boolean sane = trailer || (content > 0 && content <= SnapshotFormat.MAX_CHUNK_BYTES);
        if (!sane || length > available) {
            throw new CorruptSnapshotException(path, position);
        }
        fill(position, length);
        if (!checksum.matches(chunk, 0, length, SnapshotFormat.CHUNK_CRC_SLOT, crc)) {
            throw new CorruptSnapshotException(path, position);
        }
        crc = chunk.getInt(SnapshotFormat.CHUNK_CRC_SLOT);
        position += length;
        chunk.position(SnapshotFormat.CHUNK_HEADER_BYTES);
        if (trailer) {
            atEnd = true;
            timeMs = chunk.getLong(8);
            if (chunk.getLong(16) != offset) {
                throw new CorruptSnapshotException(path, position);
            }
        }
    }

    private void fill(long at, int length) throws IOException {
        if (badSectors.read(file, chunk.clear().limit(length), at) < length) {
            throw new CorruptSnapshotException(path, at);
        }
        chunk.flip();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
