package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.SnapshotRecord;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Looks up the znodes of a tree with all their attributes, regardless of ACLs. It copies no data. */
public final class ZnodeView {
    private final ZnodeTable znodes;
    private final AclTable acls;

    ZnodeView(ZnodeTable znodes, AclTable acls) {
        this.znodes = znodes;
        this.acls = acls;
    }

    /** Returns the znode at a path, or null. */
    public SnapshotRecord.@Nullable Znode find(String path) {
        byte[] bytes = path.getBytes(StandardCharsets.UTF_8);
        int id = znodes.find(bytes, bytes.length);
        return id == ZnodeTable.NONE ? null : get(id);
    }

    /** Returns the children in the order of their creation. Each record is created when it is asked for. */
    public Iterator<SnapshotRecord.Znode> children(SnapshotRecord.Znode parent) {
        if (znodes.firstChild(parent.id()) == ZnodeTable.NONE) {
            return Collections.emptyIterator();
        }
        return IntStream.iterate(znodes.firstChild(parent.id()), id -> id != ZnodeTable.NONE, znodes::nextSibling)
                .boxed()
                .sorted(Comparator.<Integer>comparingLong(id -> Znode.czxid(znodes.node(id)))
                        .thenComparingInt(id -> id))
                .toList()
                .stream()
                .map(this::get)
                .iterator();
    }

    /**
     * Returns a consumer that adds znodes to a tally, under their paths in this tree, which must not change meanwhile. It
     * throws {@link IllegalArgumentException} unless the tree has the znode under the same id, with equal attributes.
     */
    public Consumer<SnapshotRecord.Znode> comparingInto(TreeTally tally) {
        var pathHashes = new PathHashes(znodes);
        int config = znodes.find(ZnodePaths.CONFIG);
        return znode -> {
            int id = znode.id();
            if (id < 0 || !znodes.exists(id) || !get(id).equals(znode)) {
                throw new IllegalArgumentException("Znode " + id + " differs from the tree's");
            }
            tally.addZnode(pathHashes.of(id), id == config, () -> znodes.path(id), znode);
        };
    }

    private SnapshotRecord.Znode get(int id) {
        byte[] node = znodes.node(id);
        return new SnapshotRecord.Znode(
                id, znodes.parent(id), Znode.name(node), Znode.state(node, acls.acl(Znode.acl(node))));
    }
}
