package dev.quorate.cli.migrate.live;

import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.terminal.Units;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One run of an administrator's shell command for one ZooKeeper server. It ends when its shell exits. A child that it
 * leaves behind, such as a server, holds none of the tool's streams, and can keep writing after the tool has exited.
 */
final class ShellCommand {
    private static final int MAX_SHOWN_BYTES = 64 << 10;
    /** Passes the output on while the tool reads it, and discards it afterward. */
    private static final String RELAY = "cat; exec cat >/dev/null";

    private static final Duration OUTPUT_WAIT = Duration.ofMillis(500);

    private final String option;
    private final SourceServer server;
    private final Duration limit;
    private final Process process;
    private final Thread printer;
    private final long startNs = System.nanoTime();

    /** Starts the command. The server's name reaches it only as a variable, so it cannot become a part of it. */
    ShellCommand(String option, String command, SourceServer server, Duration limit, Terminal terminal)
            throws IOException {
        this.option = option;
        this.server = server;
        this.limit = limit;
        var shell = new ProcessBuilder("sh", "-c", command).redirectErrorStream(true);
        shell.environment().put("ZK_ID", Long.toString(server.id()));
        shell.environment().put("ZK_HOST", server.host());
        var relay = new ProcessBuilder("sh", "-c", RELAY).redirectError(ProcessBuilder.Redirect.DISCARD);
        List<Process> pipeline = ProcessBuilder.startPipeline(List.of(shell, relay));
        process = pipeline.getFirst();
        process.getOutputStream().close();
        InputStream output = pipeline.getLast().getInputStream();
        printer = Thread.ofPlatform().name("command-output").daemon().start(() -> print(output, terminal));
    }

    private void print(InputStream output, Terminal terminal) {
        var line = new ByteArrayOutputStream();
        int shownBytes = 0;
        try (output) {
            for (int next = output.read(); next >= 0 && ++shownBytes <= MAX_SHOWN_BYTES; next = output.read()) {
                if (next == '\n') {
                    terminal.note(line.toString(StandardCharsets.UTF_8).stripTrailing());
                    line.reset();
                } else {
                    line.write(next);
                }
            }
        } catch (IOException broken) {
            // Only the exit code decides.
        }
        if (line.size() > 0) {
            terminal.note(line.toString(StandardCharsets.UTF_8));
        }
        if (shownBytes > MAX_SHOWN_BYTES) {
            terminal.note("Discarding the output of " + this + " after " + Units.bytes(MAX_SHOWN_BYTES));
        }
    }

    SourceServer server() {
        return server;
    }

    /** Returns whether the command has exited, or has run out of time. */
    boolean isOver() {
        return !process.isAlive() || System.nanoTime() - startNs > limit.toNanos();
    }

    /** Waits until the command is over, and returns its {@link #failure}. */
    @Nullable
    String await(Terminal terminal) throws IOException, InterruptedException {
        Waits.reporting(terminal, () -> isOver() ? null : this + " to exit");
        return failure();
    }

    /** Returns null if the command has exited with 0. */
    @Nullable
    String failure() throws InterruptedException {
        if (process.isAlive()) {
            return this + " did not exit within " + limit.toSeconds() + " s";
        } else if (process.exitValue() == 0) {
            return null;
        }
        printer.join(OUTPUT_WAIT); // its last words name the cause
        return option + " exited with code " + process.exitValue() + " for " + server;
    }

    /** Kills the shell and its children, unless it has exited. */
    void kill() {
        if (process.isAlive()) {
            List<ProcessHandle> children = process.descendants().toList();
            process.toHandle().destroyForcibly(); // first, or it would go on with its next command
            children.forEach(ProcessHandle::destroyForcibly);
        }
    }

    @Override
    public String toString() {
        return option + " for " + server;
    }
}
