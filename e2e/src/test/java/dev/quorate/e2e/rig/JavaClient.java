package dev.quorate.e2e.rig;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.HostProvider;
import org.apache.zookeeper.client.ZKClientConfig;

/** ZooKeeper's own client, in this process. */
public final class JavaClient implements Client {
    private final ZooKeeper client;

    /** @param members in the order in which the client tries them */
    public JavaClient(List<InetSocketAddress> members, ZKClientConfig config, int timeoutSeconds, Listener listener)
            throws IOException {
        Watcher states = event -> {
            switch (event.getState()) {
                case Disconnected -> listener.disconnected();
                case Expired -> listener.expired();
                default -> {}
            }
        };
        String first =
                members.getFirst().getHostString() + ":" + members.getFirst().getPort();
        client = new ZooKeeper(first, timeoutSeconds * 1_000, states, false, new OrderedHosts(members), config);
    }

    @Override
    public CompletableFuture<?> send(Operation operation, String path, int bytes) {
        var result = new CompletableFuture<Integer>();
        switch (operation) {
            case READ ->
                client.getData(path, false, (code, unused, context, data, stat) -> result.complete(code), null);
            case WRITE ->
                client.setData(path, new byte[bytes], -1, (code, unused, context, stat) -> result.complete(code), null);
            case CREATE, LOCK ->
                client.create(
                        path,
                        new byte[bytes],
                        Ids.OPEN_ACL_UNSAFE,
                        operation == Operation.LOCK ? CreateMode.EPHEMERAL : CreateMode.PERSISTENT_SEQUENTIAL,
                        (code, unused, context, name) -> result.complete(code),
                        null);
        }
        return result.thenCompose(code -> code == 0
                ? result
                : CompletableFuture.failedFuture(KeeperException.create(KeeperException.Code.get(code))));
    }

    @Override
    public void close() throws InterruptedException {
        client.close();
    }

    /** Tries the members in the given order, which the library would shuffle. */
    private static final class OrderedHosts implements HostProvider {
        private final List<InetSocketAddress> addresses;
        private int next;
        private int attempts;

        OrderedHosts(List<InetSocketAddress> addresses) {
            this.addresses = addresses;
        }

        @Override
        public int size() {
            return addresses.size();
        }

        @Override
        public InetSocketAddress next(long spinDelayMs) {
            if (attempts > 0 && attempts % size() == 0) {
                LockSupport.parkNanos(spinDelayMs * 1_000_000);
            }
            attempts++;
            return addresses.get(next++ % size());
        }

        @Override
        public void onConnected() {
            attempts = 0;
        }

        @Override
        public boolean updateServerList(Collection<InetSocketAddress> servers, InetSocketAddress current) {
            throw new UnsupportedOperationException();
        }
    }
}
