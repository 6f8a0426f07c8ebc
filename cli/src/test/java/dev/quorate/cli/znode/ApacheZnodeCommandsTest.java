package dev.quorate.cli.znode;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Objects;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Runs the tests of the znode commands against Apache ZooKeeper. */
@Tag("integration")
class ApacheZnodeCommandsTest extends ZnodeCommandsContract {
    private @Nullable ServerCnxnFactory server;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        System.setProperty("zookeeper.forceSync", "no");
        server = ServerCnxnFactory.createFactory(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 100);
        server.startup(new ZooKeeperServer(folder.toFile(), folder.toFile(), 3000));
    }

    @AfterAll
    void stop() {
        Objects.requireNonNull(server).shutdown();
    }

    @Override
    String address() {
        return "127.0.0.1:" + Objects.requireNonNull(server).getLocalPort();
    }
}
