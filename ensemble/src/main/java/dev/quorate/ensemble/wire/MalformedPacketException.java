package dev.quorate.ensemble.wire;

/** Bytes that are not what they should be; the message says what is wrong and where. */
public final class MalformedPacketException extends Exception {
    private static final long serialVersionUID = 1;

    public MalformedPacketException(String message) {
        super(message);
    }
}
