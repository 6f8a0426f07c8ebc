package dev.quorate.ensemble.member;

import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.zab.Deadline;
import dev.quorate.ensemble.zab.Effect;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.MemberMessage;
import dev.quorate.ensemble.zab.Message;
import java.util.List;
import java.util.OptionalLong;

/**
 * The work of a member that depends on its role. {@link LeaderDuties} is used from a leader's activation until it stops
 * leading, and {@link LearnerDuties} at all other times. The methods that only concern a leader do nothing by default.
 */
sealed interface RoleDuties permits LeaderDuties, LearnerDuties {
    /** Submits the writes and syncs that arrived in this batch of the loop. */
    void submitPending();

    /** Reports to the leader which sessions have been active since the last report. */
    void reportSessions(long nowMs);

    /** @param holdsExpiry whether no session, container or TTL znode may expire, as without a quorum */
    default void tick(long nowMs, boolean holdsExpiry) {}

    default long nextTickMs() {
        return Deadline.NEVER;
    }

    default void onForward(int peer, MemberMessage.Forward forward) {}

    default void onTouch(int peer, long link, MemberMessage.Touch touch) {}

    default void onSilentSessions(int peer, long link, long incarnation, MemberMessage.SilentSessions report) {}

    /** A heartbeat is about to be sent to a learner. */
    default void beforeHeartbeat(int peer, long link, long round) {}

    default void onHeartbeatAck(int peer, long link, Message.HeartbeatAck ack) {}

    default void onSyncRequest(int peer, long link, long token) {}

    default void onSyncReady(Effect.SyncReady ready) {}

    /** These transactions are about to be appended to the local log. */
    default void onAppend(List<Entry> entries) {}

    /** All transactions up to {@code zxid} are committed and about to be applied. */
    default void onCommit(long zxid) {}

    default void onApplied(Outcome outcome) {}

    /** Returns when a session expires, on the monotonic clock. Only a leader knows. */
    default OptionalLong sessionDeadlineMs(long sessionId) {
        return OptionalLong.empty();
    }

    /** Returns the number of containers and TTL znodes that wait for deletion. Only a leader knows. */
    default long reapBacklog() {
        return 0;
    }
}
