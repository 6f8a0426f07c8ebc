package dev.quorate.cli.backup.restore;

import dev.quorate.cli.backup.restore.RestorePlan.Creation;
import dev.quorate.cli.backup.restore.RestorePlan.Overwrite;
import dev.quorate.cli.connect.MultiReadClient;
import dev.quorate.cli.znode.BatchedWrites;
import dev.quorate.cli.znode.Pipeline;
import dev.quorate.cli.znode.ZnodePath;
import dev.quorate.ensemble.tree.model.Acl;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.function.IntConsumer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/**
 * Asks the server whether it would refuse a plan's writes. Only the server knows the session's identities, the quotas
 * and the enabled features. Each request names a wrong version, which is checked last, so none takes effect.
 */
final class Rehearsal {
    private static final byte[] NO_DATA = {};

    private final ZooKeeper client;
    private final boolean skipsChanged;
    private final BatchedWrites writes;
    private final Pipeline acls = new Pipeline();

    /** Znodes of the same shape are refused alike, wherever they are. */
    private record Shape(List<Acl> acl, CreateMode mode, boolean hasChildren) {}

    private Rehearsal(ZooKeeper client, boolean skipsChanged) {
        this.skipsChanged = skipsChanged;
        this.client = client;
        this.writes = BatchedWrites.rehearsing(client);
    }

    /**
     * Throws the first refusal. For a denial, its path is that of the znode whose ACL denies the write.
     *
     * @param skipsChanged whether the restore skips a znode that a client has changed, so that this is no refusal
     */
    static void run(List<Creation> creations, List<Overwrite> overwrites, ZooKeeper client, boolean skipsChanged)
            throws KeeperException, InterruptedException {
        var rehearsal = new Rehearsal(client, skipsChanged);
        rehearsal.tryEachKind(creations);
        for (Overwrite overwrite : overwrites) {
            rehearsal.tryOverwrite(overwrite);
        }
        rehearsal.writes.finish();
        rehearsal.acls.finish();
    }

    /** Tries each existing parent and each shape once. A deeper znode stands in at the place of its missing ancestor. */
    private void tryEachKind(List<Creation> creations) throws KeeperException, InterruptedException {
        var parents = new HashSet<String>();
        var shapes = new HashSet<Shape>();
        String top = "";
        for (Creation creation : creations) {
            PlacedZnode znode = creation.znode();
            boolean isTop = !creation.top().equals(top);
            top = creation.top();
            boolean isNewParent = isTop && parents.add(ZnodePath.parent(top));
            if (shapes.add(new Shape(znode.state().acl(), znode.mode(), creation.hasChildren())) || isNewParent) {
                if (isTop) {
                    writes.add(new Create(creation));
                } else {
                    writes.addAlone(new Create(creation));
                }
            }
        }
    }

    /** Creates a znode at the place of its missing ancestor, and a child below it. */
    private final class Create implements BatchedWrites.Write {
        private final Creation creation;
        private final List<Op> ops = new ArrayList<>();
        private volatile int failedOp;

        Create(Creation creation) {
            this.creation = creation;
            PlacedZnode znode = creation.znode();
            ops.add(Op.create(creation.top(), NO_DATA, znode.acl(), znode.mode(), znode.ttlMs()));
            if (creation.hasChildren()) {
                String child = ZnodePath.child(creation.top(), "c");
                ops.add(Op.create(child, NO_DATA, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
            }
        }

        @Override
        public List<Op> ops() {
            return ops;
        }

        @Override
        public int bytes() {
            return ops.size() * creation.znode().requestBytes(client, creation.top());
        }

        @Override
        public void sendAlone(IntConsumer done) {
            var failing = new ArrayList<>(ops);
            failing.add(Op.check(creation.top(), BatchedWrites.WRONG_VERSION));
            client.multi(
                    failing,
                    (code, path, context, results) -> {
                        failedOp = BatchedWrites.failedOp(results);
                        done.accept(failedOp == ops.size() ? Code.OK.intValue() : code);
                    },
                    null);
        }

        @Override
        public void onResult(int code) throws KeeperException {
            // If a client has just created it, the restore keeps it.
            if (isRefusal(code) && code != Code.NODEEXISTS.intValue()) {
                boolean byLiveParent = (Pipeline.isDenied(code) || code == Code.NONODE.intValue()) && failedOp == 0;
                Pipeline.check(
                        code,
                        byLiveParent
                                ? ZnodePath.parent(creation.top())
                                : creation.znode().path());
            }
        }
    }

    private void tryOverwrite(Overwrite overwrite) throws KeeperException, InterruptedException {
        PlacedZnode znode = overwrite.znode();
        String path = znode.path();
        if (overwrite.data()) {
            writes.add(new SetData(path));
        }
        if (overwrite.acl()) {
            acls.send(done -> client.setACL(
                    path,
                    znode.acl(),
                    BatchedWrites.WRONG_VERSION,
                    (code, same, context, stat) -> done.accept(() -> check(unlessBadVersion(code), path)),
                    null));
        }
    }

    private boolean isRefusal(int code) {
        return code != Code.OK.intValue() && !(skipsChanged && SubtreeRestore.isConflict(code));
    }

    private void check(int code, String path) throws KeeperException {
        if (isRefusal(code)) {
            Pipeline.check(code, path);
        }
    }

    private final class SetData implements BatchedWrites.Write {
        private final String path;

        SetData(String path) {
            this.path = path;
        }

        @Override
        public List<Op> ops() {
            return List.of(Op.setData(path, NO_DATA, -1));
        }

        @Override
        public int bytes() {
            return PlacedZnode.OP_BYTES + MultiReadClient.requestBytes(client, path);
        }

        @Override
        public void sendAlone(IntConsumer done) {
            client.setData(
                    path,
                    NO_DATA,
                    BatchedWrites.WRONG_VERSION,
                    (code, same, context, stat) -> done.accept(unlessBadVersion(code)),
                    null);
        }

        @Override
        public void onResult(int code) throws KeeperException {
            check(code, path);
        }
    }

    private static int unlessBadVersion(int code) {
        return code == Code.BADVERSION.intValue() ? Code.OK.intValue() : code;
    }
}
