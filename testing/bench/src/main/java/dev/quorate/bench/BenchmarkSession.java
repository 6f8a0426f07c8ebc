package dev.quorate.bench;

import dev.quorate.bench.server.MemberProcess;
import dev.quorate.bench.server.Members;
import dev.quorate.bench.server.Product;
import dev.quorate.bench.server.Profile;
import dev.quorate.bench.server.Side;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Runs the selected rows of the benchmark against each {@link Side}, stage by stage, and collects the samples.
 *
 * <p>During a {@link Stage}, all sides have an ensemble at the same time and take turns workload by workload, so
 * background noise affects all equally. An ensemble that waits has no clients. Only with the large tree do the sides
 * run one after the other.
 */
final class BenchmarkSession {
    /** A step whose failure does not stop the other rows. */
    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    private final Contenders contenders;
    private final int runs;
    private final @Nullable Path recordings;
    private final Results results;
    private final Instant start = Instant.now();
    private boolean complete = true;

    BenchmarkSession(Contenders contenders, int runs, @Nullable Path recordings, Results results) {
        this.contenders = contenders;
        this.runs = runs;
        this.recordings = recordings;
        this.results = results;
    }

    /** Measures all rows. Returns false if a row failed, which is reported on standard error. */
    boolean run() throws InterruptedException {
        for (Stage stage : Stage.values()) {
            List<Row> rows =
                    results.rows().stream().filter(row -> row.stage() == stage).toList();
            List<Side> sides = results.sides().stream()
                    .filter(side -> rows.stream().anyMatch(row -> row.appliesTo(side)))
                    .toList();
            if (stage == Stage.LARGE_TREE) {
                for (Side side : sides) {
                    runStage(stage, rows, List.of(side));
                }
            } else if (!sides.isEmpty()) {
                runStage(stage, rows, sides);
            }
        }
        return complete;
    }

    private void runStage(Stage stage, List<Row> rows, List<Side> sides) throws InterruptedException {
        var running = new LinkedHashMap<Side, Contender>();
        try {
            for (Side side : sides) {
                progress(stage.title() + ": preparing " + side.title());
                attempt("preparation", side, running, () -> {
                    Contender contender = start(contenders::start, stage, side);
                    running.put(side, contender);
                    contender.prepare();
                });
            }
            Instant prepared = Instant.now();
            var order = new ArrayList<>(sides);
            int stageRuns = stage.runsOnce() ? 1 : runs;
            for (int run = 1; run <= stageRuns; run++) {
                progress(stage.title() + ": run " + run + " of " + stageRuns);
                runOnce(rows, order, running);
                Collections.rotate(order, -1);
            }
            for (Side side : sides) {
                attempt("profile", side, running, () -> printProfiles(stage, side, running.get(side), prepared));
            }
        } finally {
            running.values().forEach(contender -> contender.members().ifPresent(Members::close));
        }
    }

    /** A new ZooKeeper member sometimes never serves, which would cost the stage a column. Quorate gets one try. */
    static Contender start(Comparison.Starter starter, Stage stage, Side side)
            throws IOException, InterruptedException {
        try {
            return starter.start(stage, side);
        } catch (IOException e) {
            if (side.product() == Product.QUORATE) {
                throw e;
            }
            System.err.printf("  %s did not start, and gets a second try: %s%n", side.title(), e);
            return starter.start(stage, side);
        }
    }

    private void runOnce(List<Row> rows, List<Side> order, Map<Side, Contender> running) throws InterruptedException {
        for (Workload workload : rows.stream().map(Row::workload).distinct().toList()) {
            List<Row> sharing =
                    rows.stream().filter(row -> row.workload().equals(workload)).toList();
            if (workload instanceof Workload.SingleWrites writes) {
                runPaired(writes, sharing, order, running);
                continue;
            }
            for (Side side : order) {
                Contender contender = running.get(side);
                if (contender != null && workload.appliesTo(side.product())) {
                    attempt(sharing.getFirst().name(), side, running, () -> {
                        Sample sample = contender.measure(workload);
                        for (Row row : sharing) {
                            add(row, side, sample);
                        }
                    });
                }
            }
        }
    }

    /** A failure costs every side this run of the rows. Only a side whose members broke leaves the stage. */
    private void runPaired(
            Workload.SingleWrites workload, List<Row> sharing, List<Side> order, Map<Side, Contender> running)
            throws InterruptedException {
        var present = new LinkedHashMap<Side, Contender>();
        order.stream().filter(running::containsKey).forEach(side -> present.put(side, running.get(side)));
        if (present.isEmpty()) {
            return;
        }
        String name = sharing.getFirst().name();
        try {
            for (var sample : PairedTurn.take(workload, present).entrySet()) {
                attempt(name, sample.getKey(), running, () -> {
                    for (Row row : sharing) {
                        add(row, sample.getKey(), sample.getValue());
                    }
                });
            }
        } catch (IOException e) {
            for (Side side : present.keySet()) {
                attempt(name, side, running, () -> {
                    throw e;
                });
            }
        }
    }

    private void add(Row row, Side side, Sample sample) throws IOException {
        double figure = row.figure().of(sample);
        row.checkDelays(figure);
        results.add(row, side, sample);
        System.err.printf(
                "  %-17s %-14s %10s %s%n",
                row.name(), side.title(), Results.number(figure), row.figure().unit());
    }

    /** Runs a step and waits for the side's members to become idle. A side whose members broke leaves the stage. */
    private void attempt(String what, Side side, Map<Side, Contender> running, Step step) throws InterruptedException {
        boolean failed = false;
        try {
            step.run();
        } catch (IOException e) {
            failed = true;
            complete = false;
            System.err.printf("  %s FAILED on %s: %s%n", what, side.title(), e);
        }
        Contender contender = running.get(side);
        Members members = contender == null ? null : contender.members().orElse(null);
        if (members == null) {
            return;
        }
        if (failed) {
            System.err.println(members.logTails());
        }
        if (failed && (what.equals("preparation") || !members.areServing())) {
            running.remove(side);
            members.close();
        } else {
            members.awaitIdle();
        }
    }

    /** Writes the members' flight recordings, if enabled, and prints a summary of each. */
    private void printProfiles(Stage stage, Side side, @Nullable Contender contender, Instant since)
            throws IOException, InterruptedException {
        if (recordings == null
                || contender == null
                || side.product() == Product.ETCD
                || stage == Stage.QUIET
                || stage == Stage.OLD_PODS
                || stage == Stage.LEADER_CHANGES
                || stage == Stage.FULL_RESTART
                || stage == Stage.RUNTIME_RESTART) {
            return;
        }
        for (MemberProcess member : contender.members().map(Members::processes).orElse(List.of())) {
            String prefix = side.title().replaceAll("\\W", "") + (stage == Stage.PLAIN ? "" : "-" + stage.title());
            Path file = recordings.resolve(prefix + "-" + member.id() + ".jfr");
            Profile.dump(member.pid(), file);
            String title = side.title() + " member " + member.id() + ", "
                    + member.role().orElse("not serving");
            Profile.print(title, file, since, System.out);
        }
    }

    private void progress(String text) {
        System.err.printf("[%4d s] %s%n", Duration.between(start, Instant.now()).toSeconds(), text);
    }
}
