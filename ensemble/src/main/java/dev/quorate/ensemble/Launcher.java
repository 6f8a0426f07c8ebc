package dev.quorate.ensemble;

import com.sun.management.OperatingSystemMXBean;
import dev.quorate.ensemble.container.ContainerConfig;
import dev.quorate.ensemble.server.ExitCode;
import dev.quorate.ensemble.settings.MemoryBudget;
import dev.quorate.ensemble.system.Exec;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The entry point of the image. JVM flags can size the heap only as a percentage, which either wastes a large container
 * or overfills a small one. So this JVM reads the container's limit, and replaces itself with one that has the heap of
 * the {@link MemoryBudget}, the compiler flags for its CPUs and the member's ahead-of-time cache. If there is nothing to
 * add, the member runs in this JVM.
 */
public final class Launcher {
    private static final String IMAGE_HEAP_FLAG = "-XX:MaxRAMPercentage=" + MemoryBudget.BASE_HEAP_PERCENT;
    private static final List<String> HEAP_FLAGS =
            List.of("-Xmx", "-Xms", "-XX:MaxHeapSize=", "-XX:InitialHeapSize=", "-XX:MinHeapSize=", "-XX:MaxRAM");

    /** With one of these, a JVM refuses {@code -XX:AOTCache} or has other plans for sharing classes. */
    private static final List<String> SHARING_FLAGS = List.of(
            "-Xshare:",
            "-XX:AOT",
            "-XX:SharedArchiveFile=",
            "-XX:SharedClassListFile=",
            "-XX:DumpLoadedClassList=",
            "-XX:ArchiveClassesAtExit=",
            "-XX:+RecordDynamicDumpInfo");

    /** The image's runtime has this flag from bin/lib/compiler.options. */
    static final String IMAGE_COMPILER_FLAG = "-XX:Tier4InvocationThreshold=20000";
    /** The flags of bin/lib/eager-compiler.options. */
    static final List<String> EAGER_COMPILER_FLAGS =
            List.of("-XX:Tier4InvocationThreshold=600", "-XX:Tier3InvokeNotifyFreqLog=8");

    private static final List<String> THRESHOLD_FLAGS =
            List.of("-XX:Tier4InvocationThreshold=", "-XX:Tier3InvokeNotifyFreqLog=", "-XX:CompileThreshold");

    private static final Pattern HEAP_SIZE = Pattern.compile("-Xmx(\\d+)([kKmMgGtT]?)");

    private static final String USAGE = "This image has no shell and no ZooKeeper scripts: remove the container's"
            + " command, or replace it by the path of a zoo.cfg. See docs/get-started/docker.md";

    private Launcher() {}

    /** @param args the path of a zoo.cfg, or {@value Main#CONTAINER} */
    public static void main(String[] args) {
        if (args.length != 1 || (args[0].startsWith("-") && !args[0].equals(Main.CONTAINER))) {
            System.err.println(USAGE);
            System.exit(ExitCode.USAGE.code());
        }
        var flags = addedFlags(args);
        heapWarning(containerBytes(), nextHeapBytes(flags, Runtime.getRuntime().maxMemory()), () -> heapRemedy(flags))
                .ifPresent(System.err::println);
        if (!flags.isEmpty()) {
            try {
                Exec.replaceProcess(nextCommand(ownCommand(), flags));
            } catch (IOException failed) {
                System.err.println(failed.getMessage() + "; the member runs without " + String.join(" ", flags));
            }
        }
        Main.main(args);
    }

    static List<String> addedFlags(String[] args) {
        var jvmFlags = ManagementFactory.getRuntimeMXBean().getInputArguments();
        var flags = new ArrayList<String>();
        if (List.of(args).equals(List.of(Main.CONTAINER)) && hasDefaultHeap(jvmFlags)) {
            flags.addAll(ContainerConfig.ofThisProcess().heapFlag().stream().toList());
        }
        if (flags.isEmpty()) {
            heapFlags(jvmFlags, containerBytes(), Runtime.getRuntime().maxMemory())
                    .ifPresent(flags::addAll);
        }
        if (List.of(args).equals(List.of(Main.CONTAINER))) {
            flags.addAll(ContainerConfig.ofThisProcess().jmxFlags());
        }
        flags.addAll(compilerFlags(jvmFlags, Runtime.getRuntime().availableProcessors()));
        cacheFlag(jvmFlags, Path.of(System.getProperty("java.home")).resolveSibling("quorate/member.aot"))
                .ifPresent(flags::add);
        return flags;
    }

    /** Unlike the JVM's input arguments, this lacks the flags of the runtime and the environment. */
    static List<String> ownCommand() throws IOException {
        String words = new String(Files.readAllBytes(Path.of("/proc/self/cmdline")), StandardCharsets.UTF_8);
        return List.of(words.substring(0, words.length() - 1).split("\0", -1));
    }

