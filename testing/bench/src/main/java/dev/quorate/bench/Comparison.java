package dev.quorate.bench;

import dev.quorate.bench.server.MemberProcess;
import dev.quorate.bench.server.Members;
import dev.quorate.bench.server.Side;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Runs builds of Quorate in short, paired turns, on ensembles that it starts several times.
 *
 * <p>The order of the builds rotates with each start and reverses with each turn (A B, B A), so that neither a position
 * nor a drift of the machine favors one. A waiting ensemble keeps running, because a suspended one would hold an
 * election. It has no clients, and the next turn begins only when it is idle.
 */
final class Comparison {
    /** Starts the members of a build. */
    interface Starter {
        Contender start(Stage stage, Side side) throws IOException, InterruptedException;
    }

    private final Starter starter;
    private final List<Side> sides;
    private final int starts;
    private final int turns;
    private final Instant begin = Instant.now();

    /** @param sides the candidate, followed by the builds that it is compared with */
    Comparison(Starter starter, List<Side> sides, int starts, int turns) {
        this.starter = starter;
        this.sides = sides;
        this.starts = starts;
        this.turns = turns;
    }

    /** Measures the rows. Returns false if a stage was abandoned, which is reported on standard error. */
    boolean run(List<Row> rows, ComparisonReport report) throws InterruptedException {
        boolean complete = true;
        for (Stage stage : rows.stream().map(Row::stage).distinct().sorted().toList()) {
            List<Row> ofStage =
                    rows.stream().filter(row -> row.stage() == stage).toList();
            var order = new ArrayList<>(sides);
            try {
                for (int start = 1; start <= starts; start++) {
                    long seconds = Duration.between(begin, Instant.now()).toSeconds();
                    System.err.printf("[%4d s] %s: start %d of %d%n", seconds, stage.title(), start, starts);
                    runStart(stage, ofStage, order, report);
                    Collections.rotate(order, -1);
                }
            } catch (IOException e) {
                complete = false;
                System.err.printf("  %s FAILED: %s%n", stage.title(), e.getMessage());
            }
        }
        return complete;
    }

    private void runStart(Stage stage, List<Row> rows, List<Side> order, ComparisonReport report)
            throws IOException, InterruptedException {
        var running = new LinkedHashMap<Side, Contender>();
        try {
            for (Side side : order) {
                try {
                    Contender contender = starter.start(stage, side);
                    running.put(side, contender);
                    contender.prepare();
                    awaitIdle(contender);
                } catch (IOException e) {
                    throw failure(side, running, e);
                }
            }
            for (Workload workload : rows.stream().map(Row::workload).distinct().toList()) {
                // The first turn warms up and does not count. In a Pod and at a fixed rate, there is one long turn.
                boolean once = stage.inPod() || (workload instanceof Workload.SingleWrites writes && writes.isPaced());
                takeTurns(workload, once ? 0 : 1, running);
                Map<Side, List<Turn>> measured = takeTurns(workload, once ? 1 : turns, running);
                for (Row row : rows) {
                    if (row.workload().equals(workload)) {
                        add(row, measured, report);
                    }
                }
            }
        } finally {
            for (Members members : ensembles(running)) {
                members.processes().forEach(MemberProcess::kill); // faster than a graceful shutdown
                members.close();
            }
        }
    }

    private static Map<Side, List<Turn>> takeTurns(Workload workload, int count, Map<Side, Contender> running)
            throws IOException, InterruptedException {
        if (workload instanceof Workload.SingleWrites writes) {
            return takePairedTurns(writes, count, running);
        }
        var measured = new HashMap<Side, List<Turn>>();
        List<Map.Entry<Side, Contender>> order = List.copyOf(running.entrySet());
        for (int turn = 0; turn < count; turn++) {
            for (Map.Entry<Side, Contender> entry : turn % 2 == 0 ? order : order.reversed()) {
                Side side = entry.getKey();
                var waiting = new HashMap<>(running);
                waiting.remove(side);
                try {
                    measured.computeIfAbsent(side, first -> new ArrayList<>())
                            .add(takeTurn(workload, entry.getValue(), ensembles(waiting)));
                } catch (IOException e) {
                    throw failure(side, running, e);
                }
            }
        }
        return measured;
    }

    /** No build waits here, so what one does in the background falls on all. */
    private static Map<Side, List<Turn>> takePairedTurns(
            Workload.SingleWrites workload, int count, Map<Side, Contender> running) throws IOException {
        var measured = new HashMap<Side, List<Turn>>();
        try {
            for (int turn = 0; turn < count; turn++) {
                PairedTurn.take(workload, running)
                        .forEach((side, sample) -> measured.computeIfAbsent(side, first -> new ArrayList<>())
                                .add(new Turn(sample, 0)));
            }
        } catch (IOException e) {
            String logs = ensembles(running).stream().map(Members::logTails).collect(Collectors.joining());
            throw new IOException(e + "\n" + logs, e);
        }
        return measured;
    }

    private static Turn takeTurn(Workload workload, Contender contender, List<Members> waiting)
            throws IOException, InterruptedException {
        long cpuBeforeNanos = waiting.stream().mapToLong(Members::cpuNanos).sum();
        long startNanos = System.nanoTime();
        Sample sample = contender.measure(workload);
        double cpuNanos = waiting.stream().mapToLong(Members::cpuNanos).sum() - (double) cpuBeforeNanos;
        double share = cpuNanos
                / Math.max(1, System.nanoTime() - startNanos)
                / Runtime.getRuntime().availableProcessors();
        awaitIdle(contender);
        return new Turn(sample, share);
    }

    private void add(Row row, Map<Side, List<Turn>> measured, ComparisonReport report) throws IOException {
        for (Map.Entry<Side, List<Turn>> entry : measured.entrySet()) {
            for (Turn turn : entry.getValue()) {
                double figure = row.figure().of(turn.sample());
                if (!(figure > 0)) {
                    throw new IOException("A turn of " + entry.getKey().title() + " was too short to measure '"
                            + row.name() + "'. Raise " + (row.stage().inPod() ? "--pod-seconds." : "--turn-ms."));
                }
                row.checkDelays(figure);
            }
        }
        report.add(row, measured);
        for (Side baseline : sides.subList(1, sides.size())) {
            double[] pairs = report.latestRatios(row, baseline);
            System.err.printf(
                    "  %-22s %s × %s (%s)%n",
                    row.name(),
                    Results.number(Ratio.geometricMean(pairs)),
                    baseline.title(),
                    Arrays.stream(pairs).mapToObj(Results::number).collect(Collectors.joining(" ")));
        }
    }

    private static void awaitIdle(Contender contender) throws InterruptedException {
        if (contender.members().isPresent()) {
            contender.members().get().awaitIdle();
        }
    }

    private static List<Members> ensembles(Map<Side, Contender> contenders) {
        return contenders.values().stream()
                .flatMap(contender -> contender.members().stream())
                .toList();
    }

    private static IOException failure(Side side, Map<Side, Contender> running, IOException cause) {
        Contender contender = running.get(side);
        String logs = contender == null
                ? ""
                : contender.members().map(Members::logTails).orElse("");
        return new IOException(side.title() + ": " + cause + "\n" + logs, cause);
    }
}
