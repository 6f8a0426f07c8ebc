package dev.quorate.ensemble.member.membership;

import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.port.Transport.PeerAddress;
import dev.quorate.ensemble.member.port.TreeInquiries;
import dev.quorate.ensemble.member.port.TreeInquiries.Answer;
import dev.quorate.ensemble.member.port.TreeInquiries.TreeUse;
import dev.quorate.ensemble.tree.model.ServerLine;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps a lone member from serving a tree beside those of the servers in its config file. It asks them for their trees,
 * and then yields, waits or reports.
 *
 * <ul>
 * <li>A server yields only while its tree is unused, which is checked in the same input of the loop that halts it.
 * <li>A member yields only to a used tree or to a lower id, so two members never yield to each other.
 * <li>An unused member proposes nothing after its start while another server may still have a tree of its own. That
 * server yields or turns out to be used. The wait is limited, so that a server that does not answer stops no member.
 * </ul>
 */
final class SeparateTreeGuard {
    private static final int ASK_INTERVAL_MS = 1000;
    private static final int WAIT_LIMIT_MS = 5000;
    private static final int REPORT_MS = 30_000;

    /** The state of this server. */
    enum State {
        /** It has no reason to ask. */
        SETTLED,
        UNUSED_ALONE,
        USED_ALONE,
        /** It has no vote, no used tree and no leader. The member that it has joined may have yielded. */
        STRANDED
    }

    /** The member that this guard protects. */
    interface Local {
        State state();

        boolean hasLearner(int id);

        /** Halts the member at once, and restarts it with an empty disk of that ensemble. */
        void yieldTo(String clusterId);
    }

    private static final class Listed {
        final ServerLine line;
        boolean asking;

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

    private boolean waiting;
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
        waiting = !others.isEmpty() && local.state() == State.UNUSED_ALONE;
        waitEndMs = nowMs + WAIT_LIMIT_MS;
        nextAskMs = nowMs;
        ensembleSeenMs = nowMs;
    }

    boolean holdsProposals() {
        return waiting;
    }

    void tick(long nowMs) {
        waiting = waiting && nowMs < waitEndMs && others.stream().anyMatch(this::mayHaveOwnTree);
        if (nowMs < nextAskMs || others.isEmpty()) {
            return;
        }
        nextAskMs = nowMs + ASK_INTERVAL_MS;
        State state = local.state();
        if (state != State.STRANDED) {
            ensembleSeenMs = nowMs;
        }
        for (Listed other : others) {
            if (state == State.SETTLED || local.hasLearner(other.line.id())) {
                other.answer = null;
            } else if (!other.asking && (state != State.STRANDED || nowMs - ensembleSeenMs > ASK_INTERVAL_MS)) {
                other.asking = true;
                var address = new PeerAddress(other.line.id(), other.line.host(), other.line.peerPort());
                inquiries.ask(address, answer -> onAnswer(other, answer));
            }
        }
    }

    private boolean mayHaveOwnTree(Listed other) {
        return !local.hasLearner(other.line.id())
                && (other.answer == null || (other.answer.separate() && other.answer.use() != TreeUse.NONE));
    }

    private void onAnswer(Listed other, @Nullable Answer answer) {
        other.asking = false;
        if (answer == null) {
            return;
        }
        boolean reported = isReported(other);
        other.answer = answer;
        other.answeredMs = clock.monotonicMs();
        if (answer.use() == TreeUse.NONE) {
            return;
        }
        if (!answer.separate()) {
            ensembleSeenMs = other.answeredMs;
        } else if (mustYield(other.line, answer)) {
            log.warn(
                    "Server {} in the config file has another tree, and no client has changed this one. Restarting with"
                            + " empty data to join that server",
                    other.line.number());
            local.yieldTo(answer.clusterId());
        } else if (!reported && isReported(other)) {
            log.error(
                    "This member and server {} in its config file serve separate trees, so their clients share no data and"
                            + " no locks. Run 'quorate status' for the next step",
                    other.line.number());
        }
    }

    /** If all listed voters yielded to an observer, they would bootstrap a second tree under its cluster id. */
    private boolean mustYield(ServerLine other, Answer answer) {
        return !other.observer()
                && switch (local.state()) {
                    case UNUSED_ALONE -> answer.use() == TreeUse.USED || other.id() < id || !listedAsVoter;
                    case STRANDED -> clock.monotonicMs() - ensembleSeenMs >= WAIT_LIMIT_MS;
                    case SETTLED, USED_ALONE -> false;
                };
    }

    /** Returns the ids of the listed servers that have recently answered with another used tree. */
    List<Integer> separateTrees() {
        return others.stream()
                .filter(this::isReported)
                .map(other -> other.line.id())
                .toList();
    }

    private boolean isReported(Listed other) {
        return other.answer != null
                && other.answer.separate()
                && other.answer.use() == TreeUse.USED
                && clock.monotonicMs() - other.answeredMs < REPORT_MS
                && (local.state() == State.USED_ALONE || local.state() == State.UNUSED_ALONE);
    }
}
