package dev.quorate.ensemble.net.peer;

import dev.quorate.ensemble.net.tls.PortTls;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.TooLongFrameException;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Splits a peer connection into frames and verifies their checksums.
 *
 * <p>A frame is the length of the body (4 bytes), its CRC32C (4 bytes) and the body, whose first byte is the {@link
 * FrameKind}. TCP's checksum is too weak for data that is stored durably. Frames must be short until the peer is
 * authenticated, so an unauthenticated connection cannot make this member buffer a long one.
 */
final class PeerFrames extends LengthFieldBasedFrameDecoder {
    /** Large enough for the largest transaction, {@link dev.quorate.ensemble.wire.TxnCodec#MAX_BYTES}. */
    static final int MAX_BODY_BYTES = 80 << 20;

    /** The maximum body length until the peer is authenticated. */
    static final int MAX_HANDSHAKE_BYTES = 1024;

    private static final int LENGTH_BYTES = 4;
    private static final int CRC_BYTES = 4;
    private static final FrameKind[] KINDS = FrameKind.values();

    private boolean authenticated;

    PeerFrames() {
        super(MAX_BODY_BYTES + LENGTH_BYTES + CRC_BYTES, 0, LENGTH_BYTES, CRC_BYTES, LENGTH_BYTES);
    }

    /** Lifts the {@link #MAX_HANDSHAKE_BYTES} limit. */
    void onAuthenticated() {
        authenticated = true;
    }

    @Override
    protected @Nullable Object decode(ChannelHandlerContext context, ByteBuf in) throws Exception {
        if (!authenticated
                && in.readableBytes() >= LENGTH_BYTES
                && in.getUnsignedInt(in.readerIndex()) > MAX_HANDSHAKE_BYTES) {
            if (in.getUnsignedShort(in.readerIndex()) == PortTls.HANDSHAKE_START) {
                throw new CorruptedFrameException(
                        "The peer uses TLS, but this member does not. Set portUnification or sslQuorum here");
            }
            throw new TooLongFrameException("Frame exceeds the handshake limit of " + MAX_HANDSHAKE_BYTES + " bytes");
        }
        var frame = (ByteBuf) super.decode(context, in);
        if (frame == null) {
            return null;
        }
        int expected = frame.readInt();
        if (!frame.isReadable() || expected != crc(frame, frame.readerIndex(), frame.readableBytes())) {
            frame.release();
            throw new CorruptedFrameException("Checksum mismatch");
        }
        return frame;
    }

    /** Whether a partial frame that is longer than a keepalive is buffered. */
    boolean hasPartialMessage() {
        return actualReadableBytes() > LENGTH_BYTES + CRC_BYTES + 1;
    }

    /** Reads the first byte of a body. */
    static FrameKind readKind(ByteBuf body) {
        int code = body.readUnsignedByte();
        for (var kind : KINDS) {
            if (kind.code == code) {
                return kind;
            }
        }
        throw new CorruptedFrameException("Unknown frame kind " + code);
    }

    /** Writes the frame header and returns the index to pass to {@link #finish}. The caller then writes the payload. */
    static int begin(FrameKind kind, ByteBuf out) {
        int start = out.writerIndex();
        out.writeZero(LENGTH_BYTES + CRC_BYTES);
        out.writeByte(kind.code);
        return start;
    }

    /** Fills in the length and checksum of the frame. */
    static void finish(int start, ByteBuf out) {
        int body = start + LENGTH_BYTES + CRC_BYTES;
        int length = out.writerIndex() - body;
        if (length > MAX_BODY_BYTES) {
            throw new IllegalStateException("A message of " + length + " bytes exceeds the maximum frame size");
        }
        out.setInt(start, length);
        out.setInt(start + LENGTH_BYTES, crc(out, body, length));
    }

    private static int crc(ByteBuf buffer, int index, int length) {
        var crc = new CRC32C();
        if (buffer.nioBufferCount() == 1) {
            crc.update(buffer.internalNioBuffer(index, length)); // reuses the buffer's own view
        } else {
            for (var part : buffer.nioBuffers(index, length)) {
                crc.update(part);
            }
        }
        return (int) crc.getValue();
    }
}
