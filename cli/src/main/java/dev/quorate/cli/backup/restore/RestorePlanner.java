package dev.quorate.cli.backup.restore;

import dev.quorate.cli.backup.restore.ContentComparison.Outcome;
import dev.quorate.cli.backup.restore.RestorePlan.Creation;
import dev.quorate.cli.backup.restore.RestorePlan.Overwrite;
import dev.quorate.cli.connect.MultiReadClient.Kind;
import dev.quorate.cli.connect.MultiReadClient.Result;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Progress;
import dev.quorate.cli.znode.BatchedReads;
import dev.quorate.cli.znode.Pipeline;
import dev.quorate.cli.znode.ZnodePath;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** Compares an earlier subtree with the live tree, and makes the {@link RestorePlan}. It only reads. */
final class RestorePlanner {
    /** A level with fewer znodes is read together with the next ones, so that a deep tree takes few round trips. */
    private static final int MIN_ROUND = 4000;

    private final RestorePlan plan = new RestorePlan();
    private final OfflineTree tree;
    private final ZooKeeper client;
    private final boolean overwrite;
    private final Progress progress;
    private final int systemId;
    private final BatchedReads stats;
    private final ContentComparison contents;
    private final String absentName = UUID.randomUUID().toString();
    private final List<PlacedZnode> denied = new ArrayList<>();
    private List<Visit> nextRound = new ArrayList<>();

    /** A znode whose stat is to be read. */
    private static final class Visit {
        final PlacedZnode znode;

        /** Null unless it is read in the same round. */
        final @Nullable Visit parent;

        /** Null unless they were listed before the stat arrived. */
        @Nullable
        List<PlacedZnode> children;

        boolean childrenAreInRound;
        boolean missing;

        Visit(PlacedZnode znode, @Nullable Visit parent) {
            this.znode = znode;
            this.parent = parent;
        }
    }

    private RestorePlanner(OfflineTree tree, ZooKeeper client, boolean overwrite, Progress progress) {
        this.tree = tree;
        this.client = client;
        this.overwrite = overwrite;
        this.progress = progress;
        this.stats = new BatchedReads(client);
        this.contents = new ContentComparison(client);
        SnapshotRecord.Znode system = tree.find(RestorePlan.SYSTEM_PATH);
        this.systemId = system == null ? -1 : system.id();
    }

    /**
     * Plans a copy of the subtree at {@code from} to {@code to}. If the two are equal, it includes missing ancestors.
     *
     * @param overwrite whether existing znodes get the backup's data and ACL
     */
    static RestorePlan plan(
            OfflineTree tree, ZooKeeper client, String from, String to, boolean overwrite, Progress progress)
            throws KeeperException, InterruptedException {
        SnapshotRecord.Znode top = tree.find(from);
        if (top == null) {
            throw new CliException(ExitCode.NOT_FOUND, "The backup has no znode " + from);
        }
        var planner = new RestorePlanner(tree, client, overwrite, progress);
        client.sync(ZnodePath.ROOT);
        String missingTop = from.equals(to) ? planner.addAncestors(to) : null;
        if (!from.equals(to) && !planner.parentExists(to)) {
            throw new CliException(ExitCode.NOT_FOUND, "The parent of " + to + " does not exist");
        }
        if (missingTop != null) {
            planner.addMissing(new PlacedZnode(to, top), missingTop);
        } else {
            planner.compareSubtree(new PlacedZnode(to, top));
        }
        planner.plan.mayHaveQuota = LiveQuotas.mayLimit(client, to);
        return planner.plan;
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
        List<Creation> creations = plan.creations;
        for (String each : ZnodePath.ancestors(path)) {
            var ancestor = new PlacedZnode(each, Objects.requireNonNull(tree.find(each)));
            stats.add(Kind.STAT, each, 0, result -> {
                if (!creations.isEmpty() || Pipeline.isGone(result.code())) {
                    creations.add(new Creation(
                            ancestor,
                            creations.isEmpty() ? each : creations.getFirst().top(),
                            true));
                    plan.counters.addAncestor(ancestor, tree, null);
                } else if (!Pipeline.isDenied(result.code())) { // otherwise it exists
                    Pipeline.check(result.code(), each);
                    plan.counters.addAncestor(ancestor, tree, result.stat());
                }
            });
        }
        stats.finish();
        if (creations.isEmpty()) {
            return null;
        }
        plan.counters.onCreate(creations.getFirst().top());
        return creations.getFirst().top();
    }

