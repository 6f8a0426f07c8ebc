package dev.quorate.cli.backup.restore;

import dev.quorate.cli.connect.MultiReadClient.Kind;
import dev.quorate.cli.znode.BatchedReads;
import dev.quorate.cli.znode.Pipeline;
import dev.quorate.ensemble.tree.model.ZnodeState;
import java.util.Arrays;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * Finds out whether live znodes have the data and the ACL of earlier ones. It reads only what their stats leave open.
 */
final class ContentComparison {
    private final ZooKeeper client;
    private final BatchedReads values;

    /** No multi can read an ACL. */
    private final Pipeline acls = new Pipeline();

    enum Outcome {
        EQUAL,
        OTHER_DATA,
        OTHER_ACL,
        OTHER_DATA_AND_ACL,
        UNREADABLE,
        /** It was deleted after its stat was read. */
        GONE;

        boolean hasOtherData() {
            return this == OTHER_DATA || this == OTHER_DATA_AND_ACL;
        }

        boolean hasOtherAcl() {
            return this == OTHER_ACL || this == OTHER_DATA_AND_ACL;
        }
    }

    /** Runs on the caller's thread, in no particular order. */
    interface Handler {
        void accept(Outcome outcome) throws KeeperException;
    }

    ContentComparison(ZooKeeper client) {
        this.client = client;
        this.values = new BatchedReads(client);
    }

    void add(PlacedZnode znode, String path, Stat live, Handler handler) throws KeeperException, InterruptedException {
        ZnodeState then = znode.state();
        if (live.getDataLength() != znode.dataBytes()) {
            compareAcl(znode, path, live, true, handler);
        } else if (isSameZnode(then, live)
                && live.getMzxid() == then.mzxid()
                && live.getMtime() == then.mtimeMs()
                && !path.startsWith(RestorePlan.SYSTEM_PATH + "/")) { // a quota's usage changes without an mzxid
            compareAcl(znode, path, live, false, handler);
        } else {
            values.add(Kind.DATA, path, live.getDataLength(), result -> {
                if (Pipeline.isGone(result.code())) {
                    handler.accept(Outcome.GONE);
                } else if (Pipeline.isDenied(result.code())) {
                    handler.accept(Outcome.UNREADABLE);
                } else {
                    Pipeline.check(result.code(), path);
                    compareAcl(znode, path, live, !Arrays.equals(result.data(), znode.data()), handler);
                }
            });
        }
    }

    /** The built-in znodes of all ensembles have the czxid 0. */
    private static boolean isSameZnode(ZnodeState then, Stat live) {
        return then.czxid() != 0 && live.getCzxid() == then.czxid() && live.getCtime() == then.ctimeMs();
    }

    private void compareAcl(PlacedZnode znode, String path, Stat live, boolean otherData, Handler handler)
            throws KeeperException, InterruptedException {
        Outcome withEqualAcl = otherData ? Outcome.OTHER_DATA : Outcome.EQUAL;
        Outcome withOtherAcl = otherData ? Outcome.OTHER_DATA_AND_ACL : Outcome.OTHER_ACL;
        // A higher version may stand for another ACL in an ensemble that was restored from an earlier backup.
        if (isSameZnode(znode.state(), live)
                && live.getAversion() == 0
                && znode.state().aversion() == 0) {
            handler.accept(withEqualAcl);
            return;
        }
        acls.send(done -> client.getACL(
                path,
                null,
                (code, same, context, acl, stat) -> done.accept(() -> {
                    if (Pipeline.isGone(code)) {
                        handler.accept(Outcome.GONE);
                    } else if (Pipeline.isDenied(code)) {
                        handler.accept(Outcome.UNREADABLE);
                    } else {
                        Pipeline.check(code, path);
                        handler.accept(znode.hasAcl(acl) ? withEqualAcl : withOtherAcl);
                    }
                }),
                null));
    }

    void finish() throws KeeperException, InterruptedException {
        values.finish();
        acls.finish();
    }
}
