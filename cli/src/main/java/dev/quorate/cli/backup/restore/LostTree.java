package dev.quorate.cli.backup.restore;

import dev.quorate.cli.backup.changes.Loss;
import dev.quorate.cli.backup.changes.LostZnode;
import dev.quorate.cli.backup.changes.ZnodeChange.Kind;
import dev.quorate.cli.znode.ZnodePath;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.Tenants;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The znodes that one change has deleted or overwritten, each as it was just before that, and their ancestors. */
final class LostTree implements PastTree {
    private final Map<String, Node> byPath;
    private final List<Node> byId = new ArrayList<>();
    private final Kind kind;
    private final Tenants tenants;
    private final String top;

    private static final class Node {
        final LostZnode past;
        final boolean isLost;
        final List<SnapshotRecord.Znode> children = new ArrayList<>(0);
        final SnapshotRecord.Znode znode;

        /** A restore finds children through the tree, so the record names no parent. */
        Node(int id, LostZnode past, boolean isLost) {
            this.past = past;
            this.isLost = isLost;
            this.znode = new SnapshotRecord.Znode(id, -1, Bytes.utf8(ZnodePath.name(past.path())), past.state());
        }
    }

    /** Takes a loss of at least one znode. Of one that was deleted twice, it takes the later state. */
    LostTree(Loss loss) {
        kind = loss.change().kind();
        tenants = loss.tenants();
        top = loss.znodes().stream()
                .map(LostZnode::path)
                .reduce(ZnodePath::commonAncestor)
                .orElseThrow();
        byPath = HashMap.newHashMap(loss.znodes().size());
        loss.znodes().reversed().forEach(lost -> add(lost, true));
        for (int id = 0; id < byId.size(); id++) {
            Node child = byId.get(id);
            LostZnode parent = child.past.parent();
            if (parent != null) {
                add(parent, false).children.add(child.znode);
            }
        }
        Comparator<SnapshotRecord.Znode> byCreation =
                Comparator.comparingLong(child -> child.state().czxid());
        byId.forEach(node -> node.children.sort(byCreation));
    }

    private Node add(LostZnode past, boolean isLost) {
        return byPath.computeIfAbsent(past.path(), unused -> {
            byId.add(new Node(byId.size(), past, isLost));
            return byId.getLast();
        });
    }

    /** Returns the top of the smallest subtree that has all lost znodes. */
    String top() {
        return top;
    }

    /** Returns the time at which a znode was lost, or null for a mere ancestor. */
    @Nullable
    Long lostMs(String path) {
        Node node = Objects.requireNonNull(byPath.get(path));
        return node.isLost ? node.past.timeMs() : null;
    }

    @Override
    public SnapshotRecord.@Nullable Znode find(String path) {
        Node node = byPath.get(path);
        return node == null ? null : node.znode;
    }

    @Override
    public Iterator<SnapshotRecord.Znode> children(SnapshotRecord.Znode parent) {
        return byId.get(parent.id()).children.iterator();
    }

    @Override
    public Tenants tenants() {
        return tenants;
    }

    @Override
    public boolean restoresData(SnapshotRecord.Znode znode) {
        return byId.get(znode.id()).isLost && kind != Kind.SET_ACL;
    }

    @Override
    public boolean restoresAcl(SnapshotRecord.Znode znode) {
        return byId.get(znode.id()).isLost && kind != Kind.SET_DATA;
    }
}
