package dev.quorate.ensemble.wire;

/** Thrown when bytes cannot be decoded. The message describes what is wrong and where. */
public final class MalformedPacketException extends Exception {
    private static final long serialVersionUID = 1;

    public MalformedPacketException(String message) {
        super(message);
    }
}
