package dev.quorate.cli.command;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The mixin for {@code --watch} and {@code --count}, and the loop that repeats a command's output. */
public final class WatchOptions {
    @Option(
            names = {"-w", "--watch"},
            description = "Repeat until interrupted.")
    private boolean watch;

    @Option(names = "--count", paramLabel = "N", converter = Positive.class, description = "Repeat N times, then exit.")
    private @Nullable Integer count;

    /** One output of the command. */
    public interface Frame {
        /** Fetches the state, and returns the action that prints it. The old frame stays visible meanwhile. */
        Runnable prepare() throws InterruptedException;
    }

    /** Shows the frames. An outage or an unhealthy state ends the command only if it is the last frame. */
    public void repeat(Terminal terminal, OutputOption output, Duration pause, Frame frame)
            throws InterruptedException {
        long frames = count != null ? count : watch ? Long.MAX_VALUE : 1;
        for (long shown = 1; shown <= frames; shown++) {
            try {
                Runnable print = frame.prepare();
                if (frames > 1 && !output.isJson()) {
                    terminal.nextFrame();
                }
                print.run();
            } catch (CliException e) {
                boolean mayPass = e.exitCode() == ExitCode.UNREACHABLE || e.exitCode() == ExitCode.UNHEALTHY;
                if (shown == frames || !mayPass) {
                    throw e;
                }
                terminal.flush();
                terminal.note(e.getMessage());
            }
            terminal.flush();
            if (shown < frames) {
                Thread.sleep(pause);
            }
        }
    }
}
