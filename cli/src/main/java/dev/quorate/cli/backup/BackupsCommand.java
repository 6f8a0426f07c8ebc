package dev.quorate.cli.backup;

import dev.quorate.cli.backup.store.Location;
import dev.quorate.cli.backup.store.S3Options;
import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.terminal.Table;
import dev.quorate.cli.terminal.Units;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Lists the backups in a directory or under a prefix. */
@Command(
        name = "backups",
        header = "List the backups in a directory or bucket, oldest first.",
        description = "It reads only the headers of the files that end in .qbk. Use inspect to verify a backup.")
@Examples({"quorate backups /backups", "quorate backups s3://backups/zk/ -o json"})
public final class BackupsCommand extends CliCommand {
    @Parameters(paramLabel = "LOCATION", description = "A directory or s3://BUCKET/PREFIX.")
    private String place = "";

    @Mixin
    private S3Options s3 = new S3Options();

    @Mixin
    private OutputOption output = new OutputOption();

    @Override
    protected void run() throws IOException {
        try (Location location = Location.parseStore(place, s3)) {
            Catalog catalog = Catalog.of(location.store());
            catalog.unreadable().forEach(problem -> terminal().note("Warning: " + problem));
            List<BackupSummary> backups = catalog.backups().stream()
                    .map(each -> BackupSummary.of(
                            location.store().locate(each.item().name()),
                            each.item().bytes(),
                            each.header()))
                    .toList();
            if (output.isJson()) {
                terminal().printJson(backups);
            } else {
                terminal().print(table(backups));
            }
        }
    }

    private static Table table(List<BackupSummary> backups) {
        var table = new Table("TIME", "ZXID", "ZNODES", "SIZE", "ENCRYPTED", "CLUSTER", "LOCATION");
        for (BackupSummary each : backups) {
            table.row(
                    each.time(),
                    each.zxid(),
                    each.znodes(),
                    Units.bytes(each.bytes()),
                    each.encrypted() ? "yes" : "no",
                    each.clusterId(),
                    each.location());
        }
        return table;
    }
}
