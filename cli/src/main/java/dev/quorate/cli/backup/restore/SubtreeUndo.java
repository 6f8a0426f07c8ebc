package dev.quorate.cli.backup.restore;

import dev.quorate.cli.backup.changes.Loss;
import dev.quorate.cli.backup.changes.ZnodeChange;
import dev.quorate.cli.backup.changes.ZnodeChange.Content;
import dev.quorate.cli.backup.restore.RestorePlan.Creation;
import dev.quorate.cli.backup.restore.RestorePlan.Overwrite;
import dev.quorate.cli.backup.restore.SubtreeRestore.Existing;
import dev.quorate.cli.connect.Denials;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Feedback;
import dev.quorate.cli.terminal.Progress;
import dev.quorate.cli.terminal.Units;
import dev.quorate.cli.znode.Pipeline;
import dev.quorate.cli.znode.ZnodePath;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.ZnodeState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** An undo from the members' log. It makes one plan, which the user previews, and then executes exactly that plan. */
public final class SubtreeUndo {
    private static final String CONFIG = "/zookeeper/config";
    private static final int MAX_LISTED = 200;

    private final RestorePlan plan;
    private final TenantExposure.Deferred exposure;
    private final boolean hadTenants;
    private final List<Write> listed = new ArrayList<>();

    /**
     * A write to one znode.
     *
     * @param data whether it writes the data; likewise {@code acl}
     * @param present null if the znode is missing, or cannot be read any more
     * @param lostMs when the change has deleted or overwritten the znode; null for an ancestor, or a whole subtree
     */
    public record Write(
            String path,
            boolean missing,
            boolean data,
            boolean acl,
            Content past,
            @Nullable Content present,
            @Nullable Long lostMs) {}

    /**
     * The numbers of the earlier znodes, by their state now.
     *
     * @param missing includes the missing ancestors
     * @param ephemerals belonged to a session, and are not restored
     * @param unreadable are not compared, because the session may not read them; they may be missing
     * @param counterSteps each creates and deletes a child, to advance a sequence counter
     */
    public record Counts(
            long missing, long changed, long unchanged, long ephemerals, long unreadable, long counterSteps) {}

    private SubtreeUndo(PastTree past, String top, ZooKeeper client, Feedback feedback)
            throws KeeperException, InterruptedException {
        try (var progress = feedback.progress("Comparing znodes", Progress.UNKNOWN, Progress.Unit.ITEMS)) {
            plan = RestorePlanner.plan(past, client, top, top, true, progress);
        }
        exposure = TenantExposure.ofUndo(past, top);
        hadTenants = !past.tenants().isEmpty();
    }

    /** Plans to bring back what one change has deleted or overwritten. It changes nothing. */
    public static SubtreeUndo of(Loss loss, ZooKeeper client, Feedback feedback)
            throws KeeperException, InterruptedException {
        ZnodeChange change = loss.change();
        if (!change.restorable()) {
            throw CliException.usage("An undo deletes nothing, and restores no ephemeral znode");
        }
        var tree = new LostTree(loss);
        requireRestorable(tree.top());
        requireSameEnsemble(loss.later(), client);
        var undo = new SubtreeUndo(tree, tree.top(), client, feedback);
        if (change.after() != null && undo.plan.creations.isEmpty()) {
            undo.plan.counters.clear(); // the undo of a write changes no other znode
        }
        undo.listFirst(client, tree::lostMs);
        return undo;
    }

    /** Plans to bring back a whole subtree of an earlier tree. It changes nothing. */
    public static SubtreeUndo of(OfflineTree past, String top, ZooKeeper client, Feedback feedback)
            throws KeeperException, InterruptedException {
        requireRestorable(top);
        if (past.find(top) == null) {
            throw new CliException(ExitCode.NOT_FOUND, top + " did not exist at zxid " + Units.hex(past.lastZxid()));
        }
        requireSameEnsemble(past, client);
        var undo = new SubtreeUndo(PastTree.of(past), top, client, feedback);
        undo.listFirst(client, path -> null);
        return undo;
    }

