package dev.quorate.ensemble.storage;

/**
 * Thrown when this member must not use the configured data directory. The message tells the administrator what to do.
 */
public final class UnusableDataDirException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public UnusableDataDirException(String message) {
        super(message);
    }
}
