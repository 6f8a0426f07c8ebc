package dev.quorate.bench;

import static java.util.Objects.requireNonNull;

import dev.quorate.bench.client.Target;
import dev.quorate.bench.server.Members;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** An ensemble without any warm-up, which is measured at given ages. The workloads must come in the order of their ages. */
final class AgingContender implements Contender {
    private final LoadContender ensemble;
    private Duration age = Duration.ZERO;

    AgingContender(LoadContender ensemble) {
        this.ensemble = ensemble;
    }

    @Override
    public Optional<Members> members() {
        return ensemble.members();
    }

    @Override
    public void prepare() throws IOException {
        ensemble.createZnodes();
    }

    @Override
    public Target target(Workload.SingleWrites workload) throws IOException {
        Workload.Ages ages = requireNonNull(workload.ages());
        Duration untilWindow = ages.from().minus(age);
        age = ages.to();
        return ensemble.target(workload).lasting(untilWindow, ages.to().minus(ages.from()));
    }

    @Override
    public Sample measure(Workload workload) {
        throw new IllegalArgumentException("Not a workload for an aging ensemble: " + workload);
    }
}
