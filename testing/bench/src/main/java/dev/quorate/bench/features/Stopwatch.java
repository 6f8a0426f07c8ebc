package dev.quorate.bench.features;

import dev.quorate.bench.Results;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Measures the elapsed time of an action, and the CPU time of the processes that work on it. */
final class Stopwatch {
    private static final Duration WARM_UP = Duration.ofSeconds(1);
    private static final Duration MAX_WARM_UP = Duration.ofSeconds(3);
    private static final int WARM_UP_REPEATS = 30;
    private static final Duration WINDOW = Duration.ofMillis(600);
    private static final int MIN_REPEATS = 7;

    /** Linux reports times to programs in hundredths of a second. */
    private static final double MS_PER_TICK = 10;

    /** The index of {@code cutime} after the name in {@code /proc/self/stat}. {@code cstime} follows it. */
    private static final int CHILDREN_TICKS_AT = 13;

    interface Action {
        void run() throws Exception;
    }

    /** @param before runs before each repeat, and is not measured */
    record Repeatable(@Nullable Action before, Action timed) {
        Repeatable(Action timed) {
            this(null, timed);
        }
    }

    private Stopwatch() {}

    /** Counts the CPU time of these processes, and of every child process that exits meanwhile. */
    static Cost once(List<ProcessHandle> processes, Action action) throws Exception {
        double cpuMs = cpuMs(processes);
        double ms = elapsedMs(action);
        return new Cost(ms, cpuMs(processes) - cpuMs);
    }

    /** Warms up, and then returns the median time and the mean CPU time. That leaves out the JIT compilers. */
    static Cost repeatedly(Lab lab, Server server, List<ProcessHandle> processes, Repeatable work) throws Exception {
        Action before = work.before();
        long startNanos = System.nanoTime();
        int repeats = 0;
        do {
            if (before != null) {
                before.run();
            }
            work.timed().run();
        } while (!lab.isQuick() && isWithin(startNanos, ++repeats < WARM_UP_REPEATS ? MAX_WARM_UP : WARM_UP));
        server.members().awaitIdle();

        var times = new ArrayList<Double>();
        double cpuMs = 0;
        Map<Path, Long> threads = threadNanos(processes);
        startNanos = System.nanoTime();
        while (times.size() < MIN_REPEATS || (!lab.isQuick() && isWithin(startNanos, WINDOW))) {
            if (before != null) {
                before.run();
                threads = threadNanos(processes);
            }
            times.add(elapsedMs(work.timed()));
            if (before != null) {
                cpuMs += msSince(threads, processes);
            }
        }
        if (before == null) {
            cpuMs = msSince(threads, processes);
        }
        return new Cost(Results.median(times.stream().mapToDouble(ms -> ms).toArray()), cpuMs / times.size());
    }

    private static boolean isWithin(long startNanos, Duration limit) {
        return System.nanoTime() - startNanos < limit.toNanos();
    }

    private static double elapsedMs(Action action) throws Exception {
        long startNanos = System.nanoTime();
        action.run();
        return (System.nanoTime() - startNanos) / Cost.NANOS_PER_MS;
    }

    private static double cpuMs(List<ProcessHandle> processes) throws IOException {
        String stat = Files.readString(Path.of("/proc/self/stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        long ticks = Long.parseLong(fields[CHILDREN_TICKS_AT]) + Long.parseLong(fields[CHILDREN_TICKS_AT + 1]);
        return ticks * MS_PER_TICK
                + processes.stream()
                        .flatMap(process -> process.info().totalCpuDuration().stream())
                        .mapToLong(Duration::toMillis)
                        .sum();
    }

    private static double msSince(Map<Path, Long> earlier, List<ProcessHandle> processes) throws IOException {
        return threadNanos(processes).entrySet().stream()
                        .mapToLong(thread -> thread.getValue() - earlier.getOrDefault(thread.getKey(), 0L))
                        .sum()
                / Cost.NANOS_PER_MS;
    }

    /** A process's total comes in steps of 10 ms, whereas the scheduler counts each thread's time in nanoseconds. */
    private static Map<Path, Long> threadNanos(List<ProcessHandle> processes) throws IOException {
        var nanos = new HashMap<Path, Long>();
        for (ProcessHandle process : processes) {
            try (var threads = Files.newDirectoryStream(Path.of("/proc/" + process.pid() + "/task"))) {
                for (Path thread : threads) {
                    try {
                        if (!Files.readString(thread.resolve("comm")).contains("Compiler")) {
                            String counts = Files.readString(thread.resolve("schedstat"));
                            nanos.put(thread, Long.parseLong(counts.substring(0, counts.indexOf(' '))));
                        }
                    } catch (IOException e) {
                        if (Files.exists(thread)) {
                            throw e;
                        }
                    }
                }
            }
        }
        return nanos;
    }
}
