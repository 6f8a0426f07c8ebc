package dev.quorate.localcluster.process;

import dev.quorate.testkit.Folders;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.Jvm;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Provides the class path and JVM flags for member processes, which run the server classes of this process.
 *
 * <p>If the system property {@code quorate.archive} names a file, members start faster by mapping a class data sharing
 * archive from it. The archive is created at first use, from the classes that one short-lived member loads.
 */
public final class ServerClasses {
    private static final int RECORDING_LIMIT_SECONDS = 60;
    private static final String ARCHIVE = System.getProperty("quorate.archive", "");

    private static @Nullable List<String> flags;

    private ServerClasses() {}

    /** Returns the class path with the jars first. An archive covers only jars, which must be a prefix of it. */
    public static String path() {
        return Stream.concat(entries(true), entries(false)).collect(Collectors.joining(File.pathSeparator));
    }

    private static Stream<String> entries(boolean jars) {
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> entry.endsWith(".jar") == jars);
    }

    /** Returns the JVM flags that make a member use the archive, or no flags if there is no archive. */
    public static synchronized List<String> flags() {
        var known = flags;
        if (known == null) {
            known = ARCHIVE.isEmpty() ? List.<String>of() : archived(Path.of(ARCHIVE));
            flags = known;
        }
        return known;
    }

    /** The archive only saves time, so members start without it if it cannot be created. */
    private static List<String> archived(Path archive) {
        try {
            return isOutdated(archive) && !write(archive)
                    ? List.of()
                    : List.of(
                            "-XX:SharedArchiveFile=" + archive,
                            "-Xshare:auto",
                            "-Xlog:cds=off",
                            "-Xlog:aot=off",
                            "-Dio.netty.jfr.enabled=false");
        } catch (IOException e) {
            return List.of();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return List.of();
        }
    }

    private static boolean isOutdated(Path archive) {
        long createdMs = archive.toFile().lastModified(); // 0 if the file does not exist
        return entries(true).anyMatch(jar -> new File(jar).lastModified() >= createdMs);
    }

    /**
     * Creates the archive in a temporary directory and then moves it, so that no process sees a partial file.
     *
     * @return false if the JVM cannot create the archive; the directory is then kept, with the JVM's log
     */
    private static boolean write(Path archive) throws IOException, InterruptedException {
        var work = Files.createTempDirectory(archive.toAbsolutePath().getParent(), "archive");
        var classList = recordLoadedClasses(work);
        var written = work.resolve("classes.jsa");
        var dump = java(
                        "-Xshare:dump",
                        "-XX:SharedClassListFile=" + classList,
                        "-XX:SharedArchiveFile=" + written,
                        "-cp",
                        entries(true).collect(Collectors.joining(File.pathSeparator)))
                .redirectOutput(work.resolve("dump.log").toFile())
                .start();
        if (dump.waitFor() != 0) {
            return false;
        }
        Files.move(written, archive, StandardCopyOption.ATOMIC_MOVE);
        Folders.delete(work);
        return true;
    }

    /** Runs a single member until it is the leader, and returns the list of the classes that it loaded. */
    private static Path recordLoadedClasses(Path work) throws IOException, InterruptedException {
        var config = Files.write(
                work.resolve("zoo.cfg"),
                List.of(
                        "dataDir=" + work.resolve("data"),
                        "clientPort=" + FreePorts.next(),
                        "clientPortAddress=127.0.0.1",
                        "admin.enableServer=false"));
        var classList = work.resolve("classes.list");
        var command = java(
                "-XX:DumpLoadedClassList=" + classList,
                "-Dio.netty.jfr.enabled=false",
                "-cp",
                path(),
                "dev.quorate.ensemble.Main",
                config.toString());
        command.environment().keySet().removeIf(name -> name.startsWith("QUORATE_"));
        var member = command.start();
        CompletableFuture.delayedExecutor(RECORDING_LIMIT_SECONDS, TimeUnit.SECONDS)
                .execute(member::destroyForcibly);
        try (var log = member.inputReader(StandardCharsets.UTF_8)) {
            if (log.lines().noneMatch(line -> line.contains("Started member"))) {
                throw new IOException("The member that records the class list did not start");
            }
        } finally {
            member.destroy(); // a graceful shutdown waits for the election
            member.waitFor();
        }
        return classList;
    }

    private static ProcessBuilder java(String... arguments) {
        var command = new ArrayList<>(List.of(Jvm.JAVA, "-XX:+UseSerialGC"));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).redirectErrorStream(true);
    }
}
