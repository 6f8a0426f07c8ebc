package dev.quorate.cli.backup.restore;

import dev.quorate.cli.connect.MultiReadClient;
import dev.quorate.cli.znode.LinkedPath;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.ZnodeState;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.jspecify.annotations.Nullable;

/** A znode of a backup, with the path that it gets in the live ensemble, in the terms of ZooKeeper's client. */
record PlacedZnode(LinkedPath place, SnapshotRecord.Znode znode) {
    /** An operation's header, lengths, flags and TTL. */
    static final int OP_BYTES = 33;

    private static final int ACL_ENTRY_BYTES = 12;
    private static final int MAX_BYTES_PER_CHAR = 3;

    PlacedZnode(String path, SnapshotRecord.Znode znode) {
        this(LinkedPath.of(path), znode);
    }

    String path() {
        return place.toString();
    }

    PlacedZnode child(SnapshotRecord.Znode child) {
        return new PlacedZnode(place.child(child.name().text()), child);
    }

    ZnodeState state() {
        return znode.state();
    }

    byte @Nullable [] data() {
        return state().data() == null ? null : state().data().toArray();
    }

    int dataBytes() {
        return state().data() == null ? 0 : state().data().length();
    }

    /** The client calls {@code contains(null)}, which an immutable list rejects. */
    List<ACL> acl() {
        var entries = new ArrayList<ACL>(state().acl().size());
        for (Acl line : state().acl()) {
            entries.add(new ACL(
                    line.perms(),
                    new Id(line.identity().scheme(), line.identity().id())));
        }
        return entries;
    }

    /** Returns an upper bound on the size of a write to it, without the data. */
    int requestBytes(ZooKeeper client, String path) {
        int bytes = OP_BYTES + MultiReadClient.requestBytes(client, path);
        for (Acl line : state().acl()) {
            bytes += ACL_ENTRY_BYTES
                    + MAX_BYTES_PER_CHAR
                            * (line.identity().scheme().length()
                                    + line.identity().id().length());
        }
        return bytes;
    }

    /** Returns whether the live ACL is this znode's. A session without the admin permission sees no digest's hash. */
    boolean hasAcl(List<ACL> live) {
        List<ACL> own = acl();
        return live.equals(own)
                || live.equals(own.stream().map(PlacedZnode::masked).toList());
    }

    private static ACL masked(ACL entry) {
        Id id = entry.getId();
        return id.getScheme().equals("digest")
                ? new ACL(entry.getPerms(), new Id("digest", id.getId().replaceFirst("(?s):.*", ":x")))
                : entry;
    }

    CreateMode mode() {
        if (state().container()) {
            return CreateMode.CONTAINER;
        }
        return state().ttlMs() != 0 ? CreateMode.PERSISTENT_WITH_TTL : CreateMode.PERSISTENT;
    }

    /** Returns -1 if there is none. */
    long ttlMs() {
        return state().ttlMs() != 0 ? state().ttlMs() : -1;
    }
}
