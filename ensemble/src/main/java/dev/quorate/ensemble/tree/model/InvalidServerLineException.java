package dev.quorate.ensemble.tree.model;

/** A text that names members is not understood; the message says what to write instead. */
public final class InvalidServerLineException extends Exception {
    private static final long serialVersionUID = 1;

    /** @param message says what to write instead */
    public InvalidServerLineException(String message) {
        super(message);
    }
}
