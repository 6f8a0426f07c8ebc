package dev.quorate.ensemble.wire;

import dev.quorate.ensemble.zab.Payload;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Reads the fields of a peer message. Every length is checked before anything is allocated. */
final class PeerReader {
    private final ByteBuf in;

    PeerReader(ByteBuf in) {
        this.in = in;
    }

    /** Reads one element of a list. */
    interface Element<T> {
        T read(PeerReader in) throws MalformedPacketException;
    }

    int u8() throws MalformedPacketException {
        require(1);
        return in.readUnsignedByte();
    }

    boolean bool() throws MalformedPacketException {
        int value = u8();
        if (value > 1) {
            throw new MalformedPacketException("Invalid boolean " + value + " in a peer message");
        }
        return value == 1;
    }

    int i32() throws MalformedPacketException {
        require(Integer.BYTES);
        return in.readInt();
    }

    long i64() throws MalformedPacketException {
        require(Long.BYTES);
        return in.readLong();
    }

    Payload payload() throws MalformedPacketException {
        byte[] bytes = new byte[count(1)];
        in.readBytes(bytes);
        return new Payload(bytes);
    }

    long[] longs() throws MalformedPacketException {
        long[] values = new long[count(Long.BYTES)];
        for (int i = 0; i < values.length; i++) {
            values[i] = in.readLong();
        }
        return values;
    }

    <T> List<T> list(int minElementBytes, Element<T> element) throws MalformedPacketException {
        int count = count(minElementBytes);
        List<T> list = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            list.add(element.read(this));
        }
        return Collections.unmodifiableList(list);
    }

    void end() throws MalformedPacketException {
        if (in.isReadable()) {
            throw new MalformedPacketException("A peer message has " + in.readableBytes() + " bytes too many");
        }
    }

    /** Reads an element count and checks that so many elements fit into the remaining bytes. */
    private int count(int minElementBytes) throws MalformedPacketException {
        int count = i32();
        if (count < 0 || count > in.readableBytes() / minElementBytes) {
            throw new MalformedPacketException("A peer message declares " + count + " elements, but only "
                    + in.readableBytes() + " bytes are left");
        }
        return count;
    }

    private void require(int bytes) throws MalformedPacketException {
        if (in.readableBytes() < bytes) {
            throw new MalformedPacketException("Truncated peer message: " + bytes + " more bytes were expected, "
                    + in.readableBytes() + " remain");
        }
    }
}
