package dev.quorate.bench;

import static java.util.Objects.requireNonNull;

import dev.quorate.bench.client.BlockingClient;
import dev.quorate.bench.client.Generator;
import dev.quorate.bench.client.Load;
import dev.quorate.bench.client.Target;
import dev.quorate.bench.client.Usage;
import dev.quorate.bench.client.Znodes;
import dev.quorate.bench.server.MemberProcess;
import dev.quorate.bench.server.Members;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * Three new Pods that have little to do. They follow one schedule from their start on, so that all sides are measured
 * at the same time and age.
 */
final class QuietContender implements Contender {
    private static final int LOADED_ZNODES = 50_000;

    private static final double BYTES_PER_MIB = 1 << 20;
    private static final double MILLI = 1000;
    private static final int WINDOWS_BEFORE_IDLE = 2;
    private static final int WINDOWS_BEFORE_OLD = 29;
    private static final int WINDOWS_AFTER_LOAD = 5;

    private final Members members;
    private final Plan plan;
    private final Map<Workload, FutureTask<Sample>> phases = new LinkedHashMap<>();

    private QuietContender(Members members, Plan plan) {
        this.members = members;
        this.plan = plan;
    }

    static QuietContender young(Members members, Plan plan) {
        var pods = new QuietContender(members, plan);
        pods.phases.put(Workload.Quiet.IDLE, new FutureTask<>(() -> pods.idle(WINDOWS_BEFORE_IDLE, 1)));
        pods.phases.put(Workload.Quiet.WRITING, new FutureTask<>(pods::writing));
        pods.phases.put(Workload.Quiet.AFTER_LOAD, new FutureTask<>(pods::afterLoad));
        return pods;
    }

    /** Two windows hold one of the collections with which an idle member returns memory. */
    static QuietContender old(Members members, Plan plan) {
        var pods = new QuietContender(members, plan);
        pods.phases.put(new Workload.OldPods(), new FutureTask<>(() -> pods.idle(WINDOWS_BEFORE_OLD, 2)));
        return pods;
    }

    @Override
    public Optional<Members> members() {
        return Optional.of(members);
    }

    /** Phases that no row needs fail when the members stop. */
    @Override
    public void prepare() {
        Thread.ofPlatform().daemon().start(() -> phases.values().forEach(FutureTask::run));
    }

    @Override
    public Sample measure(Workload workload) throws IOException, InterruptedException {
        try {
            return requireNonNull(phases.get(workload)).get();
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        }
    }

    private Sample idle(int windowsBefore, int windows) throws IOException, InterruptedException {
        Thread.sleep(plan.longColdWindow().multipliedBy(windowsBefore));
        return sample(windows);
    }

    private Sample writing() throws IOException, InterruptedException {
        try (var client = BlockingClient.open(members.clients().getFirst());
                var timer = Executors.newSingleThreadScheduledExecutor()) {
            byte[] data = Znodes.data(Workload.SMALL);
            client.createAll(List.of("/quiet"), data);
            var writes = timer.scheduleAtFixedRate(() -> write(client, data), 0, 1, TimeUnit.SECONDS);
            Sample sample = sample(1);
            if (writes.isDone()) {
                throw new IOException(writes.exceptionNow());
            }
            return sample;
        }
    }

    private static void write(BlockingClient client, byte[] data) {
        try {
            client.setData("/quiet", data);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Sample afterLoad() throws IOException, InterruptedException {
        Thread.sleep(plan.longColdWindow().dividedBy(2)); // sides that started later are still writing
        Znodes.prepare(members.clients(), Workload.SMALL);
        Znodes.fill(members.clients().getFirst(), LOADED_ZNODES, Znodes.data(Workload.SMALL));
        Generator.run(
                Load.pipelined(Load.Mix.WRITES, Workload.SMALL),
                new Target(
                        members.clients(),
                        Target.Protocol.ZOOKEEPER,
                        null,
                        Usage.Meter.NONE,
                        Duration.ZERO,
                        plan.coldWindow()));
        Thread.sleep(plan.longColdWindow().multipliedBy(WINDOWS_AFTER_LOAD - 1));
        return sample(1);
    }

    /** Returns the CPU use during the windows, and the memory at their end. Both are means over the members. */
    private Sample sample(int windows) throws IOException, InterruptedException {
        long cpuNanos = members.cpuNanos();
        long startNanos = System.nanoTime();
        Thread.sleep(plan.longColdWindow().multipliedBy(windows));
        double cpus = (double) (members.cpuNanos() - cpuNanos) / (System.nanoTime() - startNanos);
        long residentBytes = 0;
        for (MemberProcess member : members.processes()) {
            member.requireAlive();
            residentBytes += member.residentBytes();
        }
        int count = members.processes().size();
        return Sample.ofIdle(residentBytes / BYTES_PER_MIB / count, MILLI * cpus / count);
    }
}
