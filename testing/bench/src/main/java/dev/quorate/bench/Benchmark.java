package dev.quorate.bench;

import static java.util.Objects.requireNonNull;

import dev.quorate.bench.server.AllocationAgent;
import dev.quorate.bench.server.Build;
import dev.quorate.bench.server.Cgroups;
import dev.quorate.bench.server.Pod;
import dev.quorate.bench.server.ProcessSettings;
import dev.quorate.bench.server.Side;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command line of {@code bin/benchmark}. */
@Command(name = "benchmark", sortOptions = false, description = Benchmark.DESCRIPTION)
public final class Benchmark implements Callable<Integer> {
    static final String DESCRIPTION =
            "Runs the same workloads against Quorate, Apache ZooKeeper and etcd, and prints a table."
                    + " With --compare, it checks whether a build of Quorate is slower than others."
                    + " With --features, it times each feature instead: see --features --help.";

    private static final int CONFIRMED_LOSS = 3;
    private static final int MAX_ZNODES = 100_000_000;
    private static final int MIN_POD_MIB = 192;
    private static final double MIN_POD_CPUS = 0.1;

    /** What fits into five minutes on two cores. */
    private static final Set<String> QUICK_ROWS = Set.of(
            "one-write",
            "slow-one-write",
            "connections",
            "watchers",
            "lock",
            "writes",
            "writes-1k",
            "reads",
            "mixed",
            "creates",
            "snapshot-tail",
            "leader-kill",
            "restart",
            "heap");

    @Option(names = "--rows", split = ",", paramLabel = "NAME", description = "rows to run; a bad name lists all")
    private @Nullable List<String> names;

    @Option(names = "--large", description = "add the rows with ten times the znodes (needs 20 GiB)")
    private boolean large;

    @Option(names = "--runs", paramLabel = "N", description = "runs to take the median of (default: 3)")
    private @Nullable Integer runs;

    @Option(names = "--seconds", paramLabel = "S", description = "seconds measured per workload (default: 3)")
    private @Nullable Integer seconds;

    @Option(
            names = "--warm-up",
            paramLabel = "S",
            description = "warm-up per workload, times 6 per ensemble or 3 with --compare (default: 2)")
    private @Nullable Integer warmUpSeconds;

    @Option(names = "--znodes", paramLabel = "N", description = "znodes of the big tree (default: 1000000)")
    private @Nullable Integer znodes;

    @Option(names = "--pod-memory", paramLabel = "MIB", description = "memory limit of a Pod in MiB (default: 1024)")
    private int podMiB = 1024;

    @Option(names = "--pod-cpus", paramLabel = "N", description = "CPU limit of a Pod (default: 0.5)")
    private double podCpus = 0.5;

    @Option(
            names = "--pod-seconds",
            paramLabel = "S",
            description = "seconds measured in a new Pod, times 6 at a fixed rate or idle (default: 10)")
    private @Nullable Integer podSeconds;

    @Option(names = "--quick", description = "a short run of the main rows: 1 s after 1 s of warm-up, 100,000 znodes")
    private boolean quick;

    @Mixin
    private SideOptions sideOptions = new SideOptions();

