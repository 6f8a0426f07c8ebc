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

    /** Leader to learner, before a heartbeat: these sessions were active. */
    record ActiveSessions(List<Long> sessions) implements MemberMessage {}

    /** Learner to the leader of this epoch, when it gets in sync. */
    record SilentSessions(long epoch, List<Silence> sessions) implements MemberMessage {}

    /** The sender knows of no activity of this session for so long. */
    record Silence(long sessionId, int silentMs) {}

    /**
     * To any peer: measures the round trip.
     *
     * @param sentMs the sender's monotonic clock
     * @param echoMs the {@code sentMs} of the receiver's last probe, plus the time since it arrived
     * @param quorumRoundTripMs how soon the sender would reach a quorum without the leader
     */
    record Probe(long sentMs, long echoMs, long quorumRoundTripMs) implements MemberMessage {
        /** There is no probe to echo, or the sender does not offer to lead. */
        public static final long NONE = Long.MAX_VALUE;
    }

    /** To any peer, on a change. On a new link, the sender counts as fit. */
    record FitnessReport(boolean lowOnSpace, boolean slowDisk, boolean slowLinks) implements MemberMessage {}

    /** Learner to leader: a client has requested a sync. */
    record SyncRequest(long token) implements MemberMessage {}

    /** Leader to learner: the sync can be answered once {@code zxid} is applied. */
    record SyncReply(long token, long zxid) implements MemberMessage {}

    /** To any peer, when the link comes up: how large a tree the sender can hold. */
    record Capacity(long bytes) implements MemberMessage {}

    /**
     * Leader to a learner: report the tree's digest after the transaction with this zxid.
     *
     * @param confirmsCopy whether the last round has confirmed the tree that the learner reported as a copy
     */
    record DigestRequest(long zxid, boolean confirmsCopy) implements MemberMessage {}

    /** Learner to leader: answers a {@link DigestRequest}. */
    record DigestReply(long zxid, long digest, Standing standing) implements MemberMessage {}

    /** What a member's digest is worth in a comparison. */
    enum Standing {
        /** The member has built its tree from the log, or its copy was confirmed. */
        WITNESS,

        /** Its tree comes from another member's snapshot, and shares any fault that the snapshot had. */
        COPY,

        /** It keeps a disputed history in quarantine. It is no witness, and stays in the verdict. */
        QUARANTINE
    }

    /**
     * To any peer: the members whose trees differ.
     *
     * @param version has the form of a zxid, with the epoch of the leader that judged; the highest one is current
     * @param zxid where the difference was first seen; 0 if there is none
     * @param differing the members that disagree with a majority, or with each other if there is no majority; ascending
     * @param outvoted those of them that a majority of their own release contradicts; ascending
     */
    record DigestVerdict(long version, long zxid, List<Integer> differing, List<Integer> outvoted)
            implements MemberMessage {
        /** No difference has ever been seen. */
        public static final DigestVerdict NONE = new DigestVerdict(0, 0, List.of(), List.of());
    }

    /**
     * Leader to learner: one chunk of a snapshot. Chunks are sent in order, starting at offset 0.
     *
     * @param zxid the last transaction that the snapshot includes
     * @param last whether this is the final chunk
     */
    record SnapshotChunk(long zxid, long offset, Payload bytes, boolean last) implements MemberMessage {}
}
