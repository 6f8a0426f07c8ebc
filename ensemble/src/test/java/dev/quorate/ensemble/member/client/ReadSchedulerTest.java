package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.tree.model.Request;
import java.util.Collections;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the time budget for reads, and how clients share it. */
class ReadSchedulerTest extends ClientRig {
    private static final Request.Read EXPENSIVE = new Request.GetAllChildrenNumber("/");
    private static final Request.Read LIST = new Request.GetChildren("/", false, false);
    private static final Request.Read LOOKUP = new Request.GetData("/", false);

    private final Client client = clients.newClient(new RecordedConnection());
    /** Its clock makes each expensive read take 15 ms. */
    private final ReadScheduler scheduler = new ReadScheduler(replica, LIMITS, new KeeperZnodes(() -> ""), new Clock() {
        @Override
        public long monotonicMs() {
            return clock.nowMs += 15;
        }

        @Override
        public long wallMs() {
            return clock.nowMs;
        }
    });

    private boolean tryRead(Request.Read read) {
        return scheduler.read(client, read, client.caller(), true) != null;
    }

    @Test
    void readOverTheBudgetWaitsForTheNextTick() {
        assertThat(tryRead(EXPENSIVE)).isTrue();
        assertThat(tryRead(EXPENSIVE)).isFalse();
        assertThat(tryRead(LOOKUP)).as("cheap read").isTrue();
        Client other = clients.newClient(new RecordedConnection());
        assertThat(scheduler.read(other, EXPENSIVE, other.caller(), true)).isNull();
        scheduler.serveWaiting();
        scheduler.endBatch();
        assertThat(scheduler.hasWaiting()).as("clients are resumed in turn").isTrue();
        scheduler.serveWaiting();
        assertThat(scheduler.hasWaiting()).isFalse();
    }

    @Test
    void readAheadOfASubmittedWriteDoesNotWait() {
        for (int i = 0; i < 5; i++) {
            assertThat(scheduler.read(client, EXPENSIVE, client.caller(), false))
                    .isNotNull();
        }
    }

    @Test
    void closedClientIsNotResumed() {
        RecordedConnection flooding = flood(LOOKUP, 1_000);
        int answered = flooding.replies().size();
        assertThat(clients.hasWaitingReads()).isTrue();
        clients.onDisconnected(flooding);
        endBatch();
        assertThat(flooding.replies()).hasSize(answered);
        assertThat(clients.hasWaitingReads()).isFalse();
    }

    @Test
    void quietClientGoesAheadOfAFloodOfLargeLists() {
        createLargeList();
        RecordedConnection quiet = connect();
        var flooding = IntStream.range(0, 10).mapToObj(i -> flood(LIST, 200)).toList();
        for (int sent = 1; sent <= 20; sent++) {
            for (int i = 0; i < 10; i++) {
                endBatch();
            }
            send(quiet, LIST);
            endBatch();
            assertThat(quiet.replies()).hasSize(sent);
        }
        assertThat(clients.hasWaitingReads()).isTrue();
        assertThat(flooding).allSatisfy(each -> assertThat(each.replies()).hasSizeGreaterThan(20));
    }

    @Test
    void clientsShareTimeAndNotRequests() {
        createLargeList();
        RecordedConnection lists = flood(LIST, 1_000);
        RecordedConnection lookups = flood(LOOKUP, 20_000);
        for (int i = 0; i < 40; i++) {
            endBatch();
        }
        assertThat(lists.replies()).hasSizeBetween(50, 130);
        assertThat(lookups.replies()).hasSizeBetween(7_000, 12_000);
        assertThat(lookups.replies()).extracting(RecordedConnection.Reply::xid).isSorted();
    }

    /** Gives the root a child list of 100 KB. */
    private void createLargeList() {
        RecordedConnection writer = connect();
        for (int i = 0; i < 100; i++) {
            send(writer, create("/" + i + "x".repeat(1_000)));
            commitNext();
        }
    }

    private RecordedConnection flood(Request.Read read, int count) {
        RecordedConnection connection = connect();
        send(connection, Collections.nCopies(count, read).toArray(Request[]::new));
        return connection;
    }
}
