package dev.quorate.ensemble.zab;

/** Checks invariants of the protocol. A violation is a bug, and the process must exit rather than continue. */
final class Invariants {
    private Invariants() {}

    /** The message is evaluated on every call, so hot paths must pass a constant. */
    static void check(boolean condition, String message) {
        if (!condition) {
            throw new IllegalStateException(message);
        }
    }
}
