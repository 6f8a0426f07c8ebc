package dev.quorate.cli.backup.restore;

import dev.quorate.cli.backup.changes.SelectedChanges;
import dev.quorate.cli.backup.changes.ZnodeChange.Content;
import dev.quorate.cli.backup.restore.SubtreeRestore.Existing;
import dev.quorate.cli.backup.restore.UndoTree.Node;
import dev.quorate.cli.connect.Denials;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Feedback;
import dev.quorate.cli.terminal.Progress;
import dev.quorate.cli.znode.ZnodePath;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.ensemble.tree.model.ZnodeState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** The undo of selected changes. It compares with the live tree once, for the preview, and writes only what that found. */
public final class Undo {
    private static final String CONFIG = "/zookeeper/config";

    /** The limits on each kind of listed write, which has values, and on the paths of each outcome. */
    private static final int MAX_LISTED = 200;

    private static final int MAX_NAMED = 1000;

    private final UndoTree tree;
    private final Collection<Tenant> tenants;
    private final boolean mayHaveQuota;

    /** The plan without the znodes that have changed since. */
    private final UndoPlanner proposed;

    /**
     * A write to one znode.
     *
     * @param changedSince whether it is made only if the user includes it
     * @param data whether it writes the data; likewise {@code acl}
     * @param present null if the znode is missing, or cannot be read any more
     * @param lostMs the time of its first selected change; null for a mere ancestor
     */
    public record Write(
            String path,
            boolean changedSince,
            boolean missing,
            boolean data,
            boolean acl,
            Content past,
            @Nullable Content present,
            @Nullable Long lostMs) {}

    /**
     * The outcomes of all znodes.
     *
     * @param left the first paths of each outcome that leaves a persistent znode
     */
    public record Account(Map<UndoOutcome, Long> counts, Map<UndoOutcome, List<String>> left) {}

    /**
     * @param failure why the undo has stopped, or has left a sequence counter behind; otherwise null
     * @param remarks about the sequence counters that it leaves alone
     */
    public record Result(Account account, @Nullable String failure, List<String> remarks) {}

    private Undo(UndoTree tree, Collection<Tenant> tenants, boolean mayHaveQuota) {
        this.tree = tree;
        this.tenants = tenants;
        this.mayHaveQuota = mayHaveQuota;
        this.proposed = new UndoPlanner(tree, path -> false);
    }

    /** Compares the selected znodes with the live ones. It changes nothing. */
    public static Undo of(SelectedChanges changes, ZooKeeper client, Feedback feedback)
            throws KeeperException, InterruptedException {
        requireSameEnsemble(changes.later(), client);
        try (var progress = feedback.progress("Comparing znodes", Progress.UNKNOWN, Progress.Unit.ITEMS)) {
            UndoTree tree = UndoTree.compare(changes, client, progress);
            return new Undo(tree, changes.tenants(), LiveQuotas.mayLimit(client, tree.top));
        }
    }

    /** The client port and the admin ports are given separately. One ensemble's past must not go into another. */
    private static void requireSameEnsemble(OfflineTree past, ZooKeeper client)
            throws KeeperException, InterruptedException {
        ZnodeState then = Objects.requireNonNull(past.find(CONFIG)).state();
        client.sync(ZnodePath.ROOT);
        Stat now = client.exists(CONFIG, false);
        boolean same = now != null
                && (now.getMzxid() > past.lastZxid()
                        || (now.getMzxid() == then.mzxid() && now.getMtime() == then.mtimeMs()));
        if (!same) {
            throw CliException.usage("--server and --endpoints belong to different ensembles");
        }
    }

    /** Returns the outcomes that the undo will have, unless the user includes a znode or a client writes one. */
    public Account forecast() {
        return account(proposed, node -> UndoOutcome.RESTORED);
    }

    private Account account(UndoPlanner planner, Function<Node, UndoOutcome> ofWritten) {
        var counts = new EnumMap<UndoOutcome, Long>(UndoOutcome.class);
        for (UndoOutcome outcome : UndoOutcome.values()) {
            counts.put(outcome, outcome == UndoOutcome.EPHEMERAL ? tree.ephemerals : 0);
        }
        var left = new EnumMap<UndoOutcome, List<String>>(UndoOutcome.class);
        for (Node node : tree.nodes) {
            UndoOutcome outcome = planner.writes(node) ? ofWritten.apply(node) : node.outcome;
            if (outcome != null) {
                count(outcome, node.path, counts, left);
            }
        }
        tree.created.forEach((path, outcome) -> count(outcome, path, counts, left));
        return new Account(counts, left);
    }