    /** Returns this JVM's command line with more flags, and with {@link Main} in place of the launcher. */
    static List<String> nextCommand(List<String> ownCommand, List<String> flags) {
        // An emulator such as Rosetta puts further words before the options.
        var command = new ArrayList<>(ownCommand.stream()
                .dropWhile(word -> !word.matches("(?s)[-@].*") && !word.equals(Launcher.class.getName()))
                .toList());
        command.addFirst(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        Collections.replaceAll(command, Launcher.class.getName(), Main.class.getName());
        command.addAll(1, flags);
        return command;
    }

    /** The JVM itself ignores a cache that does not fit its other flags. A reproducible image has no cache. */
    static Optional<String> cacheFlag(List<String> jvmFlags, Path cache) {
        boolean chosen =
                jvmFlags.stream().anyMatch(flag -> SHARING_FLAGS.stream().anyMatch(flag::startsWith));
        return chosen || !Files.exists(cache) ? Optional.empty() : Optional.of("-XX:AOTCache=" + cache);
    }

    /** A member with more than one CPU optimizes its code early, unless the user has chosen the thresholds. */
    static List<String> compilerFlags(List<String> jvmFlags, int processors) {
        return processors > 1 && hasOnly(IMAGE_COMPILER_FLAG, THRESHOLD_FLAGS, jvmFlags)
                ? EAGER_COMPILER_FLAGS
                : List.of();
    }

    private static boolean hasDefaultHeap(List<String> jvmFlags) {
        return hasOnly(IMAGE_HEAP_FLAG, HEAP_FLAGS, jvmFlags);
    }

    /** Returns whether the image's flag is the only one that begins with one of the prefixes. */
    private static boolean hasOnly(String imageFlag, List<String> prefixes, List<String> jvmFlags) {
        return jvmFlags.stream()
                .filter(flag -> prefixes.stream().anyMatch(flag::startsWith))
                .toList()
                .equals(List.of(imageFlag));
    }

    /** Returns the container's memory limit, or 0 if it may use the whole machine, which it shares with others. */
    private static long containerBytes() {
        long bytes = ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize();
        return containerBytes(Path.of("/"), bytes);
    }

    /** @param bytes the memory that the JVM sees, which is the lower of the limit and the machine's */
    static long containerBytes(Path root, long bytes) {
        try (var lines = Files.newBufferedReader(root.resolve("proc/meminfo"))) {
            long machineKiB = Long.parseLong(String.valueOf(lines.readLine()).replaceAll("\\D", ""));
            // lxcfs and gVisor report the limit as the machine's memory, so equal sizes prove nothing.
            return (bytes >> 10) < machineKiB || (cgroupLimitBytes(root) >> 10) <= machineKiB ? bytes : 0;
        } catch (IOException | NumberFormatException notLinux) {
            return 0;
        }
    }

    private static long cgroupLimitBytes(Path root) throws IOException {
        for (var name : List.of("memory.max", "memory/memory.limit_in_bytes")) {
            var file = root.resolve("sys/fs/cgroup").resolve(name);
            if (Files.exists(file)) {
                var limit = Files.readString(file).strip();
                return limit.matches("\\d{1,18}") ? Long.parseLong(limit) : Long.MAX_VALUE;
            }
        }
        return Long.MAX_VALUE;
    }

    /** Returns the heap of the JVM that gets these flags, of which the first may come from {@code JVMFLAGS}. */
    static long nextHeapBytes(List<String> addedFlags, long heapBytes) {
        var size = HEAP_SIZE.matcher(addedFlags.isEmpty() ? "" : addedFlags.getFirst());
        if (!size.matches()) {
            return heapBytes;
        }
        int power = size.group(2).isEmpty() ? 0 : "kmgt".indexOf(size.group(2).toLowerCase(Locale.ROOT)) + 1;
        return (long) Math.scalb(Double.parseDouble(size.group(1)), 10 * power);
    }

    /** The limits follow a heap that the user chose, so they do not keep the member within its container. */
    static Optional<String> heapWarning(long containerBytes, long heapBytes, Supplier<String> remedy) {
        return containerBytes == 0 || heapBytes < containerBytes
                ? Optional.empty()
                : Optional.of("The heap of " + (heapBytes >> 20) + " MiB does not fit the memory limit of "
                        + (containerBytes >> 20) + " MiB, so the kernel may kill this member. " + remedy.get()
                        + " to let the member size its heap, or raise the limit");
    }

    private static String heapRemedy(List<String> addedFlags) {
        var container = ContainerConfig.ofThisProcess();
        return container
                .heapFlag()
                .filter(addedFlags::contains)
                .flatMap(flag -> container.heapVariable())
                .map(name -> name.matches(".*(FLAGS|OPTS|ARGS)") ? "Remove -Xmx from " + name : "Unset " + name)
                .orElse("Remove -Xmx");
    }

    /**
     * Returns the flags to add, or nothing if this JVM has the right heap. The next JVM finds all others where this one
     * did: in the image's runtime, in the environment and on the command line.
     *
     * @param jvmFlags the flags of this JVM, the image's first
     */
    static Optional<List<String>> heapFlags(List<String> jvmFlags, long containerBytes, long heapBytes) {
        var budget = MemoryBudget.ofContainer(containerBytes);
        return hasDefaultHeap(jvmFlags) && budget.heapBytes() > heapBytes
                ? Optional.of(List.of(
                        "-Xmx" + (budget.heapBytes() >> 20) + "m",
                        "-D" + MemoryBudget.CONTAINER_PROPERTY + "=" + containerBytes))
                : Optional.empty();
    }
}
