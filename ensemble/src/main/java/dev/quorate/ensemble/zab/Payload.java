package dev.quorate.ensemble.zab;

import java.util.Arrays;

/**
 * The encoded transaction in a log entry, opaque to the protocol. The member that receives a write encodes it once, and
 * the same bytes are logged and replicated. The array is not copied and must not be modified.
 */
public final class Payload {
    private final byte[] bytes;

    public Payload(byte[] bytes) {
        this.bytes = bytes;
    }

    public byte[] bytes() {
        return bytes;
    }

    public int size() {
        return bytes.length;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Payload that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return "Payload[" + bytes.length + " bytes]";
    }
}
