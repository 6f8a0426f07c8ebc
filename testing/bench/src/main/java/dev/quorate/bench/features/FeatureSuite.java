package dev.quorate.bench.features;

import dev.quorate.bench.Machine;
import dev.quorate.bench.features.Feature.Group;
import dev.quorate.bench.server.Build;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command line of {@code bin/benchmark --features}. */
@Command(
        name = "benchmark --features",
        sortOptions = false,
        description = "Times each feature at a small and a large size, beside a baseline.")
public final class FeatureSuite implements Callable<Integer> {
    @Option(
            names = "--rows",
            split = ",",
            paramLabel = "NAME",
            description = "rows to run, where * is any text; a bad name lists all")
    private List<String> patterns = List.of("*");

    @Option(names = "--checkout", paramLabel = "DIR", description = "measure this built checkout (default: this one)")
    private Path checkout = Build.SOURCES;

    @Option(names = "--only", paramLabel = "ours", description = "leave out the baselines")
    private @Nullable String only;

    @Option(names = "--runs", paramLabel = "N", description = "runs to take the median of (default: 1)")
    private int runs = 1;

    @Option(names = "--quick", description = "only check that the rows work: small sizes, and no warm-up")
    private boolean quick;

    @Option(names = "--csv", paramLabel = "FILE", description = "gets each result at once (default: ${DEFAULT-VALUE})")
    private Path csv = Build.TARGET.resolve("features.csv");

    @Option(names = "--data", paramLabel = "DIR", description = "data directory (default: ${DEFAULT-VALUE})")
    private Path data = Build.TARGET.resolve("benchmark-data");

    @Option(names = "--no-build", description = "use the build as it is, without running Maven")
    @SuppressWarnings("unused") // bin/benchmark reads it
    private boolean noBuild;

    @Option(names = "--features", hidden = true)
    @SuppressWarnings("unused") // bin/benchmark reads it
    private boolean features;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this help")
    @SuppressWarnings("unused") // picocli reads it
    private boolean help;

    private boolean complete = true;

    FeatureSuite() {}

    /** Exits with 0 if all rows were measured, 1 if a row failed, and 2 for invalid arguments. */
    public static void main(String[] args) {
        System.exit(new CommandLine(new FeatureSuite()).execute(args));
    }

    static List<Group> all() {
        return Stream.of(RequestRows.groups(), SubtreeRows.groups(), DataRows.groups(), FleetRows.groups())
                .flatMap(List::stream)
                .toList();
    }

    @Override
    public Integer call() throws IOException {
        List<Group> groups = select(all());
        if (only != null && !only.equals("ours")) {
            throw usage("With --features, --only takes 'ours', not '" + only + "'.");
        }
        if (runs < 1) {
            throw usage("--runs must be at least 1, not " + runs + ".");
        }
        var measured = new Checkout(checkout.toAbsolutePath().normalize());
        FeatureReport report;
        Path folder;
        try {
            for (String module : List.of("ensemble", "cli", "operator")) {
                measured.classPath(module);
            }
            report = new FeatureReport(csv, System.err);
            folder = Build.temporaryDirectory(data, "features");
        } catch (IOException e) {
            throw usage("Cannot start: " + e);
        }
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
        long startNanos = System.nanoTime();
        try (var lab = new Lab(measured, folder.resolve("lab"), quick)) {
            run(groups, lab, report);
        }
        System.out.printf(
                "%n%s%n%s%d run(s) of each row, in %d s.%n",
                report.table(),
                Machine.describeHardware(data),
                runs,
                Duration.ofNanos(System.nanoTime() - startNanos).toSeconds());
        return complete ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
    }

    List<Group> select(List<Group> groups) {
        List<String> names = groups.stream()
                .flatMap(group -> group.rows().stream())
                .map(Feature::name)
                .toList();
        var wanted = new HashSet<String>();
        for (String pattern : patterns) {
            String regex = Pattern.quote(pattern).replace("*", "\\E.*\\Q");
            List<String> matches =
                    names.stream().filter(name -> name.matches(regex)).toList();
            if (matches.isEmpty()) {
                throw usage("There is no row '" + pattern + "'. Rows: " + String.join(", ", names) + ".");
            }
            wanted.addAll(matches);
        }
        return groups.stream()
                .map(group -> new Group(
                        group.scope(),
                        group.restarts(),
                        group.rows().stream()
                                .filter(row -> wanted.contains(row.name()))
                                .toList()))
                .toList();
    }

    /** Returns false if a row failed. */
    boolean run(List<Group> groups, Lab lab, FeatureReport report) throws IOException {
        for (Group group : groups) {
            for (boolean large : quick ? List.of(false) : List.of(false, true)) {
                for (Feature row : group.rows()) {
                    lab.enter(group.scope() + (group.restarts() && large ? ", large" : ""));
                    int size = row.sizes().of(large);
                    Cost ours = attempt(row.name(), row.job(), lab, size);
                    Cost baseline = only == null
                            ? attempt(
                                    "The baseline of " + row.name(),
                                    row.baseline().job(),
                                    lab,
                                    size)
                            : Cost.UNKNOWN;
                    report.add(row, large, ours, baseline);
                }
            }
        }
        return complete;
    }

    /** After a failure the servers are in an unknown state, so the next job gets new ones. */
    private @Nullable Cost attempt(String name, Feature.Job job, Lab lab, int size) throws IOException {
        try {
            var costs = new ArrayList<Cost>();
            for (int run = 0; run < runs; run++) {
                costs.add(job.run(lab, size));
            }
            return Cost.median(costs);
        } catch (Exception e) {
            complete = false;
            System.err.printf("%s FAILED at the size %d: %s%n", name, size, e);
            lab.close();
            return null;
        }
    }

    private CommandLine.ParameterException usage(String message) {
        return new CommandLine.ParameterException(new CommandLine(this), message);
    }
}
