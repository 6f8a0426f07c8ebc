package dev.quorate.cli.znode;

import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.terminal.Table;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code quorate stat}: prints the metadata of a znode. */
@Command(name = "stat", description = "Print the metadata of a znode.")
@Connects(Connects.Port.CLIENT)
@Examples({"quorate stat /app", "quorate stat /app -o json"})
public final class StatCommand extends CliCommand {
    @Parameters(index = "0", paramLabel = "PATH", converter = ZnodePath.class, description = "The znode.")
    private String path = "";

    @Mixin
    private OutputOption output = new OutputOption();

    @Override
    protected void run() throws KeeperException, InterruptedException {
        Stat found = target().zooKeeper().exists(path, false);
        if (found == null) {
            throw new KeeperException.NoNodeException(path);
        }
        var stat = ZnodeStat.of(found);
        if (output.isJson()) {
            terminal().printJson(new ZnodeStat.Entry(path, stat));
            return;
        }
        terminal()
                .print(new Table()
                        .row("czxid", stat.czxid())
                        .row("mzxid", stat.mzxid())
                        .row("pzxid", stat.pzxid())
                        .row("ctime", stat.ctime())
                        .row("mtime", stat.mtime())
                        .row("version", stat.version())
                        .row("cversion", stat.cversion())
                        .row("aversion", stat.aversion())
                        .row("ephemeralOwner", stat.ephemeralOwner())
                        .row("dataLength", stat.dataLength())
                        .row("numChildren", stat.numChildren()));
    }
}
