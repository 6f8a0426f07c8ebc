package dev.quorate.bench.client;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.LongSupplier;

/** The CPU time that this process and the members have used so far. */
record CpuTimes(long generatorNanos, long membersNanos) {
    private static final OperatingSystemMXBean OWN = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

    static CpuTimes read(LongSupplier membersNanos) {
        return new CpuTimes(OWN.getProcessCpuTime(), membersNanos.getAsLong());
    }

    CpuTimes minus(CpuTimes earlier) {
        return new CpuTimes(generatorNanos - earlier.generatorNanos, membersNanos - earlier.membersNanos);
    }
}
