package dev.quorate.cli.migrate.live;

import dev.quorate.cli.terminal.Terminal;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs {@code --stop-command} in the background, for one server at a time, because two runs may edit the same records. */
final class StopCommands {
    /** Short, because writes may pause during an abort. */
    private static final Duration CANCEL_WAIT = Duration.ofSeconds(10);

    /** @param failure null if the command has exited with 0 */
    record Result(SourceServer server, @Nullable String failure) {}

    private final Duration limit;
    private final Terminal terminal;
    private final ArrayDeque<SourceServer> queued = new ArrayDeque<>();
    private @Nullable ShellCommand running;

    StopCommands(Duration limit, Terminal terminal) {
        this.limit = limit;
        this.terminal = terminal;
    }

    void add(SourceServer server) {
        queued.add(server);
    }

    /** Starts the command for the next server, unless one has not been {@link #collect collected}. */
    void startNext(@Nullable String command) throws IOException {
        if (running == null && command != null && !queued.isEmpty()) {
            running = new ShellCommand("--stop-command", command, queued.remove(), limit, terminal);
        }
    }

    /** Returns the result of a command that is over, once. One that has run out of time is killed. */
    @Nullable
    Result collect() throws InterruptedException {
        ShellCommand command = running;
        if (command == null || !command.isOver()) {
            return null;
        }
        var result = new Result(command.server(), command.failure());
        command.kill();
        running = null;
        return result;
    }

    @Nullable
    ShellCommand running() {
        return running;
    }

    boolean isQueued(SourceServer server) {
        return queued.contains(server);
    }

    /** Ends the running command, so that it cannot undo a start. Returns the servers whose command never ran. */
    List<SourceServer> cancel() throws IOException, InterruptedException {
        ShellCommand command = running;
        running = null;
        if (command != null) {
            if (!Waits.until(CANCEL_WAIT, command::isOver)) {
                terminal.note("Killing " + command);
            }
            command.kill();
        }
        List<SourceServer> spared = List.copyOf(queued);
        queued.clear();
        return spared;
    }
}
