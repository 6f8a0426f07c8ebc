package org.apache.zookeeper.server.embedded;

import dev.quorate.e2e.conformance.SuiteServer;
import dev.quorate.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;

/**
 * Replaces the interface of this name in ZooKeeper's jar, so that Curator's tests start a server in another process. It
 * has only the members that Curator calls.
 */
public interface ZooKeeperServerEmbedded extends AutoCloseable {
    static ZookKeeperServerEmbeddedBuilder builder() {
        return new ZookKeeperServerEmbeddedBuilder();
    }

    void start(long timeoutMs) throws IOException, InterruptedException;

    String getConnectionString();

    @Override
    void close();

    /** The spelling is ZooKeeper's. */
    final class ZookKeeperServerEmbeddedBuilder {
        private final Map<String, String> settings = new HashMap<>();

        public ZookKeeperServerEmbeddedBuilder baseDir(Path unused) {
            return this;
        }

        public ZookKeeperServerEmbeddedBuilder configuration(Properties properties) {
            properties.forEach((key, value) -> settings.put(key.toString(), value.toString()));
            return this;
        }

        public ZooKeeperServerEmbedded build() {
            if (settings.get("clientPort").equals("0")) {
                settings.put("clientPort", String.valueOf(FreePorts.next()));
            }
            // Tests turn it on through a static field, which another process cannot see.
            if (QuorumPeerConfig.isReconfigEnabled()) {
                settings.put("reconfigEnabled", "true");
            }
            return new InOtherProcess(settings);
        }
    }

    final class InOtherProcess implements ZooKeeperServerEmbedded {
        private final Map<String, String> settings;
        private volatile SuiteServer server;

        private InOtherProcess(Map<String, String> settings) {
            this.settings = settings;
        }

        @Override
        public void start(long timeoutMs) throws IOException, InterruptedException {
            server = SuiteServer.start(settings);
        }

        @Override
        public String getConnectionString() {
            return "127.0.0.1:" + settings.get("clientPort");
        }

        @Override
        public void close() {
            if (server != null) {
                server.close();
            }
        }
    }
}
