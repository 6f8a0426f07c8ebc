package dev.quorate.cli.backup.restore;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Progress;
import dev.quorate.cli.terminal.Units;
import dev.quorate.cli.znode.LinkedPath;
import dev.quorate.cli.znode.ZnodePath;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.ZnodeState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * Copies a subtree into a live ensemble with ordinary client requests. It deletes nothing, so it can be repeated after
 * a failure. Each znode is created with its final ACL, so that its data is never exposed.
 */
public final class SubtreeRestore {
    /** Bounds the requests in flight. Each counts as 1, plus 1 for each 16 KiB of data. */
    private static final int WINDOW = 256;

    private static final int BYTES_PER_PERMIT = 16 << 10;
    private static final int MANY_COUNTER_STEPS = 10_000;

    static final String SYSTEM_PATH = "/zookeeper";

    private final OfflineTree tree;
    private final ZooKeeper client;
    private final boolean overwrite;
    private final Progress progress;
    private final Semaphore window = new Semaphore(WINDOW);
    private final AtomicReference<@Nullable KeeperException> failure = new AtomicReference<>();
    private final AtomicLong created = new AtomicLong();
    private final Queue<Placed> existing = new ConcurrentLinkedQueue<>();
    private long ephemerals;

    private record Placed(LinkedPath place, SnapshotRecord.Znode znode) {
        Placed(String path, SnapshotRecord.Znode znode) {
            this(LinkedPath.of(path), znode);
        }

        String path() {
            return place.toString();
        }

        Placed child(SnapshotRecord.Znode child) {
            return new Placed(place.child(child.name().text()), child);
        }

        ZnodeState state() {
            return znode.state();
        }
    }

    /**
     * @param kept znodes that existed and were not changed
     * @param ephemeralsSkipped ephemeral znodes of the backup, which belong to their sessions
     */
    public record Result(long created, long overwritten, long kept, long ephemeralsSkipped) {}

    /** @param overwrite whether existing znodes get the backup's data and ACL */
    public SubtreeRestore(OfflineTree tree, ZooKeeper client, boolean overwrite, Progress progress) {
        this.tree = tree;
        this.client = client;
        this.overwrite = overwrite;
        this.progress = progress;
    }

    /**
     * Copies the subtree at {@code from} to {@code to}. If the two are equal, missing ancestors are restored too.
     *
     * @param warnings receives what the user must know about the result
     */
    public Result run(String from, String to, Consumer<String> warnings) throws KeeperException, InterruptedException {
        SnapshotRecord.Znode top = tree.find(from);
        if (top == null) {
            throw new CliException(ExitCode.NOT_FOUND, "The backup has no znode " + from);
        }
        if (from.equals(to)) {
            createAncestors(to);
        } else if (!exists(ZnodePath.parent(to))) {
            throw new CliException(ExitCode.NOT_FOUND, "The parent of " + to + " does not exist");
        }
        copy(from, new Placed(to, top));
        awaitResponses();
        long overwritten = 0;
        for (Placed each : existing) {
            overwritten += overwrite && overwrite(each) ? 1 : 0;
        }
        for (Placed each : sequenceParents(tree, new Placed(to, top))) {
            SequenceCounter.advance(client, each.path(), each.state().createdChildren(), warnings);
        }
        return new Result(created.get(), overwritten, existing.size() - overwritten, ephemerals);
    }

    /** Says what {@link #run} will cost, if it has to advance sequence counters by many steps. It writes nothing. */
    public static void warnOfCounters(
            OfflineTree tree, ZooKeeper client, String from, String to, Consumer<String> warnings)
            throws KeeperException, InterruptedException {
        SnapshotRecord.Znode top = tree.find(from);
        if (top == null) {
            return;
        }
        long steps = 0;
        long mostSteps = 0;
        String costliest = to;
        for (Placed parent : sequenceParents(tree, new Placed(to, top))) {
            long restored = 0;
            for (var children = tree.children(parent.znode()); children.hasNext(); ) {
                restored += children.next().state().ephemeralOwner() == 0 ? 1 : 0;
            }
            long own = SequenceCounter.estimateSteps(
                    client, parent.path(), parent.state().createdChildren(), restored);
            steps += own;
            if (own > mostSteps) {
                mostSteps = own;
                costliest = parent.path();
            }
        }
        if (steps >= MANY_COUNTER_STEPS) {
            warnings.accept(
                    "Warning: to restore the numbering of sequential znodes, this command will create and delete a"
                            + " child about " + Units.count(steps, "time") + ", most often below " + costliest
                            + ". Every member logs these writes, and a recursive watcher gets "
                            + Units.count(2 * steps, "event"));
        }
    }

