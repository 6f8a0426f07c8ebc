package dev.quorate.cli.console;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Feedback;
import dev.quorate.cli.terminal.Units;
import dev.quorate.cli.znode.AclIds;
import dev.quorate.cli.znode.AclText;
import dev.quorate.cli.znode.SubtreeDelete;
import dev.quorate.cli.znode.ZnodePath;
import dev.quorate.cli.znode.ZnodeStat;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;

/** The calls that write znodes. Each one fails if its target has changed since the user saw it. */
final class Edits {
    private static final int MAX_LISTED = 100;

    private final Connections connections;

    /** Creates a persistent znode. */
    record Create(String path, byte[] content, List<TreeBrowser.AclEntry> acl) {}

    /** @param czxid tells the znode from one that was created again, whose versions start over */
    record SetData(String path, String czxid, int version, byte[] content, boolean gzip) {}

    record SetAcl(String path, String czxid, int aversion, List<TreeBrowser.AclEntry> acl) {}

    /** @param newestCzxid that of the {@link DeletePreview} which the user has confirmed */
    record Delete(String path, String newestCzxid, String job) implements Api.Stoppable {}

    /** @param paths the first of the {@code znodes} */
    record DeletePreview(int znodes, long bytes, long ephemerals, String newestCzxid, List<String> paths) {}

    record Deleted(long znodes) {}

    Edits(Connections connections) {
        this.connections = connections;
    }

    String create(Create create) throws KeeperException, InterruptedException {
        String path = Api.path(create.path());
        ZooKeeper zooKeeper = connections.zooKeeper();
        try {
            zooKeeper.create(path, create.content(), acl(create.acl()), CreateMode.PERSISTENT);
        } catch (KeeperException.NoNodeException e) {
            throw new CliException(
                    ExitCode.NOT_FOUND, "The parent " + ZnodePath.parent(path) + " does not exist: create it first", e);
        }
        return path;
    }

    ZnodeStat setData(SetData set) throws KeeperException, InterruptedException {
        String path = Api.path(set.path());
        int version = version(set.version());
        ZooKeeper zooKeeper = connections.zooKeeper();
        currentAcl(zooKeeper, path, set.czxid());
        byte[] data = set.gzip() ? compress(zooKeeper, path, version, set.content()) : set.content();
        return ZnodeStat.of(zooKeeper.setData(path, data, version));
    }

    /** The page has only the decompressed content, so this looks after the other bytes of the stored data. */
    private static byte[] compress(ZooKeeper zooKeeper, String path, int version, byte[] content)
            throws KeeperException, InterruptedException {
        var stat = new Stat();
        byte[] stored = zooKeeper.getData(path, false, stat);
        if (stat.getVersion() != version) {
            throw new KeeperException.BadVersionException(path);
        }
        Value value = Value.of(stored);
        if (value == null || !value.gzip()) {
            return Value.gzip(content);
        }
        if (value.trailingBytes() > 0) {
            throw CliException.usage("Not saved, because that would drop the "
                    + Units.count(value.trailingBytes(), "byte") + " after the gzip data. Use quorate set");
        }
        return Gzip.withHeaderOf(stored, Value.gzip(content));
    }

    ZnodeStat setAcl(SetAcl set) throws KeeperException, InterruptedException {
        String path = Api.path(set.path());
        List<ACL> acl = acl(set.acl());
        ZooKeeper zooKeeper = connections.zooKeeper();
        List<Id> present = currentAcl(zooKeeper, path, set.czxid()).stream()
                .map(ACL::getId)
                .toList();
        acl.stream().map(ACL::getId).filter(id -> !present.contains(id)).forEach(AclIds::requireUsable);
        return ZnodeStat.of(zooKeeper.setACL(path, acl, version(set.aversion())));
    }

    private static int version(int version) {
        if (version == -1) {
            throw CliException.usage("An edit must name the version that it replaces");
        }
        return version;
    }

    /** Fails unless the znode is the one that the user has seen. */
    private static List<ACL> currentAcl(ZooKeeper zooKeeper, String path, String czxid)
            throws KeeperException, InterruptedException {
        var stat = new Stat();
        List<ACL> acl = zooKeeper.getACL(path, stat);
        if (stat.getCzxid() != Api.zxid(czxid)) {
            throw new CliException(ExitCode.CONFLICT, path + " was deleted and created again");
        }
        return acl;
    }

    /** The client calls {@code contains(null)}, which an immutable list rejects. */
    private static List<ACL> acl(List<TreeBrowser.AclEntry> entries) {
        if (entries.stream()
                .anyMatch(entry -> entry.scheme().equals("digest") && entry.id().endsWith(":x"))) {
            throw CliException.usage(
                    "The ACL has a digest whose hash the server hides. Copying it needs the admin permission");
        }
        return entries.stream()
                .map(entry -> new AclText().convert(entry.scheme() + ":" + entry.id() + ":" + entry.permissions()))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    DeletePreview previewDelete(SubtreeScans.Subtree top, Feedback feedback)
            throws KeeperException, InterruptedException {
        var subtree = SubtreeDelete.list(connections.zooKeeper(), feedback, Api.path(top.path()));
        return new DeletePreview(
                subtree.paths().size(),
                subtree.dataBytes(),
                subtree.ephemerals(),
                Units.hex(subtree.newestCzxid()),
                subtree.paths().stream().limit(MAX_LISTED).sorted().toList());
    }

    Deleted delete(Delete delete, Feedback feedback) throws KeeperException, InterruptedException {
        var subtree = SubtreeDelete.list(connections.zooKeeper(), feedback, Api.path(delete.path()));
        if (subtree.newestCzxid() > Api.zxid(delete.newestCzxid())) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "Nothing was deleted, because a client has created znodes there since the preview");
        }
        return new Deleted(subtree.run());
    }
}
