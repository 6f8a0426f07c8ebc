package dev.quorate.cli.backup.restore;

import dev.quorate.cli.znode.ZnodePath;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.ensemble.tree.model.Tenants;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The part of a tree that the restore of one subtree reads, so that the rest can leave the heap. It finds only the top,
 * its ancestors, the roots of the tenants below it, and the ensemble's own znodes.
 */
final class SubtreeCopy implements PastTree {
    /** The heap of a znode's records, without its name and data. */
    private static final int ZNODE_BYTES = 300;

    private final Map<String, SnapshotRecord.Znode> byPath = new HashMap<>();
    private final Map<Integer, List<SnapshotRecord.Znode>> childrenById = new HashMap<>();
    private final Tenants tenants;
    private long freeBytes;

    private SubtreeCopy(Tenants tenants, long maxBytes) {
        this.tenants = tenants;
        this.freeBytes = maxBytes;
    }

    /** Returns null if the copy would exceed {@code maxBytes}. */
    static @Nullable SubtreeCopy of(PastTree tree, String top, long maxBytes) {
        var copy = new SubtreeCopy(tree.tenants(), maxBytes);
        var paths = new ArrayList<>(ZnodePath.ancestors(top));
        paths.addAll(List.of(top, RestorePlan.SYSTEM_PATH, SubtreeUndo.CONFIG));
        tree.tenants().all().stream()
                .filter(tenant -> tenant.isAtOrBelow(top))
                .map(Tenant::path)
                .forEach(paths::add);
        for (String path : paths) {
            SnapshotRecord.Znode znode = tree.find(path);
            if (znode != null) {
                copy.byPath.put(path, copy.counted(znode));
            }
        }
        copy.addChildren(tree, Objects.requireNonNull(tree.find(top)));
        return copy.freeBytes < 0 ? null : copy;
    }

    private void addChildren(PastTree tree, SnapshotRecord.Znode parent) {
        for (var children = tree.children(parent); children.hasNext() && freeBytes >= 0; ) {
            SnapshotRecord.Znode child = counted(children.next());
            childrenById
                    .computeIfAbsent(parent.id(), unused -> new ArrayList<>())
                    .add(child);
            addChildren(tree, child);
        }
    }

    private SnapshotRecord.Znode counted(SnapshotRecord.Znode znode) {
        Bytes data = znode.state().data();
        freeBytes -= ZNODE_BYTES + znode.name().length() + (data == null ? 0 : data.length());
        return znode;
    }

    @Override
    public SnapshotRecord.@Nullable Znode find(String path) {
        return byPath.get(path);
    }

    @Override
    public Iterator<SnapshotRecord.Znode> children(SnapshotRecord.Znode parent) {
        return childrenById.getOrDefault(parent.id(), List.of()).iterator();
    }

    @Override
    public Tenants tenants() {
        return tenants;
    }
}
