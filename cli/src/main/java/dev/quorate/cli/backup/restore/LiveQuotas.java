package dev.quorate.cli.backup.restore;

import dev.quorate.cli.connect.MultiReadClient.Kind;
import dev.quorate.cli.znode.BatchedReads;
import dev.quorate.cli.znode.Pipeline;
import dev.quorate.cli.znode.ZnodePath;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Quotas;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/** Finds out whether a quota may limit a subtree. A multi can exceed one, because it is checked against the usage before it. */
final class LiveQuotas {
    private LiveQuotas() {}

    /** Also true for a session that cannot see the quotas: that of a tenant, or one with a chroot. */
    static boolean mayLimit(ZooKeeper client, String top) throws KeeperException, InterruptedException {
        Stat root;
        try {
            root = client.exists(Quotas.quotaZookeeper, false);
        } catch (KeeperException.NoAuthException hidden) {
            return true;
        }
        if (root == null || root.getCzxid() != 0) {
            return true;
        } else if (root.getNumChildren() == 0 || top.equals(ZnodePath.ROOT)) {
            return root.getNumChildren() > 0;
        }
        var found = new AtomicBoolean();
        BatchedReads.Handler unlessGone = result -> found.compareAndSet(false, !Pipeline.isGone(result.code()));
        var reads = new BatchedReads(client);
        for (String ancestor : ZnodePath.ancestors(top)) {
            reads.add(Kind.STAT, Quotas.limitPath(ancestor), 0, unlessGone);
        }
        reads.add(Kind.STAT, Quotas.quotaPath(top), 0, unlessGone);
        reads.finish();
        return found.get();
    }
}
