package dev.quorate.ensemble.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.admin.Routes;
import dev.quorate.ensemble.logging.RecentLog;
import dev.quorate.ensemble.settings.SettingValues;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests that the diagnostics need the token, but not the loop, and that the log in them is bounded. */
class DiagnosticsRouteTest {
    private final LoopGateway stuckLoop = new LoopGateway(
            task -> {},
            () -> {
                throw new AssertionError("The loop has run");
            },
            ForkJoinPool.commonPool(),
            ForkJoinPool.commonPool(),
            60_000);
    private final AdminCommands commands = new AdminCommands(
            stuckLoop,
            () -> List.of("token"),
            60_000,
            Map.of(
                    Routes.DIAGNOSTICS,
                    new DiagnosticsRoute(() -> SettingValues.DEFAULTS, RecentLog.attach())::describe));

    @Test
    void stuckMemberDumpsItsThreadsForTheTokenOnly() {
        assertThat(post("wrong")).startsWith("401");
        assertThat(post("token")).startsWith("200").contains("DiagnosticsRoute.threadDump");
    }

    @Test
    void logKeepsOnlyTheNewestLines() {
        for (int i = 0; i < 40; i++) {
            LoggerFactory.getLogger(DiagnosticsRouteTest.class).error("Line {}.\n{}", i, "x".repeat(10_000));
        }
        assertThat(RecentLog.attach().text())
                .contains("Line 39. | x")
                .doesNotContain("Line 0.")
                .hasSizeLessThanOrEqualTo(256 << 10);
    }

    private String post(String token) {
        var response = new CompletableFuture<String>();
        commands.post(Routes.DIAGNOSTICS, token, "", (status, type, body) -> response.complete(status + " " + body));
        return response.join();
    }
}
