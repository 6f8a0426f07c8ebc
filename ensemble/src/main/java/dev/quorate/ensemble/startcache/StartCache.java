package dev.quorate.ensemble.startcache;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import com.sun.management.OperatingSystemMXBean;
import dev.quorate.ensemble.server.Throwaway;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Writes the ahead-of-time cache with which bin/quorate-server starts later members. Two child processes do the work, one
 * after the other: a throwaway member records what it loads, and a second JVM turns that into the cache. This member's
 * own JVM records nothing, so it runs and exits as fast as any other.
 */
public final class StartCache {
    /** Set by bin/quorate-server to the path of a cache that does not exist yet. */
    private static final String FILE_PROPERTY = "quorate.writeCache";

    /** JSON logs and logback configurations have this name. */
    private static final String LOGGER_NAME = "dev.quorate.ensemble.StartCache";

    private static final String USE_FLAG = "-XX:AOTCache=";

    /** The member catches up first, and one that lives only for a short test starts no child. */
    private static final Duration DELAY = Duration.ofSeconds(5);

    private static final Duration STEP_LIMIT = Duration.ofMinutes(5);
    /** The memory beside the member's heap. A child needs less than 200 MiB of it. */
    private static final long MIN_SPARE_BYTES = 1L << 30;
    /** Besides the new one. Each installation and each JDK has its own. */
    private static final int OTHER_CACHES_KEPT = 2;

    private static final List<String> CHILD_FLAGS = List.of(
            "-Xmx128m",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UsePerfData",
            "-Xlog:disable",
            // Profiles would cover only a start, and machine code may not fit another host with this home directory.
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-AOTRecordTraining",
            "-XX:-AOTAdapterCaching");

    private static @Nullable Process child;
    private static boolean stopped;

    private StartCache() {}

    /**
     * Writes the cache in the background if the start script has asked for it, or reports one that the JVM refused.
     *
     * @param flag makes {@code mainClass} run a {@link Throwaway} member
     */
    public static void onStarted(String mainClass, String flag) {
        String file = System.getProperty(FILE_PROPERTY);
        if (file != null) {
            Thread.ofPlatform()
                    .name("start-cache")
                    .daemon()
                    .start(() -> writeAfterDelay(Path.of(file), mainClass, flag));
        } else if (!System.getProperty("java.vm.info", "").contains("sharing")) {
            reportRefusedCache();
        }
    }

    private static void reportRefusedCache() {
        var log = LoggerFactory.getLogger(LOGGER_NAME);
        for (String flag : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            // An image's cache has another name. Its user cannot replace it.
            if (flag.matches(USE_FLAG + ".*/server-\\d+\\.aot")) {
                log.info(
                        "Started without the start cache {}: it is damaged, or does not fit the JVM's flags",
                        flag.substring(USE_FLAG.length()));
            }
        }
    }

    /** Kills the child. If this process is killed instead, the child exits after its step, which takes a few seconds. */
    public static synchronized void stop() {
        stopped = true;
        if (child != null) {
            child.toHandle().destroyForcibly();
        }
    }

