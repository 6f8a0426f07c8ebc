package dev.quorate.cli.backup.restore;

import dev.quorate.cli.backup.restore.RestorePlan.Creation;
import dev.quorate.cli.backup.restore.RestorePlan.Overwrite;
import dev.quorate.cli.znode.Pipeline;
import dev.quorate.cli.znode.ZnodePath;
import dev.quorate.ensemble.tree.model.Acl;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/**
 * Asks the server whether it would refuse a plan's writes. Only the server knows the session's identities, the quotas
 * and the enabled features. Each request names a wrong version, which is checked last, so none takes effect.
 */
final class Rehearsal {
    private static final int WRONG_VERSION = -2;
    private static final byte[] NO_DATA = {};

    private final ZooKeeper client;
    private final Pipeline pipeline = new Pipeline();

    /** Znodes of the same shape are refused alike, wherever they are. */
    private record Shape(List<Acl> acl, CreateMode mode, boolean hasChildren) {}

    /** @param subject the znode whose ACL decides */
    private record Step(Op op, String path, String subject) {}

    private Rehearsal(ZooKeeper client) {
        this.client = client;
    }

    /** Throws the first refusal. For a denial, its path is that of the znode whose ACL denies the write. */
    static void run(RestorePlan plan, ZooKeeper client) throws KeeperException, InterruptedException {
        var rehearsal = new Rehearsal(client);
        rehearsal.tryEachKind(plan.creations);
        for (Overwrite overwrite : plan.overwrites) {
            rehearsal.tryOverwrite(overwrite);
        }
        rehearsal.pipeline.finish();
    }

    /** Tries each existing parent and each shape once. A deeper znode stands in at the place of its missing ancestor. */
    private void tryEachKind(List<Creation> creations) throws KeeperException, InterruptedException {
        var parents = new HashSet<String>();
        var shapes = new HashSet<Shape>();
        for (Creation creation : creations) {
            PlacedZnode znode = creation.znode();
            String parent = ZnodePath.parent(creation.top());
            boolean isNewParent = parents.add(parent);
            if (shapes.add(new Shape(znode.state().acl(), znode.mode(), creation.hasChildren())) || isNewParent) {
                var steps = new ArrayList<Step>();
                steps.add(new Step(
                        Op.create(creation.top(), NO_DATA, znode.acl(), znode.mode(), znode.ttlMs()),
                        znode.path(),
                        parent));
                if (creation.hasChildren()) {
                    String child = ZnodePath.child(creation.top(), "c");
                    Op op = Op.create(child, NO_DATA, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                    steps.add(new Step(op, znode.path(), znode.path()));
                }
                tryMulti(steps);
            }
        }
    }

    private void tryMulti(List<Step> steps) throws KeeperException, InterruptedException {
        var ops = new ArrayList<>(steps.stream().map(Step::op).toList());
        ops.add(Op.check(ops.getFirst().getPath(), WRONG_VERSION));
        pipeline.send(done -> client.multi(
                ops, (code, path, context, results) -> done.accept(() -> onMulti(steps, code, results)), null));
    }

    private static void onMulti(List<Step> steps, int code, @Nullable List<OpResult> results) throws KeeperException {
        if (results == null) {
            Pipeline.check(code, steps.getFirst().path());
            return;
        }
        for (int i = 0; i < steps.size(); i++) {
            int error = results.get(i) instanceof OpResult.ErrorResult failed ? failed.getErr() : 0;
            if (error == Code.NODEEXISTS.intValue()) {
                return; // a client has just created it, and the restore keeps it
            }
            Step step = steps.get(i);
            Pipeline.check(error, Pipeline.isDenied(error) ? step.subject() : step.path());
        }
    }

    private void tryOverwrite(Overwrite overwrite) throws KeeperException, InterruptedException {
        PlacedZnode znode = overwrite.znode();
        if (overwrite.data()) {
            pipeline.send(done -> client.setData(
                    znode.path(),
                    NO_DATA,
                    WRONG_VERSION,
                    (code, path, context, stat) -> done.accept(() -> onWrite(code, znode)),
                    null));
        }
        if (overwrite.acl()) {
            pipeline.send(done -> client.setACL(
                    znode.path(),
                    znode.acl(),
                    WRONG_VERSION,
                    (code, path, context, stat) -> done.accept(() -> onWrite(code, znode)),
                    null));
        }
    }

    private static void onWrite(int code, PlacedZnode znode) throws KeeperException {
        if (code != Code.BADVERSION.intValue()) {
            Pipeline.check(code, znode.path());
        }
    }
}
