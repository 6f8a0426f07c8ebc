package dev.quorate.cli.znode;

import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.terminal.SafeText;
import dev.quorate.cli.terminal.Terminal;
import java.util.Base64;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate get}: prints the data of a znode. */
@Command(
        name = "get",
        description = {
            "Print the data of a znode.",
            "Binary data and control characters are escaped, unless the output is redirected to a file."
        })
@Connects(Connects.Port.CLIENT)
@Examples({"quorate get /app/config", "quorate get /app/blob --raw | gunzip", "quorate get /app/config -o json"})
public final class GetCommand extends CliCommand {
    @Parameters(index = "0", paramLabel = "PATH", converter = ZnodePath.class, description = "The znode.")
    private String path = "";

    @Option(names = "--raw", description = "Write the exact bytes to a pipe too.")
    private boolean raw;

    @Mixin
    private OutputOption output = new OutputOption();

    /**
     * The JSON output. Both forms of the data are null if the znode has null data.
     *
     * @param data null also if the data is not UTF-8
     */
    record Result(
            String path, @Nullable String data, @Nullable String dataBase64, ZnodeStat stat) {}

    @Override
    protected void run() throws KeeperException, InterruptedException {
        var stat = new Stat();
        byte[] data = target().zooKeeper().getData(path, false, stat);
        if (output.isJson()) {
            terminal()
                    .printJson(new Result(
                            path,
                            data == null ? null : SafeText.decode(data),
                            data == null ? null : Base64.getEncoder().encodeToString(data),
                            ZnodeStat.of(stat)));
        } else if (data != null && data.length > 0) {
            print(data);
        }
    }

    /** A pipe often ends on a terminal, as with {@code | head} or {@code kubectl exec}, so it is not trusted. */
    private void print(byte[] data) {
        Terminal.Device device = terminal().devices().out();
        if (device == Terminal.Device.FILE || (raw && device == Terminal.Device.PIPE) || SafeText.isPlainText(data)) {
            terminal().writeRaw(data);
            if (device == Terminal.Device.TERMINAL && data[data.length - 1] != '\n') {
                terminal().println("");
            }
        } else {
            terminal().note("The data is shown escaped. For the exact bytes, redirect to a file or pipe with --raw");
            terminal().println(SafeText.bytes(data));
        }
    }
}
