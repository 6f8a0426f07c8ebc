package dev.quorate.ensemble.wire;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads jute's primitive types from an array: client requests, and what {@link ByteWriter} wrote. It checks every
 * length against the remaining bytes before it reads or allocates.
 */
final class ByteReader {
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final byte[] array;
    private final int end;
    private int at;

    ByteReader(byte[] array, int from, int end) {
        this.array = array;
        this.at = from;
        this.end = end;
    }

    int remaining() {
        return end - at;
    }

    byte readByte() throws MalformedPacketException {
        require(1, "a byte");
        return array[at++];
    }

    /** Any non-zero byte is true, as in jute. */
    boolean readBoolean() throws MalformedPacketException {
        return readByte() != 0;
    }

    int readInt() throws MalformedPacketException {
        require(4, "an int");
        int value = (int) INT.get(array, at);
        at += 4;
        return value;
    }

    long readLong() throws MalformedPacketException {
        require(8, "a long");
        long value = (long) LONG.get(array, at);
        at += 8;
        return value;
    }

    /** Returns a view, not a copy: holding it keeps the whole array alive. */
    @Nullable
    Bytes readNullableBytes() throws MalformedPacketException {
        int length = readInt();
        return length == -1 ? null : slice(length);
    }

    Bytes readBytes() throws MalformedPacketException {
        return slice(readInt());
    }

    private Bytes slice(int length) throws MalformedPacketException {
        require(length, "a buffer");
        at += length;
        return new Bytes(array, at - length, length);
    }

    String readString() throws MalformedPacketException {
        int length = readInt();
        require(length, "a string");
        at += length;
        return new String(array, at - length, length, StandardCharsets.UTF_8);
    }

    /** Reads a string, mapping null to the empty string. */
    String readNullableString() throws MalformedPacketException {
        Bytes bytes = readNullableBytes();
        return bytes == null ? "" : bytes.text();
    }

    /** Reads a list of strings, mapping null to the empty list. */
    List<String> readStrings() throws MalformedPacketException {
        int count = readCountOrNone(4);
        List<String> strings = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            strings.add(readString());
        }
        return strings;
    }

    /**
     * Maps a null scheme or id to the empty string. Only the {@code auth} scheme accepts an empty id, so any other such
     * ACL entry is invalid rather than malformed.
     */
    AuthIdentity readIdentity() throws MalformedPacketException {
        return new AuthIdentity(readNullableString(), readNullableString());
    }

    /** Reads the element count of a list and checks that so many elements can follow. */
    int readCount(int minElementBytes) throws MalformedPacketException {
        int count = readInt();
        if (count < 0 || count > remaining() / minElementBytes) {
            throw new MalformedPacketException(
                    "A list of " + count + " elements does not fit into the remaining " + remaining() + " bytes");
        }
        return count;
    }

    List<Acl> readAcl() throws MalformedPacketException {
        return readAcl(readCount(12));
    }

    /** Reads an ACL, mapping null to the empty list. */
    List<Acl> readNullableAcl() throws MalformedPacketException {
        return readAcl(readCountOrNone(12));
    }

    private int readCountOrNone(int minElementBytes) throws MalformedPacketException {
        if (remaining() >= 4 && (int) INT.get(array, at) == -1) {
            at += 4;
            return 0;
        }
        return readCount(minElementBytes);
    }

    private List<Acl> readAcl(int count) throws MalformedPacketException {
        List<Acl> acl = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            acl.add(new Acl(readInt(), readIdentity()));
        }
        return acl;
    }

    /** Every read calls this, so it must stay below the size that bin/lib/compiler.options lets the JVM inline. */
    private void require(int length, String what) throws MalformedPacketException {
        if (length < 0 || length > end - at) {
            throw cannotRead(length, what);
        }
    }

    private MalformedPacketException cannotRead(int length, String what) {
        return new MalformedPacketException(
                "Cannot read " + what + " of " + length + " bytes at byte " + at + " of " + end);
    }
}
