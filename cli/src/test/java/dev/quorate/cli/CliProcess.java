package dev.quorate.cli;

import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.testkit.Jvm;
import dev.quorate.testkit.Programs;
import java.io.IOException;
import java.util.List;

/** Runs the tool in its own JVM, for behaviour that depends on how its libraries are initialized. */
public final class CliProcess {
    private CliProcess() {}

    /** Checks the exit code, and returns standard output and standard error. */
    public static String run(ExitCode expected, List<String> jvmFlags, String... words)
            throws IOException, InterruptedException {
        List<String> command = Jvm.running(Main.class.getName(), words);
        command.addAll(1, jvmFlags);
        return Programs.assertExit(expected.code(), new ProcessBuilder(command));
    }
}
