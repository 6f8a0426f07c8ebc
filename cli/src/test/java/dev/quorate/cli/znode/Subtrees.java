package dev.quorate.cli.znode;

import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/** Creates subtrees for tests. */
public final class Subtrees {
    private Subtrees() {}

    /** Returns the parent, and then its children, whose names are numbers from 0. */
    public static List<String> flat(String parent, int children) {
        return Stream.concat(Stream.of(parent), IntStream.range(0, children).mapToObj(i -> parent + "/" + i))
                .toList();
    }

    /** @param paths each after its parent */
    public static void create(ZooKeeper client, List<String> paths, byte[] data)
            throws KeeperException, InterruptedException {
        List<List<Op>> batches = paths.stream()
                .map(path -> Op.create(path, data, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT))
                .gather(Gatherers.windowFixed(data.length > 1000 ? 1 : 500))
                .toList();
        for (List<Op> batch : batches) {
            client.multi(batch);
        }
    }
}
