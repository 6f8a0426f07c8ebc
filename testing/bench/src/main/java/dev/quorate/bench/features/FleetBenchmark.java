package dev.quorate.bench.features;

import dev.quorate.bench.Machine;
import dev.quorate.bench.Tables;
import dev.quorate.bench.server.Build;
import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.HttpEndpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command line of {@code bin/benchmark --fleet}. */
@Command(
        name = "benchmark",
        sortOptions = false,
        description = "Measures the operator's CPU time and memory with fleets of three-member Ensembles.")
public final class FleetBenchmark implements Callable<Integer> {
    private static final int MEMBERS = 3;
    private static final Duration SETTLE_LIMIT = Duration.ofHours(1);

    /** The period of the reconciliations, and of Prometheus' scrapes. */
    private static final Duration ROUND = Duration.ofSeconds(30);

    private static final Duration SCRAPE_PAUSE = Duration.ofSeconds(5);
    private static final int WARM_UP_ROUNDS = 2;

    @Option(names = "--fleet", required = true, split = ",", paramLabel = "N", description = "the numbers of Ensembles")
    private List<Integer> sizes = List.of();

    @Option(
            names = "--checkout",
            paramLabel = "DIR",
            description = "measure these built checkouts in turn; the first creates the fleet (default: this one)")
    private List<Path> checkouts = List.of(Build.SOURCES);

    @Option(names = "--rounds", paramLabel = "N", description = "idle periods of 30 s that are measured (default: 4)")
    private int rounds = 4;

    @Option(names = "--jvm-flag", paramLabel = "FLAG", description = "an extra JVM flag, such as -XX:MaxRAM=1g")
    private List<String> jvmFlags = List.of();

    @Option(names = "--no-build", description = "use the build as it is, without running Maven")
    @SuppressWarnings("unused") // bin/benchmark reads it
    private boolean noBuild;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this help")
    @SuppressWarnings("unused") // picocli reads it
    private boolean help;

    FleetBenchmark() {}

    public static void main(String[] args) {
        System.exit(new CommandLine(new FleetBenchmark()).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        if (rounds < 1 || sizes.stream().anyMatch(size -> size < 1)) {
            throw new CommandLine.ParameterException(new CommandLine(this), "Counts must be at least 1.");
        }
        Path folder = Build.temporaryDirectory(Build.TARGET.resolve("benchmark-data"), "fleet");
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
        System.out.print(Tables.heading(
                List.of("Ensembles", "build", "CPU s until settled", "idle millicores", "peak resident MiB")));
        for (int size : sizes) {
            try (var lab = new Lab(new Checkout(Build.SOURCES), folder.resolve("lab"), false);
                    var fleet = Fleet.start(lab, size, MEMBERS)) {
                for (Path checkout : checkouts) {
                    measure(lab, fleet, size, new Checkout(checkout.toAbsolutePath()));
                }
            }
        }
        System.out.println("\n" + Machine.describeHardware(folder));
        return CommandLine.ExitCode.OK;
    }

    private void measure(Lab lab, Fleet fleet, int size, Checkout build) throws Exception {
        String address = "127.0.0.1:" + FreePorts.next();
        var metrics = new HttpEndpoint("http://" + address, Commands.LIMIT);
        boolean creates = !fleet.hasSettled();
        try (var operator = new ChildProcess(fleet.operator(lab, build, address, jvmFlags), lab.newPath("operator"))) {
            Commands.await(operator, Fleet.SETTLED, SETTLE_LIMIT, fleet::hasSettled);
            Duration toSettle = cpuTime(operator);
            Commands.await(operator, "the reports of all members", SETTLE_LIMIT, () -> {
                Thread.sleep(SCRAPE_PAUSE);
                try {
                    return readyMembers(metrics) == size * MEMBERS;
                } catch (IOException notListeningYet) {
                    return false;
                }
            });
            idle(WARM_UP_ROUNDS, metrics, size);
            Duration before = cpuTime(operator);
            long startNanos = System.nanoTime();
            idle(rounds, metrics, size);
            long millicores = 1000 * cpuTime(operator).minus(before).toNanos() / (System.nanoTime() - startNanos);
            System.out.print(Tables.line(List.of(
                    Integer.toString(size),
                    build.root().toString(),
                    creates ? Long.toString(toSettle.toSeconds()) : "",
                    Long.toString(millicores),
                    Long.toString(peakResidentMiB(operator)))));
        }
    }

    /** An operator that has stopped working would look cheap, so the last scrape must show every member as ready. */
    private static void idle(int rounds, HttpEndpoint metrics, int size) throws Exception {
        double ready = 0;
        for (int round = 0; round < rounds; round++) {
            Thread.sleep(ROUND);
            ready = readyMembers(metrics);
        }
        Feature.check(ready == size * MEMBERS, "only " + ready + " members are ready");
    }

    private static double readyMembers(HttpEndpoint metrics) throws IOException, InterruptedException {
        return metrics.send("GET", "/metrics", "")
                .body()
                .lines()
                .filter(line -> line.startsWith("quorate_ensemble_ready_members{"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    private static Duration cpuTime(ChildProcess operator) {
        operator.checkAlive("The operator");
        return operator.handle().info().totalCpuDuration().orElseThrow();
    }

    private static long peakResidentMiB(ChildProcess operator) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + operator.handle().pid() + "/status")).stream()
                .filter(line -> line.startsWith("VmHWM:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) >> 10)
                .sum();
    }
}
