package dev.quorate.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.ensemble.admin.MemberView;
import dev.quorate.ensemble.config.Config;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.testkit.FreePorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.zookeeper.admin.ZooKeeperAdmin;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests members whose own server line has a wildcard address, as is common in containers. */
@Tag("integration")
class WildcardHostTest {
    private final List<Server> servers = new ArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        servers.forEach(Server::close);
    }

    @Test
    void ensembleBootstrapsWithAddressesKnownToPeers() throws Exception {
        int[] ports = IntStream.generate(FreePorts::next).limit(5).toArray();
        for (int id = 1; id <= 2; id++) {
            var file = Files.writeString(folder.resolve(id + ".cfg"), """
                    dataDir=%s
                    clientPort=%d
                    admin.enableServer=false
                    quorate.peerAuth=none
                    server.1=%s:%d:1
                    server.2=%s:%d:1
                    """.formatted(
                            folder.resolve("data" + id),
                            ports[id],
                            id == 1 ? "0.0.0.0" : "localhost",
                            ports[3],
                            id == 2 ? "0.0.0.0" : "localhost",
                            ports[4]));
            servers.add(Server.start(
                    Config.load(file, Map.of("QUORATE_ID", Integer.toString(id)), "127.0.0.1"), (code, what, cause) -> {
                        throw new AssertionError(what, cause);
                    }));
        }
        await().atMost(60, TimeUnit.SECONDS)
                .until(() -> servers.stream().allMatch(server -> observe(server).isServing()));
        assertThat(observe(servers.getFirst())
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
        var lines = new StringBuilder("admin.enableServer=false\nreconfigEnabled=true\nskipACL=yes\n");
        for (int id = 1; id <= 2; id++) {
            lines.append("server.%d=127.0.0.1:%d:1;127.0.0.1:%d\n".formatted(id, ports[id + 2], ports[id - 1]));
        }
        start(1, lines);
        start(2, lines);
        await().atMost(60, TimeUnit.SECONDS)
                .until(() -> observe(servers.getFirst()).isServing());
        start(3, lines.append("server.3=127.0.0.1:%d:1;127.0.0.1:%d\n".formatted(ports[5], ports[2])));
        await().atMost(60, TimeUnit.SECONDS)
                .until(() -> observe(servers.getLast()).status().peer().inSync());
        try (var client = new ZooKeeperAdmin("127.0.0.1:" + ports[0], 30_000, event -> {})) {
            String joining = "server.3=0.0.0.0:%d:1;%d".formatted(ports[5], ports[2]);
            assertThat(client.reconfigure(joining, null, null, -1, null))
                    .asString(StandardCharsets.UTF_8)
                    .contains("server.3=127.0.0.1:%d:1:participant".formatted(ports[5]));
        }
    }

    private void start(int id, CharSequence settings) throws Exception {
        var file = Files.writeString(folder.resolve(id + ".cfg"), settings + "dataDir=" + folder.resolve("data" + id));
        servers.add(Server.start(
                Config.load(file, Map.of("QUORATE_ID", Integer.toString(id)), "127.0.0.1"), (code, what, cause) -> {
                    throw new AssertionError(what, cause);
                }));
    }

    private static MemberView observe(Server server) {
        var view = new CompletableFuture<MemberView>();
        server.loop().post(() -> view.complete(server.observe()));
        return view.orTimeout(20, TimeUnit.SECONDS).join();
    }
}
