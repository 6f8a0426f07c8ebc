package dev.quorate.ensemble.storage.io;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A synchronous file system, implemented by {@link NioDisk} and by the simulator. Paths are {@code /}-separated
 * strings. File content is durable only after {@link DiskFile#force}. Creating, renaming or deleting a file is durable
 * only after {@link #syncDir} on its directory.
 */
public interface Disk {
    /** Returns the sorted names in a directory, or an empty list if the directory does not exist. */
    List<String> list(String dir) throws IOException;

    /** Durably creates a directory and its missing parents. Does nothing if it exists. */
    void createDirs(String dir) throws IOException;

    /** Creates an empty file and opens it for reading and writing. Fails if the file exists. */
    DiskFile create(String path) throws IOException;

    /** Opens an existing file for reading and writing. */
    DiskFile open(String path) throws IOException;

    /**
     * Renames a file within a directory, atomically replacing an existing target. It also moves a directory of files
     * atomically to a new path.
     */
    void rename(String from, String to) throws IOException;

    /** Deletes a file or an empty directory. Does nothing if it does not exist. */
    void delete(String path) throws IOException;

    /** Returns the free space available to this process in an existing directory. */
    long usableBytes(String dir) throws IOException;

    /** Makes the entries of a directory durable (fsync). */
    void syncDir(String dir) throws IOException;

    /**
     * Locks a file exclusively until the result is closed or the process exits. Creates the file if it is missing.
     *
     * @return null if the lock is already held
     */
    @Nullable
    Closeable lock(String path) throws IOException;
}
