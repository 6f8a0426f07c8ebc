package dev.quorate.ensemble.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.MemberMessage;
import dev.quorate.ensemble.zab.Message;
import dev.quorate.ensemble.zab.Payload;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the size estimates on which the limit of a peer's send queue relies. */
class PeerMessagesTest {
    @Test
    void everyMessageWithBulkDataCountsItsBytes() {
        var payload = new Payload(new byte[80_000]);
        List<Entry> entries = List.of(new Entry(1, 0, payload));

        assertThat(List.<Message>of(
                        new Message.Propose(1, entries),
                        new Message.Records(0, entries),
                        new MemberMessage.Forward(1, List.of(payload)),
                        new MemberMessage.SnapshotChunk(1, 0, payload, true),
                        new MemberMessage.Touch(1, false, new long[10_000])))
                .allSatisfy(message -> assertThat(PeerMessages.sizeOf(message)).isBetween(80_000L, 80_200L));
    }
}
