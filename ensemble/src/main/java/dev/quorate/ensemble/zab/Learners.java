package dev.quorate.ensemble.zab;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The learners that have joined a leader, and the quorum checks over them. */
final class Learners {
    private final Context context;
    private final TreeMap<Integer, Learner> byId = new TreeMap<>();
    private final Set<Link> ahead = new HashSet<>();

    Learners(Context context) {
        this.context = context;
    }

    /** Returns all learners, ascending by id. */
    Collection<Learner> all() {
        return byId.values();
    }

    @Nullable
    Learner get(int id) {
        return byId.get(id);
    }

    /** Returns whether any learner is being sent the log from disk. */
    boolean isAnyCatchingUp() {
        return all().stream().anyMatch(learner -> learner.state() == Learner.State.CATCHING_UP);
    }

    void add(Learner learner) {
        byId.put(learner.id(), learner);
    }

    /** Removes the learner on this link. Returns false if there is none. */
    boolean remove(Link link) {
        Learner learner = byId.get(link.peer());
        return learner != null && learner.link() == link && byId.remove(link.peer()) != null;
    }

    /**
     * Records and returns whether a peer's history is newer than the leader's. Such a peer does not help this leader to
     * establish its epoch.
     */
    boolean recordIfAhead(Link link, long currentEpoch, long lastZxid) {
        boolean newer = context.epochs().ownVote().compareRecency(currentEpoch, lastZxid) < 0;
        if (newer) {
            ahead.add(link);
        } else {
            ahead.remove(link);
        }
        return newer;
    }

    /** Returns whether the leader and the connected voters that are not ahead of it form a quorum. */
    boolean mayBecomeQuorum() {
        return context.configuration().isQuorum((voter, incarnation) -> {
            Link link = context.links().get(voter, incarnation);
            return context.isSelf(voter, incarnation) || (link != null && !ahead.contains(link));
        });
    }

    /** Returns whether the leader and the learners that count in this epoch form a quorum. */
    boolean areQuorum(long epoch) {
        return context.configuration()
                .isQuorum((voter, incarnation) ->
                        context.isSelf(voter, incarnation) || counting(voter, incarnation, epoch) != null);
    }

    /** Like {@link #areQuorum}, without the learners that are silent. */
    boolean areHeardQuorum(long epoch) {
        return context.configuration().isQuorum((voter, incarnation) -> {
            Learner learner = counting(voter, incarnation, epoch);
            return context.isSelf(voter, incarnation) || (learner != null && !context.isSilent(learner.link()));
        });
    }

    /** Returns whether the leader and this one learner form a quorum whose acknowledgments count in this epoch. */
    boolean isQuorumWith(Learner learner, long epoch) {
        return context.configuration()
                .isQuorum((voter, incarnation) -> context.isSelf(voter, incarnation)
                        || (voter == learner.id() && isSynced(voter, incarnation, epoch)));
    }

    /** Returns whether the leader and the counting learners that were sent its whole history form a quorum. */
    boolean haveHistory(long epoch) {
        return context.configuration().isQuorum((voter, incarnation) -> {
            Learner learner = counting(voter, incarnation, epoch);
            return context.isSelf(voter, incarnation) || (learner != null && learner.isStreaming());
        });
    }

    /** Returns whether a learner that has acknowledged uncommitted log entries could be elected by looking voters. */
    boolean haveSuccessor() {
        long sinceMs = context.nowMs() - context.settings().peerTimeoutMs();
        return byId.values().stream()
                .anyMatch(learner -> learner.isSynced()
                        && learner.electableMs() >= sinceMs
                        && learner.ackedZxid() > context.history().committedZxid());
    }

    void send(Predicate<Learner> recipients, Message.Protocol message) {
        for (Learner learner : byId.values()) {
            if (recipients.test(learner)) {
                context.send(learner.link(), message);
            }
        }
    }

    /** Returns the learners that have not been heard from within the link timeout. */
    List<Learner> timedOut() {
        List<Learner> timedOut = new ArrayList<>();
        for (Learner learner : byId.values()) {
            if (context.hasTimedOut(learner.link())) {
                timedOut.add(learner);
            }
        }
        return timedOut;
    }

    /** Returns the learner with this disk if its acknowledgments count in this epoch, otherwise null. */
    private @Nullable Learner counting(int id, long incarnation, long epoch) {
        Learner learner = byId.get(id);
        boolean counts =
                learner != null && learner.link().info().incarnation() == incarnation && learner.countsIn(epoch);
        return counts ? learner : null;
    }

    boolean isSynced(int id, long incarnation, long epoch) {
        Learner learner = counting(id, incarnation, epoch);
        return learner != null && learner.isSynced();
    }

    /** Returns the zxid that a voter has acknowledged, or {@link Zxid#NONE} if it is not synced or does not count. */
    long ackedBy(int id, long incarnation, long epoch) {
        Learner learner = counting(id, incarnation, epoch);
        return learner != null && learner.isSynced() ? learner.ackedZxid() : Zxid.NONE;
    }

    /** Returns the last heartbeat round that a voter has answered, or 0 if it does not count. */
    long answeredBy(int id, long incarnation, long epoch) {
        Learner learner = counting(id, incarnation, epoch);
        return learner == null ? 0 : learner.answeredRound();
    }

    List<PeerView.LearnerView> views(long epoch) {
        List<PeerView.LearnerView> views = new ArrayList<>();
        for (Learner learner : byId.values()) {
            if (context.isSilent(learner.link())) {
                continue;
            }
            PeerInfo info = learner.link().info();
            views.add(new PeerView.LearnerView(
                    learner.id(),
                    info.incarnation(),
                    info.level(),
                    context.membership().isVoter(learner.link()),
                    learner.isSynced(),
                    learner.countsIn(epoch),
                    learner.ackedZxid(),
                    learner.hasTree()));
        }
        return views;
    }
}