    private static void writeAfterDelay(Path cache, String mainClass, String flag) {
        // Not a constant, because a process that exits early loads this class before its logging is configured.
        var log = LoggerFactory.getLogger(LOGGER_NAME);
        try {
            Thread.sleep(DELAY);
            long memoryBytes =
                    ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize();
            if (isWorthwhile(
                            ProcessHandle.current().pid(),
                            memoryBytes,
                            Runtime.getRuntime().maxMemory())
                    && writeUnlessLocked(cache, mainClass, flag)) {
                log.info("Wrote {}, with which later starts are faster", cache);
            }
        } catch (IOException | RuntimeException failed) {
            // The member does not need the cache, and an uncaught exception would terminate it.
            if (!isStopped()) {
                log.info("Could not write {}, with which later starts would be faster: {}", cache, failed.toString());
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * The first process of a container usually loses its files when it exits.
     *
     * @param memoryBytes the lower of the container's limit and the machine's memory
     */
    public static boolean isWorthwhile(long pid, long memoryBytes, long heapBytes) {
        return pid != 1 && memoryBytes - heapBytes >= MIN_SPARE_BYTES;
    }

    /** Returns false if another member writes a cache, or has written this one. */
    private static boolean writeUnlessLocked(Path cache, String mainClass, String flag)
            throws IOException, InterruptedException {
        Path folder = Files.createDirectories(
                cache.resolveSibling(""),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        try (var lockFile = FileChannel.open(folder.resolve("server.lock"), CREATE, WRITE);
                var lock = lockFile.tryLock()) {
            if (lock == null || Files.exists(cache)) {
                return false;
            }
            delete(folder, "server-*.tmp", 0);
            // The child of a killed member may still be writing to its own files.
            String prefix = "server-" + ProcessHandle.current().pid();
            Path recording = folder.resolve(prefix + "-recording.tmp");
            Path partial = folder.resolve(prefix + "-cache.tmp");
            try {
                record(recording, mainClass, flag);
                awaitSuccess(
                        start("-XX:AOTMode=create", "-XX:AOTConfiguration=" + recording, "-XX:AOTCache=" + partial));
                try (var written = FileChannel.open(partial, READ)) {
                    written.force(true);
                }
                delete(folder, "server-*.aot", OTHER_CACHES_KEPT);
                Files.move(partial, cache, StandardCopyOption.ATOMIC_MOVE);
                return true;
            } finally {
                delete(folder, "server-*.tmp", 0);
            }
        }
    }

    private static void record(Path recording, String mainClass, String flag) throws IOException, InterruptedException {
        Process member = start("-XX:AOTMode=record", "-XX:AOTConfiguration=" + recording, mainClass, flag);
        try (var output = member.inputReader()) {
            String address = output.readLine();
            if (address == null) {
                throw new IOException("the throwaway member did not start");
            }
            FirstRequests.send(Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)), STEP_LIMIT);
            member.toHandle().destroy(); // a JVM writes its recording when it exits
            awaitSuccess(member);
        } finally {
            member.destroyForcibly();
        }
    }

    /** The child inherits no variable, so it gets neither this member's settings nor its agents. */
    private static synchronized Process start(String... arguments) throws IOException {
        if (stopped) {
            throw new IOException("the member is exiting");
        }
        var command = new ArrayList<>(List.of(
                "nice", Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        // The cache fits only a JVM with these flags of bin/quorate-server, such as the collector and the compiler's.
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(flag -> flag.startsWith("-XX:") || flag.startsWith("--"))
                .forEach(command::add);
        command.addAll(CHILD_FLAGS);
        command.add("-Djava.io.tmpdir=" + System.getProperty("java.io.tmpdir"));
        command.add(
                "-D" + Throwaway.PARENT_PROPERTY + "=" + ProcessHandle.current().pid());
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(arguments));
        var builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
        // The locale decides how a JVM decodes paths.
        builder.environment().keySet().retainAll(List.of("LANG", "LC_ALL", "LC_CTYPE"));
        Process process = builder.start();
        child = process;
        CompletableFuture.delayedExecutor(STEP_LIMIT.toSeconds(), TimeUnit.SECONDS)
                .execute(process::destroyForcibly);
        return process;
    }

    private static synchronized boolean isStopped() {
        return stopped;
    }

    private static void awaitSuccess(Process process) throws IOException, InterruptedException {
        if (process.waitFor() != 0) {
            throw new IOException("a JVM exited with code " + process.exitValue());
        }
    }

    /** Deletes the matching files, except for the newest. A member that has mapped one keeps running. */
    private static void delete(Path folder, String glob, int kept) throws IOException {
        var files = new ArrayList<File>();
        try (var matches = Files.newDirectoryStream(folder, glob)) {
            matches.forEach(file -> files.add(file.toFile()));
        }
        files.sort(Comparator.comparingLong(File::lastModified).reversed());
        for (File file : files.stream().skip(kept).toList()) {
            Files.deleteIfExists(file.toPath());
        }
    }
}
