package dev.quorate.ensemble.member.membership;

import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.port.Transport.PeerAddress;
import dev.quorate.ensemble.member.port.TreeInquiries;
import dev.quorate.ensemble.member.port.TreeInquiries.Answer;
import dev.quorate.ensemble.member.port.TreeInquiries.TreeUse;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.zab.Deadline;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps a lone member and its learners from serving a tree beside those of the servers in their config files. It asks
 * those servers for their trees, and then yields, waits or refuses clients.
 *
 * <ul>
 * <li>A server yields only while its tree has no znodes, which is checked in the same input of the loop that halts it.
 * <li>A member yields only to a tree that has more to lose, or as much and a lower id. It does so only on a recent answer,
 * and only once no server can still act on its own earlier state. Members thus never yield in a circle.
 * <li>A server refuses clients beside a used tree, and while it is about to yield.
 * <li>A member proposes nothing after its start while another server may still serve a tree of its own.
 * <li>The wait and the refusal are limited, so that a server that does not answer stops no member.
 * </ul>
 */
final class SeparateTreeGuard {
    private static final int ASK_INTERVAL_MS = 1000;
    private static final int WAIT_LIMIT_MS = 5000;
    private static final int SILENCE_MS = 4000;
    private static final int MAX_ANSWER_AGE_MS = 2000;

    /** The state of this server. Those of a lone member correspond to its {@link TreeUse}. */
    enum State {
        /** It has no reason to ask. */
        SETTLED,
        UNUSED_ALONE,
        SESSIONS_ALONE,
        USED_ALONE,
        /** It has no vote, and serves the tree of a lone member. */
        LEARNER,
        /** It has no vote, no used tree and no leader. The member that it has joined may have yielded. */
        STRANDED;

        boolean isAlone() {
            return this == UNUSED_ALONE || this == SESSIONS_ALONE || this == USED_ALONE;
        }
    }

    /** The member that this guard protects. */
    interface Local {
        State state();

        /** Returns false if the tree has never had a znode. This server has then never reported more to lose. */
        boolean hasHadZnodes();

        /** Returns whether that server is the leader or a learner of this one. */
        boolean replicatesWith(int id);

        /** Halts the member at once, and restarts it with an empty disk of that ensemble. */
        void yieldTo(String clusterId);
    }

    private static final class Listed {
        final ServerLine line;
        boolean asking;
        boolean hasBeenSilent;

        @Nullable
        Answer answer;

        long answeredMs;

        Listed(ServerLine line) {
            this.line = line;
        }
    }

    private final int id;
    private final boolean listedAsVoter;
    private final List<Listed> others;
    private final Local local;
    private final TreeInquiries inquiries;
    private final Clock clock;
    private final Logger log;

    private State state = State.SETTLED;
    private long stateSinceMs;
    /** The servers because of which this one refuses clients. */
    private List<Listed> rivals = List.of();

    private boolean waiting;
    private long lastTickMs;
    private long waitEndMs;
    private long nextAskMs;
    /** When this server last had a sign that its ensemble exists. */
    private long ensembleSeenMs;

    SeparateTreeGuard(int id, List<ServerLine> lines, Local local, TreeInquiries inquiries, Clock clock, Logger log) {
        this.id = id;
        this.local = local;
        this.inquiries = inquiries;
        this.clock = clock;
        this.log = log;
        listedAsVoter = lines.stream().anyMatch(line -> line.id() == id && !line.observer());
        others = lines.stream().filter(line -> line.id() != id).map(Listed::new).toList();
    }

    /** Must be called before the member can propose. */
    void start() {
        long nowMs = clock.monotonicMs();
        state = local.state();
        stateSinceMs = nowMs; // the previous process may have reported another state
        waiting = !others.isEmpty() && state.isAlone();
        waitEndMs = nowMs + WAIT_LIMIT_MS;
        lastTickMs = nowMs;
        nextAskMs = nowMs;
        ensembleSeenMs = nowMs;
    }

    boolean holdsProposals() {
        return waiting;
    }

    boolean refusesClients() {
        return !rivals.isEmpty();
    }

    /**
     * Returns whether sessions, containers and TTL znodes must not expire, because their clients cannot reach them. The
     * sessions of a tree without znodes do expire, and it then yields.
     */
    boolean holdsExpiry() {
        return waiting || (refusesClients() && state == State.USED_ALONE);
    }

    /** Returns the ids of the listed servers because of which this one refuses clients. */
    List<Integer> separateTrees() {
        return rivals.stream().map(other -> other.line.id()).toList();
    }

    long nextTickMs() {
        return Deadline.nowIf(waiting || refusesClients());
    }

    /** Must be called whenever this server tells another how it uses its tree. */
    void updateState() {
        State current = local.state();
        if (current != state) {
            stateSinceMs = clock.monotonicMs();
            nextAskMs = state == State.SETTLED ? stateSinceMs : nextAskMs;
            state = current;
        }
    }

