package dev.quorate.ensemble;

import static dev.quorate.testkit.InProcessMembers.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.AdminJson;
import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.diagnosis.Health;
import dev.quorate.admin.diagnosis.Problem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a server that no member lists, beside members that require a login. The simulator tests the rules. */
@Tag("integration")
class UnlistedServerTest {
    private static final String LOGIN = "enforce.auth.enabled=true\nenforce.auth.schemes=digest";

    @TempDir
    Path folder;

    @Test
    void bothSidesReportTheRefusalUntilAReconfigAddsTheServer() throws Exception {
        try (var servers = new TestEnsemble(folder, 2, LOGIN)) {
            servers.start(3);
            await().atMost(LIMIT).until(() -> !problems(servers.member(3)).isEmpty());
            for (int id : List.of(servers.leader(), 3)) {
                assertThat(problems(servers.member(id)))
                        .singleElement()
                        .satisfies(problem ->
                                assertThat(problem.withNextStep()).contains("server 3", "quorate.peerAuth=none"));
            }
            assertThat(servers.member(3).get("/readyz")).contains("do not list it");
            assertThat(servers.peer(3).lastLoggedZxid()).isZero();

            servers.member(1).reconfig("{\"add\": [\"" + servers.serverLine(3) + "\"]}");
            servers.awaitServing();
            for (int id : servers.ids()) {
                assertThat(problems(servers.member(id))).isEmpty();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keyOrSettingAdmitsIt(boolean hasKey) throws Exception {
        Path key = Files.writeString(folder.resolve("key"), "the key of all servers");
        try (var servers =
                new TestEnsemble(folder, 2, LOGIN, hasKey ? "quorate.peerKeyFile=" + key : "quorate.peerAuth=none")) {
            servers.start(3);
            servers.awaitServing();
            assertThat(servers.peer(3).leader()).isEqualTo(servers.leader());
        }
    }

    private static List<Problem> problems(RunningMember member) throws Exception {
        return Health.seenBy(AdminJson.readResponse(member.get("/v1/status"), MemberStatus.class)).stream()
                .filter(problem -> problem.code() == Problem.Code.UnlistedServer)
                .toList();
    }
}
