package dev.quorate.sim.history;

import dev.quorate.sim.history.Timeline.Placed;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Replays a client history on the {@link TreeModel} and compares each reply with the model's. If a reply does not
 * match, an earlier write of unknown outcome on the same znodes may explain it. A backtracking search tries each
 * possible position of such a write and continues with the choices that got furthest.
 */
final class HistoryReplay {
    private static final int MAX_ATTEMPTS = 100_000;

    private final OpDependencies dependencies;
    private final TreeModel model;
    private final List<Placed> items;
    private final List<PendingWrite> pending;
    private final List<State> states = new ArrayList<>();
    private final List<Placed> placed = new ArrayList<>();
    private final PriorityQueue<Choice> choices = new PriorityQueue<>(
            Comparator.comparingInt(Choice::at).reversed().thenComparingInt(choice -> choice.decisions.size()));
    private final Set<List<Decision>> tried = new HashSet<>();
    private final Map<Long, Long> closedAt = new HashMap<>();
    /** The last zxid in use. */
    private long floor;

    private int attempts;

    /** The state before an item, for backtracking. */
    private record State(int mark, long floor, int placed) {}

    /** The assumption that a write of unknown outcome took effect directly before an item. */
    private record Decision(PendingWrite write, int before) {}

    /** A backtracking point: a mismatched item, the decisions that led to it in order, and the untried alternatives. */
    private record Choice(int at, List<Decision> decisions, Deque<Decision> untried) {}

    HistoryReplay(Timeline timeline, OpDependencies dependencies, TreeModel empty) {
        this.model = empty;
        this.dependencies = dependencies;
        this.items = timeline.items();
        this.pending = timeline.pending();
    }

    /** Returns an order that explains every reply. */
    List<Placed> run() {
        String furthest = "";
        int reached = -1;
        List<Decision> decisions = List.of();
        for (int at = 0; at < items.size(); ) {
            String problem = tryItem(at, decisions);
            if (problem == null) {
                at++;
                continue;
            }
            if (at > reached) {
                reached = at;
                furthest = problem + "\n  " + items.get(at).op() + unknownNear(at);
            }
            choices.add(new Choice(at, decisions, alternatives(at, decisions)));
            List<Decision> next = choose(furthest);
            at = firstDifference(decisions, next, at);
            decisions = next;
            rewind(at);
        }
        return placed;
    }

    /** Applies the writes assumed to precede the item, then the item. Returns the mismatch, or null. */
    private @Nullable String tryItem(int at, List<Decision> decisions) {
        states.add(new State(model.mark(), floor, placed.size()));
        for (Decision decision : decisions) {
            if (decision.before == at && !tryPendingWrite(decision.write, items.get(at))) {
                return "A write of unknown outcome does not fit here: " + decision.write.op();
            }
        }
        Placed item = items.get(at);
        Op.Done done = item.op().done();
        String problem;
        if (item.op().call() instanceof Call.Write write) {
            problem = tryWrite(item, write);
        } else if (item.op().call() instanceof Call.Read read && done != null) {
            problem = ReplyMatcher.problem(model, item.op().session(), read, done);
        } else {
            problem = null;
        }
        floor = Math.max(floor, item.zxid());
        placed.add(item);
        return problem;
    }

    private @Nullable String tryWrite(Placed item, Call.Write write) {
        Op.Done done = item.op().done();
        long session = item.op().session();
        TreeModel.Outcome outcome = model.apply(write, session, item.zxid());
        int error = done == null ? outcome.error() : done.error();
        if (outcome.error() != error) {
            return "The model answers error " + outcome.error();
        }
        if (done != null && error == Errors.OK && !ReplyMatcher.matches(outcome.result(), done.result())) {
            return "The model answers " + outcome.result();
        }
        if (error == Errors.OK && closedAt.getOrDefault(session, Long.MAX_VALUE) < item.zxid()) {
            return "The session was already closed";
        }
        if (write instanceof Call.CloseSession) {
            closedAt.put(session, item.zxid());
        }
        return null;
    }

    /**
     * Applies a write of unknown outcome directly before the item, if a zxid is free and the write succeeds. Several
     * such writes may share a zxid, because assigning distinct ones is too slow when many replies are lost at once.
     */
    private boolean tryPendingWrite(PendingWrite write, Placed next) {
        long slot = Math.max(floor, write.after()) + 1;
        long end = next.op().call() instanceof Call.Write ? next.zxid() - 1 : next.zxid();
        boolean sameEpoch = slot >>> 32 == end >>> 32;
        boolean hasFreeZxid = (sameEpoch ? slot <= end : slot < end) && slot < write.before();
        if (!hasFreeZxid
                || model.apply(write.call(), write.op().session(), TreeModel.UNKNOWN_ZXID)
                                .error()
                        != Errors.OK) {
            return false;
        }
        placed.add(new Placed(TreeModel.UNKNOWN_ZXID, write.op()));
        return true;
    }

