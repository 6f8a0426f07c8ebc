package dev.quorate.ensemble.storage;

/** The data folder is not this member's to use. The message is a sentence that says what to do. */
public final class UnusableDataDirException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public UnusableDataDirException(String message) {
        super(message);
    }
}
