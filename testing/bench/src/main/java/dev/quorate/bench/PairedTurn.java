package dev.quorate.bench;

import dev.quorate.bench.client.Measurement;
import dev.quorate.bench.client.PairedWrites;
import dev.quorate.bench.client.Target;
import dev.quorate.bench.server.Side;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Measures {@link Workload.SingleWrites} on the ensembles of all sides at once. */
final class PairedTurn {
    private PairedTurn() {}

    static Map<Side, Sample> take(Workload.SingleWrites workload, Map<Side, Contender> running) throws IOException {
        var targets = new ArrayList<Target>();
        for (Contender contender : running.values()) {
            targets.add(contender.target(workload));
        }
        List<Measurement> measurements = PairedWrites.run(targets, Workload.SMALL, workload.writesPerSecond());
        var samples = new LinkedHashMap<Side, Sample>();
        for (Side side : running.keySet()) {
            samples.put(side, Sample.ofPaired(measurements.get(samples.size()), LoadContender.MEMBERS));
        }
        return samples;
    }
}
