package dev.quorate.e2e.conformance;

import dev.quorate.e2e.conformance.ClassRun.Verdict;
import dev.quorate.e2e.process.ServerKind;
import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.Folders;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code bin/conformance}. */
@Command(
        name = "conformance",
        description = "Runs the published tests of ZooKeeper's Java client, Curator and kazoo against Quorate and"
                + " ZooKeeper, and prints the results side by side.",
        sortOptions = false,
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {"0:All results are as expected", "1:A result is unexpected or missing", "2:Wrong arguments"})
public final class Conformance implements Callable<Integer> {
    private static final Duration CLASS_LIMIT = Duration.ofMinutes(30);

    @Parameters(paramLabel = "NAME", description = "A suite, a part or a class. Default: everything.")
    private List<String> names = List.of();

    @Option(names = "--server", paramLabel = "SERVER", description = "quorate or zookeeper. Default: both.")
    private List<ServerKind> servers = List.of(ServerKind.values());

    @Option(names = "--jobs", paramLabel = "N", description = "Classes that run at once. Default: ${DEFAULT-VALUE}.")
    private int jobs = 3;

    @Option(
            names = "--results",
            paramLabel = "FOLDER",
            description = "Keeps the results and logs. Default: e2e/target/conformance/results.")
    private @Nullable Path results;

    @Option(names = "--report", description = "Runs nothing, and prints the results of earlier runs.")
    private boolean reportOnly;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Prints this help.")
    boolean help;

    @Spec
    private @Nullable CommandSpec spec;

    private final Checkout checkout;

    private Conformance(Checkout checkout) {
        this.checkout = checkout;
    }

    /** The system property {@code conformance.root} names the checkout. */
    public static void main(String[] args) {
        // pytest would outlive this process.
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
        System.exit(
                commandLine(Path.of(System.getProperty("conformance.root", ""))).execute(args));
    }

    static CommandLine commandLine(Path root) {
        return new CommandLine(new Conformance(new Checkout(root)))
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionExceptionHandler((failure, command, parsed) -> {
                    command.getErr().println("conformance: " + failure);
                    return 1;
                });
    }

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException {
        var command = Objects.requireNonNull(spec).commandLine();
        if (jobs < 1) {
            throw new ParameterException(command, "--jobs must be at least 1");
        }
        var classes = select(command);
        var folders = new ResultFolders(results == null ? checkout.workFolder("results") : results.toAbsolutePath());
        if (!reportOnly) {
            runAll(classes, folders, command.getErr());
        }
        var summary = new Summary(classes, folders);
        summary.print(command.getOut());
        command.getOut().flush();
        return servers.stream().allMatch(summary::isAsExpected) ? 0 : 1;
    }

    private List<TestClass> select(CommandLine command) throws IOException {
        var all = Suite.readAll(checkout.sources()).stream()
                .flatMap(suite -> suite.classes().stream())
                .toList();
        for (var name : names) {
            if (all.stream().noneMatch(testClass -> testClass.isSelectedBy(name))) {
                var parts = all.stream().map(TestClass::part).distinct().collect(Collectors.joining(", "));
                throw new ParameterException(
                        command,
                        "'%s' is no suite, part or class. The parts are: %s, %s"
                                .formatted(name, TestClass.SHORT_PART, parts));
            }
        }
        return all.stream()
                .filter(testClass -> names.isEmpty() || names.stream().anyMatch(testClass::isSelectedBy))
                .toList();
    }

    private void runAll(List<TestClass> classes, ResultFolders folders, PrintWriter progress)
            throws IOException, InterruptedException, ExecutionException {
        var runners = install(classes, progress);
        var tasks = new ArrayList<Callable<ClassRun>>();
        for (var server : servers.stream().distinct().toList()) {
            var arguments = ServerArguments.write(checkout, server);
            for (var testClass : classes) {
                var runner =
                        Objects.requireNonNull(runners.get(testClass.suite().runner()));
                tasks.add(() -> run(testClass, runner, server, arguments, folders, progress));
            }
        }
        try (var pool = Executors.newFixedThreadPool(jobs)) {
            for (var task : pool.invokeAll(tasks)) {
                task.get();
            }
        }
    }

    private Map<Suite.Runner, TestRunner> install(List<TestClass> classes, PrintWriter progress) throws IOException {
        progress.println("Preparing the suites. The first run downloads them.");
        var runners = new EnumMap<Suite.Runner, TestRunner>(Suite.Runner.class);
        for (var suite : classes.stream().map(TestClass::suite).distinct().toList()) {
            var runner = runners.get(suite.runner());
            if (runner == null) {
                runner = switch (suite.runner()) {
                    case JUNIT -> new JUnitRunner(checkout, progress);
                    case PYTEST -> new PytestRunner(checkout);
                };
                runners.put(suite.runner(), runner);
            }
            var published = runner.publishedClasses(suite);
            suite.checkAccountsFor(published);
            progress.printf(
                    "The suite %s has %d of the %d published classes.%n",
                    suite.name(), suite.classes().size(), published.size());
        }
        return runners;
    }

    private static ClassRun run(
            TestClass testClass,
            TestRunner runner,
            ServerKind server,
            Path arguments,
            ResultFolders folders,
            PrintWriter progress)
            throws IOException {
        long start = System.nanoTime();
        var folder = folders.begin(testClass, server);
        var temporary = Files.createDirectory(folder.resolve("tmp"));
        var command = runner.command(testClass, arguments, temporary).directory(folder.toFile());
        // The report has the outcome. A process that crashes or hangs writes none.
        new ChildProcess(command, folder.resolve("tests.log")).awaitExit(CLASS_LIMIT);
        folders.finish(testClass, server);
        var run = folders.read(testClass, server).orElseThrow();
        if (run.surprises().isEmpty()) {
            try {
                Folders.delete(temporary);
            } catch (IOException | UncheckedIOException stillWriting) {
                // A server that a test left running exits only now. Its data goes with the next run.
            }
        }
        progress.printf(
                "%-9s %-44s %3d tests %4d s  %s%n",
                Summary.title(server),
                testClass.simpleName(),
                run.results().size(),
                Duration.ofNanos(System.nanoTime() - start).toSeconds(),
                run.surprises().isEmpty() ? "ok" : run.count(Verdict.UNEXPECTED) + " unexpected");
        return run;
    }
}
