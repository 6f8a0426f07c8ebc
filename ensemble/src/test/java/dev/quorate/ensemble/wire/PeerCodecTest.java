package dev.quorate.ensemble.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.InitialMember;
import dev.quorate.ensemble.zab.MemberMessage;
import dev.quorate.ensemble.zab.Message;
import dev.quorate.ensemble.zab.Payload;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Peer messages survive encoding and decoding, and malformed bytes are rejected. */
class PeerCodecTest {
    private static final Payload PAYLOAD = new Payload(new byte[] {1, 2, 3});
    private static final List<InitialMember> MEMBERS =
            List.of(new InitialMember(1, Long.MIN_VALUE), new InitialMember(2, 77));

    private static final List<Message> MESSAGES = List.of(
            new Message.BootstrapProposal(MEMBERS),
            new Message.InitialMembers(MEMBERS),
            new Message.Ballot(3, 4, true, 2, List.of(1, 3)),
            new Message.HasLeader(1, 9),
            new Message.Lead(5, true, 4, 0x400000001L),
            new Message.Resigned(),
            new Message.LearnerInfo(7),
            new Message.NewEpoch(8),
            new Message.AckEpoch(8, true, 7, 6, 3),
            new Message.Diff(8, 6),
            new Message.Trunc(8, 5),
            new Message.Snap(8),
            new Message.SyncFrom(8, 5, true),
            new Message.Propose(8, List.of(new Entry(1, 2, PAYLOAD), new Entry(2, 2, new Payload(new byte[0])))),
            new Message.NewLeader(8, 6),
            new Message.AckNewLeader(8, 6),
            new Message.UpToDate(8, 6),
            new Message.Ack(8, 9),
            new Message.LeaderAck(8, 9),
            new Message.Commit(8, 9),
            new Message.Heartbeat(8, 1),
            new Message.HeartbeatAck(8, 1),
            new Message.Electable(8),
            new Message.HandOver(8, 3),
            new Message.Fetch(5, 9),
            new Message.Records(5, List.of(new Entry(6, 2, PAYLOAD))),
            new MemberMessage.Forward(4, List.of(PAYLOAD, PAYLOAD)),
            new MemberMessage.Capacity(1L << 33),
            new MemberMessage.ActiveSessions(List.of(7L, -8L)),
            new MemberMessage.SilentSessions(2, List.of(new MemberMessage.Silence(7, 900))),
            new MemberMessage.Probe(-5, 6, MemberMessage.Probe.NONE),
            new MemberMessage.FitnessReport(true, false, false),
            new MemberMessage.FitnessReport(false, true, false),
            new MemberMessage.DigestRequest(7, false),
            new MemberMessage.DigestRequest(7, true),
            new MemberMessage.DigestReply(7, -3, MemberMessage.Standing.WITNESS),
            new MemberMessage.DigestReply(7, -3, MemberMessage.Standing.COPY),
            new MemberMessage.DigestReply(7, -3, MemberMessage.Standing.QUARANTINE),
            new MemberMessage.DigestVerdict(9, 7, List.of(1, 2), List.of(2)),
            new MemberMessage.TouchAck(3, true),
            new MemberMessage.SyncRequest(2),
            new MemberMessage.SyncReply(2, 11),
            new MemberMessage.SnapshotChunk(6, 1 << 20, PAYLOAD, true));

    private static ByteBuf encoded(Message message) {
        ByteBuf out = Unpooled.buffer();
        PeerCodec.encode(message, out);
        return out;
    }

    @Test
    void everyMessageRoundTrips() throws MalformedPacketException {
        for (Message message : MESSAGES) {
            ByteBuf bytes = encoded(message);
            assertThat(bytes.readableBytes()).as("%s", message).isLessThanOrEqualTo(PeerCodec.sizeHint(message));
            assertThat(PeerCodec.decode(bytes)).isEqualTo(message);
        }
        MemberMessage.Touch touch = new MemberMessage.Touch(5, true, new long[] {1, Long.MAX_VALUE});
        assertThat(PeerCodec.decode(encoded(touch)))
                .isInstanceOfSatisfying(
                        MemberMessage.Touch.class, t -> assertThat(t.sessions()).isEqualTo(touch.sessions()));
    }

    @Test
    void everyKindOfMessageIsTested() {
        List<Class<?>> kinds = new ArrayList<>(List.of(Message.Electing.class.getPermittedSubclasses()));
        kinds.addAll(List.of(Message.ToLearner.class.getPermittedSubclasses()));
        kinds.addAll(List.of(Message.ToLeader.class.getPermittedSubclasses()));
        kinds.addAll(List.of(Message.Repairing.class.getPermittedSubclasses()));
        kinds.addAll(List.of(MemberMessage.class.getPermittedSubclasses()));
        kinds.remove(MemberMessage.Touch.class);
        assertThat(MESSAGES.stream()
                        .<Class<? extends Message>>map(Message::getClass)
                        .distinct())
                .containsExactlyInAnyOrderElementsOf(List.copyOf(kinds).stream()
                        .<Class<? extends Message>>map(c -> c.asSubclass(Message.class))
                        .toList());
    }

    @Test
    void truncatedMessageIsRefused() {
        for (Message message : MESSAGES) {
            ByteBuf bytes = encoded(message);
            for (int length = 0; length < bytes.readableBytes(); length++) {
                ByteBuf part = bytes.slice(0, length);
                assertThatThrownBy(() -> PeerCodec.decode(part))
                        .as("%s", message)
                        .isInstanceOf(MalformedPacketException.class);
            }
        }
    }

    @Test
    void trailingBytesAreRefused() {
        ByteBuf bytes = encoded(new Message.Ack(1, 2)).writeByte(0);
        assertThatThrownBy(() -> PeerCodec.decode(bytes))
                .isInstanceOf(MalformedPacketException.class)
                .hasMessageContaining("too many");
    }

    @Test
    void hugeCountIsRefusedBeforeAnythingIsAllocated() {
        for (int count : new int[] {-1, Integer.MIN_VALUE, Integer.MAX_VALUE, 1 << 28}) {
            ByteBuf bytes = encoded(new Message.Propose(8, List.of()));
            bytes.setInt(bytes.writerIndex() - Integer.BYTES, count);
            assertThatThrownBy(() -> PeerCodec.decode(bytes))
                    .isInstanceOf(MalformedPacketException.class)
                    .hasMessageContaining("elements");
        }
    }

    @Test
    @Tag("integration")
    void randomBytesAreReadOrRefused() {
        Random random = new Random(7);
        for (int i = 0; i < 200_000; i++) {
            byte[] bytes = new byte[random.nextInt(64)];
            random.nextBytes(bytes);
            if (bytes.length > 0) {
                bytes[0] = (byte) random.nextInt(30);
            }
            try {
                Message message = PeerCodec.decode(Unpooled.wrappedBuffer(bytes));
                assertThat(encoded(message).readableBytes()).isEqualTo(bytes.length);
            } catch (MalformedPacketException expected) {
                assertThat(expected).hasMessageContaining("peer");
            }
        }
    }
}