    private static void requireRestorable(String top) {
        if (ZnodePath.contains(RestorePlan.SYSTEM_PATH, top)) {
            throw CliException.usage(top + " belongs to the ensemble itself, and cannot be restored");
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

    private void listFirst(ZooKeeper client, Function<String, @Nullable Long> lostMs)
            throws KeeperException, InterruptedException {
        for (Creation creation : plan.creations.subList(0, Math.min(MAX_LISTED, plan.creations.size()))) {
            String path = creation.znode().path();
            listed.add(new Write(path, true, true, true, content(creation.znode()), null, lostMs.apply(path)));
        }
        List<Overwrite> overwrites = plan.overwrites.stream()
                .limit(MAX_LISTED - listed.size())
                .sorted(Comparator.comparing(each -> each.znode().path()))
                .toList();
        var present = new HashMap<String, Content>();
        var reads = new Pipeline();
        for (Overwrite each : overwrites) {
            readLive(client, reads, each.znode().path(), present);
        }
        reads.finish();
        for (Overwrite each : overwrites) {
            String path = each.znode().path();
            listed.add(new Write(
                    path,
                    false,
                    each.data(),
                    each.acl(),
                    content(each.znode()),
                    present.get(path),
                    lostMs.apply(path)));
        }
    }

    private static Content content(PlacedZnode znode) {
        return Content.of(znode.state().data(), znode.state().acl());
    }

    /** The callback cuts the data, so that 200 large values never wait on the heap together. */
    private static void readLive(ZooKeeper client, Pipeline reads, String path, Map<String, Content> into)
            throws KeeperException, InterruptedException {
        reads.send(done -> client.getData(
                path,
                false,
                (code, same, context, data, stat) -> {
                    Content value = Content.of(data == null ? null : new Bytes(data), List.of());
                    done.accept(() -> {
                        if (isRead(code, path)) {
                            into.put(path, value);
                        }
                    });
                },
                null));
        reads.send(done -> client.getACL(
                path,
                null,
                (code, same, context, acl, stat) -> done.accept(() -> {
                    Content value = into.remove(path);
                    if (isRead(code, path) && value != null) {
                        List<String> lines = Content.of(
                                        null,
                                        acl.stream().map(SubtreeUndo::entry).toList())
                                .acl();
                        into.put(path, new Content(value.data(), value.dataBytes(), lines));
                    }
                }),
                null));
    }

    private static boolean isRead(int code, String path) throws KeeperException {
        if (Pipeline.isGone(code) || Pipeline.isDenied(code)) {
            return false;
        }
        Pipeline.check(code, path);
        return true;
    }

    private static Acl entry(ACL live) {
        return new Acl(
                live.getPerms(),
                new AuthIdentity(live.getId().getScheme(), live.getId().getId()));
    }

    public Counts counts() {
        return new Counts(
                plan.creations.size(),
                plan.overwrites.size(),
                plan.kept - plan.unreadable.size(),
                plan.ephemerals,
                plan.unreadable.size(),
                plan.counters.steps(SequenceCounters.MAX_STEPS));
    }

    /** Returns the first of the writes to missing and changed znodes. */
    public List<Write> writes() {
        return listed;
    }

    /** Returns what it costs to advance the sequence counters, and which ones stay behind. */
    public List<String> counterRemarks() {
        return Stream.concat(
                        plan.counters.describeCost(SequenceCounters.MAX_STEPS).stream(),
                        SequenceCounters.describeSkipped(plan.counters.skipped()).stream())
                .toList();
    }

    /** Returns the tops of the subtrees that could not be compared. */
    public List<String> denied() {
        Set<String> all = Set.copyOf(plan.unreadable);
        return all.stream()
                .filter(path -> path.equals(ZnodePath.ROOT) || !all.contains(ZnodePath.parent(path)))
                .toList();
    }

    /**
     * Executes the plan. It deletes nothing, and overwrites nothing that a client has written since the plan was made.
     *
     * @param overwrite whether the changed znodes are written too
     */
    public SubtreeRestore.Result apply(ZooKeeper client, boolean overwrite, Denials live, Feedback feedback)
            throws KeeperException, InterruptedException {
        String exposed = exposure.evaluate(live).orElse(null);
        if (exposed != null) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "Nothing was restored. The tenant is gone, so " + exposed + ". Create the tenant again first");
        }
        client.sync(ZnodePath.ROOT);
        Existing existing = overwrite ? Existing.OVERWRITE_IF_UNCHANGED : Existing.KEEP;
        return SubtreeRestore.prepare(plan, client, hadTenants ? live : null, existing, feedback)
                .run();
    }
}
