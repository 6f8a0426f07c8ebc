package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.tree.model.Request;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Reads that take long get a part of each batch. Here each of them takes 15 ms. */
class ReadSchedulerTest extends ClientRig {
    private static final Request.Read LONG = new Request.GetAllChildrenNumber("/");

    private final Client client = new Client(new RecordedConnection(), 0);
    private final ReadScheduler turns = new ReadScheduler(replica, LIMITS, new Clock() {
        @Override
        public long monotonicMs() {
            return clock.nowMs += 15;
        }

        @Override
        public long wallMs() {
            return clock.nowMs;
        }
    });

    private boolean isRead(Request.Read read) {
        return turns.read(client, read, client.caller) != null;
    }

    @Test
    void whoWantsMuchWaitsForTheNextTurn() {
        assertThat(isRead(LONG)).isTrue();
        assertThat(isRead(LONG)).isTrue();
        assertThat(isRead(LONG)).isFalse();
        assertThat(isRead(new Request.GetData("/", false))).as("takes no time").isTrue();
        Client other = new Client(new RecordedConnection(), 0);
        assertThat(turns.read(other, LONG, other.caller)).isNull();
        assertThat(turnsOfATick()).containsExactly(client);
        assertThat(turnsOfATick()).as("whoever had one is behind the others").containsExactly(other);
    }

    /** Whoever has a turn asks for more than there is time for. */
    private List<Client> turnsOfATick() {
        List<Client> had = new ArrayList<>();
        turns.endBatch();
        turns.goOn(next -> {
            had.add(next);
            while (turns.read(next, LONG, next.caller) != null) {
                // until it has to wait again
            }
        });
        return had;
    }

    @Test
    void aReadThatMustNotSeeALaterWriteDoesNotWait() {
        client.writes = 1;
        for (int i = 0; i < 5; i++) {
            assertThat(isRead(LONG)).isTrue();
        }
    }

    @Test
    void whoIsGoneHasNoTurn() {
        while (isRead(LONG)) {
            // until it has to wait
        }
        client.closed = true;
        assertThat(turnsOfATick()).isEmpty();
    }
}
