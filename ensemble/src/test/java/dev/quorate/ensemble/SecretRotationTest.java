package dev.quorate.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import dev.quorate.admin.AdminJson;
import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.diagnosis.Health;
import dev.quorate.admin.diagnosis.Problem;
import dev.quorate.testkit.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that running members reload the peer key and the admin token from their files, and accept both the old and the
 * new secret during a rotation. The steps are those of the manual for hosts without Kubernetes.
 */
@Tag("integration")
class SecretRotationTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String OLD_KEY = "the old key of the ensemble";
    private static final String NEW_KEY = "the new key of the ensemble";

    @TempDir
    Path folder;

    /** With two members, the quorum returns after a restart only if each accepts the other's key. */
    @Test
    void membersOneStepApartAuthenticateEachOther() throws Exception {
        try (var servers = new TestEnsemble(folder);
                var log = new CapturedLog("dev.quorate", Level.TRACE)) {
            String lines = servers.serverLine(1) + "\n" + servers.serverLine(2);
            write("1.key", OLD_KEY);
            write("2.key", OLD_KEY);
            var first = start(servers, 1, lines);
            var second = start(servers, 2, lines).awaitServing();
            String oldId = keyIds(first).getFirst();

            write("1.key.alt", NEW_KEY);
            await().atMost(LIMIT).until(() -> keyIds(first).size() == 2);
            String newId = keyIds(first).getLast();

            servers.stop(second);
            write("2.key", NEW_KEY);
            write("2.key.alt", OLD_KEY);
            second = start(servers, 2, lines).awaitServing();
            assertThat(keyIds(second)).containsExactly(newId, oldId);

            write("1.key", NEW_KEY);
            Files.delete(folder.resolve("1.key.alt"));
            await().atMost(LIMIT).until(() -> keyIds(first).equals(List.of(newId)));
            assertThat(first.observe().isServing()).isTrue();
            assertThat(log.contains("the peer keys differ")).isFalse();

            servers.stop(second);
            write("2.key", OLD_KEY);
            write("2.key.alt", NEW_KEY);
            second = start(servers, 2, lines);
            await().atMost(LIMIT).until(() -> log.contains("the peer keys differ"));
            assertThat(log.contains("quorate.peerKeyFile or QUORATE_PEER_KEY")).isTrue();
            assertThat(second.observe().isServing()).isFalse();
        }
    }

    @Test
    void tokenWorksAsLongAsAFileHoldsIt() throws Exception {
        try (var servers = new TestEnsemble(folder);
                var log = new CapturedLog("dev.quorate", Level.TRACE)) {
            var member =
                    servers.start("member", "clientPort=" + FreePorts.next()).awaitServing();
            write("token", "another");
            await().atMost(LIMIT).until(() -> commandStatus(member) == 401);

            write("token.alt", "token");
            await().atMost(LIMIT).until(() -> commandStatus(member) == 200);

            write("token.alt", "");
            await().atMost(LIMIT).until(() -> commandStatus(member) == 401);
            log.awaitMessage(
                    "token.alt is empty", "copy the file from another member", "No secret of this file is accepted");
        }
    }

    @Test
    void unusableKeyIsReportedAndHoldsBackNoToken() throws Exception {
        try (var servers = new TestEnsemble(folder)) {
            write("1.key", OLD_KEY);
            var member = start(servers, 1, servers.serverLine(1)).awaitServing();
            var ids = keyIds(member);

            write("1.key", "short");
            write("token", "another");
            await().atMost(LIMIT).until(() -> commandStatus(member) == 401);

            assertThat(keyIds(member)).isEqualTo(ids);
            assertThat(Health.seenBy(status(member)))
                    .filteredOn(problem -> problem.code() == Problem.Code.UnusableFile)
                    .singleElement()
                    .extracting(Problem::withNextStep, STRING)
                    .contains("1.key is shorter than", "Keeping the previous secret", "next start would fail")
                    .contains("copy the file from another member")
                    .doesNotContain("urandom");

            write("1.key", OLD_KEY);
            await().atMost(LIMIT).until(() -> status(member).unusableFiles() == null);
        }
    }

    @Test
    void unusableFilesOfUsersAreReportedAndPreventNoStart() throws Exception {
        Path users = Files.createDirectory(folder.resolve("users"));
        write("users/usable", "password");
        write("users/empty", "");
        Files.write(users.resolve("latin"), new byte[] {'a', (byte) 0xc3, '('});
        Files.createSymbolicLink(users.resolve("link"), folder.resolve("absent"));
        // No client can log in with these.
        write("users/.hidden", "");
        Files.createDirectory(users.resolve("lost+found"));
        try (var servers = new TestEnsemble(folder);
                var log = new CapturedLog("dev.quorate", Level.WARN)) {
            var member = servers.start("member", "clientPort=0", "quorate.saslUsersDir=" + users)
                    .awaitServing();
            await().atMost(LIMIT).until(() -> status(member).unusableFiles() != null);

            assertThat(status(member).unusableFiles()).hasSize(3).noneMatch(MemberStatus.UnusableFile::preventsStart);
            for (String user : List.of("empty", "latin", "link")) {
                log.awaitMessage("file is unusable", users.resolve(user).toString());
                Files.delete(users.resolve(user));
            }
            await().atMost(LIMIT).until(() -> status(member).unusableFiles() == null);
        }
    }

    /** Editors and deployment tools remove a file before they write it. */
    @Test
    void fileThatIsMissingForAMomentRevokesNothing() throws Exception {
        try (var servers = new TestEnsemble(folder)) {
            var secrets = servers.load("member", "clientPort=0").secrets();
            for (int edit = 0; edit < 3; edit++) {
                Files.delete(folder.resolve("token"));
                for (int reading = 0; reading < 2; reading++) {
                    secrets.reload();
                    assertThat(secrets.adminTokens()).containsExactly("token");
                }
                write("token", "token");
                secrets.reload();
            }
        }
    }

    private static int commandStatus(RunningMember member) throws Exception {
        return member.post("/v1/settings", "{}").statusCode();
    }

    private RunningMember start(TestEnsemble servers, int id, String lines) throws Exception {
        servers.writeMyId("member" + id, id);
        return servers.start("member" + id, lines, "quorate.peerKeyFile=" + folder.resolve(id + ".key"));
    }

    private static List<String> keyIds(RunningMember member) throws Exception {
        return status(member).peerKeyIds();
    }

    private static MemberStatus status(RunningMember member) throws Exception {
        return AdminJson.readResponse(member.get("/v1/status"), MemberStatus.class);
    }

    private void write(String name, String secret) throws Exception {
        Path temporary = Files.writeString(folder.resolve("temporary"), secret + "\n");
        Files.move(temporary, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }
}
