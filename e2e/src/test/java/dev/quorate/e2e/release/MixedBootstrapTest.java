package dev.quorate.e2e.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.MemberStatus;
import dev.quorate.e2e.Release;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.e2e.process.ServerKind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Tests that members of the last release and of this build bootstrap one ensemble. */
@EnabledIfSystemProperty(named = Release.PROPERTY, matches = ".+", disabledReason = "see .ci/build-releases")
class MixedBootstrapTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final int LEVEL_OF_RELEASE = 3;

    @Test
    void newEnsembleStartsAtTheFeatureLevelOfTheRelease(@TempDir Path folder) throws Exception {
        try (var ensemble = EnsembleProcesses.prepare(new EnsembleProcesses.Options(ServerKind.QUORATE, folder, 3))) {
            MemberProcess older = ensemble.member(3);
            older.runFrom(Release.last().serverClassPath());
            for (MemberProcess member : ensemble.members()) {
                member.start();
            }
            awaitAgreement(ensemble);
            try (ZooKeeper client = SampleData.connect(older.clientAddress())) {
                SampleData.write(client, "/sample");
            }
            awaitAgreement(ensemble);
        }
    }

    private static void awaitAgreement(EnsembleProcesses ensemble) {
        await("all members serve the same data").atMost(LIMIT).untilAsserted(() -> {
            List<MemberStatus> statuses =
                    ensemble.members().stream().map(MemberProcess::assertStatus).toList();
            assertThat(statuses)
                    .allMatch(status ->
                            status.isServing() && status.change() == null && status.level() == LEVEL_OF_RELEASE);
            assertThat(statuses.stream()
                            .map(status -> status.appliedZxid() + " " + status.digest())
                            .distinct())
                    .hasSize(1);
        });
    }
}
