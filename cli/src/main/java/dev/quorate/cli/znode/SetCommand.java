package dev.quorate.cli.znode;

import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.connect.ZooKeeperErrors;
import dev.quorate.cli.terminal.CliException;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate set}: replaces the data of a znode. */
@Command(name = "set", description = "Replace the data of a znode.")
@Connects(Connects.Port.CLIENT)
@Examples({"quorate set /app/mode active", "quorate set /app/config --file config.json --if-version 7"})
public final class SetCommand extends CliCommand {
    @Parameters(index = "0", paramLabel = "PATH", converter = ZnodePath.class, description = "The znode.")
    private String path = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "DATA", description = "The data, as UTF-8 text.")
    private @Nullable String text;

    @Mixin
    private DataInput data = new DataInput();

    @Option(names = "--if-version", paramLabel = "N", description = "Fail unless the data has this version.")
    private int version = -1;

    @Mixin
    private OutputOption output = new OutputOption();

    @Override
    protected void run() throws InterruptedException {
        if (!data.isGiven(text)) {
            throw CliException.usage("Give DATA or --file. To empty the znode, give '' as DATA");
        }
        byte[] bytes = data.read(text, terminal());
        try {
            Stat stat = target().zooKeeper().setData(path, bytes, version);
            output.print(
                    terminal(), ZnodeStat.Entry.of(path, stat), "Set " + path + " to version " + stat.getVersion());
        } catch (KeeperException e) {
            throw ZooKeeperErrors.explainWrite(e);
        }
    }
}