    private void compareSubtree(PlacedZnode top) throws KeeperException, InterruptedException {
        for (List<Visit> round = List.of(new Visit(top, null)); !round.isEmpty(); round = withNextLevels(nextRound)) {
            nextRound = new ArrayList<>();
            for (Visit visit : round) {
                String path = visit.znode.path();
                stats.add(Kind.STAT, path, 0, result -> onStat(visit, path, result));
            }
            stats.finish();
            for (PlacedZnode znode : denied) {
                checkConfinement(znode.path());
            }
            denied.clear();
            stats.finish();
        }
        contents.finish();
    }

    private List<Visit> withNextLevels(List<Visit> round) {
        for (int i = 0; i < round.size() && round.size() < MIN_ROUND; i++) {
            Visit parent = round.get(i);
            List<PlacedZnode> children = children(parent.znode);
            parent.children = children;
            if (children.size() > MIN_ROUND) {
                break;
            }
            parent.childrenAreInRound = true;
            children.forEach(child -> round.add(new Visit(child, parent)));
        }
        return round;
    }

    private void onStat(Visit visit, String path, Result result) throws KeeperException, InterruptedException {
        PlacedZnode znode = visit.znode;
        if (visit.parent != null && visit.parent.missing) {
            visit.missing = true; // planned with that parent
            return;
        } else if (znode.state().ephemeralOwner() != 0) {
            plan.ephemerals++;
            return;
        } else if (Pipeline.isGone(result.code())) {
            visit.missing = true;
            plan.counters.onCreate(path);
            addMissing(znode, path);
            return;
        }
        progress.advance(1);
        List<PlacedZnode> children = visit.children == null ? children(znode) : visit.children;
        if (!visit.childrenAreInRound) {
            children.forEach(child -> nextRound.add(new Visit(child, null)));
        }
        if (Pipeline.isDenied(result.code())) {
            denied.add(znode);
            onCompared(znode, path, new Stat(), Outcome.UNREADABLE);
            return;
        }
        Pipeline.check(result.code(), path);
        Stat live = Objects.requireNonNull(result.stat());
        boolean isEphemeral = live.getEphemeralOwner() != 0; // it belongs to a live session, and is left alone
        if (!isEphemeral) {
            plan.counters.add(znode, children, live, false);
        }
        if (overwrite && !isEphemeral) {
            contents.add(znode, path, live, outcome -> onCompared(znode, path, live, outcome));
        } else {
            onCompared(znode, path, live, Outcome.EQUAL);
        }
    }

    private void onCompared(PlacedZnode znode, String path, Stat live, Outcome outcome) {
        boolean data = outcome.hasOtherData();
        boolean acl = outcome.hasOtherAcl();
        if (data || acl) {
            plan.overwrites.add(new Overwrite(znode, data, acl, live));
        } else if (outcome == Outcome.UNREADABLE) {
            plan.unreadable.add(path);
            plan.kept++;
        } else if (!path.equals(ZnodePath.ROOT)) {
            plan.kept++;
        }
    }

    /** An ACL denies only a znode that exists. A tenant also denies one that is missing, so it may need a restore. */
    private void checkConfinement(String path) throws KeeperException, InterruptedException {
        stats.add(Kind.STAT, ZnodePath.child(path, absentName), 0, result -> {
            if (Pipeline.isDenied(result.code())) {
                plan.confined = Objects.requireNonNullElse(plan.confined, path);
            } else if (!Pipeline.isGone(result.code())) {
                Pipeline.check(result.code(), path);
            }
        });
    }

    private void addMissing(PlacedZnode znode, String top) {
        if (znode.state().ephemeralOwner() != 0) {
            plan.ephemerals++;
            return;
        }
        progress.advance(1);
        List<PlacedZnode> children = children(znode);
        plan.creations.add(new Creation(
                znode,
                top,
                !children.isEmpty()
                        && children.stream().anyMatch(child -> child.state().ephemeralOwner() == 0)));
        plan.counters.add(znode, children, null, false);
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
