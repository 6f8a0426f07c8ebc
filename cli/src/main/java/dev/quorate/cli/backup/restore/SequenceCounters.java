package dev.quorate.cli.backup.restore;

import dev.quorate.cli.connect.MultiReadClient;
import dev.quorate.cli.connect.MultiReadClient.Kind;
import dev.quorate.cli.connect.MultiReadClient.Result;
import dev.quorate.cli.connect.ZooKeeperErrors;
import dev.quorate.cli.terminal.Progress;
import dev.quorate.cli.terminal.Units;
import dev.quorate.cli.znode.BatchedReads;
import dev.quorate.cli.znode.BatchedWrites;
import dev.quorate.cli.znode.Pipeline;
import dev.quorate.cli.znode.ZnodePath;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * Advances the counters from which restored parents number their sequential children. A recreated parent counts from 0,
 * so it would issue its numbers again, and a create would fail once it reaches the name of a restored child.
 *
 * <p>No request sets a counter. Each <i>step</i> creates and deletes a child in a multi, where no client can read it.
 * That is too costly for a parent whose children are all named by their clients, so such a counter is left alone.
 */
final class SequenceCounters {
    /** The budget of one run, for all parents together. */
    static final long MAX_STEPS = 10_000_000;

    private static final int MANY_STEPS = 10_000;
    private static final int MAX_NAMED = 5;
    private static final int LOGGED_STEP_BYTES = 100;
    private static final int DIGITS = 10;

    /** The size of a step's create and delete, without their paths. */
    private static final int STEP_BYTES = 65;

    private final Map<String, Parent> parents = new LinkedHashMap<>();

    /** A parent whose counter is behind. */
    private static final class Parent {
        final PlacedZnode znode;
        final Children children;

        /** Whether it stays behind silently if the session may not write there. */
        final boolean optional;

        /** How many it needs once its children are restored. */
        long steps;

        Parent(PlacedZnode znode, Children children, boolean optional, long steps) {
            this.znode = znode;
            this.children = children;
            this.optional = optional;
            this.steps = steps;
        }
    }

    /** What the earlier children say about the use of a counter, the most urgent first. */
    private enum Children {
        /** A create could collide with a restored child. */
        RESTORED_SEQUENTIAL,
        SEQUENTIAL_OR_NONE,
        ONLY_NAMED
    }

    /**
     * A parent that is still behind.
     *
     * @param refusal null if the budget was used up
     */
    record Behind(String path, long counter, @Nullable KeeperException refusal) {
        @Override
        public String toString() {
            return path + " has not reached " + counter
                    + (refusal == null
                            ? ""
                            : " (" + ZooKeeperErrors.explain(refusal).getMessage() + ")");
        }
    }

    /**
     * Adds a znode of the subtree. One that exists may have been recreated by a run that did not finish.
     *
     * @param live null if it is missing
     * @param optional whether it stays behind silently if the session may not write there
     */
    void add(PlacedZnode znode, List<PlacedZnode> children, @Nullable Stat live, boolean optional) {
        if (wanted(znode) <= (live == null ? 0 : counter(live))) {
            return;
        }
        Children kind =
                classify(znode, children.stream().map(PlacedZnode::znode).iterator());
        // A step could make the server delete an empty container, and the root is never recreated.
        if (kind == Children.RESTORED_SEQUENTIAL
                || !(znode.state().container() || znode.path().equals(ZnodePath.ROOT))) {
            long reached = live == null
                    ? children.stream()
                            .filter(child -> child.state().ephemeralOwner() == 0)
                            .count()
                    : counter(live);
            if (wanted(znode) > reached) {
                parents.put(znode.path(), new Parent(znode, kind, optional, wanted(znode) - reached));
            }
        }
    }

    /** Adds an ancestor of the subtree. One that exists may be outside of what the session may write. */
    void addAncestor(PlacedZnode znode, OfflineTree tree, @Nullable Stat live) {
        long steps = wanted(znode) - (live == null ? 1 : counter(live));
        if (steps > 0 && !znode.state().container()) {
            Children kind = classify(znode, tree.children(znode.znode()));
            parents.put(znode.path(), new Parent(znode, kind, live != null, steps));
        }
    }

    /** Takes a planned create below a parent that exists, and was added before. It counts as a step. */
    void onCreate(String path) {
        if (!parents.isEmpty()) {
            parents.computeIfPresent(ZnodePath.parent(path), (unused, parent) -> --parent.steps > 0 ? parent : null);
        }
    }

    private static Children classify(PlacedZnode parent, Iterator<SnapshotRecord.Znode> children) {
        Children kind = children.hasNext() ? Children.ONLY_NAMED : Children.SEQUENTIAL_OR_NONE;
        while (children.hasNext() && kind != Children.RESTORED_SEQUENTIAL) {
            SnapshotRecord.Znode child = children.next();
            if (isSequential(child.name().text(), wanted(parent))) {
                kind = child.state().ephemeralOwner() == 0 ? Children.RESTORED_SEQUENTIAL : Children.SEQUENTIAL_OR_NONE;
            }
        }
        return kind;
    }

    private static boolean isSequential(String name, long counter) {
        String suffix = name.substring(Math.max(0, name.length() - DIGITS));
        return suffix.length() == DIGITS
                && suffix.chars().allMatch(c -> c >= '0' && c <= '9')
                && Long.parseLong(suffix) < counter;
    }

    private static long wanted(PlacedZnode parent) {
        return Integer.toUnsignedLong(parent.state().createdChildren());
    }

