package dev.quorate.bench;

import static java.lang.Double.NaN;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.bench.client.StaleReads;
import dev.quorate.bench.server.Product;
import dev.quorate.bench.server.Side;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests the order of a comparison's turns and its report, with builds that return given figures. */
class ComparisonTest {
    private static final Side NEW = new Side("new", Product.QUORATE, "");
    private static final Side OLD = new Side("old", Product.QUORATE, "");
    private static final List<Side> SIDES = List.of(NEW, OLD);

    private static List<Row> rows(String... names) {
        return Row.all(1).stream()
                .filter(row -> Set.of(names).contains(row.name()))
                .toList();
    }

    private static ComparisonReport compare(List<Row> rows, Comparison.Starter starter) throws InterruptedException {
        var report = new ComparisonReport(rows, SIDES);
        assertThat(new Comparison(starter, SIDES, 2, 2).run(rows, report)).isTrue();
        return report;
    }

    @Test
    void orderRotatesWithEachStartAndReversesWithEachTurn() throws InterruptedException {
        var events = new StringBuilder();
        compare(rows("reads"), (stage, side) -> {
            events.append(side.equals(NEW) ? 'N' : 'O');
            return workload -> {
                events.append(side.equals(NEW) ? 'n' : 'o');
                return Sample.of(1);
            };
        });
        assertThat(events).hasToString("NO" + "no" + "noon" + "ON" + "on" + "onno");
    }

    @Test
    void steadyDriftOfTheMachineCancelsOut() throws InterruptedException {
        var turns = new AtomicInteger();
        var report =
                compare(rows("reads"), (stage, side) -> workload -> Sample.of(Math.pow(0.8, turns.incrementAndGet())));
        assertThat(Ratio.geometricMean(report.latestRatios(rows("reads").getFirst(), OLD)))
                .isBetween(0.999, 1.001);
    }

    @Test
    void lowerRateIsALossAndLowerLatencyIsAGain() throws InterruptedException {
        var report = compare(
                rows("watchers", "reads"),
                (stage, side) -> workload -> side.equals(NEW)
                        ? new Sample(
                                800, new Latencies(1, 9, 9, 9), 5, 100, NaN, NaN, NaN, NaN, StaleReads.NOT_MEASURED)
                        : new Sample(
                                1_000, new Latencies(2, 9, 9, 9), 4, NaN, NaN, NaN, NaN, NaN, StaleReads.NOT_MEASURED));
        assertThat(report.losses()).containsExactly("reads against old");
        assertThat(report.text()).startsWith("""
                | row | unit | new | old | ratio | interval | verdict |
                |---|---|---:|---:|---:|---:|---:|
                | watchers | ms | 1.00 | 2.00 | 2.00 | 2.00 to 2.00 | gain |
                |  | CPU µs/op | 5.00 | 4.00 | 0.800 | 0.800 to 0.800 |  |
                | reads | ops/s | 800 | 1,000 | 0.800 | 0.800 to 0.800 | **loss** |
                """).endsWith("Confirmed loss: reads against old.\n");
    }

    @Test
    void cpuTimeOfAWaitingBuildCausesNoLoss() {
        Row row = rows("reads").getFirst();
        var report = new ComparisonReport(List.of(row), SIDES);
        for (int start = 0; start < 2; start++) {
            report.add(
                    row,
                    Map.of(NEW, List.of(new Turn(Sample.of(97), 0.04)), OLD, List.of(new Turn(Sample.of(100), 0))));
        }
        assertThat(report.text()).contains("| 0.970 | 0.933 to 1.01 | no slower |", "up to 4.00 %");
    }

    @Test
    void intervalThatAllowsALossOfTenPercentIsInconclusive() {
        Row row = rows("reads").getFirst();
        var report = new ComparisonReport(List.of(row), SIDES);
        for (int rate : List.of(97, 103)) {
            report.add(
                    row, Map.of(NEW, List.of(new Turn(Sample.of(rate), 0)), OLD, List.of(new Turn(Sample.of(100), 0))));
        }
        assertThat(report.losses()).isEmpty();
        assertThat(report.text()).contains("| inconclusive |", "Inconclusive, so raise --starts: reads against old.");
    }

    @Test
    void failedStageDoesNotStopTheOthers() throws InterruptedException {
        List<Row> rows = rows("reads", "tls", "zones-lock");
        var report = new ComparisonReport(rows, SIDES);
        Comparison.Starter starter = (stage, side) -> workload -> switch (stage) {
            case PLAIN -> throw new IOException("broken");
            case ZONES -> Sample.of(NaN);
            default -> Sample.of(1);
        };
        assertThat(new Comparison(starter, SIDES, 2, 2).run(rows, report)).isFalse();
        assertThat(report.text())
                .contains("| reads | ops/s |  |  |  |  | failed |", "| zones-lock | ops/s |  |  |  |  | failed |")
                .contains("| tls | ops/s | 1.00 | 1.00 | 1.00 | 1.00 to 1.00 | no slower |");
    }
}
