package dev.quorate.bench.client;

import java.io.IOException;

/** Measures the reads of one znode that other clients write at a fixed rate. */
public final class HotReads {
    private HotReads() {}

    /** Returns a measurement whose operations are the reads. */
    public static Measurement run(int writesPerSecond, int dataBytes, Target target)
            throws IOException, InterruptedException {
        try (var writers = PacedWriters.startOnHotZnode(target.members(), dataBytes, writesPerSecond)) {
            Measurement reads = Generator.run(Load.pipelined(Load.Mix.HOT_READS, dataBytes), target);
            writers.finish();
            return reads;
        }
    }
}
