package dev.quorate.ensemble.storage;

import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NotDirectoryException;

/**
 * Thrown when this member must not use the configured data directory. The message tells the administrator what to do.
 */
public final class UnusableDataDirException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public UnusableDataDirException(String message) {
        super(message);
    }

    /**
     * Explains a failure that comes from how the directory was set up.
     *
     * @throws FileSystemException the argument, if it may be a fault of the disk
     */
    static UnusableDataDirException ifMisconfigured(FileSystemException failure) throws FileSystemException {
        String path = failure.getFile();
        if (failure instanceof AccessDeniedException) {
            return new UnusableDataDirException("Permission denied: " + path + ". Give the user of this process write"
                    + " access to dataDir, dataLogDir and the files in them.");
        }
        if (failure instanceof NotDirectoryException) {
            return new UnusableDataDirException(path + " is not a directory, but a file or a broken symbolic link."
                    + " Correct dataDir or dataLogDir.");
        }
        if ("Read-only file system".equals(failure.getReason())) {
            return new UnusableDataDirException("Cannot write " + path + ": the file system is read-only. Mount a"
                    + " writable volume there. If it was writable before, check the kernel log for disk errors.");
        }
        throw failure;
    }
}
