package dev.quorate.testkit;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Builds the command lines of child JVMs, and inspects running ones. A caller may append to the lists. */
public final class Jvm {
    /** The executable of this JVM. */
    public static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private Jvm() {}

    /** Returns a command with flags for a fast start. A later flag overrides an earlier one. */
    public static List<String> command(String... arguments) {
        var command = new ArrayList<>(List.of(
                JAVA,
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow"));
        command.addAll(List.of(arguments));
        return command;
    }

    /** Returns a command that runs a main class on the class path of this JVM. */
    public static List<String> running(String mainClass, String... arguments) {
        var command = command("-cp", System.getProperty("java.class.path"), mainClass);
        command.addAll(List.of(arguments));
        return command;
    }

    /** Returns the output of {@code jcmd} for a running JVM. */
    public static String jcmd(long pid, String... arguments) throws IOException, InterruptedException {
        var command = new ProcessBuilder(Path.of(JAVA).resolveSibling("jcmd").toString(), Long.toString(pid));
        command.command().addAll(List.of(arguments));
        return Programs.run(command).output();
    }

    /** Returns the total of a JVM's class histogram, which is taken after a full collection. */
    public static long liveHeapBytes(long pid) throws IOException, InterruptedException {
        String histogram = jcmd(pid, "GC.class_histogram");
        var total = Pattern.compile("(?m)^Total\\s+\\d+\\s+(\\d+)").matcher(histogram);
        if (!total.find()) {
            throw new IOException("jcmd gave no class histogram of process " + pid + ":\n" + histogram);
        }
        return Long.parseLong(total.group(1));
    }
}
