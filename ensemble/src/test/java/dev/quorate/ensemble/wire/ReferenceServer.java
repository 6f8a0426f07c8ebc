package dev.quorate.ensemble.wire;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.metrics.impl.NullMetricsProvider;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ServerMetrics;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.jspecify.annotations.Nullable;

/** Runs Apache ZooKeeper's server in this process, and encodes requests with ZooKeeper's own classes. */
final class ReferenceServer implements AutoCloseable {
    private final ServerCnxnFactory factory;

    /** @param settings ZooKeeper reads some of them only once in a JVM, so all callers must pass the same */
    ReferenceServer(Path dir, int tickMs, Map<String, String> settings) throws IOException, InterruptedException {
        // These settings save work that no client can observe.
        System.setProperty("zookeeper.forceSync", "no");
        System.setProperty("zookeeper.digest.enabled", "false");
        System.setProperty("zookeeper.nio.numWorkerThreads", "0");
        System.setProperty("zookeeper.nio.numSelectorThreads", "1");
        System.setProperty("zookeeper.preAllocSize", "1024");
        ServerMetrics.metricsProviderInitialized(NullMetricsProvider.INSTANCE);
        settings.forEach((key, value) -> System.setProperty("zookeeper." + key, value));
        ZooKeeperServer server = new ZooKeeperServer(dir.toFile(), dir.toFile(), tickMs);
        factory = ServerCnxnFactory.createFactory(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        factory.startup(server);
    }

    InetSocketAddress address() {
        return factory.getLocalAddress();
    }

    @Override
    public void close() {
        factory.shutdown();
    }

    /** Encodes a request as ZooKeeper's client does. */
    static byte[] request(int xid, int opcode, @Nullable Record body) throws IOException {
        byte[] header = jute(new RequestHeader(xid, opcode));
        byte[] rest = body == null ? new byte[0] : jute(body);
        byte[] packet = new byte[header.length + rest.length];
        System.arraycopy(header, 0, packet, 0, header.length);
        System.arraycopy(rest, 0, packet, header.length, rest.length);
        return packet;
    }

    static byte[] jute(Record record) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        record.serialize(BinaryOutputArchive.getArchive(bytes), "record");
        return bytes.toByteArray();
    }
}
