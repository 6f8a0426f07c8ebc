package dev.quorate.ensemble.member.client;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * The sync requests of this member's clients. A sync first waits for the leader to report its commit zxid, and then
 * for this member to apply that zxid.
 */
public final class SyncRequests {
    /** A sync request in a client's pipeline. */
    interface Sync {
        Client client();

        /** The sync may now be answered. */
        void release();
    }

    private record Answered(long zxid, Sync sync) {}

    /** By token, in the order of arrival. */
    private final Map<Long, Sync> awaitingLeader = new LinkedHashMap<>();

    private final List<Long> unsent = new ArrayList<>();
    private final PriorityQueue<Answered> awaitingApply = new PriorityQueue<>(Comparator.comparingLong(Answered::zxid));
    private long lastToken;

    void add(Sync sync) {
        long token = ++lastToken;
        awaitingLeader.put(token, sync);
        unsent.add(token);
    }

    /** Returns the tokens that have not been sent on the current link to the leader. */
    public List<Long> takeUnsent() {
        if (unsent.isEmpty()) {
            return List.of();
        }
        List<Long> tokens = List.copyOf(unsent);
        unsent.clear();
        return tokens;
    }

    /** Marks every unanswered sync as unsent, after the link to the leader has changed. */
    public void rewind() {
        awaitingLeader.values().removeIf(sync -> sync.client().isClosed());
        unsent.clear();
        unsent.addAll(awaitingLeader.keySet());
    }

    /** Records the leader's reply: the sync may be answered once this member has applied {@code zxid}. */
    public void onLeaderReply(long token, long zxid) {
        Sync sync = awaitingLeader.remove(token);
        if (sync != null) {
            awaitingApply.add(new Answered(zxid, sync));
        }
    }

    /** Releases one sync that is due at {@code appliedZxid} and returns its client, or null if none is due. */
    public @Nullable Client releaseNext(long appliedZxid) {
        Answered next = awaitingApply.peek();
        if (next == null || next.zxid() > appliedZxid) {
            return null;
        }
        awaitingApply.poll();
        next.sync().release();
        return next.sync().client();
    }
}
