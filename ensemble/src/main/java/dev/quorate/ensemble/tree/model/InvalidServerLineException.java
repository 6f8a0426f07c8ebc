package dev.quorate.ensemble.tree.model;

/** Thrown for an invalid {@code server.N} line or member list. The message explains how to correct it. */
public final class InvalidServerLineException extends Exception {
    private static final long serialVersionUID = 1;

    public InvalidServerLineException(String message) {
        super(message);
    }
}
