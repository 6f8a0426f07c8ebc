package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.client.diagnostics.SlowRequests;
import dev.quorate.ensemble.member.port.ClientListener.ClientRequest;
import dev.quorate.ensemble.member.session.QuorumContact;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.model.Request;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SlowRequestsTest extends ClientRig {
    private static final Request READ = new Request.GetData("/", false);

    private @Nullable Integer thresholdMs;

    @Override
    SettingValues adjust(SettingValues values) {
        return thresholdMs == null ? values : values.with(Settings.SLOW_REQUEST_MS, thresholdMs);
    }

    private void pass(long ms) {
        clock.nowMs += ms;
        clients.tick();
    }

    /** Ends the batch, and returns the kept requests with their waits for the queue, the quorum and the disk. */
    private List<String> kept() {
        clients.flush();
        return clients.slowRequests().recent().stream()
                .map(slow -> "%s %s %d/%d/%d"
                        .formatted(slow.operation(), slow.result(), slow.queueMs(), slow.quorumMs(), slow.diskMs()))
                .toList();
    }

    @Test
    void writeIsSplitIntoItsWaitsAndLoggedAsText() {
        RecordedConnection client = connect();
        clients.onRequests(client, List.of(new ClientRequest(1, create("/a\"b"))), 30);
        pass(100);
        appends.onStarted(lastZxid + 1, clock.nowMs);
        pass(400);
        appends.onDurable(lastZxid + 1, clock.nowMs);
        pass(50);
        commitNext();

        assertThat(kept()).containsExactly("create OK 30/150/400");
        assertThat(log.lines())
                .singleElement()
                .asString()
                .startsWith("WARN Slow request: create \"/a\\\"b\" from ")
                .contains("took 580 ms (queue 30 ms, quorum 150 ms, disk 400 ms); request 5 bytes");
    }

    @Test
    void diskThatIsStillWritingCountsUntilTheCommit() {
        send(connect(), create("/a"));
        appends.onStarted(lastZxid + 1, clock.nowMs);
        pass(700);
        commitNext();
        assertThat(kept()).containsExactly("create OK 0/0/700");
    }

    @Test
    void readWaitsInTheQueueForAClientThatDoesNotRead() {
        RecordedConnection client = connect();
        client.full = true;
        send(client, READ);
        pass(500);
        client.full = false;
        clients.onDrained(client);
        assertThat(kept()).containsExactly("getData OK 500/0/0");
    }

    @Test
    void readWithoutAQuorumIsKeptWhenItsClientGivesUp() {
        RecordedConnection client = connect();
        clients.onContactChanged(QuorumContact.State.CUT_OFF);
        send(client, READ);
        pass(900);
        clients.onDisconnected(client);
        assertThat(kept()).containsExactly("getData DISCONNECTED 0/900/0");
    }

    @Test
    void batchThatStallsTheLoopCounts() {
        send(connect(), READ);
        clock.nowMs += 600;
        assertThat(kept()).containsExactly("getData OK 600/0/0");
    }

    @Test
    void thresholdAppliesAtOnce() {
        RecordedConnection client = connect();
        send(client, READ);
        pass(499);
        assertThat(kept()).isEmpty();
        thresholdMs = 0;
        send(client, READ);
        pass(600);
        assertThat(kept()).isEmpty();
        thresholdMs = 10;
        send(client, READ);
        pass(10);
        assertThat(kept()).hasSize(1);
    }

    @Test
    void floodKeepsOneRequestOfEachSessionAndLogsOneLine() {
        send(connect(), READ, READ, READ);
        send(connect(), READ, READ);
        pass(600);
        assertThat(kept()).hasSize(2);
        for (int i = 0; i < SlowRequests.KEPT; i++) {
            send(connect(), READ);
        }
        pass(600);
        assertThat(kept()).hasSize(SlowRequests.KEPT);
        assertThat(log.lines()).hasSize(1);
    }
}
