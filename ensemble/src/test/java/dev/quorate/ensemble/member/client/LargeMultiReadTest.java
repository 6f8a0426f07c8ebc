package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.client.order.Wait;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a member does while it answers a large multiRead. */
class LargeMultiReadTest extends ClientRig {
    /** Those of {@link #largeRead}. */
    private static final int SLICES = 12;

    private static final int FLOOD_READS = 5_000;

    private static Request largeRead() {
        return new Request.MultiRead(Collections.nCopies(12_000, new Request.GetData("/a", false)));
    }

    @Test
    void pingsSessionsAndWritesGoOnAndTheReplyShowsOneState() {
        RecordedConnection reader = connect();
        send(reader, largeRead(), new Request.Ping());
        assertThat(reader.replies()).extracting(RecordedConnection.Reply::xid).containsExactly(-2);

        RecordedConnection writer = connect();
        send(writer, create("/a"));
        commitAll();
        assertThat(writer.replies()).hasSize(1);
        runBatches();

        assertThat(reader.replies().getLast().zxid()).isEqualTo(lastZxid);
        assertAllParts(reader.replies().getLast(), Response.Kind.GET_DATA);
    }

    @Test
    void readDoesNotSeeTheNextWriteOfItsSession() {
        RecordedConnection client = connect();
        send(client, create("/earlier"), largeRead(), create("/a"));
        commitAll();
        runBatches();
        commitAll();

        assertThat(client.replies()).extracting(RecordedConnection.Reply::xid).containsExactly(1, 2, 3);
        assertAllParts(client.replies().get(1), Response.Kind.ERROR);
    }

    @Test
    void readsArePreparedInTurnAndNoneWaitsForAClientThatIsGoneOrDoesNotRead() {
        RecordedConnection gone = connect();
        RecordedConnection frozen = connect();
        RecordedConnection healthy = connect();
        send(gone, largeRead());
        send(frozen, largeRead());
        send(healthy, largeRead(), largeRead());
        assertThat(clients.waits(healthy.sessionId)).containsExactly(Wait.LARGE_READ);

        frozen.full = true;
        clients.onDisconnected(gone);
        runBatches();
        assertThat(healthy.replies()).hasSize(2);
        assertThat(frozen.replies()).isEmpty();

        frozen.full = false;
        clients.onDrained(frozen);
        runBatches();
        assertThat(frozen.replies()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10, 100})
    void readsTakeOneBatchForEachSliceBesideAnyNumberOfBusyClients(int busyClients) {
        List<RecordedConnection> busy = flood(busyClients);
        RecordedConnection first = connect();
        RecordedConnection second = connect();
        send(first, largeRead());
        send(second, largeRead());

        endBatches(SLICES);
        assertThat(first.replies()).hasSize(1);
        assertThat(second.replies()).isEmpty();
        endBatches(SLICES);
        assertThat(second.replies()).hasSize(1);
        assertThat(busy).allSatisfy(each -> assertThat(each.replies()).hasSizeLessThan(FLOOD_READS));
    }

    @Test
    void slicesTakeNoTimeFromTheTurnsOfOtherClients() {
        List<RecordedConnection> busy = flood(10);
        endBatch(); // their arrival has used up its budget
        int before = replies(busy);
        endBatches(SLICES - 2);
        int alone = replies(busy) - before;

        RecordedConnection reader = connect();
        send(reader, largeRead());
        before = replies(busy);
        endBatches(SLICES - 2);

        assertThat(clients.waits(reader.sessionId)).isNotEmpty();
        assertThat(replies(busy) - before).isPositive().isEqualTo(alone);
    }

    private List<RecordedConnection> flood(int count) {
        List<RecordedConnection> busy =
                Stream.generate(this::connect).limit(count).toList();
        Request[] reads = Collections.nCopies(FLOOD_READS, new Request.GetChildren("/", false, false))
                .toArray(Request[]::new);
        busy.forEach(each -> send(each, reads));
        return busy;
    }

    private static int replies(List<RecordedConnection> connections) {
        return connections.stream().mapToInt(each -> each.replies().size()).sum();
    }

    private void endBatches(int count) {
        for (int batch = 0; batch < count; batch++) {
            endBatch();
        }
    }

    private void runBatches() {
        for (int batch = 0; clients.hasWaitingReads(); batch++) {
            assertThat(batch).isLessThan(1_000);
            endBatch();
        }
    }

    private static void assertAllParts(RecordedConnection.Reply reply, Response.Kind kind) {
        assertThat(((Response.Multi) reply.response())
                        .parts().stream().map(Response.Part::kind).distinct())
                .containsExactly(kind);
    }
}
