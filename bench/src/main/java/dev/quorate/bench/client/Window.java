package dev.quorate.bench.client;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import org.HdrHistogram.Histogram;

/**
 * An open measurement window. It holds the clock and the CPU times at its start, and {@link #close} turns them into a
 * {@link Measurement}.
 */
record Window(Target target, long generatorCpuNanos, long memberCpuNanos, long startNanos) {
    private static final OperatingSystemMXBean OWN = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

    static Window open(Target target) {
        return new Window(target, OWN.getProcessCpuTime(), target.cpuNanos().getAsLong(), System.nanoTime());
    }

    /** @param latencies one value for each operation since the window was opened, in ns */
    Measurement close(Histogram latencies) {
        return new Measurement(
                latencies.getTotalCount(),
                System.nanoTime() - startNanos,
                latencies,
                OWN.getProcessCpuTime() - generatorCpuNanos,
                target.cpuNanos().getAsLong() - memberCpuNanos);
    }
}
