package dev.quorate.sim.network;

import dev.quorate.ensemble.wire.MalformedPacketException;
import dev.quorate.ensemble.wire.PeerCodec;
import dev.quorate.ensemble.zab.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/** Encodes and decodes peer messages, so that the simulator exercises the real codec. */
final class CodecRoundTrip {
    private final ByteBuf buffer = Unpooled.buffer(4096);

    /**
     * The messages of one flush.
     *
     * @param bytes their encoded size
     * @param checksum the checksum of their encoding
     */
    record Packed(List<Message> messages, long bytes, long checksum) {
        /** The end of the stream. */
        static final Packed END = new Packed(List.of(), 0, 0);
    }

    Packed pack(List<Message> messages) {
        List<Message> decoded = new ArrayList<>(messages.size());
        CRC32C checksum = new CRC32C();
        long bytes = 0;
        for (Message message : messages) {
            buffer.clear();
            PeerCodec.encode(message, buffer);
            int size = buffer.readableBytes();
            if (size > PeerCodec.sizeHint(message)) {
                throw new IllegalStateException("The size hint is too small for " + message);
            }
            bytes += size;
            checksum.update(buffer.array(), buffer.arrayOffset(), size);
            decoded.add(decode(message));
            if (buffer.isReadable()) {
                throw new IllegalStateException("The codec left unread bytes of " + message);
            }
        }
        return new Packed(decoded, bytes, checksum.getValue());
    }

    private Message decode(Message original) {
        try {
            return PeerCodec.decode(buffer);
        } catch (MalformedPacketException malformed) {
            throw new IllegalStateException("The codec cannot decode its own encoding: " + original, malformed);
        }
    }
}
