package dev.quorate.images;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;

/** A JVM of a training run, whose output is appended to a log file. */
final class TrainingProcess {
    /** The time for each step of a training run, which is generous for an overloaded build machine. */
    static final Duration STEP_LIMIT = Duration.ofMinutes(5);

    private static final int POLL_MS = 100;
    private static final int TAIL_LINES = 20;

    private final Process process;
    private final Path log;

    TrainingProcess(ProcessBuilder command, Path log) throws IOException {
        this.log = log;
        process = command.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    /** Waits for a condition that needs the process to be running. */
    void await(String what, Callable<Boolean> condition) throws Exception {
        long deadlineNs = System.nanoTime() + STEP_LIMIT.toNanos();
        while (!condition.call()) {
            if (!process.isAlive() || System.nanoTime() - deadlineNs > 0) {
                throw failure("The training run has waited in vain for " + what);
            }
            Thread.sleep(POLL_MS);
        }
    }

    /** Waits for the process to exit with code 0. */
    void awaitSuccess() throws IOException, InterruptedException {
        if (!process.waitFor(STEP_LIMIT)) {
            kill();
        }
        if (process.exitValue() != 0) {
            throw failure("The JVM with the log " + log + " exited with code " + process.exitValue());
        }
    }

    /** Shuts the process down gracefully. A recording JVM writes its data as it exits. */
    void stop() throws IOException, InterruptedException {
        process.destroy();
        awaitSuccess();
    }

    void kill() {
        process.destroyForcibly().onExit().join();
    }

    private IllegalStateException failure(String what) throws IOException {
        List<String> lines = Files.readAllLines(log);
        String tail = String.join("\n", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
        return new IllegalStateException(
                what + ":\n" + tail + "\nTo build without training runs, pass -DREPRODUCIBLE=true.");
    }
}
