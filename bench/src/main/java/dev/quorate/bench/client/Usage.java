package dev.quorate.bench.client;

import java.io.IOException;

/**
 * The resources that all members have used.
 *
 * @param allocatedBytes the bytes allocated on their heaps, or NaN if they do not report it
 */
public record Usage(long cpuNanos, double allocatedBytes) {
    /** Reads the usage since the members' start. */
    public interface Meter {
        Meter NONE = () -> new Usage(0, Double.NaN);

        Usage read() throws IOException;
    }

    Usage since(Usage earlier) {
        return new Usage(cpuNanos - earlier.cpuNanos, allocatedBytes - earlier.allocatedBytes);
    }
}
