package dev.quorate.cli.backup.restore;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Progress;
import dev.quorate.cli.znode.Pipeline;
import dev.quorate.cli.znode.ZnodePath;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** Compares a subtree of a backup with the live tree, and lists the writes that bring it back. It only reads. */
final class RestorePlan {
    static final String SYSTEM_PATH = "/zookeeper";

    /** Each after its parent. */
    final List<Creation> creations = new ArrayList<>();

    final List<Overwrite> overwrites = new ArrayList<>();
    final SequenceCounters counters = new SequenceCounters();

    /** The znodes that exist and stay as they are. */
    long kept;

    long ephemerals;

    private final PastTree tree;
    private final ZooKeeper client;
    private final boolean overwrite;
    private final Progress progress;
    private final int systemId;
    private final Pipeline pipeline = new Pipeline();
    private final String absentName = UUID.randomUUID().toString();
    private List<PlacedZnode> nextLevel = new ArrayList<>();

    /**
     * @param top the path of the highest missing znode, which is this one or an ancestor
     * @param hasChildren whether the plan creates any
     */
    record Creation(PlacedZnode znode, String top, boolean hasChildren) {}

    record Overwrite(PlacedZnode znode, boolean data, boolean acl) {}

    private RestorePlan(PastTree tree, ZooKeeper client, boolean overwrite, Progress progress) {
        this.tree = tree;
        this.client = client;
        this.overwrite = overwrite;
        this.progress = progress;
        this.systemId = Objects.requireNonNull(tree.find(SYSTEM_PATH)).id();
    }

    /**
     * Plans a copy of the subtree at {@code from} to {@code to}. If the two are equal, it includes missing ancestors.
     *
     * @param overwrite whether existing znodes get the backup's data and ACL
     */
    static RestorePlan of(PastTree tree, ZooKeeper client, String from, String to, boolean overwrite, Progress progress)
            throws KeeperException, InterruptedException {
        SnapshotRecord.Znode top = tree.find(from);
        if (top == null) {
            throw new CliException(ExitCode.NOT_FOUND, "The backup has no znode " + from);
        }
        var plan = new RestorePlan(tree, client, overwrite, progress);
        client.sync(ZnodePath.ROOT);
        String missingTop = from.equals(to) ? plan.addAncestors(to) : null;
        if (!from.equals(to) && !plan.parentExists(to)) {
            throw new CliException(ExitCode.NOT_FOUND, "The parent of " + to + " does not exist");
        }
        if (missingTop != null) {
            plan.addMissing(new PlacedZnode(to, top), missingTop);
        } else {
            plan.compareSubtree(new PlacedZnode(to, top));
        }
        return plan;
    }

    private boolean parentExists(String path) throws KeeperException, InterruptedException {
        try {
            return client.exists(ZnodePath.parent(path), false) != null;
        } catch (KeeperException.NoAuthException unreadable) {
            return true;
        }
    }

    /** Returns the highest ancestor that is missing, or null. */
    private @Nullable String addAncestors(String path) throws KeeperException, InterruptedException {
        String missingTop = null;
        for (String each : ZnodePath.ancestors(path)) {
            var ancestor = new PlacedZnode(each, Objects.requireNonNull(tree.find(each)));
            try {
                Stat live = missingTop == null ? client.exists(each, false) : null;
                if (live == null) {
                    missingTop = Objects.requireNonNullElse(missingTop, each);
                    creations.add(new Creation(ancestor, missingTop, true));
                }
                counters.addAncestor(ancestor, live);
            } catch (KeeperException.NoAuthException unreadable) {
                // It exists.
            }
        }
        return missingTop;
    }

    private void compareSubtree(PlacedZnode top) throws KeeperException, InterruptedException {
        for (List<PlacedZnode> level = List.of(top); !level.isEmpty(); level = nextLevel) {
            nextLevel = new ArrayList<>();
            var unreadable = new ArrayList<PlacedZnode>();
            for (PlacedZnode znode : level) {
                compare(znode, unreadable);
            }
            pipeline.finish();
            for (PlacedZnode znode : unreadable) {
                requireUnconfined(znode);
            }
            pipeline.finish();
        }
    }

    private void compare(PlacedZnode znode, List<PlacedZnode> unreadable) throws KeeperException, InterruptedException {
        if (znode.state().ephemeralOwner() != 0) {
            ephemerals++;
            return;
        }
        var comparison = new Comparison(znode, unreadable);
        if (!overwrite) {
            pipeline.send(done -> client.exists(
                    znode.path(),
                    false,
                    (code, path, context, stat) -> done.accept(() -> comparison.onStat(code, stat)),
                    null));
            return;
        }
        pipeline.send(done -> client.getACL(
                znode.path(),
                null,
                (code, path, context, acl, stat) ->
                        done.accept(() -> comparison.otherAcl = acl != null && !znode.hasAcl(acl)),
                null));
        pipeline.send(done -> client.getData(
                znode.path(),
                false,
                (code, path, context, data, stat) -> done.accept(() -> {
                    comparison.otherData = !Arrays.equals(data, znode.data());
                    comparison.onStat(code, stat);
                }),
                null));
    }

    /** Receives the responses about one live znode. */
    private final class Comparison {
        private final PlacedZnode znode;
        private final List<PlacedZnode> unreadable;
        private boolean otherAcl;
        private boolean otherData;

        Comparison(PlacedZnode znode, List<PlacedZnode> unreadable) {
            this.znode = znode;
            this.unreadable = unreadable;
        }

        void onStat(int code, Stat live) throws KeeperException {
            if (Pipeline.isGone(code)) {
                addMissing(znode, znode.path());
                return;
            }
            progress.advance(1);
            List<PlacedZnode> children = children(znode);
            nextLevel.addAll(children);
            if (Pipeline.isDenied(code) && !overwrite) {
                unreadable.add(znode);
                kept++;
                return;
            }
            Pipeline.check(code, znode.path());
            boolean isEphemeral = live.getEphemeralOwner() != 0; // it belongs to a live session, and is left alone
            if (!isEphemeral) {
                counters.add(znode, children, live);
            }
            if (!isEphemeral && (otherData || otherAcl)) {
                overwrites.add(new Overwrite(znode, otherData, otherAcl));
            } else if (!znode.path().equals(ZnodePath.ROOT)) {
                kept++;
            }
        }
    }

    /** An ACL denies only a znode that exists. A tenant also denies one that is missing, so it may need a restore. */
    private void requireUnconfined(PlacedZnode znode) throws KeeperException, InterruptedException {
        pipeline.send(done -> client.exists(
                ZnodePath.child(znode.path(), absentName),
                false,
                (code, path, context, stat) -> done.accept(() -> {
                    if (!Pipeline.isGone(code)) {
                        Pipeline.check(code, znode.path());
                    }
                }),
                null));
    }

    private void addMissing(PlacedZnode znode, String top) {
        if (znode.state().ephemeralOwner() != 0) {
            ephemerals++;
            return;
        }
        progress.advance(1);
        List<PlacedZnode> children = children(znode);
        creations.add(new Creation(
                znode, top, children.stream().anyMatch(child -> child.state().ephemeralOwner() == 0)));
        counters.add(znode, children, null);
        children.forEach(child -> addMissing(child, top));
    }

    private List<PlacedZnode> children(PlacedZnode parent) {
        var children = new ArrayList<PlacedZnode>();
        tree.children(parent.znode()).forEachRemaining(child -> {
            if (child.id() != systemId) {
                children.add(parent.child(child));
            }
        });
        return children;
    }
}
