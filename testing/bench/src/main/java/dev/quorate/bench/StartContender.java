package dev.quorate.bench;

import dev.quorate.bench.server.Members;
import dev.quorate.bench.server.ProcessSettings;
import dev.quorate.bench.server.Side;
import java.io.IOException;

/** Measures the time from the start of a standalone member with an empty directory to its first read. */
record StartContender(Side side, ProcessSettings settings) implements Contender {
    @Override
    public Sample measure(Workload workload) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        try (Members members = Members.launch(side, 1, settings)) {
            return Sample.of(FirstRead.awaitMs(members.processes().getFirst(), "/", startNanos));
        }
    }
}
