package dev.quorate.cli.backup.restore;

import dev.quorate.cli.backup.restore.RestorePlan.Creation;
import dev.quorate.cli.backup.restore.RestorePlan.Overwrite;
import dev.quorate.cli.backup.restore.UndoTree.Node;
import dev.quorate.cli.znode.ZnodePath;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/** Turns an {@link UndoTree} into writes. It reads nothing, so a plan has only what the preview has compared. */
final class UndoPlanner {
    final RestorePlan plan = new RestorePlan();

    /** The ids of the nodes that the plan writes. */
    private final BitSet written = new BitSet();

    /** @param included selects, by path, the znodes that are written although they have changed since */
    UndoPlanner(UndoTree tree, Predicate<String> included) {
        for (Node node : tree.nodes) {
            if (node.outcome == UndoOutcome.RESTORED
                    || (node.outcome == UndoOutcome.CHANGED_SINCE && included.test(node.path))) {
                written.set(node.id());
                for (Node up = node.parent; up != null && up.missing && !writes(up); up = up.parent) {
                    written.set(up.id());
                }
            }
        }
        String highestMissing = ZnodePath.ROOT;
        for (Node node : tree.nodes) {
            if (writes(node) && node.missing) {
                if (!Objects.requireNonNull(node.parent).missing) {
                    highestMissing = node.path;
                    plan.counters.onCreate(node.path);
                }
                boolean hasChildren =
                        !node.children.isEmpty() && node.children.stream().anyMatch(this::writes);
                plan.creations.add(new Creation(node.past, highestMissing, hasChildren));
                plan.counters.add(node.past, children(node), null, false);
                continue;
            }
            if (writes(node)) {
                plan.overwrites.add(
                        new Overwrite(node.past, node.otherData, node.otherAcl, Objects.requireNonNull(node.live)));
            }
            // The undo of writes alone changes no other znode.
            if (node.live != null && node.hasDeletes && !node.blocked) {
                plan.counters.add(node.past, children(node), node.live, !ZnodePath.contains(tree.top, node.path));
            }
        }
    }

    boolean writes(Node node) {
        return written.get(node.id());
    }

    /** Returns the earlier children from which the use of a counter is judged. Each created one advances it. */
    private List<PlacedZnode> children(Node parent) {
        if (parent.children.isEmpty()) {
            return parent.ephemeralChildren;
        }
        var children = new ArrayList<>(parent.ephemeralChildren);
        for (Node child : parent.children) {
            if (!child.missing || writes(child)) {
                children.add(child.past);
            }
        }
        return children;
    }
}
