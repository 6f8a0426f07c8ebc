package dev.quorate.e2e.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The process harness really kills, pauses and restarts members, and the ensemble elects a new leader. */
class EnsembleProcessesTest {
    @TempDir
    Path folder;

    @Test
    void killedOrPausedLeaderIsReplacedAndRejoins() throws Exception {
        try (var ensemble = EnsembleProcesses.start(new EnsembleProcesses.Options(ServerKind.chosen(), folder, 3))) {
            var first = ensemble.leader();
            first.kill();
            assertThat(first.isAlive()).isFalse();
            await().atMost(Duration.ofSeconds(30)).ignoreExceptions().until(() -> ensemble.leader() != first);
            first.start();
            ensemble.awaitServing(Duration.ofSeconds(30));

            var second = ensemble.leader();
            second.pause();
            await().atMost(Duration.ofSeconds(60)).ignoreExceptions().until(() -> otherLeads(ensemble, second));
            second.resume();
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> second.role().filter("follower"::equals).isPresent());

            assertThat(first.stop(Duration.ofSeconds(10))).isIn(0, 143);
        }
    }

    @Test
    void ensemblesThatHaveNotStartedShareNoPort() throws IOException {
        var ports = new ArrayList<Integer>();
        for (int i = 0; i < 200; i++) {
            var options = new EnsembleProcesses.Options(ServerKind.chosen(), folder.resolve("ensemble-" + i), 3);
            EnsembleProcesses.prepare(options).members().forEach(member -> ports.add(member.clientPort()));
        }
        assertThat(ports).doesNotHaveDuplicates();
    }

    private static boolean otherLeads(EnsembleProcesses ensemble, MemberProcess old) {
        return ensemble.members().stream()
                .filter(member -> member != old)
                .anyMatch(member -> member.role().filter("leader"::equals).isPresent());
    }
}
