package dev.quorate.bench.client;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Splits a connection's bytes into replies. It checks that xids arrive in order, that zxids never decrease, and that no
 * request failed.
 */
final class ReplyReader {
    private static final int HEADER_BYTES = 16;
    private static final int LENGTH_BYTES = 4;
    private static final int LARGEST_REPLY = 1 << 20;

    private int lastXid;
    private long lastZxid;

    /** Returns the xid of the last reply that was read. */
    int lastXid() {
        return lastXid;
    }

    /**
     * Reads the next reply from {@code in}, which must be positioned at the start of a reply.
     *
     * @return false if the reply is incomplete, in which case the position of {@code in} is unchanged
     * @throws IOException if the reply is out of order or reports an error
     */
    boolean take(ByteBuffer in) throws IOException {
        int at = in.position();
        if (in.remaining() < LENGTH_BYTES) {
            return false;
        }
        int length = in.getInt(at);
        if (length < HEADER_BYTES || length > LARGEST_REPLY) {
            throw new IOException("A reply of " + length + " bytes: not the client protocol.");
        }
        if (in.remaining() < LENGTH_BYTES + length) {
            return false;
        }
        checkHeader(in.getInt(at + 4), in.getLong(at + 8), in.getInt(at + 16));
        in.position(at + LENGTH_BYTES + length);
        return true;
    }

    void checkHeader(int xid, long zxid, int error) throws IOException {
        if (xid != lastXid + 1) {
            throw new IOException("Received reply " + xid + " but expected " + (lastXid + 1) + ".");
        }
        if (error != 0) {
            throw new IOException("Request " + xid + " failed with error " + error + ".");
        }
        if (zxid < lastZxid) {
            throw new IOException("The zxid fell from " + lastZxid + " to " + zxid + ".");
        }
        lastXid = xid;
        lastZxid = zxid;
    }
}
