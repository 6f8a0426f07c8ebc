package dev.quorate.testkit;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** Opens sessions of ZooKeeper's client, and reads trees through it. */
public final class ZooKeeperClients {
    /** Everything that a client can see of a znode. */
    public record Seen(@Nullable String data, List<ACL> acl, Stat stat) {}

    private ZooKeeperClients() {}

    /** Returns a connected client, or fails after the limit. */
    public static ZooKeeper connect(String address, int sessionTimeoutMs, Duration limit) throws IOException {
        var connected = new CountDownLatch(1);
        var client = new ZooKeeper(address, sessionTimeoutMs, event -> {
            if (event.getState() == KeeperState.SyncConnected) {
                connected.countDown();
            }
        });
        try {
            if (connected.await(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                return client;
            }
            client.close();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        throw new IOException("No session with " + address);
    }

    /** Returns a subtree by path. */
    public static SortedMap<String, Seen> read(ZooKeeper client, String path)
            throws KeeperException, InterruptedException {
        var znodes = new TreeMap<String, Seen>();
        var stat = new Stat();
        byte[] data = client.getData(path, false, stat);
        String text = data == null ? null : new String(data, StandardCharsets.ISO_8859_1);
        znodes.put(path, new Seen(text, client.getACL(path, new Stat()), stat));
        for (String child : client.getChildren(path, false)) {
            znodes.putAll(read(client, (path.equals("/") ? "" : path) + "/" + child));
        }
        return znodes;
    }
}
