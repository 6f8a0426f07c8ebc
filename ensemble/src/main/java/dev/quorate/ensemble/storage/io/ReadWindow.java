package dev.quorate.ensemble.storage.io;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A part of a file in memory, in a buffer that all readers of a log take turns to use. */
public final class ReadWindow {
    private static final int DEFAULT_BYTES = 128 << 10;

    private ByteBuffer buffer = ByteBuffer.allocateDirect(0);
    private final BadSectorReader badSectors = new BadSectorReader();
    private long from;
    private int length;

    public ByteBuffer buffer() {
        return buffer;
    }

    /** Forgets what was read: the file is another one, or has changed. */
    public void clear() {
        length = 0;
        badSectors.clear();
        if (buffer.capacity() > 64 * DEFAULT_BYTES) {
            buffer = ByteBuffer.allocateDirect(DEFAULT_BYTES);
        }
    }

    /**
     * Where in the buffer the file's bytes from {@code position} stand; negative when the file ends before their end.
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

    /** @throws IOException when something of the file, from {@code position} on, was required and could not be read */
    public void checkReadable(long position) throws IOException {
        badSectors.check(position);
    }
}
