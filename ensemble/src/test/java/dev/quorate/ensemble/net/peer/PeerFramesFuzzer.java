package dev.quorate.ensemble.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.wire.MalformedPacketException;
import dev.quorate.ensemble.wire.PeerCodec;
import dev.quorate.ensemble.zab.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.TooLongFrameException;

/**
 * A fuzz target that decodes its input as a peer's byte stream, and as the body of a frame with a valid checksum. The
 * decoders must throw no unexpected exception, and a decoded message must survive a round trip.
 */
public final class PeerFramesFuzzer {
    private PeerFramesFuzzer() {}

    public static void fuzzerTestOneInput(byte[] input) throws MalformedPacketException {
        var channel = new EmbeddedChannel(new PeerFrames());
        try {
            channel.writeInbound(Unpooled.wrappedBuffer(input));
        } catch (CorruptedFrameException | TooLongFrameException expected) {
            // The member closes the connection.
        }
        channel.releaseInbound();
        if (input.length > 0) {
            decodeBody(Unpooled.wrappedBuffer(input));
        }
    }

    private static void decodeBody(ByteBuf body) throws MalformedPacketException {
        Message message = null;
        try {
            switch (PeerFrames.readKind(body)) {
                case HELLO -> PeerHello.decode(ByteBufUtil.getBytes(body));
                case DIRECTORY -> PeerDirectory.decode(body);
                default -> message = PeerCodec.decode(body);
            }
        } catch (CorruptedFrameException | PeerHello.OldReleaseException | MalformedPacketException expected) {
            return;
        }
        if (message != null) {
            assertThat(encode(PeerCodec.decode(encode(message)))).isEqualTo(encode(message));
        }
    }

    private static ByteBuf encode(Message message) {
        ByteBuf out = Unpooled.buffer();
        PeerCodec.encode(message, out);
        return out;
    }
}
