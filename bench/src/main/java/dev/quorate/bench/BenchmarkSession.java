package dev.quorate.bench;

import dev.quorate.bench.server.ProcessSettings;
import dev.quorate.bench.server.Product;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * One execution of the benchmark. In each run, both sides have an ensemble at the same time and alternate row by row,
 * so background noise affects both equally. The idle ensemble has no clients and only sends heartbeats.
 */
final class BenchmarkSession {

    /** The generator's share of the CPU time above which a warning is printed. */
    private static final double GENERATOR_SHARE_LIMIT = 0.25;

    private static final double PERCENT = 100;
    /**
     * Without this flag, the first row to fill the heap pays for page faults that a long-running server does not have.
     */
    private static final String TOUCHED_HEAP = "-XX:+AlwaysPreTouch";

    /**
     * How much to measure.
     *
     * @param runs the number of interleaved runs of every row
     * @param warmUpSeconds the time under load before each measurement window
     * @param seconds the length of each window
     * @param znodes the number of znodes for the heap row
     */
    record Plan(int runs, int warmUpSeconds, int seconds, int znodes) {}

    /** A measurement whose failure does not stop the other rows. */
    private interface Sampler {
        Sample take() throws IOException, InterruptedException;
    }

    private final List<Row> rows;
    private final List<Side> sides;
    private final Plan plan;
    private final ProcessSettings settings;
    private final Results results;
    private final SingleMember singleMember;
    private boolean complete = true;

    BenchmarkSession(List<Row> rows, List<Side> sides, Plan plan, ProcessSettings settings, Results results) {
        this.rows = rows;
        this.sides = sides;
        this.plan = plan;
        this.settings = settings;
        this.results = results;
        this.singleMember = new SingleMember(settings.withoutRecordings());
    }

    /** Measures all rows. Returns false if a row failed, which is reported on standard error. */
    boolean run() throws InterruptedException {
        for (int run = 1; run <= plan.runs(); run++) {
            System.err.printf("run %d of %d%n", run, plan.runs());
            List<Side> order = run % 2 == 1 ? sides : sides.reversed();
            compare(only(Row.Throughput.class), order, settings.withFlag(TOUCHED_HEAP));
            compare(
                    only(Row.TlsThroughput.class),
                    order,
                    settings.withFlag(TOUCHED_HEAP).withTls());
            compare(only(Row.LeaderGap.class), order, settings.withoutRecordings());
            measureAlone(only(Row.StartToServing.class), order);
        }
        measureAlone(only(Row.HeapPerZnode.class), sides);
        return complete;
    }

    private <T extends Row> List<T> only(Class<T> kind) {
        return rows.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    private void compare(List<? extends Row.OfEnsemble> comparedRows, List<Side> order, ProcessSettings chosen)
            throws InterruptedException {
        if (comparedRows.isEmpty()) {
            return;
        }
        var contenders = new ArrayList<Contender>();
        try {
            for (Side side : order) {
                start(side, chosen, contenders);
            }
            for (Row.OfEnsemble row : comparedRows) {
                for (Contender contender : contenders) {
                    if (!take(row, contender.side(), () -> contender.measure(row))) {
                        System.err.println(contender.logs());
                    }
                }
            }
            for (Contender contender : contenders) {
                printProfiles(contender);
            }
        } finally {
            contenders.forEach(Contender::close);
        }
    }

    private void printProfiles(Contender contender) throws InterruptedException {
        try {
            contender.printProfiles();
        } catch (IOException e) {
            failed(contender.side(), "profile", e);
        }
    }

    private void start(Side side, ProcessSettings chosen, List<Contender> contenders) throws InterruptedException {
        try {
            contenders.add(Contender.start(side, chosen, plan));
        } catch (IOException e) {
            failed(side, "start", e);
        }
    }

    private void measureAlone(List<? extends Row.OfOneMember> measured, List<Side> order) throws InterruptedException {
        for (Row.OfOneMember row : measured) {
            for (Side side : order) {
                take(row, side, () -> Sample.of(alone(row, side.product())));
            }
        }
    }

    private double alone(Row.OfOneMember row, Product product) throws IOException, InterruptedException {
        return switch (row) {
            case Row.StartToServing start -> singleMember.startToServingMs(product);
            case Row.HeapPerZnode heap -> singleMember.heapPerZnode(product, plan.znodes());
        };
    }

    private boolean take(Row row, Side side, Sampler sampler) throws InterruptedException {
        try {
            Sample sample = sampler.take();
            results.add(row, side, sample);
            String cpu = Double.isNaN(sample.memberCpuMicros())
                    ? ""
                    : ", CPU " + Results.number(sample.memberCpuMicros()) + " µs each";
            System.err.printf(
                    "  %-14s %-14s %10s %s%s%n",
                    row.name(),
                    side.title(),
                    Results.number(sample.value()),
                    row.unit().symbol(),
                    cpu);
            warnIfGeneratorIsExpensive(row, sample);
            return true;
        } catch (IOException e) {
            failed(side, row.name(), e);
            return false;
        }
    }

    /** An expensive generator limits the result. The Java client is known to be expensive, so it gets no warning. */
    private static void warnIfGeneratorIsExpensive(Row row, Sample sample) {
        boolean own =
                row instanceof Row.TlsThroughput || (row instanceof Row.Throughput throughput && !throughput.library());
        if (own && sample.generatorShare() > GENERATOR_SHARE_LIMIT) {
            System.err.printf(
                    "  %s: the generator took %.0f %% of the CPU time, so members could do more.%n",
                    row.name(), PERCENT * sample.generatorShare());
        }
    }

    private void failed(Side side, String what, IOException e) {
        complete = false;
        System.err.printf("  %s FAILED on %s: %s%n", what, side.title(), e);
    }
}