    /** Returns each position of each unused write that could explain the item. */
    private Deque<Decision> alternatives(int at, List<Decision> decisions) {
        Deque<Decision> found = new ArrayDeque<>();
        for (PendingWrite write : pending) {
            boolean used =
                    decisions.stream().anyMatch(decision -> decision.write.op().equals(write.op()));
            if (!used && dependencies.conflict(write.op(), items.get(at).op())) {
                addPositions(write, at, found);
            }
        }
        return found;
    }

    /**
     * Positions between two conflicting items are equivalent, so only the last one with a free zxid is added. A
     * conflicting write of unknown outcome counts as such an item at its last position, so that either can come first.
     */
    private void addPositions(PendingWrite write, int at, Deque<Decision> found) {
        int place = at;
        while (place > 0 && items.get(place - 1).zxid() >= write.before()) {
            place--;
        }
        boolean known = false;
        long deadline = 0;
        for (; place >= 0 && items.get(place).zxid() > write.after(); place--) {
            long slot = zxidBefore(place) + 1;
            known &= slot >= deadline
                    && !dependencies.conflict(write.op(), items.get(place).op());
            if (!known && isFreeBefore(place, write)) {
                known = true;
                deadline = lastMissedDeadline(write, slot);
                found.add(new Decision(write, place));
            }
        }
    }

    /** Returns the highest upper bound among the conflicting writes for which the slot is too late, or 0. */
    private long lastMissedDeadline(PendingWrite write, long slot) {
        return pending.stream()
                .filter(other -> other.before() > write.after() && other.before() <= slot)
                .filter(other -> dependencies.conflict(write.op(), other.op()))
                .mapToLong(PendingWrite::before)
                .max()
                .orElse(0);
    }

    private long zxidBefore(int place) {
        return place == 0 ? 0 : items.get(place - 1).zxid();
    }

    private boolean isFreeBefore(int place, PendingWrite write) {
        long last = zxidBefore(place);
        Placed next = items.get(place);
        return next.zxid() > (next.op().call() instanceof Call.Write ? last + 1 : last) && last + 1 < write.before();
    }

    /** Returns the next decisions to try. */
    private List<Decision> choose(String furthest) {
        while (!choices.isEmpty()) {
            Choice choice = choices.element();
            Decision next = choice.untried.poll();
            if (next == null) {
                choices.remove();
                continue;
            }
            List<Decision> decisions = with(choice.decisions, next);
            if (!tried.add(decisions)) {
                continue;
            }
            if (++attempts > MAX_ATTEMPTS) {
                throw new HistoryViolation("No valid order found in " + MAX_ATTEMPTS + " attempts: " + furthest);
            }
            return decisions;
        }
        throw new HistoryViolation(furthest);
    }

    /** Inserts a decision after the existing ones for the same position. */
    private static List<Decision> with(List<Decision> decisions, Decision next) {
        int at = decisions.size();
        while (at > 0 && decisions.get(at - 1).before > next.before) {
            at--;
        }
        List<Decision> all = new ArrayList<>(decisions);
        all.add(at, next);
        return all;
    }

    /** Returns the first item before which the decisions differ, at most {@code max}. */
    private static int firstDifference(List<Decision> one, List<Decision> other, int max) {
        int same = 0;
        while (same < one.size() && same < other.size() && one.get(same).equals(other.get(same))) {
            same++;
        }
        int first = max;
        first = same < one.size() ? Math.min(first, one.get(same).before) : first;
        return same < other.size() ? Math.min(first, other.get(same).before) : first;
    }

    private void rewind(int at) {
        State state = states.get(at);
        model.undoTo(state.mark);
        floor = state.floor;
        while (placed.size() > state.placed) {
            Placed last = placed.removeLast();
            if (last.op().call() instanceof Call.CloseSession) {
                closedAt.remove(last.op().session());
            }
        }
        while (states.size() > at) {
            states.removeLast();
        }
    }

    /** Lists the writes of unknown outcome that conflict with an item, for the violation message. */
    private String unknownNear(int at) {
        StringBuilder text = new StringBuilder();
        for (PendingWrite write : pending) {
            if (dependencies.conflict(write.op(), items.get(at).op())) {
                text.append("\n    maybe between 0x%x and 0x%x: ".formatted(write.after(), write.before()))
                        .append(write.op());
            }
        }
        return text.toString();
    }
}
