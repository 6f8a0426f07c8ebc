package dev.quorate.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * One run of a server process, whose output is appended to a log file. Its standard input stays open until it exits, so
 * a JVM that runs under {@link Tether} lives no longer than this one.
 */
public final class ChildProcess implements AutoCloseable {
    private static final int TAIL_LINES = 20;

    private final Process process;
    private final Path log;

    /** Starts the process. */
    public ChildProcess(ProcessBuilder command, Path log) throws IOException {
        this.log = log;
        this.process = command.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    public ProcessHandle handle() {
        return process.toHandle();
    }

    /** A paused process is alive. */
    public boolean isAlive() {
        return process.isAlive();
    }

    /** Returns 128 plus the signal number if a signal killed the process. */
    public int exitCode() {
        return process.exitValue();
    }

    /** Throws, with the exit code and the last log lines, if the process has exited. */
    public void checkAlive(String name) {
        if (!isAlive()) {
            throw new IllegalStateException(name + " exited with code " + exitCode() + ":\n" + logTail());
        }
    }

    /** Sends SIGTERM. */
    public void terminate() {
        handle().destroy(); // Process.destroy would also close the pipe that Tether watches.
    }

    /** Sends SIGKILL, and waits for the exit. */
    public void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Waits for the exit. Returns false if the process had to be killed after the limit. */
    public boolean awaitExit(Duration limit) {
        boolean exited = process.onExit()
                .thenApply(unused -> true)
                .completeOnTimeout(false, limit.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        kill();
        return exited;
    }

    /** Waits for the exit. Throws, with the last log lines, unless the exit code is 0. */
    public void awaitSuccess(String name, Duration limit) throws IOException {
        if (!awaitExit(limit)) {
            throw new IOException(name + " did not finish within " + limit.toSeconds() + " s:\n" + logTail());
        }
        if (exitCode() != 0) {
            throw new IOException(name + " exited with code " + exitCode() + ":\n" + logTail());
        }
    }

    /** Sends a signal such as {@code STOP} or {@code CONT}. */
    public void signal(String name) throws IOException {
        // The shell has kill built in, whereas a minimal Linux lacks the program.
        var kill = new ProcessBuilder("sh", "-c", "kill -s " + name + " " + process.pid()).redirectErrorStream(true);
        Process done = kill.start().onExit().join();
        if (done.exitValue() != 0) {
            throw new IOException(kill.command() + ": " + done.inputReader().readLine());
        }
    }

    /** Returns the last log lines, for error messages. */
    public String logTail() {
        try {
            List<String> lines = Files.readAllLines(log);
            return String.join("\n", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
        } catch (IOException e) {
            return "(no log: " + e + ")";
        }
    }

    @Override
    public void close() {
        kill();
    }
}
