package dev.quorate.cli.backup.restore;

import dev.quorate.cli.backup.changes.SelectedChanges;
import dev.quorate.cli.backup.changes.SelectedZnode;
import dev.quorate.cli.backup.restore.ContentComparison.Outcome;
import dev.quorate.cli.connect.MultiReadClient.Kind;
import dev.quorate.cli.connect.MultiReadClient.Result;
import dev.quorate.cli.terminal.Progress;
import dev.quorate.cli.znode.BatchedReads;
import dev.quorate.cli.znode.Pipeline;
import dev.quorate.cli.znode.ZnodePath;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.ZnodeState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** The earlier states of the selected znodes and of their ancestors, each compared with the live znode. It only reads. */
final class UndoTree {
    private static final Comparator<Node> BY_CREATION =
            Comparator.comparingLong((Node node) -> node.past.state().czxid()).thenComparing(node -> node.path);

    /** Depth first, and siblings in the order of their creation. */
    final List<Node> nodes = new ArrayList<>();

    /** The outcomes of the created znodes that are no ancestors, and so have no node. */
    final Map<String, UndoOutcome> created = new TreeMap<>();

    /** The number of the selected paths that had only ephemeral znodes. */
    long ephemerals;

    /** The top of the smallest subtree that has all znodes that may be restored. */
    String top = ZnodePath.ROOT;

    static final class Node {
        final String path;
        final PlacedZnode past;
        final @Nullable Node parent;

        /** Null for a mere ancestor. */
        final @Nullable SelectedZnode selected;

        final List<Node> children = new ArrayList<>(0);
        List<PlacedZnode> ephemeralChildren = List.of();

        /** Whether the selection has deleted it, or a znode below it. */
        boolean hasDeletes;

        boolean missing;

        /** Whether it, or the nearest ancestor that exists, is ephemeral now. */
        boolean blocked;

        /** Null if it is missing, or may not be read. */
        @Nullable
        Stat live;

        /** The parts that a write to the live znode must set. */
        boolean otherData;

        boolean otherAcl;

        /** Null for a mere ancestor. */
        @Nullable
        UndoOutcome outcome;

        private Node(String path, PlacedZnode past, @Nullable Node parent, @Nullable SelectedZnode selected) {
            this.path = path;
            this.past = past;
            this.parent = parent;
            this.selected = selected;
        }

        int id() {
            return past.znode().id();
        }
    }

    static UndoTree compare(SelectedChanges changes, ZooKeeper client, Progress progress)
            throws KeeperException, InterruptedException {
        var tree = new UndoTree();
        List<String> created = tree.build(changes);
        tree.readStats(client, created, progress);
        var contents = new ContentComparison(client);
        for (Node node : tree.nodes) {
            classify(node, contents);
        }
        contents.finish();
        return tree;
    }

    /** Returns the selected paths that get no node. */
    private List<String> build(SelectedChanges changes) {
        Map<String, Node> byPath = HashMap.newHashMap(changes.znodes().size());
        var withoutPast = new ArrayList<String>();
        changes.znodes().forEach((path, selected) -> {
            if (selected.changedData() || selected.changedAcl()) {
                top = byPath.isEmpty() ? path : ZnodePath.commonAncestor(top, path);
                Node node = add(path, changes, byPath);
                for (; selected.wasDeleted() && node != null && !node.hasDeletes; node = node.parent) {
                    node.hasDeletes = true;
                }
            } else {
                withoutPast.add(path);
            }
        });
        withoutPast.removeIf(byPath::containsKey);
        changes.ephemerals().forEach((path, state) -> {
            ephemerals += changes.znodes().containsKey(path) ? 0 : 1;
            Node parent = byPath.get(ZnodePath.parent(path));
            if (parent != null) {
                if (parent.ephemeralChildren.isEmpty()) {
                    parent.ephemeralChildren = new ArrayList<>();
                }
                parent.ephemeralChildren.add(place(path, -1, state, parent));
            }
        });
        Node root = byPath.get(ZnodePath.ROOT);
        if (root != null) {
            list(root);
        }
        return withoutPast;
    }