    @Mixin
    private ComparisonOptions comparison = new ComparisonOptions();

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "--heap", paramLabel = "SIZE", description = "member heap, except with the big tree (default: 1g)")
    private String heap = "1g";

    @Option(names = "--jvm-flag", paramLabel = "FLAG", description = "an extra JVM flag for all Java members")
    private List<String> jvmFlags = List.of();

    @Option(names = "--jfr", paramLabel = "DIR", description = "save flight recordings here and print a profile")
    private @Nullable Path recordings;

    @Option(names = "--data", paramLabel = "DIR", description = "data directory (default: ${DEFAULT-VALUE})")
    private Path data = Build.TARGET.resolve("benchmark-data");

    @Option(
            names = "--out",
            paramLabel = "FILE",
            description = "write the table between the file's markers, and an SVG and a CSV file beside it")
    private @Nullable Path out;

    @Option(names = "--no-build", description = "use the compiled classes as they are, without running Maven")
    @SuppressWarnings("unused") // bin/benchmark reads it
    private boolean noBuild;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this help")
    @SuppressWarnings("unused") // picocli reads it
    private boolean help;

    Benchmark() {}

    /** Exits with 0 if all rows were measured, 1 if a row failed, 2 for invalid arguments, and 3 for a confirmed loss. */
    public static void main(String[] args) {
        System.exit(new CommandLine(new Benchmark()).execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<Row> rows = rows(SideOptions.onPath("cc").isPresent());
        Duration warmUp = Duration.ofSeconds(valueOrDefault(warmUpSeconds, 2, 1));
        Plan plan = new Plan(
                valueOrDefault(runs, 3, 1),
                warmUp.multipliedBy(comparison.isSelected() ? 3 : 6),
                warmUp,
                comparison.isSelected() ? comparison.turn() : Duration.ofSeconds(valueOrDefault(seconds, 3, 1)),
                quick ? 1 : 3,
                Duration.ofSeconds(valueOrDefault(podSeconds, 10, 1)));
        comparison.check(rows, requireNonNull(spec).commandLine().getParseResult()::hasMatchedOption, this::usage);
        if (!heap.matches("[1-9][0-9]*[mMgG]")) {
            throw usage("--heap takes a size such as 512m or 2g, not '" + heap + "'.");
        }
        if (podMiB < MIN_POD_MIB || !(podCpus >= MIN_POD_CPUS)) {
            throw usage("A Pod needs at least --pod-memory " + MIN_POD_MIB + " and --pod-cpus " + MIN_POD_CPUS + ".");
        }
        checkMemory(rows, Machine.memoryBytes());
        ResultsPage page = out == null ? null : new ResultsPage(out);
        if (page != null && !page.hasMarkers()) {
            throw usage(out + " needs the lines '" + ResultsPage.BEGIN + "' and '" + ResultsPage.END + "'.");
        }
        if (recordings != null) {
            createDirectory("--jfr", recordings);
        }
        createDirectory("--data", data);
        sideOptions.check(this::usage);
        Pod pod = null;
        if (rows.stream().anyMatch(row -> row.stage().inPod())) {
            try {
                pod = new Pod(Cgroups.ofThisProcess(), (long) podMiB << 20, podCpus);
            } catch (IOException refused) {
                rows = withoutPods(rows, refused);
            }
        }
        if (comparison.isSelected()) {
            return compare(rows, plan, pod);
        }
        List<Side> sides = sideOptions.sides(rows, this::usage);
        var results = new Results(rows, sides);
        var settings = new ProcessSettings(data, heap, jvmFlags, recordings, null, null, null, null, null);
        var contenders = new Contenders(settings, plan, treeSize(), pod, null);
        boolean complete = new BenchmarkSession(contenders, plan.runs(), recordings, results).run();
        var tables = new Tables(results);
        String schedule = "%d interleaved run(s), windows of %d s"
                .formatted(plan.runs(), plan.window().toSeconds());
        String conditions = Machine.describe(schedule, plan, heap, jvmFlags, data)
                + Machine.describePod(pod, plan)
                + Machine.describeEtcd(sides);
        System.out.println("\n" + tables.details() + "\n" + tables.summary() + "\n" + conditions);
        if (page != null) {
            page.write(results, conditions);
        }
        return complete ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
    }

    private int compare(List<Row> rows, Plan plan, @Nullable Pod pod) throws IOException, InterruptedException {
        List<Side> sides = comparison.sides(rows, this::usage);
        var settings = ProcessSettings.of(data, heap, jvmFlags);
        var contenders = new Contenders(settings, plan, treeSize(), pod, AllocationAgent.pack());
        var report = new ComparisonReport(rows, sides);
        boolean complete =
                new Comparison(contenders::start, sides, comparison.starts(), comparison.turns()).run(rows, report);
        String schedule = "%d starts with %d turn(s) of %d ms"
                .formatted(
                        comparison.starts(), comparison.turns(), plan.window().toMillis());
        System.out.println("\n" + report.text() + "\n" + Machine.describe(schedule, plan, heap, jvmFlags, data)
                + Machine.describePod(pod, plan));
        if (!complete) {
            return CommandLine.ExitCode.SOFTWARE;
        }
        return report.losses().isEmpty() ? CommandLine.ExitCode.OK : CONFIRMED_LOSS;
    }

    /** Refuses a tree whose heaps exceed the memory, because the kernel would otherwise kill processes much later. */
    void checkMemory(List<Row> rows, long memoryBytes) {
        for (Row row : rows) {
            int count = row.stage() == Stage.LARGE_TREE ? treeSize() * Row.LARGE_TREE_FACTOR : treeSize();
            long neededBytes = TreeContender.ensembleHeapBytes(count);
            if ((row.stage() == Stage.TREE || row.stage() == Stage.LARGE_TREE) && neededBytes > memoryBytes) {
                throw usage("The row '" + row.name() + "' needs " + (neededBytes >> 20) + " MiB for its heaps, but this"
                        + " machine has " + (memoryBytes >> 20) + " MiB. Lower --znodes.");
            }
        }
    }

    private void createDirectory(String option, Path directory) {
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw usage(option + " needs a directory, but " + directory + " is none and cannot be created.");
        }
    }

    private int treeSize() {
        int size = valueOrDefault(znodes, 1_000_000, 100_000);
        if (size > MAX_ZNODES) {
            throw usage("--znodes must be at most " + MAX_ZNODES + ", not " + size + ".");
        }
        return size;
    }

    private int valueOrDefault(@Nullable Integer value, int defaultValue, int whenQuick) {
        if (value == null) {
            return quick ? whenQuick : defaultValue;
        }
        if (value < 1) {
            throw usage("Counts and seconds must be at least 1, not " + value + ".");
        }
        return value;
    }

    /** Returns the selected rows. Those with slow fsync need a C compiler. */
    List<Row> rows(boolean hasCompiler) {
        List<Row> all = Row.all(treeSize());
        List<String> known = all.stream().map(Row::name).toList();
        List<String> wanted = names == null ? List.of() : names;
        for (String name : wanted) {
            if (!known.contains(name)) {
                throw usage("There is no row '" + name + "'. Rows: " + String.join(", ", known) + ".");
            }
        }
        List<Row> rows = all.stream()
                .filter(row ->
                        wanted.contains(row.name()) || (row.stage() == Stage.LARGE_TREE ? large : isDefault(row)))
                .toList();
        if (hasCompiler || rows.stream().noneMatch(row -> row.stage().hasSlowFsync())) {
            return rows;
        }
        if (names != null) {
            throw usage("The rows with slow fsync need a C compiler, but cc is not on the PATH.");
        }
        System.err.println("Skipping the rows with slow fsync, because the C compiler cc is not on the PATH.");
        return rows.stream().filter(row -> !row.stage().hasSlowFsync()).toList();
    }

    /** Leaves out the rows that need control groups, unless they were asked for by name. */
    List<Row> withoutPods(List<Row> rows, IOException cause) {
        String why = "this user cannot create control groups (" + cause + "). With systemd, put"
                + " 'systemd-run --user --scope -p Delegate=yes' before the command. With cgroup v1, run it as root.";
        if (names != null) {
            throw usage("The rows in Pods cannot run, because " + why);
        }
        System.err.println("Skipping the rows in Pods, because " + why);
        return rows.stream().filter(row -> !row.stage().inPod()).toList();
    }

    private boolean isDefault(Row row) {
        if (comparison.isSelected()) {
            return names == null && ComparisonOptions.DEFAULT_ROWS.contains(row.name());
        }
        return names == null
                && row.stage() != Stage.AGING
                && row.stage() != Stage.OLD_PODS
                && (!quick || QUICK_ROWS.contains(row.name()));
    }

    private CommandLine.ParameterException usage(String message) {
        return new CommandLine.ParameterException(new CommandLine(this), message);
    }
}
