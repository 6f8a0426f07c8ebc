package dev.quorate.cli.znode;

import dev.quorate.cli.connect.MultiReadClient;
import dev.quorate.cli.connect.ZooKeeperErrors;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;

/**
 * Asks the server whether an ACL would refuse the delete of a subtree. A delete needs the permission on the parent, so
 * it tries one below each parent. Each request names a wrong version, which is checked last, so none takes effect.
 */
final class DeleteRehearsal {
    /** An upper bound on the size of an operation, without its path. */
    private static final int OP_BYTES = 48;

    private final ZooKeeper zooKeeper;

    /** One child of each parent, a leaf if it has any. */
    private final Map<LinkedPath, Child> byParent = new LinkedHashMap<>();

    private record Child(LinkedPath znode, boolean isLeaf) {}

    DeleteRehearsal(ZooKeeper zooKeeper) {
        this.zooKeeper = zooKeeper;
    }

    void add(LinkedPath znode, boolean isLeaf) {
        if (znode.parent() != null) {
            byParent.merge(znode.parent(), new Child(znode, isLeaf), (old, next) -> old.isLeaf() ? old : next);
        }
    }

    /** Fails for the first parent that denies a delete. */
    void run(String top) throws InterruptedException {
        var writes = BatchedWrites.rehearsing(zooKeeper);
        try {
            for (Attempt attempt : withoutOpen(List.of(new Attempt(zooKeeper, LinkedPath.of(top), false)))) {
                writes.addAlone(attempt); // its parent may be outside of the tenant's subtree
            }
            List<Attempt> below = byParent.values().stream()
                    .map(child -> new Attempt(zooKeeper, child.znode(), child.isLeaf()))
                    .toList();
            for (Attempt attempt : withoutOpen(below)) {
                writes.add(attempt);
            }
            writes.finish();
        } catch (KeeperException.NoAuthException denied) {
            throw new CliException(
                    ExitCode.DENIED,
                    "Nothing was deleted, because this login may not delete the children of " + denied.getPath(),
                    denied);
        } catch (KeeperException e) {
            CliException cause = ZooKeeperErrors.explain(e);
            throw new CliException(cause.exitCode(), "Nothing was deleted. " + cause.getMessage(), e);
        }
    }

    /** Leaves out the attempts below a parent whose ACL lets every client delete. The audit log would show them. */
    private List<Attempt> withoutOpen(List<Attempt> attempts) throws KeeperException, InterruptedException {
        var needed = new ArrayList<Attempt>();
        var reads = new Pipeline();
        for (Attempt attempt : attempts) {
            reads.send(done -> zooKeeper.getACL(
                    ZnodePath.parent(attempt.path()),
                    null,
                    (code, path, context, acl, stat) -> done.accept(() -> {
                        if (code != Code.OK.intValue() || acl.stream().noneMatch(DeleteRehearsal::letsAnyoneDelete)) {
                            needed.add(attempt);
                        }
                    }),
                    null));
        }
        reads.finish();
        return needed;
    }

    private static boolean letsAnyoneDelete(ACL entry) {
        return entry.getId().equals(ZooDefs.Ids.ANYONE_ID_UNSAFE) && (entry.getPerms() & ZooDefs.Perms.DELETE) != 0;
    }

    /** Takes a delete that was denied, and names the parent unless the znode itself is protected, as a tenant's root is. */
    KeeperException blame(KeeperException denied) throws InterruptedException {
        try {
            zooKeeper.delete(denied.getPath(), BatchedWrites.WRONG_VERSION);
            return denied;
        } catch (KeeperException e) {
            return e.code() == Code.NOAUTH
                    ? KeeperException.create(Code.NOAUTH, ZnodePath.parent(denied.getPath()))
                    : denied;
        }
    }

    /** A multi fails at a znode that has children, so a new sibling stands in for one. */
    private record Attempt(ZooKeeper zooKeeper, LinkedPath znode, boolean isLeaf) implements BatchedWrites.Write {
        String path() {
            return znode.toString();
        }

        private String sibling() {
            return ZnodePath.child(ZnodePath.parent(path()), ZnodePath.SCRATCH_NAME);
        }

        @Override
        public List<Op> ops() {
            if (isLeaf) {
                return List.of(Op.delete(path(), -1));
            }
            String sibling = sibling();
            return List.of(
                    Op.create(sibling, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT),
                    Op.delete(sibling, -1));
        }

        @Override
        public int bytes() {
            return (isLeaf ? 1 : 2) * (OP_BYTES + MultiReadClient.requestBytes(zooKeeper, isLeaf ? path() : sibling()));
        }

        @Override
        public void sendAlone(IntConsumer done) {
            zooKeeper.delete(path(), BatchedWrites.WRONG_VERSION, (code, same, context) -> done.accept(code), null);
        }

        @Override
        public void onResult(int code) throws KeeperException {
            if (code != Code.BADVERSION.intValue() && !Pipeline.isGone(code)) {
                Pipeline.check(code, ZnodePath.parent(path()));
            }
        }
    }
}
