package dev.quorate.localcluster.process;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The server's classes as the processes of members have them: those of this very process. Where the system property
 * {@code quorate.archive} names a file, members map them from there into memory, parsed and linked, which is half of a
 * start. The file is written at first use, from the list that {@code quorate.classes} names.
 */
public final class ServerClasses {
    private static final String LIST = System.getProperty("quorate.classes", "");
    private static final String ARCHIVE = System.getProperty("quorate.archive", "");

    private static @Nullable List<String> flags;

    private ServerClasses() {}

    /** The class path; the JVM takes an archive only behind the same jars, and has none of classes in folders. */
    public static String path() {
        return Stream.concat(entries(true), entries(false)).collect(Collectors.joining(File.pathSeparator));
    }

    private static Stream<String> entries(boolean jars) {
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> entry.endsWith(".jar") == jars);
    }

    /** Flags of a member's JVM that let it use the archive; none when there is none. */
    public static synchronized List<String> flags() {
        var known = flags;
        if (known == null) {
            known = LIST.isEmpty() || ARCHIVE.isEmpty() ? List.<String>of() : archived(Path.of(ARCHIVE));
            flags = known;
        }
        return known;
    }

    /** An archive only saves time: where none can be made members start without. */
    private static List<String> archived(Path archive) {
        try {
            return isOutdated(archive) && !write(archive)
                    ? List.of()
                    : List.of("-XX:SharedArchiveFile=" + archive, "-Xshare:auto", "-Xlog:cds=off", "-Xlog:aot=off");
        } catch (IOException e) {
            return List.of();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return List.of();
        }
    }

    private static boolean isOutdated(Path archive) {
        long madeMs = archive.toFile().lastModified(); // 0 when there is none
        return entries(true).anyMatch(jar -> new File(jar).lastModified() >= madeMs);
    }

    /**
     * By way of a name of its own: another process never sees half an archive.
     *
     * @return false when the JVM can't make it; the log beside it says why
     */
    private static boolean write(Path archive) throws IOException, InterruptedException {
        var written = archive.resolveSibling(archive.getFileName() + "." + ProcessHandle.current().pid());
        var log = written.resolveSibling(written.getFileName() + ".log");
        var dump = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xshare:dump", "-XX:+UseSerialGC", "-XX:SharedClassListFile=" + LIST,
                "-XX:SharedArchiveFile=" + written,
                "-cp", entries(true).collect(Collectors.joining(File.pathSeparator)))
                .redirectErrorStream(true).redirectOutput(log.toFile()).start();
        if (dump.waitFor() != 0) {
            return false;
        }
        Files.delete(log);
        Files.move(written, archive, StandardCopyOption.ATOMIC_MOVE);
        return true;
    }
}
