package dev.quorate.testkit;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Builds the command lines of child JVMs. The lists are mutable, so that a caller can append arguments. */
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
}
