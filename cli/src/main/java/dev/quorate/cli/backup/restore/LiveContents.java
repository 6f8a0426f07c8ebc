package dev.quorate.cli.backup.restore;

import dev.quorate.cli.backup.changes.ZnodeChange.Content;
import dev.quorate.cli.znode.Pipeline;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;

/** Reads the data and the ACLs of the live znodes that a preview lists. */
final class LiveContents {
    private LiveContents() {}

    /** The result lacks the znodes that are missing, or may not be read. */
    static Map<String, Content> read(ZooKeeper client, List<String> paths)
            throws KeeperException, InterruptedException {
        var contents = new HashMap<String, Content>();
        var reads = new Pipeline();
        for (String path : paths) {
            readLive(client, reads, path, contents);
        }
        reads.finish();
        return contents;
    }

    /** The callback cuts the data, so that 200 large values never wait on the heap together. */
    private static void readLive(ZooKeeper client, Pipeline reads, String path, Map<String, Content> into)
            throws KeeperException, InterruptedException {
        reads.send(done -> client.getData(
                path,
                false,
                (code, same, context, data, stat) -> {
                    Content value = Content.of(data == null ? null : new Bytes(data), List.of());
                    done.accept(() -> {
                        if (isRead(code, path)) {
                            into.put(path, value);
                        }
                    });
                },
                null));
        reads.send(done -> client.getACL(
                path,
                null,
                (code, same, context, acl, stat) -> done.accept(() -> {
                    Content value = into.remove(path);
                    if (isRead(code, path) && value != null) {
                        List<String> lines = Content.of(
                                        null,
                                        acl.stream().map(LiveContents::entry).toList())
                                .acl();
                        into.put(path, new Content(value.data(), value.dataBytes(), lines));
                    }
                }),
                null));
    }

    private static boolean isRead(int code, String path) throws KeeperException {
        if (Pipeline.isGone(code) || Pipeline.isDenied(code)) {
            return false;
        }
        Pipeline.check(code, path);
        return true;
    }

    private static Acl entry(ACL live) {
        return new Acl(
                live.getPerms(),
                new AuthIdentity(live.getId().getScheme(), live.getId().getId()));
    }
}
