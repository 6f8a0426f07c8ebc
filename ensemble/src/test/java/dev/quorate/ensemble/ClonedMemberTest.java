package dev.quorate.ensemble;

import static dev.quorate.testkit.InProcessMembers.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.ensemble.config.Config;
import dev.quorate.ensemble.server.Server;
import dev.quorate.ensemble.storage.io.NioDisk;
import dev.quorate.testkit.Folders;
import dev.quorate.testkit.HttpEndpoint;
import dev.quorate.testkit.NeedsLinux;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A clone of member 3, with its config file and its data, runs at another address beside the original ensemble. */
@Tag("integration")
@NeedsLinux
class ClonedMemberTest {
    private static final String CLONE_HOST = "127.0.0.2";

    @TempDir
    Path folder;

    @Test
    void cloneThatIsRecoveredBesideTheOriginalChangesNothingThere() throws Exception {
        try (var original = new TestEnsemble(folder, 3)) {
            stopAndClone(original);
            original.start(3);
            original.awaitServing();
            write(original, "/after-the-clone");
            List<String> before = roles(original);

            try (Server _ = startClone(original, "")) {
                recoverClone(original);
                awaitReport(original, before);

                original.stop(3);
                original.awaitServing();
                write(original, "/without-member-3");
                original.start(3);
                original.awaitServing();
            }
            assertIntact(original);
        }
    }

    @Test
    void recoveredCloneIsNotBelievedWhileTheRealMemberIsDown() throws Exception {
        try (var original = new TestEnsemble(folder, 3)) {
            stopAndClone(original);
            Path otherKey = Files.writeString(folder.resolve("key"), "a key that keeps the clone isolated");
            try (Server _ = startClone(original, "quorate.peerKeyFile=" + otherKey)) {
                recoverClone(original);
            }
            write(original, "/after-the-clone");
            List<String> before = roles(original);

            try (Server _ = startClone(original, "")) {
                awaitReport(original, before);
                original.start(3);
                original.awaitServing();
            }
            assertIntact(original);
        }
    }

    private void stopAndClone(TestEnsemble original) throws Exception {
        original.stop(3);
        Folders.copy(original.dataDir(3), folder.resolve("clone"));
    }

    private Server startClone(TestEnsemble original, String setting) throws Exception {
        Path config = Files.writeString(
                folder.resolve("clone.cfg"),
                Files.readString(folder.resolve("zoo-3.cfg")) + "dataDir=" + folder.resolve("clone") + "\n" + setting);
        return original.launch(Config.load(config, Map.of("QUORATE_ID", "3"), CLONE_HOST), NioDisk::new)
                .server();
    }

    private static void recoverClone(TestEnsemble original) throws Exception {
        var admin = new HttpEndpoint("http://" + original.adminAddress(3).replace("127.0.0.1", CLONE_HOST), LIMIT);
        var response =
                admin.send("POST", "/v1/recover", "{\"lost\":[1,2]}", "Authorization", "Bearer " + TestEnsemble.TOKEN);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    private static void awaitReport(TestEnsemble original, List<String> before) {
        await().atMost(LIMIT)
                .failFast(() -> assertThat(roles(original)).isEqualTo(before))
                .untilAsserted(() -> {
                    for (int id : List.of(1, 2)) {
                        assertThat(original.member(id).get("/v1/status")).contains("\"twins\":[{\"member\":3,");
                    }
                });
    }

    private static List<String> roles(TestEnsemble original) {
        return original.ids().stream()
                .map(original::peer)
                .map(view -> "%s in epoch %d over link %d".formatted(view.role(), view.epoch(), view.leaderLink()))
                .toList();
    }

    private static void write(TestEnsemble original, String path) throws Exception {
        try (var clients = new TestClients()) {
            clients.connect(original.clientAddress(1))
                    .create(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
    }

    private static void assertIntact(TestEnsemble original) throws Exception {
        try (var clients = new TestClients()) {
            for (int id : original.ids()) {
                assertThat(original.peer(id).exclusion()).isNull();
                assertThat(clients.connect(original.clientAddress(id)).exists("/after-the-clone", false))
                        .isNotNull();
            }
        }
    }
}
