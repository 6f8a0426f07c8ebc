package dev.quorate.operator.execute;

/** A step was planned from stale state and was skipped. The next reconciliation plans again. */
public final class StaleViewException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public StaleViewException(String message) {
        super(message);
    }

    public StaleViewException(String message, InterruptedException cause) {
        super(message, cause);
    }
}
