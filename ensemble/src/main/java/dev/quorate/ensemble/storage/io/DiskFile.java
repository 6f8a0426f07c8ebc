package dev.quorate.ensemble.storage.io;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** An open file of a {@link Disk}. Positions and sizes are in bytes. */
public interface DiskFile extends Closeable {
    long size() throws IOException;

    /** Writes the remaining bytes of {@code source} at {@code position}, growing the file if needed. */
    void write(ByteBuffer source, long position) throws IOException;

    /**
     * Reads from {@code position} until {@code target} is full or the file ends.
     *
     * @return the number of bytes read, 0 at the end of the file
     */
    int read(ByteBuffer target, long position) throws IOException;

    /** Extends the file with zeros to {@code size}. Does nothing if it is already that large. */
    void preallocate(long size) throws IOException;

    /** Makes the content and size durable (fsync). After a failure the content is undefined, so never retry. */
    void force() throws IOException;
}
