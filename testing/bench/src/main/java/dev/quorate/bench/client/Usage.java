package dev.quorate.bench.client;

import java.io.IOException;

/**
 * The resources that all members have used.
 *
 * @param allocatedBytes the bytes allocated on their heaps, or NaN if they do not report it
 * @param fsyncs their calls of fsync and fdatasync, or NaN if those are not counted
 */
public record Usage(long cpuNanos, double allocatedBytes, double fsyncs) {
    /** Reads the usage since the members' start. */
    public interface Meter {
        Meter NONE = () -> new Usage(0, Double.NaN, Double.NaN);

        Usage read() throws IOException;
    }

    Usage since(Usage earlier) {
        return new Usage(cpuNanos - earlier.cpuNanos, allocatedBytes - earlier.allocatedBytes, fsyncs - earlier.fsyncs);
    }
}
