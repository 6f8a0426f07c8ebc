package dev.quorate.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.quorate.testkit.Durations.Comparison;
import dev.quorate.testkit.Durations.Limit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurationsTest {
    @Test
    void oneSlowSampleMissesNothing() {
        assertThat(failover(ms(90, 5000, 110), ms(2)).isMissed()).isFalse();
    }

    @Test
    void busyMachineRaisesTheLimit() {
        assertThat(failover(ms(300), ms(2, 2, 50)).isMissed()).isTrue();
        assertThat(failover(ms(300), ms(2, 50, 50)).isMissed()).isFalse();
    }

    /** {@code .ci/run} reads the first word of each line. */
    @Test
    void missIsReportedWithoutFailingTheTest(@TempDir Path folder) throws IOException {
        Path report = folder.resolve("durations.txt");
        failover(ms(120), ms(2)).reportTo(report);
        failover(ms(121, 500, 3), ms(2)).reportTo(report);
        String limit = ", limit is 120.0 ms (100.0 ms + 10.0 * baseline of 2.0 ms)";
        assertThat(Files.readAllLines(report))
                .containsExactly(
                        "met DurationsTest: failover: median of 1 is 120.0 ms" + limit,
                        "missed DurationsTest: failover: median of 3 is 121.0 ms" + limit);
    }

    @Test
    void reportOfABaseClassNamesThatClass(@TempDir Path folder) {
        Path report = folder.resolve("durations.txt");
        FailoverTestBase.report(report);
        assertThat(report).content().contains("FailoverTestBase: failover");
    }

    private static final class FailoverTestBase {
        static void report(Path report) {
            failover(ms(120), ms(2)).reportTo(report);
        }
    }

    @Test
    void measurementWithoutSamplesIsAnError() {
        assertThatIllegalArgumentException().isThrownBy(failover(ms(), ms(2))::isMissed);
    }

    private static Comparison failover(List<Duration> samples, List<Duration> baseline) {
        return new Comparison("failover", samples, Limit.of(Duration.ofMillis(100), 10, baseline));
    }

    private static List<Duration> ms(long... values) {
        return LongStream.of(values).mapToObj(Duration::ofMillis).toList();
    }
}
