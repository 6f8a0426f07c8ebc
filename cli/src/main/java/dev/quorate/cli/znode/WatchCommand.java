package dev.quorate.cli.znode;

import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.command.Positive;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Units;
import java.time.Instant;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate watch}: prints the changes of a znode or a subtree until it is interrupted. */
@Command(name = "watch", description = "Print the changes of a znode or a subtree until interrupted.")
@Connects(Connects.Port.CLIENT)
@Examples({"quorate watch /app --recursive", "quorate watch /app/leader --count 1 -o json"})
public final class WatchCommand extends CliCommand {
    @Parameters(
            index = "0",
            paramLabel = "PATH",
            converter = ZnodePath.class,
            description = "The znode, which need not exist yet.")
    private String path = "";

    @Option(
            names = {"-r", "--recursive"},
            description = "Also watch everything below the znode.")
    private boolean recursive;

    @Option(names = "--count", paramLabel = "N", converter = Positive.class, description = "Exit after N events.")
    private @Nullable Integer count;

    @Mixin
    private OutputOption output = new OutputOption();

    /** @param zxid null if the server does not send it, as before ZooKeeper 3.9 */
    record Event(
            String time, String type, String path, @Nullable String zxid) {}

    @Override
    protected void run() throws KeeperException, InterruptedException {
        var events = new LinkedBlockingQueue<WatchedEvent>();
        target().zooKeeper()
                .addWatch(path, events::add, recursive ? AddWatchMode.PERSISTENT_RECURSIVE : AddWatchMode.PERSISTENT);
        terminal().note("Watching " + path + (recursive ? ", except for the znodes that this login may not read" : ""));
        long printed = 0;
        while (count == null || printed < count) {
            WatchedEvent event = events.take();
            if (event.getType() == Watcher.Event.EventType.None) {
                onStateChanged(event.getState());
            } else {
                print(event);
                printed++;
            }
        }
    }

    private void onStateChanged(Watcher.Event.KeeperState state) {
        switch (state) {
            case Disconnected -> terminal().note("Disconnected: changes are missed until the connection is back");
            case SyncConnected -> terminal().note("Reconnected");
            case Expired, Closed -> throw new CliException(ExitCode.UNREACHABLE, "The session has expired");
            case AuthFailed -> throw new CliException(ExitCode.DENIED, "The server rejected the credentials");
            default -> {}
        }
    }

    private void print(WatchedEvent watched) {
        var event = new Event(
                Instant.ofEpochMilli(System.currentTimeMillis()).toString(),
                watched.getType().name(),
                watched.getPath(),
                watched.getZxid() == WatchedEvent.NO_ZXID ? null : Units.hex(watched.getZxid()));
        output.print(terminal(), event, String.format("%-24s   %-19s   %s", event.time(), event.type(), event.path()));
        terminal().flush();
    }
}
