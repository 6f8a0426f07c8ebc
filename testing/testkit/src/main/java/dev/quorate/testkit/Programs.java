package dev.quorate.testkit;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs programs that exit by themselves. */
public final class Programs {
    private static final long LIMIT_MINUTES = 30;

    private Programs() {}

    /** @param output standard output and standard error */
    public record Finished(List<String> command, int exitCode, String output) {
        /** Returns the output, or throws with it if the exit code is not 0. */
        public String requireSuccess() throws IOException {
            if (exitCode != 0) {
                throw new IOException(String.join(" ", command) + " exited with code " + exitCode + ":\n" + output);
            }
            return output;
        }
    }

    /** Kills a program that hangs, which then has the exit code 137. */
    public static Finished run(ProcessBuilder command) throws IOException, InterruptedException {
        Process process = command.redirectErrorStream(true).start();
        var unused = process.onExit()
                .thenApply(exited -> true)
                .orTimeout(LIMIT_MINUTES, TimeUnit.MINUTES)
                .exceptionally(late -> process.toHandle().destroyForcibly());
        try (var printed = process.getInputStream()) {
            String output = new String(printed.readAllBytes(), StandardCharsets.UTF_8);
            return new Finished(command.command(), process.waitFor(), output.strip());
        } finally {
            process.destroyForcibly();
        }
    }

    /** Returns the output, or throws with it if the exit code is not 0. */
    public static String succeed(ProcessBuilder command) throws IOException, InterruptedException {
        return run(command).requireSuccess();
    }
}
