package dev.quorate.testkit;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs programs that exit by themselves. */
public final class Programs {
    private static final Duration LIMIT = Duration.ofMinutes(30);

    private Programs() {}

    /** @param output standard output and standard error */
    public record Finished(List<String> command, int exitCode, String output) {
        /** Returns the stripped output, or throws with it if the exit code is not 0. */
        public String requireSuccess() throws IOException {
            if (exitCode != 0) {
                throw new IOException(String.join(" ", command) + " exited with code " + exitCode + ":\n" + output);
            }
            return output.strip();
        }
    }

    public static Finished run(ProcessBuilder command) throws IOException, InterruptedException {
        return run(command, LIMIT);
    }

    /** Kills a program that exceeds the limit, which then has the exit code 137. */
    public static Finished run(ProcessBuilder command, Duration limit) throws IOException, InterruptedException {
        Process process = command.redirectErrorStream(true).start();
        var unused = process.onExit()
                .thenApply(exited -> true)
                .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(late -> process.toHandle().destroyForcibly());
        try (var printed = process.getInputStream()) {
            String output = new String(printed.readAllBytes(), StandardCharsets.UTF_8);
            return new Finished(command.command(), process.waitFor(), output);
        } finally {
            process.destroyForcibly();
        }
    }

    /** Returns the stripped output, or throws with it if the exit code is not 0. */
    public static String succeed(ProcessBuilder command) throws IOException, InterruptedException {
        return run(command).requireSuccess();
    }

    /** Returns the output. Another exit code is an {@link AssertionError}, so that a polled assertion is retried. */
    public static String assertExit(int exitCode, ProcessBuilder command) throws IOException, InterruptedException {
        Finished finished = run(command);
        if (finished.exitCode() != exitCode) {
            throw new AssertionError("Expected exit code " + exitCode + ": " + finished);
        }
        return finished.output();
    }
}
