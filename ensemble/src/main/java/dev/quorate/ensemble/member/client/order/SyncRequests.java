package dev.quorate.ensemble.member.client.order;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;

/**
 * The sync requests of this member's clients. A sync first waits for the leader to report its commit zxid, and then
 * for this member to apply that zxid.
 */
public final class SyncRequests {
    /** A sync request in a client's pipeline. */
    public interface Sync {
        /** Whether its client has closed. */
        boolean isAbandoned();

        /** The sync may now be answered. */
        void release();
    }

    private record Answered(long zxid, Sync sync) {}

    /** By token, in the order of arrival. */
    private final Map<Long, Sync> awaitingLeader = new LinkedHashMap<>();

    private final List<Long> unsent = new ArrayList<>();
    private final PriorityQueue<Answered> awaitingApply = new PriorityQueue<>(Comparator.comparingLong(Answered::zxid));
    private long lastToken;

    public void add(Sync sync) {
        long token = ++lastToken;
        awaitingLeader.put(token, sync);
        unsent.add(token);
    }

    public boolean hasUnsent() {
        return !unsent.isEmpty();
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
        awaitingLeader.values().removeIf(Sync::isAbandoned);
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

    /** Releases the syncs that are due at {@code appliedZxid}. */
    public void releaseDue(long appliedZxid) {
        while (!awaitingApply.isEmpty() && awaitingApply.element().zxid() <= appliedZxid) {
            awaitingApply.remove().sync().release();
        }
    }
}
