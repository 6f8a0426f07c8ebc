package dev.quorate.cli.backup.restore;

import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An index of a tree's znodes with all their attributes, to look up a path or the children of a znode. */
public final class Znodes {
    private static final int NO_PARENT = -1;

    private final Map<Integer, List<SnapshotRecord.Znode>> byParent = new HashMap<>();

    public Znodes(OfflineTree tree) {
        tree.forEachZnode(znode -> byParent.computeIfAbsent(znode.parent(), unused -> new ArrayList<>(1))
                .add(znode));
        // Some applications order children by their czxid.
        byParent.values()
                .forEach(children -> children.sort(
                        Comparator.comparingLong(child -> child.state().czxid())));
    }

    /** Returns the children in the order of their creation. */
    public List<SnapshotRecord.Znode> children(SnapshotRecord.Znode parent) {
        return byParent.getOrDefault(parent.id(), List.of());
    }

    /** Returns the znode at a valid path, or null. */
    public SnapshotRecord.@Nullable Znode find(String path) {
        if (path.equals("/")) {
            return Objects.requireNonNull(byParent.get(NO_PARENT)).getFirst();
        }
        SnapshotRecord.Znode parent = find(parent(path));
        Bytes name = Bytes.utf8(path.substring(path.lastIndexOf('/') + 1));
        return parent == null
                ? null
                : children(parent).stream()
                        .filter(child -> child.name().equals(name))
                        .findFirst()
                        .orElse(null);
    }

    static String parent(String path) {
        return path.substring(0, Math.max(1, path.lastIndexOf('/')));
    }

    static String child(String path, String name) {
        return (path.equals("/") ? path : path + "/") + name;
    }
}
