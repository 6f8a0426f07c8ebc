package dev.quorate.cli.backup.store;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.List;

/** A directory, or a prefix in a bucket. A backup appears under its name only as a whole, and is never replaced. */
public interface BackupStore extends AutoCloseable {
    /** The ending of generated names. Only such names are listed. */
    String SUFFIX = ".qbk";

    /** A stored file. */
    record Item(String name, long bytes) {}

    /** A backup that is being written. Closing it before {@link #commit} deletes it. */
    interface Upload extends Closeable {
        OutputStream output();

        /** Makes the written bytes durable, and opens them for reading. */
        InputStream readBack() throws IOException;

        void commit() throws IOException;
    }

    /** Returns the path or URL of a name. */
    String locate(String name);

    /** Fails if the store cannot be reached. */
    boolean exists(String name) throws IOException;

    Upload create(String name) throws IOException;

    InputStream open(String name) throws IOException;

    /** Returns up to {@code maxBytes} of a file, from an offset. */
    byte[] read(String name, long offset, int maxBytes) throws IOException;

    /** Returns the files that end in {@link #SUFFIX}, without those in subdirectories. */
    List<Item> list() throws IOException;

    void delete(String name) throws IOException;

    /** Deletes what killed backups that started before this time have left. */
    void deleteUnfinished(Instant before) throws IOException;

    @Override
    void close();
}
