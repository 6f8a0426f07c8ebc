package dev.quorate.ensemble.server;

import dev.quorate.ensemble.tree.model.UnknownFeatureLevelException;

/** The exit codes of the server process. */
public enum ExitCode {
    /** Shut down after SIGTERM. */
    CLEAN(0),
    /** The configuration or command line is invalid, or a port is in use. */
    USAGE(2),
    /** Out of memory. {@code -XX:+ExitOnOutOfMemoryError} uses the same code. */
    OUT_OF_MEMORY(3),
    /** A write or an fsync failed. */
    STORAGE_FAULT(10),
    /** The data belongs to another member or process, or is too damaged to vote with. */
    DATA_REFUSED(11),
    /** A bug in the server. */
    INTERNAL(12),
    /** The ensemble uses a feature level that this build does not support. */
    BUILD_TOO_OLD(13),
    /** A listen address does not resolve, or is not assigned to this machine. At boot, this passes by itself. */
    ADDRESS_UNAVAILABLE(14);

    private final int code;

    ExitCode(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    /** Returns the exit code for an exception that terminated a thread. */
    public static ExitCode forUncaught(Throwable failure) {
        return switch (failure) {
            case UnknownFeatureLevelException later -> BUILD_TOO_OLD;
            // ExitOnOutOfMemoryError does not cover direct memory.
            case OutOfMemoryError full -> OUT_OF_MEMORY;
            default -> INTERNAL;
        };
    }
}