    private static void count(
            UndoOutcome outcome, String path, Map<UndoOutcome, Long> counts, Map<UndoOutcome, List<String>> left) {
        if (counts.merge(outcome, 1L, Long::sum) <= MAX_NAMED && outcome.isLeft()) {
            left.computeIfAbsent(outcome, unused -> new ArrayList<>()).add(path);
        }
    }

    /** Returns the first of the znodes that have changed since, and then the first of the planned writes. */
    public List<Write> listWrites(ZooKeeper client) throws KeeperException, InterruptedException {
        List<Node> listed = Stream.concat(
                        tree.nodes.stream()
                                .filter(node -> node.outcome == UndoOutcome.CHANGED_SINCE && !proposed.writes(node))
                                .limit(MAX_LISTED),
                        tree.nodes.stream().filter(proposed::writes).limit(MAX_LISTED))
                .toList();
        Map<String, Content> present = LiveContents.read(
                client,
                listed.stream()
                        .filter(node -> !node.missing)
                        .map(node -> node.path)
                        .toList());
        return listed.stream()
                .map(node -> new Write(
                        node.path,
                        !proposed.writes(node),
                        node.missing,
                        node.missing || node.otherData,
                        node.missing || node.otherAcl,
                        Content.of(node.past.state().data(), node.past.state().acl()),
                        present.get(node.path),
                        node.selected == null ? null : node.selected.firstMs()))
                .toList();
    }

    /** Returns how often the undo creates and deletes a child, to advance sequence counters. */
    public long counterSteps() {
        return proposed.plan.counters.steps(SequenceCounters.MAX_STEPS);
    }

    /** Returns what it costs to advance the sequence counters, and which ones stay behind. */
    public List<String> counterRemarks() {
        SequenceCounters counters = proposed.plan.counters;
        return Stream.concat(
                        counters.describeCost(SequenceCounters.MAX_STEPS).stream(),
                        SequenceCounters.describeSkipped(counters.skipped()).stream())
                .toList();
    }

    /** Returns the tops of the subtrees that could not be compared. */
    public static List<String> denied(Account account) {
        Set<String> all = Set.copyOf(account.left().getOrDefault(UndoOutcome.UNREADABLE, List.of()));
        return all.stream()
                .filter(path -> path.equals(ZnodePath.ROOT) || !all.contains(ZnodePath.parent(path)))
                .toList();
    }

    /**
     * Does the writes. It deletes nothing, and skips each znode that a client has written since the comparison. It throws
     * only before its first write.
     *
     * @param included selects, by path, the znodes that are written although they had changed since; null for none
     */
    public Result apply(ZooKeeper client, @Nullable Predicate<String> included, Denials live, Feedback feedback)
            throws KeeperException, InterruptedException {
        UndoPlanner planner = included == null ? proposed : new UndoPlanner(tree, included);
        RestorePlan plan = planner.plan;
        plan.mayHaveQuota = mayHaveQuota;
        String exposed = TenantExposure.ofUndo(plan, tenants, live).orElse(null);
        if (exposed != null) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "Nothing was restored. The tenant is gone, so " + exposed + ". Create the tenant again first");
        }
        client.sync(ZnodePath.ROOT);
        var restore = SubtreeRestore.prepare(
                plan, client, tenants.isEmpty() ? null : live, Existing.OVERWRITE_IF_UNCHANGED, feedback);
        try {
            List<String> remarks =
                    restore.run().describeCountersSkipped().stream().toList();
            return new Result(account(planner, restore, UndoOutcome.NOT_REACHED), null, remarks);
        } catch (CliException stopped) {
            UndoOutcome rest =
                    stopped.exitCode() == ExitCode.UNREACHABLE ? UndoOutcome.UNKNOWN : UndoOutcome.NOT_REACHED;
            return new Result(account(planner, restore, rest), stopped.getMessage(), List.of());
        }
    }

    private Account account(UndoPlanner planner, SubtreeRestore restore, UndoOutcome rest) {
        return account(planner, node -> {
            if (restore.hasWritten(node.past)) {
                return UndoOutcome.RESTORED;
            }
            return restore.hasSkipped(node.past) ? UndoOutcome.CHANGED_AFTER_PREVIEW : rest;
        });
    }
}
