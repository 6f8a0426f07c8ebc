package dev.quorate.e2e.applications;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/** Clients that each keep a thousand creates in flight, whatever the results are. */
final class WriteFlood implements AutoCloseable {
    private static final int IN_FLIGHT = 1_000;
    private static final byte[] DATA = new byte[100];

    private final List<ZooKeeper> clients = new ArrayList<>();
    private final Map<Code, LongAdder> results = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /** @param credentials {@code user:password} of a digest login */
    void addClient(String connectString, int timeoutMs, String credentials) throws IOException {
        var client = new ZooKeeper(connectString, timeoutMs, event -> {});
        clients.add(client);
        client.addAuthInfo("digest", credentials.getBytes(StandardCharsets.UTF_8));
        for (int i = 0; i < IN_FLIGHT; i++) {
            create(client);
        }
    }

    Set<Code> results() {
        return Set.copyOf(results.keySet());
    }

    long count(Code result) {
        return results.getOrDefault(result, new LongAdder()).sum();
    }

    private void create(ZooKeeper client) {
        client.create(
                "/n-",
                DATA,
                ZooDefs.Ids.OPEN_ACL_UNSAFE,
                CreateMode.PERSISTENT_SEQUENTIAL,
                (code, path, context, name) -> {
                    results.computeIfAbsent(Code.get(code), unused -> new LongAdder())
                            .increment();
                    if (!closed && client.getState().isAlive()) {
                        create(client);
                    }
                },
                null);
    }

    @Override
    public void close() throws InterruptedException {
        closed = true;
        for (ZooKeeper client : clients) {
            client.close();
        }
    }
}
