package dev.quorate.bench;

import static java.util.Objects.requireNonNull;

import dev.quorate.bench.client.Generator;
import dev.quorate.bench.client.PacedWriters;
import dev.quorate.bench.client.Target;
import dev.quorate.bench.client.TlsSessions;
import dev.quorate.bench.client.Usage;
import dev.quorate.bench.client.WatchFanOut;
import dev.quorate.bench.client.Znodes;
import dev.quorate.bench.server.Members;
import dev.quorate.bench.server.ProcessSettings;
import dev.quorate.bench.server.Side;
import java.io.IOException;
import java.time.Duration;

/** Starts three members with the limits of a Pod for each measurement, which begins as soon as they serve. */
record PodContender(Side side, ProcessSettings settings, Plan plan) implements Contender {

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
}
