package dev.quorate.cli.operate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.connect.MemberReport;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how the reports of a poll become problems. */
class EnsembleReportTest {
    @Test
    void silentMemberOnASharedHostIsReportedOnce() {
        var endpoint = new Endpoint("127.0.0.1:8082", URI.create("http://127.0.0.1:8082"));
        try (var admin = new Admin(List.of(), true, () -> "", null, Duration.ofSeconds(1))) {
            EnsembleReport report = EnsembleReport.diagnose(
                    admin,
                    List.of(
                            new MemberReport(2, null, null, "no endpoint responds as this member"),
                            new MemberReport(null, endpoint, null, "request timed out")));

            assertThat(report.members()).hasSize(2);
            assertThat(report.findings()).singleElement().satisfies(problem -> {
                assertThat(problem.message()).startsWith("Member 2").contains("127.0.0.1:8082");
                assertThat(problem.nextStep()).contains("paused");
            });
        }
    }
}
