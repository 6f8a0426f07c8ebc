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
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads jute's primitive types from an array: client requests, and what {@link ByteWriter} wrote. It checks every
 * length against the remaining bytes before it reads or allocates.
 */
final class ByteReader {
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    // The heap of decoded objects, with compressed pointers. Each includes a reference to it.
    private static final int STRING_BYTES = 52;
    private static final int VIEW_BYTES = 24;
    private static final int ACL_ENTRY_BYTES = 52;
    private static final int LIST_BYTES = 48;

    private final byte[] array;
    private final int end;
    private int at;
    private long objectBytes;
    private long maxObjectBytes = Long.MAX_VALUE;
    private boolean isArrayShared;

    ByteReader(byte[] array, int from, int end) {
        this.array = array;
        this.at = from;
        this.end = end;
    }

    /** Returns about how much heap all that was read keeps alive. */
    long heapBytes() {
        return objectBytes + (isArrayShared ? array.length : 0);
    }

    /** Adds objects that the caller has made to {@link #heapBytes}. */
    void countObjects(int bytes) {
        objectBytes += bytes;
    }

    /** Sets the limit of {@link #checkObjects}. */
    void limitObjects(long bytes) {
        maxObjectBytes = bytes;
    }

    void checkObjects() throws MalformedPacketException {
        if (objectBytes > maxObjectBytes) {
            throw new MalformedPacketException("Its parts need more than " + maxObjectBytes + " bytes of heap");
        }
    }

    int position() {
        return at;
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
        objectBytes += VIEW_BYTES;
        isArrayShared = true;
        return new Bytes(array, at - length, length);
    }

    String readString() throws MalformedPacketException {
        return text(readInt());
    }

    private String text(int length) throws MalformedPacketException {
        require(length, "a string");
        at += length;
        return counted(new String(array, at - length, length, StandardCharsets.UTF_8), length);
    }

    /** One character outside Latin-1, or one invalid byte, makes all characters take two bytes. */
    private String counted(String text, int encodedBytes) {
        boolean isAscii = text.length() == encodedBytes && text.indexOf('\uFFFD') < 0;
        objectBytes += STRING_BYTES + (isAscii ? 1L : 2L) * text.length();
        return text;
    }

    void skipString() throws MalformedPacketException {
        int length = readInt();
        require(length, "a string");
        at += length;
    }

    /** Returns a view of the elements at these positions, which the caller has checked. It keeps the array alive. */
    <T> List<T> listAt(int[] positions, EncodedList.Decoder<T> decoder) {
        objectBytes += LIST_BYTES + (long) Integer.BYTES * positions.length;
        isArrayShared = true;
        return new EncodedList<>(array, positions, decoder);
    }

    /** Reads a string, mapping null to the empty string. */
    String readNullableString() throws MalformedPacketException {
        return Objects.requireNonNullElse(readStringOrNull(), "");
    }

    @Nullable
    String readStringOrNull() throws MalformedPacketException {
        int length = readInt();
        return length == -1 ? null : text(length);
    }

    /** Returns a view of a list of strings, mapping null to the empty list. */
    List<String> readStrings() throws MalformedPacketException {
        int[] positions = new int[readCountOrNone(4)];
        for (int i = 0; i < positions.length; i++) {
            positions[i] = at;
            skipString();
        }
        return listAt(positions, ByteReader::readString);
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
        objectBytes += LIST_BYTES + (long) ACL_ENTRY_BYTES * count;
        List<Acl> acl = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            checkObjects();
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
