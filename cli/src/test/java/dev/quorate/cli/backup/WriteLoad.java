package dev.quorate.cli.backup;

import dev.quorate.testkit.BackgroundLoad;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/** Writes below {@code /load} until it is closed, and remembers the zxid of each write. */
final class WriteLoad implements AutoCloseable {
    private static final int NAMES = 50;

    private final ConcurrentSkipListMap<Long, Write> writes = new ConcurrentSkipListMap<>();
    private final BackgroundLoad load = new BackgroundLoad("writes");

    /** @param data null for a delete */
    private record Write(String path, @Nullable String data) {}

    WriteLoad(ZooKeeper client) throws KeeperException, InterruptedException {
        Clients.createZnode(client, "/load", "");
        load.start(() -> write(client));
        awaitMoreWrites();
    }

    private void write(ZooKeeper client) throws KeeperException, InterruptedException {
        var random = new Random(1);
        var present = new HashSet<String>();
        for (long count = 0; !load.isStopped(); count++) {
            var write = new Write("/load/" + random.nextInt(NAMES), "value " + count);
            byte[] data = Clients.bytes("value " + count);
            Op op;
            if (present.add(write.path())) {
                op = Op.create(write.path(), data, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            } else if (random.nextBoolean()) {
                op = Op.setData(write.path(), data, -1);
            } else {
                op = Op.delete(write.path(), -1);
                present.remove(write.path());
                write = new Write(write.path(), null);
            }
            // A delete does not report its zxid, so each write also sets the parent.
            var result = client.multi(List.of(op, Op.setData("/load", new byte[0], -1)));
            writes.put(((OpResult.SetDataResult) result.getLast()).getStat().getMzxid(), write);
        }
    }

    void awaitMoreWrites() throws InterruptedException {
        int before = writes.size();
        load.await(Clients.LIMIT, () -> writes.size() > before + NAMES);
    }

    long lastAcknowledgedZxid() {
        return writes.lastKey();
    }

    /** Returns the data of {@code /load} and its children after a zxid. */
    SortedMap<String, String> modelAt(long zxid) {
        var model = new TreeMap<String, String>(Map.of("/load", ""));
        writes.headMap(zxid, true).values().forEach(write -> model.compute(write.path(), (path, old) -> write.data()));
        return model;
    }

    @Override
    public void close() throws InterruptedException {
        load.close();
    }
}
