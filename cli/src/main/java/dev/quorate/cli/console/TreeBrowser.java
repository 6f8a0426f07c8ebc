package dev.quorate.cli.console;

import dev.quorate.cli.connect.ZooKeeperErrors;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Units;
import dev.quorate.cli.znode.AclText;
import dev.quorate.cli.znode.Pipeline;
import dev.quorate.cli.znode.ZnodePath;
import dev.quorate.cli.znode.ZnodeStat;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * Reads pages of children and single znodes. It needs only what ZooKeeper 3.4 offers, and sets no watches: the page
 * repeats its calls, so a closed tab leaves nothing behind on the server.
 */
final class TreeBrowser {
    static final int PAGE_SIZE = 100;

    private final Connections connections;
    private final ChildLists lists = new ChildLists();

    /**
     * @param filter keeps the names that contain it, in any case
     * @param reveal unless empty, selects the page with this name instead of {@code offset}
     */
    record ChildrenQuery(String path, String filter, int offset, String reveal) {}

    /** @param stat null if the session may not read it */
    record Child(String name, @Nullable ZnodeStat stat) {}

    record Children(int total, int matches, int offset, int pageSize, List<Child> children) {}

    /** @param knownMzxid the data that the page already has, which is then left out */
    record ZnodeQuery(String path, String knownMzxid) {}

    record AclEntry(String scheme, String id, String permissions) {}

    /** @param value null if the znode has no data, if the page has it, or if it is not {@code readable} */
    record Znode(
            ZnodeStat stat,
            List<AclEntry> acl,
            boolean readable,
            @Nullable Value value) {}

    TreeBrowser(Connections connections) {
        this.connections = connections;
    }

    Children children(ChildrenQuery query) throws KeeperException, InterruptedException {
        String path = Api.path(query.path());
        ZooKeeper zooKeeper = connections.zooKeeper();
        List<String> all = list(zooKeeper, path);
        String filter = query.filter().toLowerCase(Locale.ROOT);
        List<String> matches = filter.isEmpty()
                ? all
                : all.stream()
                        .filter(name -> name.toLowerCase(Locale.ROOT).contains(filter))
                        .toList();
        int revealed = query.reveal().isEmpty() ? -1 : Collections.binarySearch(matches, query.reveal());
        int wanted = Math.clamp(revealed >= 0 ? revealed : query.offset(), 0, Math.max(0, matches.size() - 1));
        int offset = wanted - wanted % PAGE_SIZE;

        var children = new ArrayList<Child>();
        var pipeline = new Pipeline();
        for (String name : matches.subList(offset, Math.min(offset + PAGE_SIZE, matches.size()))) {
            String child = ZnodePath.child(path, name);
            pipeline.send(done -> zooKeeper.exists(
                    child,
                    false,
                    (code, same, context, stat) -> done.accept(() -> {
                        if (Pipeline.isDenied(code)) {
                            children.add(new Child(name, null));
                        } else if (!Pipeline.isGone(code)) {
                            Pipeline.check(code, child);
                            children.add(new Child(name, ZnodeStat.of(stat)));
                        }
                    }),
                    null));
        }
        pipeline.finish();
        return new Children(all.size(), matches.size(), offset, PAGE_SIZE, children);
    }

    private List<String> list(ZooKeeper zooKeeper, String path) throws KeeperException, InterruptedException {
        try {
            return lists.get(zooKeeper, path).sorted();
        } catch (KeeperException.MarshallingErrorException e) {
            throw ZooKeeperErrors.childListTooLong(ExitCode.CONFLICT, path);
        }
    }

    Znode znode(ZnodeQuery query) throws KeeperException, InterruptedException {
        String path = Api.path(query.path());
        ZooKeeper zooKeeper = connections.zooKeeper();
        var stat = new Stat();
        List<AclEntry> acl = zooKeeper.getACL(path, stat).stream()
                .map(entry ->
                        new AclEntry(entry.getId().getScheme(), entry.getId().getId(), AclText.permissions(entry)))
                .toList();
        if (Units.hex(stat.getMzxid()).equals(query.knownMzxid())) {
            return new Znode(ZnodeStat.of(stat), acl, true, null);
        }
        try {
            // One reply has both, so the version that an edit checks is that of the data shown.
            Value value = Value.of(zooKeeper.getData(path, false, stat));
            return new Znode(ZnodeStat.of(stat), acl, true, value);
        } catch (KeeperException.NoAuthException denied) {
            return new Znode(ZnodeStat.of(stat), acl, false, null);
        }
    }
}
