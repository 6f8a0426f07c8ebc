package dev.quorate.ensemble.zab;

import java.util.List;

/**
 * A message that the {@code member} package sends and handles itself: forwarded writes, session reports, syncs and
 * snapshot chunks. {@link Peer} never receives one. The type is declared here only because it shares the links, and
 * their ordering, with {@link Message.Protocol}.
 */
public sealed interface MemberMessage extends Message {
    /**
     * Learner to leader: writes with consecutive sequence numbers. The payloads contain the id, incarnation and boot
     * number of the member that received the writes.
     */
    record Forward(long firstSeq, List<Payload> payloads) implements MemberMessage {}

    /**
     * Learner to leader: the sessions that were active since the last report. Answered by {@link TouchAck}.
     *
     * @param lowOnDiskSpace whether the learner is low on disk space
     */
    record Touch(long round, boolean lowOnDiskSpace, long[] sessions) implements MemberMessage {
        @Override
        public String toString() {
            return "Touch[" + round + ", " + sessions.length + " sessions]";
        }
    }

    /**
     * Leader to learner: the leader has processed the report of this round.
     *
     * @param refusing whether writes that grow the data are rejected because no quorum has enough free disk space
     */
    record TouchAck(long round, boolean refusing) implements MemberMessage {}

    /** Learner to leader: a client has requested a sync. */
    record SyncRequest(long token) implements MemberMessage {}

    /** Leader to learner: the sync can be answered once {@code zxid} is applied. */
    record SyncReply(long token, long zxid) implements MemberMessage {}

    /** To any peer that supports feature level 2, when the link comes up: how large a tree the sender can hold. */
    record Capacity(long bytes) implements MemberMessage {}

    /**
     * Leader to learner: one chunk of a snapshot. Chunks are sent in order, starting at offset 0.
     *
     * @param zxid the last transaction that the snapshot includes
     * @param last whether this is the final chunk
     */
    record SnapshotChunk(long zxid, long offset, Payload bytes, boolean last) implements MemberMessage {}
}
