package dev.quorate.cli.migrate;

import dev.quorate.cli.backup.KeyOption;
import dev.quorate.cli.backup.StoredBackup;
import dev.quorate.cli.backup.store.Location;
import dev.quorate.cli.backup.store.S3Options;
import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.migrate.files.SnapshotExport;
import dev.quorate.cli.terminal.Units;
import dev.quorate.ensemble.tree.DataTree;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Converts a backup to a snapshot of Apache ZooKeeper. */
@Command(
        name = "export",
        header = "Convert a backup to a snapshot that Apache ZooKeeper loads.",
        description = {
            "Put the same snapshot into the empty dataDir of every ZooKeeper server. Clients must open new sessions"
                    + " there. The old sessions and their ephemeral znodes remain until they time out."
        })
@Examples({"quorate export zk.qbk --to /var/lib/zookeeper"})
public final class ExportCommand extends CliCommand {
    @Parameters(paramLabel = "BACKUP", description = "A path or s3://BUCKET/KEY.")
    private String source = "";

    @Option(names = "--to", paramLabel = "DIR", required = true, description = "ZooKeeper's dataDir, without data.")
    private Path dataDir = Path.of("");

    @Mixin
    private KeyOption keyOption = new KeyOption();

    @Mixin
    private S3Options s3 = new S3Options();

    @Mixin
    private OutputOption output = new OutputOption();

    record Result(String file, String zxid, int znodes, int sessions, long containers, long ttlZnodes) {}

    @Override
    protected void run() throws IOException {
        SnapshotExport.checkEmpty(dataDir);
        try (Location location = Location.parseBackup(source, s3)) {
            export(StoredBackup.read(location, keyOption.read(), terminal()).tree());
        } catch (OutOfMemoryError e) {
            throw StoredBackup.heapTooSmall();
        }
    }

    private void export(DataTree tree) throws IOException {
        var export = new SnapshotExport(tree);
        Path file = export.writeTo(dataDir);
        if (export.ttlZnodes() > 0) {
            terminal()
                    .note("Start ZooKeeper 3.5.4 or later with -Dzookeeper.extendedTypesEnabled=true. Otherwise it"
                            + " deletes " + Units.count(export.ttlZnodes(), "TTL znode"));
        }
        if (export.containers() > 0) {
            terminal().note("Use ZooKeeper 3.5 or later. 3.4 deletes " + Units.count(export.containers(), "container"));
        }
        String zxid = Units.hex(tree.lastZxid());
        output.print(
                terminal(),
                new Result(
                        file.toString(),
                        zxid,
                        tree.znodeCount(),
                        tree.sessionCount(),
                        export.containers(),
                        export.ttlZnodes()),
                "Exported " + Units.count(tree.znodeCount(), "znode") + " at zxid " + zxid + " to " + file);
    }
}
