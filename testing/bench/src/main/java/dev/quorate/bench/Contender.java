package dev.quorate.bench;

import dev.quorate.bench.client.Target;
import dev.quorate.bench.server.Members;
import java.io.IOException;
import java.util.Optional;

/** Measures workloads against one of the compared products during one {@link Stage}, and starts its processes. */
interface Contender {
    /** Runs the workload once. On return, all requests are answered and all members are serving. */
    Sample measure(Workload workload) throws IOException, InterruptedException;

    /** Returns where and for how long a {@link PairedTurn} writes. */
    default Target target(Workload.SingleWrites workload) throws IOException {
        throw new IllegalArgumentException("Not a workload for this stage: " + workload);
    }

    /** Returns the members that keep running between measurements. The caller closes them. */
    default Optional<Members> members() {
        return Optional.empty();
    }

    /** Fills or warms up the members, before the first measurement. */
    default void prepare() throws IOException, InterruptedException {}
}
