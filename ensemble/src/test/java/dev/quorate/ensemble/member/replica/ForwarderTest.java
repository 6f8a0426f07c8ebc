package dev.quorate.ensemble.member.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.OriginSeq;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.wire.MalformedPacketException;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.Payload;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests sending, resending and completing a member's writes. */
class ForwarderTest {
    private static final Origin ORIGIN = new Origin(1, 7, 1);

    private final Forwarder forwarder = new Forwarder(ORIGIN);
    private final List<String> completed = new ArrayList<>();

    private void submit(String name) {
        forwarder.submit(Caller.ENSEMBLE, new Command.Delete("/" + name, -1), (zxid, outcome) -> completed.add(name));
    }

    /** Takes the unsent writes and returns their first sequence number and count, as in {@code 1+3}; empty if none. */
    private String taken() {
        StringBuilder taken = new StringBuilder();
        forwarder.takeUnsent(
                (firstSeq, payloads) -> taken.append(firstSeq).append('+').append(payloads.size()));
        return taken.toString();
    }

    @Test
    void sendsEachWriteOnceOnAPath() {
        submit("a");
        submit("b");
        assertThat(taken()).isEqualTo("1+2");
        submit("c");
        assertThat(taken()).isEqualTo("3+1");
        assertThat(taken()).isEmpty();
    }

    @Test
    void resendsUnappliedWritesOnANewPath() {
        submit("a");
        submit("b");
        submit("c");
        taken();
        forwarder.onApplied(1, 100, new Outcome.Deleted());
        forwarder.rewind();
        assertThat(taken()).isEqualTo("2+2");
    }

    @Test
    void reportsEachOutcomeOnceAndInOrder() {
        submit("a");
        submit("b");
        forwarder.onApplied(1, 100, new Outcome.Deleted());
        forwarder.onApplied(1, 101, new Outcome.Skipped());
        forwarder.onApplied(2, 102, new Outcome.Deleted());
        assertThat(completed).containsExactly("a", "b");
    }

    @Test
    void doesNotSendWritesThatAreAlreadyApplied() {
        submit("a");
        submit("b");
        forwarder.rewind();
        forwarder.onApplied(1, 100, new Outcome.Deleted());
        assertThat(taken()).isEqualTo("2+1");
    }

    @Test
    void oversizedWriteFailsWithoutBlockingLaterWrites() throws MalformedPacketException {
        Forwarder narrow = new Forwarder(ORIGIN, 200);
        List<Outcome> outcomes = new ArrayList<>();
        narrow.submit(
                Caller.ENSEMBLE, new Command.Delete("/" + "long".repeat(100), -1), (zxid, it) -> outcomes.add(it));
        narrow.submit(Caller.ENSEMBLE, new Command.Delete("/a", -1), (zxid, outcome) -> outcomes.add(outcome));
        List<Payload> sent = new ArrayList<>();
        narrow.takeUnsent((firstSeq, payloads) -> sent.addAll(payloads));
        assertThat(sent).hasSize(2).allMatch(payload -> payload.size() <= 200);
        assertThat(TxnCodec.decode(sent.getFirst()).command()).isInstanceOf(Command.Check.class);
        narrow.onApplied(1, 100, new Outcome.Failed(ErrorCode.UNIMPLEMENTED));
        narrow.onApplied(2, 101, new Outcome.Deleted());
        assertThat(outcomes).containsExactly(new Outcome.Failed(ErrorCode.MARSHALLING_ERROR), new Outcome.Deleted());
    }

    /** A leader that has already ordered the write drops the no-op as a duplicate. */
    @Test
    void withdrawnWriteIsResentAsANoOp() throws MalformedPacketException {
        Forwarder.Unapplied given =
                forwarder.submit(Caller.ENSEMBLE, new Command.Delete("/a", -1), (zxid, outcome) -> completed.add("a"));
        submit("b");
        taken();
        forwarder.withdraw(given);
        forwarder.rewind();
        List<Payload> sent = new ArrayList<>();
        forwarder.takeUnsent((firstSeq, payloads) -> sent.addAll(payloads));
        assertThat(TxnCodec.decode(sent.get(0)).command()).isInstanceOf(Command.Check.class);
        assertThat(TxnCodec.decode(sent.get(1)).command()).isInstanceOf(Command.Delete.class);
    }

    @Test
    void sendsChunksWhileThePathHasCapacity() {
        byte[] data = new byte[200_000];
        for (int i = 0; i < 6; i++) {
            forwarder.submit(Caller.ENSEMBLE, new Command.SetData("/a", new Bytes(data), -1), (zxid, outcome) -> {});
        }
        List<Integer> chunks = new ArrayList<>();
        Forwarder.Path path = (firstSeq, payloads) -> chunks.add(payloads.size());
        forwarder.takeUnsent(() -> chunks.size() < 2, path);
        assertThat(chunks).containsExactly(2, 2);
        forwarder.takeUnsent(path);
        assertThat(chunks).containsExactly(2, 2, 2);
    }

    @Test
    void dropsWritesThatACommittedSnapshotContains() {
        submit("a");
        submit("b");
        forwarder.skipTo(null);
        forwarder.skipTo(new OriginSeq(new Origin(1, 7, 2), 2));
        forwarder.skipTo(new OriginSeq(ORIGIN, 1));
        forwarder.rewind();
        assertThat(taken()).isEqualTo("2+1");
        assertThat(completed).isEmpty();
    }
}
