package dev.quorate.bench;

import static java.util.Objects.requireNonNull;

import dev.quorate.bench.client.Generator;
import dev.quorate.bench.client.PacedWriters;
import dev.quorate.bench.client.Target;
import dev.quorate.bench.client.TlsSessions;
import dev.quorate.bench.client.Usage;
import dev.quorate.bench.client.WatchFanOut;
import dev.quorate.bench.client.Znodes;
import dev.quorate.bench.server.MemberProcess;
import dev.quorate.bench.server.Members;
import dev.quorate.bench.server.ProcessSettings;
import dev.quorate.bench.server.Side;
import java.io.IOException;
import java.time.Duration;

/** Starts three members with the limits of a Pod for each measurement, which begins as soon as they serve. */
record PodContender(Side side, ProcessSettings settings, Plan plan) implements Contender {
    private static final double BYTES_PER_MIB = 1 << 20;
    private static final double MILLI = 1000;

    @Override
    public Sample measure(Workload workload) throws IOException, InterruptedException {
        if (workload instanceof Workload.TlsSessions sessions) {
            return tlsSessions(sessions.count());
        }
        try (Members members = Members.start(side, 3, settings)) {
            Znodes.prepare(members.clients(), Workload.SMALL);
            var target = new Target(
                    members.clients(),
                    Target.Protocol.ZOOKEEPER,
                    null,
                    () -> new Usage(members.cpuNanos(), Double.NaN, Double.NaN),
                    Duration.ZERO,
                    plan.coldWindow());
            return switch (workload) {
                case Workload.Requests requests -> Sample.of(Generator.run(requests.load(), target));
                case Workload.Watchers watchers -> Sample.of(WatchFanOut.run(watchers.count(), Workload.SMALL, target));
                case Workload.Paced paced -> paced(members, paced.writesPerSecond());
                case Workload.Idle idle -> idle(members);
                default -> throw new IllegalArgumentException("Not a workload for new members: " + workload);
            };
        }
    }

    private Sample tlsSessions(int count) throws IOException, InterruptedException {
        ProcessSettings withTls = settings.withTls();
        try (Members members = Members.start(side, 3, withTls)) {
            return Sample.of(
                    TlsSessions.perSecond(count, members.clients().getFirst(), requireNonNull(withTls.certificate())));
        }
    }

    private Sample paced(Members members, int writesPerSecond) throws IOException, InterruptedException {
        try (var writers = PacedWriters.start(members.clients(), Workload.SMALL, writesPerSecond)) {
            Thread.sleep(plan.longColdWindow());
            return Sample.of(Double.NaN, Latencies.of(writers.finish()));
        }
    }

    /** The first half of the time lets the compilers finish. Both figures are means over the members. */
    private Sample idle(Members members) throws IOException, InterruptedException {
        Duration half = plan.longColdWindow().dividedBy(2);
        Thread.sleep(half);
        long cpuNanos = members.cpuNanos();
        long startNanos = System.nanoTime();
        Thread.sleep(half);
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
