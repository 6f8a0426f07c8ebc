package dev.quorate.sim;

import dev.quorate.sim.fault.FaultCounts;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Aggregates the results of runs from several threads and prints progress every few seconds. */
final class RunStatistics {
    private static final long REPORT_NS = 5_000_000_000L;

    private final PrintStream out;
    private long reportedNs = System.nanoTime();
    private int seeds;
    private final Set<Long> failedSeeds = new TreeSet<>();
    private double virtualSeconds;
    private double cpuSeconds;
    private long events;
    private long operations;
    private long commits;
    private long followerCommits;
    private final FaultCounts faults = new FaultCounts();
    private final Set<Integer> voters = new TreeSet<>();

    RunStatistics(PrintStream out) {
        this.out = out;
    }

    /** Runs a schedule in the calling thread and records its result. */
    Simulation.Result run(Schedule schedule) {
        long startNs = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        Simulation.Result result = Simulation.run(schedule, null);
        add(result, ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - startNs);
        return result;
    }

    private synchronized void add(Simulation.Result result, long cpuNs) {
        seeds++;
        if (result.failure() != null) {
            failedSeeds.add(result.schedule().seed());
        }
        virtualSeconds += result.virtualNs() / 1e9;
        cpuSeconds += cpuNs / 1e9;
        events += result.events();
        operations += result.operations();
        commits += result.commits();
        followerCommits += result.followerCommits();
        faults.add(result.faults());
        voters.addAll(result.voters());
        if (System.nanoTime() - reportedNs >= REPORT_NS) {
            reportedNs = System.nanoTime();
            out.println("seed " + result.schedule().seed() + ": " + text());
        }
    }

    /** Records a failure that is not in a run's result. */
    synchronized void failed(long seed, String what) {
        failedSeeds.add(seed);
        out.println("seed " + seed + " " + what);
    }

    synchronized int failed() {
        return failedSeeds.size();
    }

    synchronized String failedSeedsText() {
        return "failed seeds: " + failedSeeds.stream().map(String::valueOf).collect(Collectors.joining(" "));
    }

    synchronized int seeds() {
        return seeds;
    }

    /** The share of the transactions that a follower committed before its leader. */
    synchronized double followerCommitShare() {
        return (double) followerCommits / commits;
    }

    /** The voter counts that occurred in any run, ascending. */
    synchronized Set<Integer> voters() {
        return new TreeSet<>(voters);
    }

    /** Virtual seconds per CPU second, which does not depend on the load of the machine. */
    private double rate() {
        return virtualSeconds / Math.max(1e-9, cpuSeconds);
    }

    synchronized String text() {
        return "%d seeds, %d failed, %.0f virtual s, %d events, %d operations, %d commits, %.0f virtual s per CPU s"
                .formatted(seeds, failed(), virtualSeconds, events, operations, commits, rate());
    }

    /** Formats the totals as a table. */
    synchronized String report(String range) {
        StringBuilder text = new StringBuilder();
        line(text, "seeds", range);
        line(text, "schedules", Integer.toString(seeds));
        line(text, "failed", Integer.toString(failed()));
        line(text, "virtual hours", "%.1f".formatted(virtualSeconds / 3600));
        line(text, "core hours", "%.2f".formatted(cpuSeconds / 3600));
        line(text, "virtual s per CPU s", "%.0f".formatted(rate()));
        line(text, "operations", Long.toString(operations));
        line(text, "transactions committed", Long.toString(commits));
        line(text, "  first by a follower", Long.toString(followerCommits));
        line(text, "voter counts", voters.toString().replaceAll("[^0-9 ]", ""));
        text.append("faults injected (continuous faults count once per schedule):\n");
        for (Map.Entry<String, Long> fault : faults.byName().entrySet()) {
            line(text, "  " + fault.getKey(), fault.getValue().toString());
        }
        return text.toString();
    }

    private static void line(StringBuilder text, String name, String value) {
        text.append("%-40s %14s%n".formatted(name, value));
    }
}
