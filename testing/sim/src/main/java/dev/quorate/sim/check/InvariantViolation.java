package dev.quorate.sim.check;

import java.util.function.Supplier;

/** Thrown when a run violates an invariant. */
public final class InvariantViolation extends RuntimeException {
    private static final long serialVersionUID = 1;

    public InvariantViolation(String message) {
        super(message);
    }

    /** Throws unless the condition holds. */
    public static void unless(boolean holds, Supplier<String> message) {
        if (!holds) {
            throw new InvariantViolation(message.get());
        }
    }
}
