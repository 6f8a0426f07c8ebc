package dev.quorate.testkit;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;

/** A standalone server of Apache ZooKeeper in this JVM. It reads its other settings from system properties. */
public final class EmbeddedZooKeeper implements AutoCloseable {
    private final ServerCnxnFactory factory;

    public EmbeddedZooKeeper(Path dataDir, int tickMs) throws IOException, InterruptedException {
        factory = ServerCnxnFactory.createFactory(TcpServer.ANY_PORT, 0);
        factory.startup(new ZooKeeperServer(dataDir.toFile(), dataDir.toFile(), tickMs));
    }

    public ZooKeeperServer server() {
        return factory.getZooKeeperServer();
    }

    public InetSocketAddress address() {
        return factory.getLocalAddress();
    }

    public String connectString() {
        return "127.0.0.1:" + factory.getLocalPort();
    }

    @Override
    public void close() {
        factory.shutdown();
    }
}