    private static Node add(String path, SelectedChanges changes, Map<String, Node> byPath) {
        Node node = byPath.get(path);
        if (node == null) {
            Node parent = path.equals(ZnodePath.ROOT) ? null : add(ZnodePath.parent(path), changes, byPath);
            SelectedZnode selected = changes.znodes().get(path);
            ZnodeState asAncestor = changes.ancestors().get(path);
            ZnodeState state =
                    selected == null ? null : selected.past(asAncestor == null ? 0 : asAncestor.createdChildren());
            if (state == null) {
                state = Objects.requireNonNull(asAncestor);
            }
            node = new Node(path, place(path, byPath.size(), state, parent), parent, selected);
            byPath.put(path, node);
            if (parent != null) {
                parent.children.add(node);
            }
        }
        return node;
    }

    private static PlacedZnode place(String path, int id, ZnodeState state, @Nullable Node parent) {
        var znode = new SnapshotRecord.Znode(
                id, parent == null ? -1 : parent.id(), Bytes.utf8(ZnodePath.name(path)), state);
        return parent == null ? new PlacedZnode(path, znode) : parent.past.child(znode);
    }

    private void list(Node node) {
        nodes.add(node);
        node.children.sort(BY_CREATION);
        node.children.forEach(this::list);
    }

    /** The parents go first, so that the leaves of a deleted subtree need no read. */
    private void readStats(ZooKeeper client, List<String> withoutNode, Progress progress)
            throws KeeperException, InterruptedException {
        var stats = new BatchedReads(client);
        for (boolean leaves : List.of(false, true)) {
            for (Node node : nodes) {
                if (node.children.isEmpty() != leaves) {
                    continue;
                }
                progress.advance(1);
                if (node.parent == null || !node.parent.missing) {
                    stats.add(Kind.STAT, node.path, 0, result -> {
                        node.missing = Pipeline.isGone(result.code());
                        node.live = statOf(result, node.path);
                    });
                } else {
                    node.missing = true;
                }
            }
            stats.finish();
        }
        for (String path : withoutNode) {
            stats.add(
                    Kind.STAT,
                    path,
                    0,
                    result -> created.put(path, ofCreated(Pipeline.isGone(result.code()), statOf(result, path))));
        }
        stats.finish();
    }

    private static @Nullable Stat statOf(Result result, String path) throws KeeperException {
        if (Pipeline.isGone(result.code()) || Pipeline.isDenied(result.code())) {
            return null;
        }
        Pipeline.check(result.code(), path);
        return result.stat();
    }

    private static UndoOutcome ofCreated(boolean missing, @Nullable Stat live) {
        if (missing) {
            return UndoOutcome.ALREADY_RIGHT;
        }
        return live == null ? UndoOutcome.UNREADABLE : UndoOutcome.CREATED;
    }

    /** Takes each node after its parent. */
    private static void classify(Node node, ContentComparison contents) throws KeeperException, InterruptedException {
        if (node.parent != null && node.parent.missing) { // a client may have created both between the reads
            node.missing = true;
            node.live = null;
        }
        Stat live = node.live;
        node.blocked = (node.parent != null && node.parent.blocked) || (live != null && live.getEphemeralOwner() != 0);
        SelectedZnode selected = node.selected;
        if (selected == null) {
            return;
        }
        if (!selected.changedData() && !selected.changedAcl()) {
            node.outcome = ofCreated(node.missing, live);
        } else if (node.blocked) {
            node.outcome = UndoOutcome.BLOCKED;
        } else if (node.missing) {
            node.outcome = selected.endsDeleted() ? UndoOutcome.RESTORED : UndoOutcome.CHANGED_SINCE;
        } else if (live == null) {
            node.outcome = UndoOutcome.UNREADABLE;
        } else {
            contents.add(node.past, node.path, live, outcome -> node.outcome = judge(node, selected, live, outcome));
        }
    }

    private static UndoOutcome judge(Node node, SelectedZnode selected, Stat live, Outcome compared) {
        if (compared == Outcome.UNREADABLE) {
            return UndoOutcome.UNREADABLE;
        }
        // If it was deleted just now, a write finds that out.
        node.otherData = selected.changedData() && (compared.hasOtherData() || compared == Outcome.GONE);
        node.otherAcl = selected.changedAcl() && (compared.hasOtherAcl() || compared == Outcome.GONE);
        if (!node.otherData && !node.otherAcl) {
            return UndoOutcome.ALREADY_RIGHT;
        }
        boolean untouched = compared != Outcome.GONE
                && (!node.otherData || selected.isDataUntouched(live))
                && (!node.otherAcl || selected.isAclUntouched(live));
        return untouched ? UndoOutcome.RESTORED : UndoOutcome.CHANGED_SINCE;
    }
}