    void tick(long nowMs) {
        if (others.isEmpty()) {
            return;
        }
        if (nowMs - lastTickMs > ASK_INTERVAL_MS) {
            rivals.forEach(other -> other.answeredMs = nowMs); // a pause of this process is not their silence
        }
        lastTickMs = nowMs;
        updateState();
        if (nowMs >= nextAskMs) {
            nextAskMs = nowMs + ASK_INTERVAL_MS;
            ask(nowMs);
        }
        if (refusesClients()) {
            updateRivals(nowMs);
        }
        waiting = waiting
                && nowMs < waitEndMs
                && !refusesClients()
                && others.stream().anyMatch(this::mayServeOwnTree);
    }

    private void ask(long nowMs) {
        if (state != State.STRANDED) {
            ensembleSeenMs = nowMs;
        }
        for (Listed other : others) {
            if (state == State.SETTLED || local.replicatesWith(other.line.id())) {
                other.answer = null;
            } else if (!other.asking && (state != State.STRANDED || nowMs - ensembleSeenMs > ASK_INTERVAL_MS)) {
                other.asking = true;
                var address = new PeerAddress(other.line.id(), other.line.host(), other.line.peerPort());
                inquiries.ask(address, answer -> onAnswer(other, answer));
            }
        }
    }

    /** A server that starts later asks before it serves. Only an unused member gains by waiting for it: it stays unused. */
    private boolean mayServeOwnTree(Listed other) {
        if (local.replicatesWith(other.line.id())) {
            return false;
        }
        return other.answer == null
                ? !other.hasBeenSilent || state == State.UNUSED_ALONE
                : other.answer.separate() && other.answer.use() != TreeUse.NONE;
    }

    private void onAnswer(Listed other, @Nullable Answer answer) {
        other.asking = false;
        if (answer == null) {
            other.hasBeenSilent = true;
            return;
        }
        long nowMs = clock.monotonicMs();
        other.answer = answer;
        other.answeredMs = nowMs;
        updateState();
        if (!answer.separate() && answer.use() != TreeUse.NONE) {
            ensembleSeenMs = nowMs;
        }
        if (mustYield(other.line, answer) && isCurrent(answer, nowMs)) {
            log.warn(
                    "Server {} in the config file has another tree, and this one has no znodes. Restarting with empty data"
                            + " to join that server",
                    other.line.number());
            local.yieldTo(answer.clusterId());
        } else {
            updateRivals(nowMs);
        }
    }

    /**
     * Another server may yield to this one's earlier state for as long as an answer counts. A third may yield to that
     * server for as long again, and so on. Only a later answer shows that its sender is not among them.
     */
    private boolean isCurrent(Answer answer, long nowMs) {
        long settledMs = stateSinceMs + (long) others.size() * MAX_ANSWER_AGE_MS;
        return answer.ageMs() < MAX_ANSWER_AGE_MS && (!local.hasHadZnodes() || nowMs - answer.ageMs() >= settledMs);
    }

    /** If all listed voters yielded to an observer, they would bootstrap a second tree under its cluster id. */
    private boolean mustYield(ServerLine other, Answer answer) {
        TreeUse use = answer.use();
        return answer.separate()
                && use != TreeUse.NONE
                && use != TreeUse.USED_COPY
                && !other.observer()
                && switch (state) {
                    case UNUSED_ALONE -> use != TreeUse.UNUSED || other.id() < id || !listedAsVoter;
                    case SESSIONS_ALONE ->
                        listedAsVoter ? use == TreeUse.SESSIONS && other.id() < id : use != TreeUse.USED;
                    case STRANDED -> clock.monotonicMs() - ensembleSeenMs >= WAIT_LIMIT_MS;
                    case SETTLED, USED_ALONE, LEARNER -> false;
                };
    }

    private void updateRivals(long nowMs) {
        List<Listed> before = rivals;
        rivals = others.stream().filter(other -> isRival(other, nowMs)).toList();
        for (Listed other : rivals) {
            if (!before.contains(other)) {
                log.error(
                        "Refusing clients: this member and server {} at {} have separate trees, so a lock could have two"
                                + " holders. Stop the server whose tree you do not need, or run 'quorate status' for the"
                                + " next step",
                        other.line.number(),
                        ServerLine.address(other.line.host(), other.line.peerPort()));
            }
        }
        if (rivals.isEmpty() && !before.isEmpty()) {
            log.info("Accepting clients again: no listed server answers with a separate tree");
        }
    }

    /** A rival stays one while its tree of locks is empty for a moment. */
    private boolean isRival(Listed other, long nowMs) {
        Answer answer = other.answer;
        return answer != null
                && answer.separate()
                && answer.use() != TreeUse.NONE
                && nowMs - other.answeredMs < SILENCE_MS
                && (state.isAlone() || state == State.LEARNER)
                && (answer.use() == TreeUse.USED
                        || answer.use() == TreeUse.USED_COPY
                        || rivals.contains(other)
                        || mustYield(other.line, answer));
    }
}
