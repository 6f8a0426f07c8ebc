package dev.quorate.operator.act;

/** A step was planned from stale state and was skipped. The next reconciliation plans again. */
public final class StaleViewException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    StaleViewException(String message) {
        super(message);
    }
}
