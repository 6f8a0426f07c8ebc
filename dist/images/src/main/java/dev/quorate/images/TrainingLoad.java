package dev.quorate.images;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;

/** The requests of a training run: sessions of ZooKeeper's client that use the common operations. */
final class TrainingLoad {
    private static final int PIPELINED_ZNODES = 125;
    private static final int SEQUENTIAL_ROUNDS = 5;
    /** Pipelined writes share their batches, so only these make the code hot that runs once for each batch. */
    private static final int SINGLE_WRITES = 200;

    private static final int SESSION_TIMEOUT_MS = 30_000;
    private static final byte[] DATA = new byte[200];

    private TrainingLoad() {}

    /** Runs one session for each address, all at once. Each sends about 800 writes and 500 reads. */
    static void run(List<String> addresses) throws InterruptedException, ExecutionException {
        var sessions = new ArrayList<Callable<Boolean>>();
        addresses.forEach(address -> sessions.add(() -> session(address)));
        try (var threads = Executors.newCachedThreadPool()) {
            for (var session : threads.invokeAll(sessions)) {
                session.get();
            }
        }
    }

    /** Returns false if the connection broke. An overloaded build machine can cause that, and training goes on. */
    private static boolean session(String address) throws IOException, InterruptedException, KeeperException {
        var client = new ZooKeeper(address, SESSION_TIMEOUT_MS, event -> {});
        try {
            String parent = client.create("/session-", DATA, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
            pipelined(client, parent);
            for (int i = 0; i < SINGLE_WRITES; i++) {
                client.setData(parent, DATA, -1);
            }
            client.addWatch(parent, AddWatchMode.PERSISTENT_RECURSIVE);
            for (int round = 0; round < SEQUENTIAL_ROUNDS; round++) {
                sequential(client, parent);
            }
            return true;
        } catch (KeeperException.ConnectionLossException | KeeperException.SessionExpiredException broken) {
            return false;
        } finally {
            client.close();
        }
    }

    /** The session's next synchronous call waits for these replies. Every other znode stays, so the tree grows. */
    private static void pipelined(ZooKeeper client, String parent) {
        for (int i = 0; i < PIPELINED_ZNODES; i++) {
            String path = parent + "/znode-" + i;
            client.create(path, DATA, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT, (code, at, context, name) -> {}, null);
            for (int version = 0; version < 3; version++) {
                client.getData(path, version == 0, (code, at, context, data, stat) -> {}, null);
                client.setData(path, DATA, version == 0 ? version : -1, (code, at, context, stat) -> {}, null);
            }
            client.exists(path, false, (code, at, context, stat) -> {}, null);
            if (i % 2 == 0) {
                client.delete(path, -1, (code, at, context) -> {}, null);
            }
        }
    }

    /** What locks, leader elections and service registries do. */
    private static void sequential(ZooKeeper client, String parent) throws InterruptedException, KeeperException {
        client.getChildren(parent, true);
        String lock = client.create(parent + "/lock-", DATA, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL);
        client.exists(parent + "/absent", true);
        client.getACL(lock, null);
        client.multi(List.of(
                Op.check(lock, 0),
                Op.setData(parent, DATA, -1),
                Op.create(lock + "-owner", DATA, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL),
                Op.delete(lock, -1)));
        client.sync(parent);
        client.setData(parent, DATA, -1);
    }
}
