package dev.quorate.bench;

import dev.quorate.bench.server.ProcessSettings;
import dev.quorate.bench.server.Product;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command line of {@code bin/benchmark}. */
@Command(name = "benchmark", mixinStandardHelpOptions = true, sortOptions = false, description = Benchmark.DESCRIPTION)
public final class Benchmark implements Callable<Integer> {
    static final String DESCRIPTION =
            "Runs the same workloads against Quorate and Apache ZooKeeper and prints a table.";

    private static final String TABLE_BEGIN = "<!-- results -->";
    private static final String TABLE_END = "<!-- end of results -->";

    @Option(names = "--rows", split = ",", paramLabel = "NAME", description = "rows to run; a bad name lists all")
    private @Nullable List<String> names;

    @Option(names = "--runs", paramLabel = "N", description = "runs to take the median of (default: 5)")
    private @Nullable Integer runs;

    @Option(names = "--seconds", paramLabel = "S", description = "seconds measured per workload (default: 5)")
    private @Nullable Integer seconds;

    @Option(names = "--warm-up", paramLabel = "S", description = "warm-up seconds per workload (default: 2)")
    private @Nullable Integer warmUpSeconds;

    @Option(names = "--znodes", paramLabel = "N", description = "znodes of the heap row (default: 1000000)")
    private @Nullable Integer znodes;

    @Option(names = "--quick", description = "a short run: 1 run, 2 s after 1 s of warm-up, 100,000 znodes")
    private boolean quick;

    @Option(names = "--only", paramLabel = "SIDE", description = "ours or zookeeper: one side, no ratios")
    private @Nullable String only;

    @Option(names = "--self-check", description = "ZooKeeper on both sides: ratios other than 1 are noise")
    private boolean selfCheck;

    @Option(names = "--heap", paramLabel = "SIZE", description = "heap of each member, both products (default: 1g)")
    private String heap = "1g";

    @Option(names = "--jvm-flag", paramLabel = "FLAG", description = "an extra JVM flag for both servers")
    private List<String> jvmFlags = List.of();

    @Option(names = "--jfr", paramLabel = "DIR", description = "save flight recordings here and print a profile")
    private @Nullable Path recordings;

    @Option(names = "--data", paramLabel = "DIR", description = "data directory (default: ${DEFAULT-VALUE})")
    private Path data = Path.of(System.getProperty("quorate.bench.target", "bench/target"), "benchmark-data");

    @Option(names = "--out", paramLabel = "FILE", description = "write the table between the file's markers")
    private @Nullable Path out;

    private Benchmark() {}

    /** Exits with 0 if all rows were measured, 1 if a row failed, and 2 for invalid arguments. */
    public static void main(String[] args) {
        System.exit(new CommandLine(new Benchmark()).execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (recordings != null) {
            Files.createDirectories(recordings);
        }
        List<Row> rows = rows();
        List<Side> sides = sides();
        var results = new Results(sides);
        BenchmarkSession.Plan plan = plan();
        var session = new BenchmarkSession(
                rows, sides, plan, new ProcessSettings(data, heap, jvmFlags, recordings, null), results);
        boolean complete = session.run();
        String table = results.table(rows) + "\n" + Machine.describe(plan, heap, jvmFlags, data);
        System.out.println("\n" + table);
        if (out != null) {
            replaceTable(out, table);
        }
        return complete ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
    }

    private BenchmarkSession.Plan plan() {
        return new BenchmarkSession.Plan(
                valueOrDefault(runs, 5, 1),
                valueOrDefault(warmUpSeconds, 2, 1),
                valueOrDefault(seconds, 5, 2),
                valueOrDefault(znodes, 1_000_000, 100_000));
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

    private List<Row> rows() {
        List<String> wanted = names;
        if (wanted == null) {
            return Row.all();
        }
        String known = Row.all().stream().map(Row::name).collect(Collectors.joining(", "));
        for (String name : wanted) {
            if (Row.all().stream().noneMatch(row -> row.name().equals(name))) {
                throw usage("There is no row '" + name + "'. Rows: " + known + ".");
            }
        }
        return Row.all().stream().filter(row -> wanted.contains(row.name())).toList();
    }

    private List<Side> sides() {
        if (selfCheck) {
            return List.of(new Side("ZooKeeper (1)", Product.ZOOKEEPER), new Side("ZooKeeper (2)", Product.ZOOKEEPER));
        }
        return switch (only) {
            case null -> List.of(Side.of(Product.QUORATE), Side.of(Product.ZOOKEEPER));
            case "ours" -> List.of(Side.of(Product.QUORATE));
            case "zookeeper" -> List.of(Side.of(Product.ZOOKEEPER));
            default -> throw usage("--only takes 'ours' or 'zookeeper', not '" + only + "'.");
        };
    }

    private CommandLine.ParameterException usage(String message) {
        return new CommandLine.ParameterException(new CommandLine(this), message);
    }

    private static void replaceTable(Path file, String table) throws IOException {
        String text = Files.readString(file);
        int begin = text.indexOf(TABLE_BEGIN);
        int end = text.indexOf(TABLE_END);
        if (begin < 0 || end < begin) {
            throw new IOException(file + " has no lines '" + TABLE_BEGIN + "' and '" + TABLE_END + "'.");
        }
        Files.writeString(
                file, text.substring(0, begin + TABLE_BEGIN.length()) + "\n" + table + "\n" + text.substring(end));
    }
}
