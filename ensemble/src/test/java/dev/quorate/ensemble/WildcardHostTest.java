package dev.quorate.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.testkit.FreePorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.zookeeper.admin.ZooKeeperAdmin;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests members whose own server line has a wildcard address, as is common in containers. */
@Tag("integration")
class WildcardHostTest {
    @AutoClose
    private final TestEnsemble servers;

    WildcardHostTest(@TempDir Path folder) {
        servers = new TestEnsemble(folder);
    }

    @Test
    void ensembleBootstrapsWithAddressesKnownToPeers() throws Exception {
        int[] ports = IntStream.generate(FreePorts::next).limit(5).toArray();
        var first = start(1, lines(ports[1], "0.0.0.0:" + ports[3], "localhost:" + ports[4]));
        start(2, lines(ports[2], "localhost:" + ports[3], "0.0.0.0:" + ports[4]))
                .awaitServing();
        assertThat(first.awaitServing()
                        .observe()
                        .status()
                        .membership()
                        .configuration()
                        .members())
                .extracting(ConfigMember::address)
                .containsExactly(
                        "localhost:%d:1:participant".formatted(ports[3]),
                        "localhost:%d:1:participant".formatted(ports[4]));
    }

    @Test
    void newMemberJoinsALoopbackEnsembleByItsWildcardAddress() throws Exception {
        int[] ports = IntStream.generate(FreePorts::next).limit(6).toArray();
        var lines = new StringBuilder("reconfigEnabled=true\nskipACL=yes\n");
        for (int id = 1; id <= 2; id++) {
            lines.append("server.%d=127.0.0.1:%d:1;127.0.0.1:%d\n".formatted(id, ports[id + 2], ports[id - 1]));
        }
        var first = start(1, lines);
        start(2, lines);
        first.awaitServing();
        var third = start(3, lines.append("server.3=127.0.0.1:%d:1;127.0.0.1:%d\n".formatted(ports[5], ports[2])));
        await().atMost(60, TimeUnit.SECONDS)
                .until(() -> third.observe().status().peer().inSync());
        try (var client = new ZooKeeperAdmin("127.0.0.1:" + ports[0], 30_000, event -> {})) {
            String joining = "server.3=0.0.0.0:%d:1;%d".formatted(ports[5], ports[2]);
            assertThat(client.reconfigure(joining, null, null, -1, null))
                    .asString(StandardCharsets.UTF_8)
                    .contains("server.3=127.0.0.1:%d:1:participant".formatted(ports[5]));
        }
    }

    private static String lines(int clientPort, String first, String second) {
        return "clientPort=%d\nquorate.peerAuth=none\nserver.1=%s:1\nserver.2=%s:1"
                .formatted(clientPort, first, second);
    }

    private RunningMember start(int id, CharSequence settings) throws Exception {
        servers.writeMyId("data" + id, id);
        return servers.start("data" + id, settings.toString());
    }
}
