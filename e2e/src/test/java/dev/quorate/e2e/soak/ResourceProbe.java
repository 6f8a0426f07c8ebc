package dev.quorate.e2e.soak;

import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.testkit.Jvm;
import dev.quorate.testkit.Programs;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Measures a member from the outside, with {@code jcmd} and {@code /proc}. */
final class ResourceProbe {
    private static final long HEAP_BYTES = 256 << 20;
    /** The whole heap is resident from the start, so all other anonymous memory is native. */
    static final List<String> JVM_FLAGS = List.of(
            "-Xms" + HEAP_BYTES,
            "-Xmx" + HEAP_BYTES,
            "-XX:+AlwaysPreTouch",
            "-XX:NativeMemoryTracking=summary",
            "-XX:+StartAttachListener");

    /** The rows of a class histogram after the hundredth. */
    private static final Pattern SMALL_CLASSES = Pattern.compile("(?m)^ *\\d{3,}: +\\d+ .*\\n");

    private final MemberProcess member;
    private final Path reports;

    /** @param reports receives each sample's largest classes and native memory by category, to locate a leak */
    ResourceProbe(MemberProcess member, Path reports) throws IOException {
        this.member = member;
        this.reports = Files.createDirectories(reports);
    }

    /** Samples the resources of the process. */
    void sample(Duration time, ResourceLog log) throws IOException, InterruptedException {
        member.checkAlive();
        // The histogram follows a full collection. The trim returns what malloc has freed and kept.
        String report = jcmd(member, "GC.class_histogram", "System.trim_native_heap", "VM.native_memory summary")
                .requireSuccess();
        Files.writeString(
                reports.resolve("%06d.txt".formatted(time.toSeconds())),
                SMALL_CLASSES.matcher(report).replaceAll(""));
        Path process = Path.of("/proc/" + member.pid());
        String status = Files.readString(process.resolve("status"));
        long anonymousBytes = (number(status, "RssAnon:") + number(status, "VmSwap:")) << 10;
        // The compilers fill the code cache for hours, up to its limit.
        long codeBytes = number(report, "- +Code \\(reserved=\\d+KB, committed=") << 10;
        log.add(Resource.HEAP, member.id(), time, number(report, "Total +\\d+ "));
        log.add(Resource.NATIVE_MEMORY, member.id(), time, anonymousBytes - HEAP_BYTES - codeBytes);
        log.add(Resource.THREADS, member.id(), time, number(status, "Threads:"));
        try (Stream<Path> descriptors = Files.list(process.resolve("fd"))) {
            log.add(Resource.DESCRIPTORS, member.id(), time, descriptors.count());
        }
    }

    static void sampleDisk(MemberProcess member, Duration time, ResourceLog log) {
        List<File> files = files(SoakEnsemble.data(member).toFile()).toList();
        log.add(
                Resource.DISK,
                member.id(),
                time,
                files.stream().mapToLong(File::length).sum());
        log.add(Resource.FILES, member.id(), time, files.size());
    }

    /** Unlike {@link Files#walk}, this tolerates a purge at the same time. */
    private static Stream<File> files(File top) {
        File[] children = top.listFiles();
        return children == null ? Stream.of(top) : Stream.of(children).flatMap(ResourceProbe::files);
    }

    private static long number(String text, String label) throws IOException {
        Matcher line = Pattern.compile("(?m)^" + label + "\\s*(\\d+)").matcher(text);
        if (!line.find()) {
            throw new IOException("No line starts with " + label + " in:\n" + text);
        }
        return Long.parseLong(line.group(1));
    }

    static Programs.Finished jcmd(MemberProcess member, String... commands) throws IOException, InterruptedException {
        Path file = Files.write(member.folder().resolve("jcmd.txt"), List.of(commands));
        return Programs.run(new ProcessBuilder(
                Path.of(Jvm.JAVA).resolveSibling("jcmd").toString(),
                "-J-XX:TieredStopAtLevel=1",
                "-J-XX:+UseSerialGC",
                Long.toString(member.pid()),
                "-f",
                file.toString()));
    }
}
