package dev.quorate.ensemble.zab;

import java.util.Comparator;
import java.util.List;

/**
 * A hand-over in progress (leadership transfer in Raft). The leader accepts no more writes. It steps down as soon as
 * its whole history is committed and a successor has it durably. It waits for one of the fittest voters. After half a
 * peer timeout it takes any that is ready, or else steps down without a successor.
 *
 * <p>If the links are too slow for that, it names an {@link #earlySuccessor}.
 */
final class HandOver {
    private final Context context;
    private final Learners learners;
    private final long epoch;
    private final boolean toItself;
    private final List<Integer> exceptTo;
    private final long startedMs;
    /** A voter that still lacks this after a heartbeat lags, whatever fitness it reports. */
    private final long committedAtStartZxid;

    private HandOver(
            Context context, Learners learners, long epoch, boolean toItself, List<Integer> exceptTo, long startedMs) {
        this.epoch = epoch;
        this.context = context;
        this.learners = learners;
        this.toItself = toItself;
        this.exceptTo = exceptTo;
        this.startedMs = startedMs;
        this.committedAtStartZxid = context.history().committedZxid();
    }

    /** Starts a hand-over to another voter that is not in {@code exceptTo}. */
    static HandOver toAnother(Context context, Learners learners, long epoch, List<Integer> exceptTo) {
        return new HandOver(context, learners, epoch, false, exceptTo, context.nowMs());
    }

    /** Starts a hand-over that only ends the epoch and keeps the leader. */
    static HandOver toItself(Context context, Learners learners, long epoch) {
        return new HandOver(context, learners, epoch, true, List.of(), context.nowMs());
    }

    /** Returns this hand-over for a later request. It keeps its deadline, or repeated requests could block writes. */
    HandOver redirected(List<Integer> newExceptTo) {
        return new HandOver(context, learners, epoch, false, newExceptTo, startedMs);
    }

    /**
     * Returns whether a learner is an eligible, in-sync voter that keeps its vote after any change in progress. One that
     * is loading its tree would decline. One that has only just synchronized could not report its tree yet.
     */
    boolean isEligibleSuccessor(Learner learner) {
        return !exceptTo.contains(learner.id())
                && !context.candidacy().isOutvoted(learner.id())
                && learner.isSynced()
                && !context.isSilent(learner.link())
                && !learner.isLoadingSince(context.nowMs() - context.settings().peerTimeoutMs() / 2)
                && learner.countsIn(epoch)
                && context.configuration()
                        .remainsVoter(learner.id(), learner.link().info().incarnation());
    }

    boolean isToItself() {
        return toItself;
    }

    /** Returns whether the hand-over has blocked writes for too long. */
    boolean isOverdue() {
        return context.nowMs() - startedMs > context.settings().peerTimeoutMs() / 2;
    }

    /** Returns the fittest voter with the whole committed history, of equals the last heard, or 0 if there is none yet. */
    int successor() {
        long last = context.history().lastZxid();
        if (context.history().committedZxid() != last) {
            return 0;
        }
        if (toItself) {
            return context.id();
        }
        Learner best = null;
        int lowestHandicap = Integer.MAX_VALUE;
        for (Learner learner : learners.all()) {
            if (isEligibleSuccessor(learner)) {
                lowestHandicap = Math.min(lowestHandicap, learner.link().handicap());
                if (learner.ackedZxid() == last && (best == null || isPreferred(learner.link(), best.link()))) {
                    best = learner;
                }
            }
        }
        return best != null && (best.link().handicap() == lowestHandicap || isOverdue()) ? best.id() : 0;
    }

    private static boolean isPreferred(Link one, Link other) {
        return one.handicap() == other.handicap()
                ? one.heardMs() >= other.heardMs()
                : one.handicap() < other.handicap();
    }

    /**
     * Returns the fittest voter that does not lag, or 0. Links keep their order, so it receives the whole
     * history before it is named. The first heartbeat interval lets it acknowledge that history before it leaves.
     */
    int earlySuccessor() {
        long elapsedMs = context.nowMs() - startedMs;
        if (toItself
                || elapsedMs < context.settings().heartbeatMs()
                || elapsedMs > context.settings().linkTimeoutMs()) {
            return 0;
        }
        return learners.all().stream()
                .filter(this::isEligibleSuccessor)
                .max(Comparator.comparing((Learner learner) -> learner.ackedZxid() >= committedAtStartZxid)
                        .thenComparingInt(learner -> -learner.link().handicap())
                        .thenComparingLong(Learner::ackedZxid))
                .map(Learner::id)
                .orElse(0);
    }
}
