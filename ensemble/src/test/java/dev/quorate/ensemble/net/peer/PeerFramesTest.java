package dev.quorate.ensemble.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.wire.PeerCodec;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Message;
import dev.quorate.ensemble.zab.Payload;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The largest transaction fits into one frame of the peer link. */
class PeerFramesTest {
    /** A transaction too large for a frame could never be committed, and neither could any later one. */
    @Test
    void largestTransactionFitsIntoAFrame() {
        var longest = new Message.Propose(1, List.of(new Entry(1, 1, new Payload(new byte[TxnCodec.MAX_BYTES]))));
        var out = Unpooled.buffer(PeerCodec.sizeHint(longest) + 64);
        int start = PeerFrames.begin(FrameKind.MESSAGE, out);
        PeerCodec.encode(longest, out);
        PeerFrames.finish(start, out);
        assertThat(out.getInt(start)).isGreaterThan(TxnCodec.MAX_BYTES);
    }
}
