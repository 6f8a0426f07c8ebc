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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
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
 */
final class SequenceCounters {
    /** The budget of one run, for all parents together. */
    static final long MAX_STEPS = 10_000_000;

    private static final int MANY_STEPS = 10_000;
    private static final int DIGITS = 10;

    /** The size of a step's create and delete, without their paths. */
    private static final int STEP_BYTES = 65;

    private static final String SCRATCH_NAME = ".quorate-restore";

    private final List<Parent> parents = new ArrayList<>();

    /**
     * @param steps about how many it needs once its children are restored
     * @param hasSequentialChild whether a create could collide with a restored child
     * @param optional whether it stays behind silently if the session may not write there
     */
    private record Parent(PlacedZnode znode, long steps, boolean hasSequentialChild, boolean optional) {}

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
     */
    void add(PlacedZnode znode, List<PlacedZnode> children, @Nullable Stat live) {
        if (wanted(znode) <= (live == null ? 0 : counter(live))) {
            return;
        }
        List<PlacedZnode> restored = children.stream()
                .filter(child -> child.state().ephemeralOwner() == 0)
                .toList();
        boolean hasSequentialChild = restored.stream()
                .anyMatch(child -> isSequential(child.znode().name().text(), wanted(znode)));
        // A step could make the server delete an empty container, and the root is never recreated.
        if (hasSequentialChild || !(znode.state().container() || znode.path().equals(ZnodePath.ROOT))) {
            long reached = live == null ? 0 : counter(live);
            long creates = Math.max(0, restored.size() - (live == null ? 0 : live.getNumChildren()));
            if (wanted(znode) > (live == null ? creates : reached)) {
                parents.add(
                        new Parent(znode, Math.max(0, wanted(znode) - reached - creates), hasSequentialChild, false));
            }
        }
    }

    /** Adds an ancestor of the subtree. One that exists may be outside of what the session may write. */
    void addAncestor(PlacedZnode znode, @Nullable Stat live) {
        long steps = wanted(znode) - (live == null ? 1 : counter(live));
        if (steps > 0 && !znode.state().container()) {
            parents.add(new Parent(znode, steps, false, live != null));
        }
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

    private static long counter(Stat parent) {
        return (Integer.toUnsignedLong(parent.getCversion()) + parent.getNumChildren()) / 2;
    }

    long estimateSteps(long budget) {
        return Math.min(budget, parents.stream().mapToLong(Parent::steps).sum());
    }

    /** Says what {@link #advance} will cost, if that is much. */
    Optional<String> describeCost(long budget) {
        long steps = estimateSteps(budget);
        return parents.stream()
                .max(Comparator.comparingLong(Parent::steps))
                .filter(costliest -> steps >= MANY_STEPS)
                .map(costliest -> "Warning: to restore the numbering of sequential znodes, this command will create and"
                        + " delete a child about " + Units.count(steps, "time") + ", most often below "
                        + costliest.znode().path() + ". It restores the data first. Every member logs these writes,"
                        + " and a recursive watcher gets " + Units.count(2 * steps, "event"));
    }

    /** Returns the parents that stay behind. Those whose creates could fail come first, and then the cheapest. */
    List<Behind> advance(ZooKeeper client, long budget, Progress progress, BooleanSupplier stopped)
            throws KeeperException, InterruptedException {
        parents.sort(Comparator.comparing((Parent parent) -> !parent.hasSequentialChild())
                .thenComparingLong(Parent::steps));
        List<Counter> counters = parents.stream().map(Counter::new).toList();
        var reads = new BatchedReads(client);
        for (Counter counter : counters) {
            reads.add(Kind.STAT, counter.parent.znode().path(), 0, counter::onStat);
        }
        reads.finish();

        var writes = BatchedWrites.of(client);
        long left = budget;
        for (Counter counter : counters) {
            String scratch = ZnodePath.child(counter.parent.znode().path(), SCRATCH_NAME);
            int stepBytes = STEP_BYTES + 2 * MultiReadClient.requestBytes(client, scratch);
            int maxSteps = Math.clamp(BatchedWrites.BATCH_BYTES / stepBytes, 1, BatchedWrites.BATCH_OPS / 2);
            long unsent = counter.missingSteps;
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
            missingSteps = live == null ? 0 : wanted(parent.znode()) - counter(live);
            onCode(result.code());
        }

        void onCode(int result) throws KeeperException {
            if (Pipeline.isGone(result) || Pipeline.isDenied(result) || result == Code.QUOTAEXCEEDED.intValue()) {
                code = result;
            } else {
                Pipeline.check(result, parent.znode().path());
            }
        }

        /** A deleted parent has no counter. */
        boolean isBehind() {
            return code == 0 ? missingSteps > 0 : !Pipeline.isGone(code) && !parent.optional();
        }

        Behind behind() {
            String path = parent.znode().path();
            return new Behind(
                    path, wanted(parent.znode()), code == 0 ? null : KeeperException.create(Code.get(code), path));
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
