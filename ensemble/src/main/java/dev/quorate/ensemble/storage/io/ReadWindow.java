package dev.quorate.ensemble.storage.io;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A read-ahead buffer over a range of a file. The readers of a member's current log share one instance and use it one
 * at a time.
 */
public final class ReadWindow {
    private static final int DEFAULT_BYTES = 128 << 10;

    private ByteBuffer buffer = ByteBuffer.allocateDirect(0);
    private final BadSectorReader badSectors = new BadSectorReader();
    private long from;
    private int length;

    public ByteBuffer buffer() {
        return buffer;
    }

    /** Discards the buffered range. Call it when the file has changed or another file is read. */
    public void clear() {
        length = 0;
        badSectors.clear();
        if (buffer.capacity() > 64 * DEFAULT_BYTES) {
            buffer = ByteBuffer.allocateDirect(DEFAULT_BYTES);
        }
    }

    /**
     * Buffers {@code bytes} bytes from {@code position} and returns their offset in the buffer, or -1 if the file is
     * too short.
     */
    public int require(DiskFile file, long position, int bytes) throws IOException {
        if (position >= from && position + bytes <= from + length) {
            return (int) (position - from);
        }
        long left = file.size() - position;
        if (bytes > left) {
            return -1;
        }
        int wanted = (int) Math.max(bytes, Math.min(left, DEFAULT_BYTES));
        if (wanted > buffer.capacity()) {
            buffer = ByteBuffer.allocateDirect(Math.max(wanted, 2 * buffer.capacity()));
        }
        from = position;
        length = badSectors.read(file, buffer.clear(), position);
        buffer.clear();
        return length < bytes ? -1 : 0;
    }

    /** Rethrows the read error if a bad sector was encountered at or after {@code position}. */
    public void checkReadable(long position) throws IOException {
        badSectors.check(position);
    }
}
