package dev.quorate.ensemble.net;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * Divides the process's free file descriptors, so that no port can take those that the storage and the links between
 * members need. A member that cannot open a file has to exit.
 *
 * @param clients the limit on connections of the plain and the TLS client port together
 * @param perOtherPort the limit on connections of each HTTP port, and on unauthenticated ones of the peer port
 */
public record DescriptorBudget(int clients, int perOtherPort) {
    /** A port accepts this many connections before those that they evict are closed. */
    public static final int ACCEPT_BURST = 16;

    /** For log segments, snapshots, history streams, secrets, DNS and listening sockets. */
    private static final int FILES = 48;
    /** A link, and a connection that is being dialed. */
    private static final int PER_MEMBER = 2;
    /** Of the free descriptors, this fraction is left for members that join later. */
    private static final int SPARE_DIVISOR = 64;

    private static final int OTHER_PORT_DIVISOR = 16;
    private static final int MIN_PER_PORT = 8;
    /** No other port has a higher limit of its own. */
    private static final int MAX_PER_OTHER_PORT = 100;

    /** @param otherPorts the number of ports besides the client ports */
    public static DescriptorBudget ofProcess(int members, int otherPorts) {
        long free = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                        && unix.getMaxFileDescriptorCount() > 0
                ? unix.getMaxFileDescriptorCount() - unix.getOpenFileDescriptorCount()
                : Long.MAX_VALUE;
        return of(free, members, otherPorts);
    }

    static DescriptorBudget of(long free, int members, int otherPorts) {
        int perOtherPort = Math.clamp(free / OTHER_PORT_DIVISOR, MIN_PER_PORT, MAX_PER_OTHER_PORT);
        long reserved = FILES
                + free / SPARE_DIVISOR
                + (long) members * PER_MEMBER
                + (long) otherPorts * (perOtherPort + ACCEPT_BURST);
        return new DescriptorBudget(Math.clamp(free - reserved, MIN_PER_PORT, Integer.MAX_VALUE), perOtherPort);
    }
}
