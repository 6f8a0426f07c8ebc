package dev.quorate.bench.features;

import dev.quorate.testkit.ZooKeeperClients;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;

/** Does the jobs of the subtree commands with ZooKeeper's Java client, in one multi at a time and without safeguards. */
final class Multis implements AutoCloseable {
    /** Keeps a reply with child lists below 1 MB. */
    private static final int CHILDREN_PER_MULTI = 2_000;

    private final ZooKeeper client;
    private final Shape shape;

    Multis(String address, Shape shape) throws IOException {
        this.client = ZooKeeperClients.connect(address, 40_000, Duration.ofMinutes(1));
        this.shape = shape;
    }

    ZooKeeper client() {
        return client;
    }

    /** Returns the number of znodes below the root, or -1 if that is missing. */
    int count() throws KeeperException, InterruptedException {
        return client.exists(Shape.ROOT, false) == null ? -1 : client.getAllChildrenNumber(Shape.ROOT);
    }

    /** Reads each znode, lists only the parents, and returns all paths level by level. */
    List<String> walk(BiConsumer<String, OpResult.GetDataResult> visitor) throws KeeperException, InterruptedException {
        var paths = new ArrayList<>(List.of(Shape.ROOT));
        for (int next = 0; next < paths.size(); ) {
            var batch = List.copyOf(paths.subList(next, Math.min(paths.size(), next + shape.batch())));
            next += batch.size();
            List<OpResult> results =
                    client.multi(batch.stream().map(Op::getData).toList());
            var parents = new ArrayList<String>();
            int children = 0;
            for (int i = 0; i < batch.size(); i++) {
                var znode = (OpResult.GetDataResult) results.get(i);
                visitor.accept(batch.get(i), znode);
                if (znode.getStat().getNumChildren() > 0) {
                    parents.add(batch.get(i));
                    children += znode.getStat().getNumChildren();
                }
                if (children >= CHILDREN_PER_MULTI || (children > 0 && i == batch.size() - 1)) {
                    addChildren(parents, paths);
                    parents.clear();
                    children = 0;
                }
            }
        }
        return paths;
    }

    private void addChildren(List<String> parents, List<String> paths) throws KeeperException, InterruptedException {
        List<OpResult> lists =
                client.multi(parents.stream().map(Op::getChildren).toList());
        for (int i = 0; i < parents.size(); i++) {
            for (String name : ((OpResult.GetChildrenResult) lists.get(i)).getChildren()) {
                paths.add(parents.get(i) + "/" + name);
            }
        }
    }

    void delete() throws KeeperException, InterruptedException {
        write(walk((_, _) -> {}).reversed().stream().map(path -> Op.delete(path, -1)), 500);
    }

    /** Gives every znode other data than its shape has. */
    void change(int size) throws KeeperException, InterruptedException {
        write(IntStream.range(0, size).mapToObj(i -> Op.setData(shape.path(i), shape.data(i + 1), -1)), shape.batch());
    }

    private void write(Stream<Op> writes, int batch) throws KeeperException, InterruptedException {
        for (var multis = writes.gather(Gatherers.windowFixed(batch)).iterator(); multis.hasNext(); ) {
            client.multi(multis.next());
        }
    }

    /** Creates the missing znodes of the shape, corrects the data of the others, and returns the number of writes. */
    int restore(int size) throws KeeperException, InterruptedException {
        boolean isNew = client.exists(Shape.ROOT, false) == null;
        if (isNew) {
            client.create(Shape.ROOT, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
        int written = 0;
        for (int from = 0; from < size; from += shape.batch()) {
            List<String> paths = IntStream.range(from, Math.min(size, from + shape.batch()))
                    .mapToObj(shape::path)
                    .toList();
            List<OpResult> found = isNew
                    ? List.of()
                    : client.multi(paths.stream().map(Op::getData).toList());
            var writes = new ArrayList<Op>();
            for (int i = 0; i < paths.size(); i++) {
                byte[] data = shape.data(from + i);
                if (isNew || !(found.get(i) instanceof OpResult.GetDataResult znode)) {
                    writes.add(Op.create(paths.get(i), data, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
                } else if (!Arrays.equals(data, znode.getData())) {
                    writes.add(Op.setData(paths.get(i), data, -1));
                }
            }
            write(writes.stream(), shape.batch());
            written += writes.size();
        }
        return written;
    }

    @Override
    public void close() throws InterruptedException {
        client.close();
    }
}
