package dev.quorate.sim.history;

/** Thrown for a client history that a correct ensemble cannot produce. */
public final class HistoryViolation extends RuntimeException {
    private static final long serialVersionUID = 1;

    public HistoryViolation(String message) {
        super(message);
    }
}
