package dev.quorate.cli.backup;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.quorate.cli.backup.format.BackupReader;
import dev.quorate.cli.backup.store.BackupStore;
import dev.quorate.cli.backup.store.Location;
import dev.quorate.cli.backup.store.S3Options;
import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Table;
import dev.quorate.cli.terminal.Units;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Lists the backups in a directory or under a prefix. */
@Command(
        name = "backups",
        header = "List the backups in a directory or bucket, oldest first.",
        description = "It reads only the start and the end of the files that end in .qbk, which shows most truncated"
                + " files. Use inspect to verify a backup.")
@Examples({"quorate backups /backups", "quorate backups s3://backups/zk/ -o json"})
public final class BackupsCommand extends CliCommand {
    @Parameters(paramLabel = "LOCATION", description = "A directory or s3://BUCKET/PREFIX.")
    private String place = "";

    @Mixin
    private S3Options s3 = new S3Options();

    @Mixin
    private OutputOption output = new OutputOption();

    record Row(@JsonUnwrapped BackupSummary backup, boolean truncated) {}

    @Override
    protected void run() throws IOException {
        try (Location location = Location.parseStore(place, s3)) {
            Catalog catalog = Catalog.of(location.store());
            catalog.unreadable().forEach(problem -> terminal().note("Warning: " + problem));
            var backups = new ArrayList<Row>();
            for (Catalog.Listed listed : catalog.backups()) {
                try {
                    backups.add(row(location.store(), listed));
                } catch (CliException e) {
                    if (e.exitCode() != ExitCode.NOT_FOUND) { // deleted meanwhile
                        throw e;
                    }
                }
            }
            if (output.isJson()) {
                terminal().printJson(backups);
            } else {
                terminal().print(table(backups));
            }
        }
    }

    private Row row(BackupStore store, Catalog.Listed listed) throws IOException {
        BackupStore.Item item = listed.item();
        String location = store.locate(item.name());
        byte[] end = store.read(item.name(), item.bytes() - BackupReader.END_BYTES, BackupReader.END_BYTES);
        boolean truncated = !BackupReader.isEnd(end);
        if (truncated) {
            terminal().note("Warning: " + location + " is truncated or damaged at its end, and cannot be restored");
        }
        return new Row(BackupSummary.of(location, item.bytes(), listed.header()), truncated);
    }

    private static Table table(List<Row> backups) {
        var table = new Table("TIME", "ZXID", "ZNODES", "SIZE", "ENCRYPTED", "CLUSTER", "LOCATION");
        for (Row row : backups) {
            BackupSummary each = row.backup();
            table.row(
                    each.time(),
                    each.zxid(),
                    each.znodes(),
                    row.truncated() ? "truncated" : Units.bytes(each.bytes()),
                    each.encrypted() ? "yes" : "no",
                    each.clusterId(),
                    each.location());
        }
        return table;
    }
}
