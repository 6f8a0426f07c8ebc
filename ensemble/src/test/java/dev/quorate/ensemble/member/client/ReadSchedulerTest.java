package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.client.fairness.ReadScheduler;
import dev.quorate.ensemble.member.client.fairness.Turns;
import dev.quorate.ensemble.member.port.TurnLimits;
import dev.quorate.ensemble.tree.model.Request;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the time budget for reads, and how clients share it. */
class ReadSchedulerTest extends ClientRig {
    private static final Request.Read EXPENSIVE = new Request.GetAllChildrenNumber("/");
    private static final Request.Read LIST = new Request.GetChildren("/", false, false);
    private static final Request.Read LOOKUP = new Request.GetData("/", false);

    @Test
    void readOverTheBudgetWaitsForTheNextBatch() {
        var scheduler = new ReadScheduler(TurnLimits.DEFAULT);
        List<String> resumed = new ArrayList<>();
        var first = new Turns.Ticket(() -> resumed.add("first"));
        var second = new Turns.Ticket(() -> resumed.add("second"));
        assertThat(scheduler.tryAdmit(first, EXPENSIVE, 1)).isTrue();
        scheduler.onRead(first, 15_000_000, 0);
        assertThat(scheduler.tryAdmit(first, EXPENSIVE, 1)).isFalse();
        assertThat(scheduler.tryAdmit(first, LOOKUP, 1)).as("cheap read").isTrue();
        assertThat(scheduler.tryAdmit(second, EXPENSIVE, 1)).isFalse();
        scheduler.serveWaiting();
        assertThat(resumed).containsExactly("first");
        scheduler.endBatch();
        scheduler.serveWaiting();
        assertThat(resumed).containsExactly("first", "second");
    }

    @Test
    void readAheadOfASubmittedWriteDoesNotWait() {
        RecordedConnection connection = connect();
        flood(LOOKUP, 1_000);
        send(connection, create("/a"), LIST, create("/b"));
        commitNext();
        assertThat(connection.replies()).hasSize(2);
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
