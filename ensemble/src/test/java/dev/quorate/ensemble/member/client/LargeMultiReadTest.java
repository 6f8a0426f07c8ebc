package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.client.order.Wait;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import java.util.Collections;
import org.junit.jupiter.api.Test;

/** Tests what a member does while it answers a large multiRead. */
class LargeMultiReadTest extends ClientRig {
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
