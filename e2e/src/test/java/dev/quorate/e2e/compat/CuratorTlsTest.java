package dev.quorate.e2e.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.client.ZKClientConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs unmodified Curator, and with it ZooKeeper's Java client, over mutual TLS. */
class CuratorTlsTest {
    @Test
    void lockIsAcquiredOverTls(@TempDir Path folder) throws Exception {
        try (var member = TlsMember.start(folder)) {
            var keys = member.client().writeKeyStore(folder.resolve("keys.p12"), "PKCS12", "secret");
            var trust = Files.copy(folder.resolve("ca.crt"), folder.resolve("ca.pem"));
            var config = new ZKClientConfig();
            config.setProperty("zookeeper.client.secure", "true");
            config.setProperty("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
            config.setProperty("zookeeper.ssl.keyStore.location", keys.toString());
            config.setProperty("zookeeper.ssl.keyStore.password", "secret");
            config.setProperty("zookeeper.ssl.trustStore.location", trust.toString());
            try (var curator = CuratorFrameworkFactory.builder()
                    .connectString(member.address())
                    .zkClientConfig(config)
                    .ensembleTracker(false)
                    .retryPolicy(new RetryOneTime(100))
                    .build()) {
                curator.start();
                assertThat(curator.blockUntilConnected(60, TimeUnit.SECONDS)).isTrue();
                assertThat(new InterProcessMutex(curator, "/lock").acquire(60, TimeUnit.SECONDS))
                        .isTrue();
                assertThat(curator.getChildren().forPath("/lock")).hasSize(1);
            }
        }
    }
}
