package dev.quorate.bench;

import com.sun.management.OperatingSystemMXBean;
import dev.quorate.bench.server.Pod;
import dev.quorate.bench.server.Product;
import dev.quorate.bench.server.Side;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Describes the machine and the parameters of a run, for the lines below the table. */
public final class Machine {
    private static final Path CPU_INFO = Path.of("/proc/cpuinfo");
    private static final Path CONGESTION_CONTROL = Path.of("/proc/sys/net/ipv4/tcp_congestion_control");

    private Machine() {}

    /** @param schedule how often and how long each row was measured */
    static String describe(String schedule, Plan plan, String heap, List<String> jvmFlags, Path data)
            throws IOException {
        return describeHardware(data)
                + "%s, %d s of warm-up for each ensemble and %d s for each workload, heap %s except with the big tree%s.\n"
                        .formatted(
                                schedule,
                                plan.ensembleWarmUp().toSeconds(),
                                plan.warmUp().toSeconds(),
                                heap,
                                jvmFlags.isEmpty() ? "" : ", " + String.join(" ", jvmFlags));
    }

    /** Returns a line with the date and the machine. */
    public static String describeHardware(Path data) throws IOException {
        var system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        return "Measured on %s: %d × %s, %d GiB memory, %s %s, data on %s, TCP with %s, Java %s.\n"
                .formatted(
                        LocalDate.now(ZoneOffset.UTC),
                        system.getAvailableProcessors(),
                        cpuModel(),
                        Math.round(memoryBytes() / (double) (1 << 30)),
                        system.getName(),
                        system.getVersion(),
                        Files.getFileStore(data).type().toUpperCase(Locale.ROOT),
                        congestionControl(),
                        Runtime.version());
    }

    /** Returns a line with the limits of the rows in Pods, or nothing if there are none. */
    static String describePod(@Nullable Pod pod, Plan plan) {
        return pod == null
                ? ""
                : "A Pod has %d MiB and %s CPU. Its windows are %d s, and %d s at a fixed rate. A quiet Pod has no CPU limit.\n"
                        .formatted(
                                pod.memoryBytes() >> 20,
                                pod.cpus(),
                                plan.coldWindow().toSeconds(),
                                plan.longColdWindow().toSeconds());
    }

    /** Returns the memory of the machine, or the limit of the container. */
    static long memoryBytes() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    }

    /** Returns a line with etcd's version, or nothing if etcd is not a side. */
    static String describeEtcd(List<Side> sides) throws IOException {
        for (Side side : sides) {
            if (side.product() == Product.ETCD) {
                Process etcd = new ProcessBuilder(side.code(), "--version").start();
                String output = new String(etcd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                return output.lines().findFirst().orElse("etcd").replace(" Version:", "") + ".\n";
            }
        }
        return "";
    }

    /** Some algorithms pace packets with timers, which costs CPU time even on loopback. */
    private static String congestionControl() throws IOException {
        return Files.isReadable(CONGESTION_CONTROL)
                ? Files.readString(CONGESTION_CONTROL).strip()
                : "its defaults";
    }

    private static String cpuModel() throws IOException {
        if (!Files.isReadable(CPU_INFO)) {
            return System.getProperty("os.arch");
        }
        return Files.readAllLines(CPU_INFO).stream()
                .filter(line -> line.startsWith("model name"))
                .map(line -> line.substring(line.indexOf(':') + 1).strip())
                .findFirst()
                .orElse(System.getProperty("os.arch"));
    }
}