    /** The cversion counts creates and deletes, and the number of children is their difference. */
    private static long counter(Stat parent) {
        return (Integer.toUnsignedLong(parent.getCversion()) + parent.getNumChildren()) / 2;
    }

    private Stream<Parent> advanced() {
        return parents.values().stream().filter(parent -> parent.children != Children.ONLY_NAMED);
    }

    /** Returns the parents whose counters stay behind, because none of their children is sequential. */
    List<String> skipped() {
        return parents.entrySet().stream()
                .filter(entry -> entry.getValue().children == Children.ONLY_NAMED)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns a sentence about the parents that {@link #skipped} has returned. */
    static Optional<String> describeSkipped(List<String> paths) {
        int unnamed = paths.size() - MAX_NAMED;
        return paths.isEmpty()
                ? Optional.empty()
                : Optional.of("The sequence counter is not advanced for "
                        + String.join(", ", unnamed > 0 ? paths.subList(0, MAX_NAMED) : paths)
                        + (unnamed > 0 ? " and " + Units.count(unnamed, "other parent") : "")
                        + ", where no child was sequential");
    }

    long steps(long budget) {
        return Math.min(budget, advanced().mapToLong(parent -> parent.steps).sum());
    }

    /** Says what {@link #advance} will cost, unless it writes nothing. */
    Optional<String> describeCost(long budget) {
        long steps = steps(budget);
        return advanced()
                .max(Comparator.comparingLong(parent -> parent.steps))
                .map(costliest -> (steps >= MANY_STEPS ? "Warning: after" : "After")
                        + " the data, the restore advances sequence counters: it creates and deletes a child "
                        + Units.count(steps, "time") + (advanced().count() > 1 ? ", most often" : "") + " below "
                        + costliest.znode.path() + ". Every member logs about " + Units.bytes(steps * LOGGED_STEP_BYTES)
                        + ", and a recursive watcher gets " + Units.count(2 * steps, "event"));
    }

    /**
     * Takes no more steps for a parent than were planned. Those whose creates could fail come first, and then the cheapest.
     *
     * @return the parents that stay behind
     */
    List<Behind> advance(ZooKeeper client, long budget, Progress progress, BooleanSupplier stopped)
            throws KeeperException, InterruptedException {
        List<Counter> counters = advanced()
                .sorted(Comparator.comparing((Parent parent) -> parent.children)
                        .thenComparingLong(parent -> parent.steps))
                .map(Counter::new)
                .toList();
        var reads = new BatchedReads(client);
        for (Counter counter : counters) {
            reads.add(Kind.STAT, counter.parent.znode.path(), 0, counter::onStat);
        }
        reads.finish();

        var writes = BatchedWrites.of(client);
        long left = budget;
        for (Counter counter : counters) {
            String scratch = ZnodePath.child(counter.parent.znode.path(), ZnodePath.SCRATCH_NAME);
            int stepBytes = STEP_BYTES + 2 * MultiReadClient.requestBytes(client, scratch);
            int maxSteps = Math.clamp(BatchedWrites.BATCH_BYTES / stepBytes, 1, BatchedWrites.BATCH_OPS / 2);
            long unsent = Math.min(counter.missingSteps, counter.parent.steps);
            while (unsent > 0 && left > 0 && counter.code == 0 && !stopped.getAsBoolean()) {
                int steps = (int) Math.min(maxSteps, Math.min(unsent, left));
                writes.add(new Steps(client, counter, ops(scratch, steps), steps * stepBytes, progress));
                unsent -= steps;
                left -= steps;
            }
        }
        writes.finish();
        return counters.stream().filter(Counter::isBehind).map(Counter::behind).toList();
    }

    private static List<Op> ops(String scratch, int steps) {
        Op create = Op.create(scratch, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        Op delete = Op.delete(scratch, -1);
        var ops = new ArrayList<Op>(2 * steps);
        for (int i = 0; i < steps; i++) {
            ops.add(create);
            ops.add(delete);
        }
        return ops;
    }

    /** The state of one parent while it advances. */
    private static final class Counter {
        final Parent parent;
        long missingSteps;

        /** The code of the last refusal, or 0. */
        int code;

        Counter(Parent parent) {
            this.parent = parent;
        }

        void onStat(Result result) throws KeeperException {
            Stat live = result.stat();
            missingSteps = live == null ? 0 : wanted(parent.znode) - counter(live);
            onCode(result.code());
        }

        void onCode(int result) throws KeeperException {
            if (Pipeline.isGone(result) || Pipeline.isDenied(result) || result == Code.QUOTAEXCEEDED.intValue()) {
                code = result;
            } else {
                Pipeline.check(result, parent.znode.path());
            }
        }

        /** A deleted parent has no counter. */
        boolean isBehind() {
            return code == 0 ? missingSteps > 0 : !Pipeline.isGone(code) && !parent.optional;
        }

        Behind behind() {
            String path = parent.znode.path();
            return new Behind(
                    path, wanted(parent.znode), code == 0 ? null : KeeperException.create(Code.get(code), path));
        }
    }

    private record Steps(ZooKeeper client, Counter counter, List<Op> ops, int bytes, Progress progress)
            implements BatchedWrites.Write {
        @Override
        public void sendAlone(IntConsumer done) {
            client.multi(ops, (code, path, context, results) -> done.accept(code), null);
        }

        @Override
        public void onResult(int code) throws KeeperException {
            counter.onCode(code);
            if (code == 0) {
                counter.missingSteps -= ops.size() / 2;
                progress.advance(ops.size() / 2);
            }
        }
    }
}
