package dev.quorate.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a member serves clients and restarts with extreme values that ZooKeeper's settings accept. */
@Tag("integration")
class ExtremeSettingsTest {
    /** The session lasts 6 days. From about 6.2 days, the Java client overflows an int and expires it at once. */
    @Test
    void memberServesAndRestarts(@TempDir Path folder) throws Exception {
        try (var ensemble = new TestEnsemble(
                folder,
                1,
                "snapCount=1",
                "jute.maxbuffer=100",
                "globalOutstandingLimit=0",
                "autopurge.snapRetainCount=0",
                "minSessionTimeout=518400000",
                "maxSessionTimeout=2147483647")) {
            try (var clients = new TestClients()) {
                var client = clients.connect(ensemble.clientAddress(1));
                assertThat(client.getSessionTimeout()).isEqualTo(518_400_000);
                for (int i = 0; i < 20; i++) {
                    client.create("/" + i, new byte[8], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                }
            }
            ensemble.stop(1);
            ensemble.start(1);
            try (var clients = new TestClients()) {
                assertThat(clients.connect(ensemble.clientAddress(1)).getChildren("/", false))
                        .hasSize(21);
            }
        }
    }
}
