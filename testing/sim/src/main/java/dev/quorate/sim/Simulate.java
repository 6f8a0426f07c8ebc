package dev.quorate.sim;

import dev.quorate.admin.BuildInfo;
import dev.quorate.sim.fault.Fault;
import dev.quorate.sim.fault.Profile;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;

/** Entry point of {@code bin/simulate}. Runs seeds until one fails, then shrinks that one. */
@Command(
        name = "simulate",
        mixinStandardHelpOptions = true,
        description = "Runs complete ensembles in virtual time, injects faults and checks invariants.")
public final class Simulate implements Callable<Integer> {
    private static final int MAX_SHRINKING_RUNS = 100;
    private static final int DEFAULT_SECONDS = 300;

    private final PrintStream out;

    @Option(
            names = "--seeds",
            paramLabel = "A..B",
            required = true,
            converter = Range.Converter.class,
            description = "seeds from A to B, both included; one number for one seed")
    private Range seeds = new Range(0, 0);

    @Option(
            names = "--seconds",
            paramLabel = "VIRTUAL",
            description = "virtual seconds of each seed (default: " + DEFAULT_SECONDS + ", or those of the profile)")
    private @Nullable Integer seconds;

    @Option(names = "--minutes", paramLabel = "REAL", description = "start no further seed after this time")
    private double minutes = Double.POSITIVE_INFINITY;

    @Option(names = "--profile", paramLabel = "NAME", description = "use this profile's faults instead of the seed's")
    private @Nullable String profileName;

    @Option(
            names = "--threads",
            paramLabel = "N",
            defaultValue = "1",
            description = "number of seeds to run in parallel (default: ${DEFAULT-VALUE})")
    private int threads;

    @Option(names = "--without", paramLabel = "FAULT", split = ",", description = "faults to disable")
    private Set<String> without = new HashSet<>();

    @Option(names = "--voters", paramLabel = "N", description = "maximum number of voters")
    private int voters = Restriction.NONE.voters();

    @Option(names = "--observers", paramLabel = "N", description = "maximum number of observers")
    private int observers = Restriction.NONE.observers();

    @Option(names = "--clients", paramLabel = "N", description = "maximum number of clients")
    private int clients = Restriction.NONE.clients();

    @Option(names = "--trace", description = "print every event")
    private boolean trace;

    @Option(names = "--keep-going", description = "continue after a seed fails")
    private boolean keepGoing;

    @Option(names = "--no-shrink", description = "do not shrink a failing seed")
    private boolean noShrink;

    @Option(names = "--twice", description = "run each seed twice and compare the traces")
    private boolean twice;

    @Option(names = "--report", description = "print totals and fault counts")
    private boolean report;

    private Simulate(PrintStream out) {
        this.out = out;
    }

    /** An inclusive range of seeds. */
    record Range(long from, long to) {
        private static final Pattern TEXT = Pattern.compile("(-?\\d+)(?:\\.\\.(-?\\d+))?");

        /** Reads {@code A..B} and {@code A}. */
        static final class Converter implements ITypeConverter<Range> {
            @Override
            public Range convert(String text) {
                Matcher matcher = TEXT.matcher(text);
                if (!matcher.matches()) {
                    throw new CommandLine.TypeConversionException("'" + text + "' is not of the form A..B");
                }
                long from = Long.parseLong(matcher.group(1));
                return new Range(from, matcher.group(2) == null ? from : Long.parseLong(matcher.group(2)));
            }
        }
    }

    /** Exits with 0 when all seeds passed, 1 when one failed, 2 on wrong usage. */
    public static void main(String[] arguments) {
        System.exit(run(System.out, arguments));
    }

    /** Runs the command and returns its exit code. */
    public static int run(PrintStream out, String... arguments) {
        var parser = new CommandLine(new Simulate(out)).setOut(new PrintWriter(out, true, StandardCharsets.UTF_8));
        parser.getCommandSpec().version("simulate " + BuildInfo.load().text());
        return parser.setExecutionExceptionHandler((thrown, command, parsed) -> {
                    if (thrown instanceof IllegalArgumentException) {
                        command.getErr().println(thrown.getMessage());
                        return 2;
                    }
                    throw thrown;
                })
                .execute(arguments);
    }

    @Override
    public Integer call() throws InterruptedException {
        Restriction restriction = restriction();
        Profile profile = profileName == null ? Profile.NONE : Profile.named(profileName);
        int length = seconds == null ? profile.get(Profile.Option.SECONDS, DEFAULT_SECONDS) : seconds;
        if (trace) {
            return traced(new Schedule(seeds.from(), length, restriction, profile));
        }
        RunStatistics progress = new RunStatistics(out);
        AtomicLong next = new AtomicLong(seeds.from());
        AtomicBoolean stopped = new AtomicBoolean();
        List<Thread> running = new ArrayList<>();
        long startNs = System.nanoTime();
        for (int i = 0; i < Math.max(1, threads); i++) {
            running.add(Thread.ofPlatform().name("seeds-" + i).start(() -> {
                while (!stopped.get() && System.nanoTime() - startNs < minutes * TimeUnit.MINUTES.toNanos(1)) {
                    long seed = next.getAndIncrement();
                    boolean done = seed > seeds.to();
                    if (done || (!passes(progress, new Schedule(seed, length, restriction, profile)) && !keepGoing)) {
                        stopped.set(true);
                    }
                }
            }));
        }
        for (Thread each : running) {
            each.join();
        }
        long last = Math.min(next.get() - 1, seeds.to());
        out.println(report ? progress.report(seeds.from() + ".." + last) : progress.text());
        if (progress.failed() == 0) {
            return 0;
        }
        out.println(progress.failedSeedsText());
        return 1;
    }

    private Restriction restriction() {
        Set<Fault> off = new HashSet<>();
        for (String flag : without) {
            off.add(Fault.of(flag));
        }
        return new Restriction(off, voters, observers, clients);
    }

    private int traced(Schedule schedule) {
        Simulation.Result result = Simulation.run(schedule, out::println);
        Failure failure = result.failure();
        out.println(failure == null ? "seed " + schedule.seed() + " passed" : failure.text(schedule, result.options()));
        return failure == null ? 0 : 1;
    }

    /** A thread that died would leave its seeds out of a run that then looks successful. */
    private boolean passes(RunStatistics progress, Schedule schedule) {
        try {
            return runAndReport(progress, schedule);
        } catch (RuntimeException | Error thrown) {
            progress.failed(schedule.seed(), "stopped the simulator:");
            thrown.printStackTrace(out);
            return false;
        }
    }

    private boolean runAndReport(RunStatistics progress, Schedule schedule) {
        Simulation.Result result = progress.run(schedule);
        if (twice && result.traceHash() != Simulation.run(schedule, null).traceHash()) {
            progress.failed(schedule.seed(), "is not deterministic: two runs had different traces");
            return false;
        }
        Failure failure = result.failure();
        if (failure == null) {
            return true;
        }
        Simulation.Result smallest = noShrink ? result : ScheduleShrinker.shrink(result, MAX_SHRINKING_RUNS);
        Failure shrunk = smallest.failure();
        synchronized (out) {
            if (shrunk != null) {
                out.println(shrunk.text(smallest.schedule(), smallest.options()));
            }
            out.println("seed " + schedule.seed() + " before shrinking: " + failure.what());
            out.println("replay: " + schedule.commandLine() + " --trace");
        }
        return false;
    }
}
