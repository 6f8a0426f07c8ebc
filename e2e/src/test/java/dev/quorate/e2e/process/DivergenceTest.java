package dev.quorate.e2e.process;

import static dev.quorate.e2e.process.BulkRequests.connect;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.AdminClient;
import dev.quorate.admin.HandOverRequest;
import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.RuntimeSettings;
import dev.quorate.testkit.Durations;
import dev.quorate.testkit.Durations.Limit;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member of an idle ensemble starts with a wrong tree. The test ends with the runbook's repair for plain hosts. */
@Tag("full")
class DivergenceTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String TOKEN = "divergence-test-token";

    @Test
    void memberWithAWrongTreeStopsUntilItIsRepaired(@TempDir Path folder) throws Exception {
        var options = new EnsembleProcesses.Options(ServerKind.QUORATE, folder, 3)
                .withAdminToken(TOKEN)
                .with(Map.of("quorate.peerTimeoutMs", "5000"));
        try (var ensemble = EnsembleProcesses.start(options);
                var admin = new AdminClient()) {
            ensemble.awaitServing(LIMIT);
            MemberProcess victim = ensemble.member(1);
            Path data = victim.folder().resolve("data");
            try (var client = connect(victim)) {
                client.create("/kept", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
            victim.stop(LIMIT);
            WrongTree.plant(data);
            victim.start();
            eventually(() -> assertThat(victim.assertStatus().leader()).isPositive());
            Duration untilNoticed = Durations.time(() -> awaitStopped(ensemble, victim));
            Durations.compare(
                    "until a wrong tree is noticed",
                    List.of(untilNoticed),
                    new Limit(Duration.ofSeconds(10), 0, Duration.ZERO));
            assertThat(victim.fourLetterWord("isro")).isEqualTo("null");

            victim.stop(LIMIT);
            victim.start();
            awaitStopped(ensemble, victim);
            eventually(() -> assertThat(victim.log()).content().contains("Trees differ: members [1]"));

            setOnDivergence(admin, ensemble, "alarm");
            try (var client = connect(victim)) {
                assertThat(client.getData("/", false, null)).asString(UTF_8).isEqualTo(WrongTree.ROOT_DATA);
            }
            admin.handOver(ensemble.awaitLeader(LIMIT).adminAddress(), TOKEN, new HandOverRequest((long) victim.id()))
                    .get();
            eventually(() -> assertThat(victim.assertStatus().role()).isEqualTo(MemberStatus.Role.LEADER));
            assertThat(victim.assertStatus().divergence()).isNotNull();

            setOnDivergence(admin, ensemble, "stop");
            awaitStopped(ensemble, victim);
            try (var client = connect(ensemble.member(2))) {
                client.setData("/kept", "later".getBytes(UTF_8), 0);
            }

            victim.stop(LIMIT);
            Path evidence = Files.move(data, victim.folder().resolve("evidence"));
            Files.copy(evidence.resolve("myid"), Files.createDirectory(data).resolve("myid"));
            victim.start();
            eventually(() -> assertThat(ensemble.members())
                    .map(MemberProcess::assertStatus)
                    .allMatch(status -> status.isServing() && status.divergence() == null));
            try (var client = connect(victim)) {
                assertThat(client.getData("/", false, null)).isNotEqualTo(WrongTree.ROOT_DATA.getBytes(UTF_8));
                assertThat(client.getData("/kept", false, null)).asString(UTF_8).isEqualTo("later");
            }
        }
    }

    private static void awaitStopped(EnsembleProcesses ensemble, MemberProcess victim) {
        eventually(() -> {
            for (MemberProcess member : ensemble.members()) {
                MemberStatus status = member.assertStatus();
                assertThat(status.divergence())
                        .isNotNull()
                        .extracting(MemberStatus.Divergence::members, MemberStatus.Divergence::outvoted)
                        .containsExactly(List.of(victim.id()), List.of(victim.id()));
                assertThat(status.leader()).isNotIn(0, victim.id());
                assertThat(status.isServing()).isEqualTo(member != victim);
                assertThat(status.stayOutCode()).isEqualTo(member == victim ? "TreeDiverged" : null);
            }
        });
    }

    private static void setOnDivergence(AdminClient admin, EnsembleProcesses ensemble, String value) throws Exception {
        var settings = new RuntimeSettings(new TreeMap<>(Map.of("quorate.onDivergence", value)));
        for (MemberProcess member : ensemble.members()) {
            admin.setSettings(member.adminAddress(), TOKEN, settings).get();
        }
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(LIMIT).untilAsserted(assertion);
    }
}
