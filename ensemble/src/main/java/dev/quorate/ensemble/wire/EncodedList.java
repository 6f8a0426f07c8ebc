package dev.quorate.ensemble.wire;

import java.util.AbstractList;
import java.util.RandomAccess;

/**
 * A list that stays in its packet, and decodes an element when it is asked for. A long list of paths therefore takes
 * little heap while its request waits, and no thread decodes it in one step. Immutable.
 */
final class EncodedList<T> extends AbstractList<T> implements RandomAccess {
    interface Decoder<T> {
        T decode(ByteReader in) throws MalformedPacketException;
    }

    private final byte[] packet;

    /** Invariant: a valid element begins at each of these. */
    private final int[] offsets;

    private final Decoder<T> decoder;

    EncodedList(byte[] packet, int[] offsets, Decoder<T> decoder) {
        this.packet = packet;
        this.offsets = offsets;
        this.decoder = decoder;
    }

    @Override
    public T get(int index) {
        try {
            return decoder.decode(new ByteReader(packet, offsets[index], packet.length));
        } catch (MalformedPacketException e) {
            throw new IllegalStateException("Cannot decode an element that was checked", e);
        }
    }

    @Override
    public int size() {
        return offsets.length;
    }
}
