package dev.quorate.ensemble.zab;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the log entries that are missing from a damaged history from any connected peer that has them.
 *
 * <p>Repair needs no leader. A zxid is assigned only once, so a log entry is the same on every member, committed or
 * not. The history is restored exactly, which keeps the last zxid that this member reports in elections true. The
 * member cannot be a candidate until then. A quorum that does not need it does not wait for it.
 *
 * <p>A damaged last write may never have been complete, so no peer may have it. It is dropped once the {@link
 * LastWriteSurvey} shows that no voter does.
 */
final class LogRepair {
    private static final long NEVER = -1;

    private final Context context;
    private final LastWriteSurvey survey;
    private List<Hole> holes;
    /** The peers that could not supply the first hole. Once all have failed, they are retried after a delay. */
    private final TreeSet<Integer> exhaustedPeers = new TreeSet<>();

    private @Nullable Link asked;
    private long askedMs;
    private long askAgainMs = NEVER;
    private int filledBy;
    private boolean filling;

    /** @param ballots a live view of the latest ballot of each looking peer */
    LogRepair(Context context, Map<Integer, Message.Ballot> ballots) {
        this.context = context;
        survey = new LastWriteSurvey(context, ballots);
        holes = context.history().holes();
    }

    /** Returns whether fetched log entries are being written, which may complete the repair. */
    boolean isFilling() {
        return filling;
    }

    /** Returns the ranges that are still missing. */
    List<Hole> holes() {
        return holes;
    }

    void onTick() {
        if (asked != null && context.nowMs() - askedMs > context.settings().peerTimeoutMs()) {
            exhaustedPeers.add(asked.peer());
            asked = null;
        }
        ask();
        boolean allPeersTried = asked == null && !filling;
        if (allPeersTried && holes.getFirst().isLastWrite()) {
            survey.highestIntactZxid().ifPresent(this::giveUpAfter);
        }
        if (allPeersTried && askAgainMs == NEVER) {
            askAgainMs = context.nowMs() + context.settings().maxBackoffMs();
        } else if (allPeersTried && context.nowMs() >= askAgainMs) {
            askAgainMs = NEVER;
            exhaustedPeers.clear();
        }
    }

    /** A voter that has more, but cannot send it, must be able to get this member's vote and to resynchronize it. */
    private void giveUpAfter(long zxid) {
        if (zxid <= holes.getFirst().afterZxid()) {
            dropLastWrite();
        } else {
            context.history().limitReportedZxid(zxid);
        }
    }

    /** Ends the log at what has been fetched, if only the rest of the last write is missing. */
    void dropLastWrite() {
        if (!filling && holes.getFirst().isLastWrite()) {
            asked = null;
            filling = true;
            context.emit(new Effect.Fill(context.generation(), List.of()));
        }
    }

    void onPeerFetch(Link from, Message.Fetch message) {
        survey.onPeerFetch(from.peer(), message);
    }

    void onLinkDown(Link link) {
        survey.onLinkDown(link.peer());
        exhaustedPeers.remove(link.peer());
        if (link == asked) {
            asked = null;
            ask();
        }
    }

    /** Requests the first hole from one peer at a time. Answers are limited in size, so each shows progress. */
    void ask() {
        if (asked != null || filling) {
            return;
        }
        Hole hole = holes.getFirst();
        for (Link link : context.links().all()) {
            if (!exhaustedPeers.contains(link.peer())) {
                asked = link;
                askedMs = context.nowMs();
                context.send(link, new Message.Fetch(hole.afterZxid(), hole.toZxid()));
                return;
            }
        }
    }

    void onRecords(Link from, Message.Records message) {
        if (from != asked || message.afterZxid() != holes.getFirst().afterZxid()) {
            return;
        }
        asked = null;
        if (message.entries().isEmpty()) {
            survey.onEmptyAnswer(from.peer());
        }
        if (message.entries().isEmpty() || !fitsFirstHole(message.entries())) {
            exhaustedPeers.add(from.peer());
            ask();
            return;
        }
        filling = true;
        filledBy = from.peer();
        survey.onFetched(message.entries());
        context.emit(new Effect.Fill(context.generation(), message.entries()));
    }

    private boolean fitsFirstHole(List<Entry> entries) {
        long last = holes.getFirst().afterZxid();
        for (Entry entry : entries) {
            if (!Zxid.follows(last, entry.zxid())) {
                return false;
            }
            last = entry.zxid();
        }
        return last <= holes.getFirst().toZxid();
    }

    /** Records the remaining holes. They are unchanged if storage rejected the log entries as not matching the log. */
    void onFilled(List<Hole> remaining) {
        filling = false;
        exhaustedPeers.clear();
        if (remaining.getFirst().afterZxid() <= holes.getFirst().afterZxid()) {
            exhaustedPeers.add(filledBy);
            survey.onRejected();
        }
        holes = remaining;
    }

    /** Returns what is missing and which members could supply it. */
    Exclusion exclusion() {
        List<Integer> connected = new ArrayList<>();
        context.links().all().forEach(link -> connected.add(link.peer()));
        List<Integer> unreachable = new ArrayList<>(survey.otherVoters());
        unreachable.removeAll(connected);
        return new Exclusion.LogDamaged(holes, connected, unreachable);
    }
}