    private boolean exists(String path) throws KeeperException, InterruptedException {
        try {
            return client.exists(path, false) != null;
        } catch (KeeperException.NoAuthException unreadable) {
            return true;
        }
    }

    private void createAncestors(String path) throws KeeperException, InterruptedException {
        String parent = ZnodePath.parent(path);
        if (!path.equals("/") && !exists(parent)) {
            createAncestors(parent);
            create(new Placed(parent, Objects.requireNonNull(tree.find(parent))));
        }
    }

    /** A session's requests take effect in order, so a child need not wait for its parent's response. */
    private void copy(String source, Placed placed) throws KeeperException, InterruptedException {
        if (placed.state().ephemeralOwner() != 0) {
            ephemerals++;
            return;
        }
        if (!placed.path().equals("/")) {
            create(placed);
        }
        for (var children = tree.children(placed.znode()); children.hasNext(); ) {
            SnapshotRecord.Znode child = children.next();
            String name = child.name().text();
            if (!ZnodePath.child(source, name).equals(SYSTEM_PATH)) {
                copy(ZnodePath.child(source, name), placed.child(child));
            }
        }
    }

    /** Returns the znodes of a subtree that have a sequential child, each after its descendants. */
    private static List<Placed> sequenceParents(OfflineTree tree, Placed top) {
        var found = new ArrayList<Placed>();
        addSequenceParents(
                tree, top, Objects.requireNonNull(tree.find(SYSTEM_PATH)).id(), found);
        return found;
    }

    private static void addSequenceParents(OfflineTree tree, Placed top, int systemId, List<Placed> found) {
        boolean hasSequentialChild = false;
        for (var children = tree.children(top.znode()); children.hasNext(); ) {
            SnapshotRecord.Znode child = children.next();
            hasSequentialChild |= SequenceCounter.isSequential(
                    child.name().text(), top.state().createdChildren());
            if (child.id() != systemId) {
                addSequenceParents(tree, top.child(child), systemId, found);
            }
        }
        if (hasSequentialChild) {
            found.add(top);
        }
    }

    private void create(Placed placed) throws KeeperException, InterruptedException {
        ZnodeState znode = placed.state();
        byte[] data = data(znode);
        int permits = Math.min(WINDOW, 1 + (data == null ? 0 : data.length / BYTES_PER_PERMIT));
        window.acquire(permits);
        throwFailure();
        boolean hasTtl = znode.ttlMs() != 0;
        CreateMode mode = hasTtl ? CreateMode.PERSISTENT_WITH_TTL : CreateMode.PERSISTENT;
        client.create(
                placed.path(),
                data,
                acl(znode),
                znode.container() ? CreateMode.CONTAINER : mode,
                (code, path, context, name, stat) -> {
                    onCreated(placed, Code.get(code));
                    window.release(permits);
                },
                null,
                hasTtl ? znode.ttlMs() : -1);
    }

    private void onCreated(Placed placed, Code code) {
        progress.advance(1);
        switch (code) {
            case OK -> created.incrementAndGet();
            case NODEEXISTS -> existing.add(placed);
            default -> failure.compareAndSet(null, KeeperException.create(code, placed.path()));
        }
    }

    private void awaitResponses() throws KeeperException, InterruptedException {
        window.acquire(WINDOW);
        window.release(WINDOW);
        throwFailure();
    }

    private void throwFailure() throws KeeperException {
        KeeperException first = failure.get();
        if (first != null) {
            throw first;
        }
    }

    /** Returns whether the znode differed. An ephemeral znode belongs to a live session, and is left alone. */
    private boolean overwrite(Placed placed) throws KeeperException, InterruptedException {
        var stat = new Stat();
        boolean otherData = !Arrays.equals(client.getData(placed.path(), false, stat), data(placed.state()));
        if (stat.getEphemeralOwner() != 0) {
            return false;
        }
        boolean otherAcl = !client.getACL(placed.path(), stat).equals(acl(placed.state()));
        if (otherData) {
            client.setData(placed.path(), data(placed.state()), -1);
        }
        if (otherAcl) {
            client.setACL(placed.path(), acl(placed.state()), -1);
        }
        return otherData || otherAcl;
    }

    static byte @Nullable [] data(ZnodeState znode) {
        return znode.data() == null ? null : znode.data().toArray();
    }

    /** The client calls {@code contains(null)}, which an immutable list rejects. */
    static List<ACL> acl(ZnodeState znode) {
        return znode.acl().stream()
                .map(line -> new ACL(
                        line.perms(),
                        new Id(line.identity().scheme(), line.identity().id())))
                .collect(Collectors.toCollection(ArrayList::new));
    }
}
