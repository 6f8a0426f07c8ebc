package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.client.order.SyncRequests;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that a client's {@code sync} is sent once to the leader, is resent to a new leader if unanswered, and completes
 * when the member has applied the leader's commit.
 */
class SyncRequestsTest extends ClientRig {
    private final Client client = clients.newClient(new RecordedConnection());

    private final class RecordedSync implements SyncRequests.Sync {
        boolean released;

        @Override
        public boolean isAbandoned() {
            return client.isClosed();
        }

        @Override
        public void release() {
            released = true;
        }
    }

    private RecordedSync addSync() {
        RecordedSync sync = new RecordedSync();
        syncs.add(sync);
        return sync;
    }

    @Test
    void syncIsReleasedWhenTheLeadersCommitIsApplied() {
        RecordedSync sync = addSync();
        long token = syncs.takeUnsent().getFirst();
        syncs.onLeaderReply(token, 50);
        syncs.releaseDue(49);
        assertThat(sync.released).isFalse();
        syncs.releaseDue(50);
        assertThat(sync.released).isTrue();
    }

    @Test
    void syncIsSentOnce() {
        addSync();
        assertThat(syncs.takeUnsent()).hasSize(1);
        assertThat(syncs.takeUnsent()).isEmpty();
    }

    @Test
    void unansweredSyncIsResentToANewLeader() {
        addSync();
        addSync();
        List<Long> tokens = syncs.takeUnsent();
        syncs.onLeaderReply(tokens.getFirst(), 1);
        syncs.rewind();
        assertThat(syncs.takeUnsent()).containsExactly(tokens.getLast());
    }

    @Test
    void syncOfAClosedClientIsNotResent() {
        addSync();
        syncs.takeUnsent();
        client.markClosed();
        syncs.rewind();
        assertThat(syncs.takeUnsent()).isEmpty();
    }
}
