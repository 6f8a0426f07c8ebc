package dev.quorate.ensemble;

import static dev.quorate.testkit.InProcessMembers.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import dev.quorate.testkit.Folders;
import dev.quorate.testkit.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests mistakes and losses during and after the growth of a standalone member. */
@Tag("integration")
class GrownMemberTest {
    @AutoClose
    private final CapturedLog log = new CapturedLog("dev.quorate", Level.WARN);

    @AutoClose
    private final TestEnsemble servers;

    private final Path folder;
    private final String oldFile;
    private final String[] lines;

    GrownMemberTest(@TempDir Path folder) throws Exception {
        this.folder = folder;
        servers = new TestEnsemble(folder);
        oldFile = "clientPort=" + servers.socketAddress(1).getPort();
        lines = IntStream.of(1, 2, 3).mapToObj(servers::serverLine).toArray(String[]::new);
        for (int id = 1; id <= 3; id++) {
            servers.writeMyId("data" + id, id);
        }
        var alone = servers.start("data1", oldFile).awaitServing();
        assertThat(alone.publishedConfig()).doesNotContain("server.");
        servers.stop(alone);
    }

    @Test
    void growthWaitsForTheCorrectionOfAWrongPeerAddress() throws Exception {
        String typo = "127.0.0.1:" + FreePorts.next();
        var first = servers.start("data1", lines[0], lines[1], lines[2].replaceFirst("=[^:]+:\\d+", "=" + typo));
        servers.start("data2", lines);
        servers.start("data3", lines);
        log.awaitMessage("Not growing", "server.3", typo);
        assertThat(first.observe().status().membership().voters()).containsExactly(1);

        servers.stop(first);
        assertThat(awaitGrown(servers.start("data1", lines)).publishedConfig()).contains(lines);
    }

    @Test
    void memberWithItsOldFileNamesTheWayBack() throws Exception {
        growAndStop();
        Path withoutToken = Files.write(
                folder.resolve("old.cfg"),
                List.of("dataDir=" + folder.resolve("data1"), oldFile, "admin.enableServer=false"));
        var member = servers.launch(withoutToken, Map.of());
        Path token = folder.resolve("data1/admin.token");
        try {
            log.awaitMessage(
                    "ZOO_CFG_EXTRA='quorate.adminTokenFile=" + token + " admin.enableServer=true'",
                    "quorate recover --lost 2,3 --token-file " + token);
            assertThat(member.observe().isServing()).isFalse();
        } finally {
            member.server().close();
        }

        Files.writeString(token, TestEnsemble.TOKEN);
        var withToken = servers.start("data1", oldFile, "quorate.adminTokenFile=" + token);
        await().atMost(LIMIT)
                .until(() -> withToken.post("/v1/recover", "{\"lost\": [2, 3]}").statusCode() == 200);
        withToken.awaitServing();
    }

    /** The file of a server that joins need not list it as a voter. */
    @Test
    void addedMembersThatLostTheirDisksSaySo() throws Exception {
        growAndStop();
        Folders.wipeData(folder.resolve("data2"));
        Folders.wipeData(folder.resolve("data3"));
        var first = servers.start("data1", lines);
        var second = servers.start("data2", lines);
        var third = servers.start("data3", lines[0], lines[1], lines[2].replace("participant", "observer"));

        for (var emptied : List.of(second, third)) {
            await().atMost(LIMIT).until(() -> emptied.get("/v1/status").contains("\"stayOutCode\":\"DiskReplaced\""));
        }
        log.awaitMessage("excluded from the quorum", "another disk for member 2");
        assertThat(first.observe().status().peer().exclusion()).isNull();
    }

    private void growAndStop() throws Exception {
        var members =
                List.of(servers.start("data1", lines), servers.start("data2", lines), servers.start("data3", lines));
        members.forEach(GrownMemberTest::awaitGrown);
        assertThat(log.contains("excluded from the quorum")).isFalse();
        members.reversed().forEach(servers::stop);
    }

    private static RunningMember awaitGrown(RunningMember member) {
        await().atMost(LIMIT)
                .until(() -> member.observe().status().membership().voters().equals(List.of(1, 2, 3)));
        return member;
    }
}
