package dev.quorate.bench.client;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import org.HdrHistogram.Histogram;

/**
 * An open measurement window. It holds the clock and the usage at its start, and {@link #close} turns them into a
 * {@link Measurement}.
 */
record Window(Target target, long generatorCpuNanos, Usage members, long startNanos) {
    private static final OperatingSystemMXBean OWN = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

    static Window open(Target target) throws IOException {
        return new Window(target, OWN.getProcessCpuTime(), target.meter().read(), System.nanoTime());
    }

    /** @param latencies one value for each operation since the window was opened, in ns */
    Measurement close(Histogram latencies) throws IOException {
        return new Measurement(
                latencies.getTotalCount(),
                System.nanoTime() - startNanos,
                latencies,
                OWN.getProcessCpuTime() - generatorCpuNanos,
                target.meter().read().since(members));
    }
}
