package dev.quorate.cli.backup;

import dev.quorate.admin.HistoryRequest;
import dev.quorate.cli.backup.format.BackupHeader;
import dev.quorate.cli.backup.format.BackupKey;
import dev.quorate.cli.backup.format.BackupWriter;
import dev.quorate.cli.backup.history.DirectoryHistory;
import dev.quorate.cli.backup.history.EnsembleHistory;
import dev.quorate.cli.backup.history.MigrationCommit;
import dev.quorate.cli.backup.history.PointInTime;
import dev.quorate.cli.backup.history.TreeSource;
import dev.quorate.cli.backup.store.BackupStore;
import dev.quorate.cli.backup.store.Location;
import dev.quorate.cli.backup.store.S3Options;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.InPlugin;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Progress;
import dev.quorate.cli.terminal.Units;
import dev.quorate.ensemble.offline.HistoryReplay;
import dev.quorate.ensemble.offline.OfflineDataDir;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.tree.model.Migration;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Takes a backup from a live ensemble or from a member's files. */
@Command(
        name = "backup",
        header = "Write a verified backup to a file or to S3.",
        description = "The backup holds the tree at one committed zxid. It is as sensitive as a data directory.")
@Examples({
    "quorate backup /backups/ --endpoints zk1:8080 --token-file admin.token",
    "quorate backup s3://backups/zk/ --key-file backup.key",
    "quorate backup before.qbk --at 2026-03-01T14:30:00Z",
    "quorate backup before.qbk --at 0x100000a2f --data-dir /var/lib/quorate"
})
@InPlugin(
        description = "Write a verified backup to a file or to S3, through this machine.",
        without = {"--data-dir", "--data-log-dir"},
        examples = {"kubectl quorate backup zk zk.qbk", "kubectl quorate backup zk before.qbk --at 0x100000a2f"})
@Connects(Connects.Port.ADMIN)
public final class BackupCommand extends JobCommand {
    private static final DateTimeFormatter NAME_TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    @Parameters(
            paramLabel = "LOCATION",
            description = "A path or s3://BUCKET/KEY. In a directory, or after a slash, the name is generated.")
    private String destination = "";

    @Option(
            names = "--at",
            paramLabel = "TIME|ZXID",
            converter = PointInTime.Converter.class,
            description = "Back up the tree as it was at this time or zxid. Default: now.")
    private PointInTime at = PointInTime.NOW;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "Read a member's files instead of asking the ensemble. They are not changed.")
    private @Nullable Path dataDir;

    @Option(names = "--data-log-dir", paramLabel = "DIR", description = "The member's dataLogDir, if it has one.")
    private @Nullable Path dataLogDir;

    @Option(
            names = "--if-absent",
            description = "If the backup exists, verify it and succeed, so that a Job can be repeated.")
    private boolean ifAbsent;

    @Mixin
    private TreeSource source = new TreeSource();

    @Mixin
    private KeyOption keyOption = new KeyOption();

    @Mixin
    private S3Options s3 = new S3Options();

    @Override
    Result execute() throws IOException {
        if (dataLogDir != null && dataDir == null) {
            throw CliException.usage("--data-log-dir needs --data-dir");
        }
        if (dataDir != null && source.isSelected()) {
            throw CliException.usage("Use either --data-dir or --from-member");
        }
        BackupKey key = keyOption.read();
        try (Location location = Location.parse(destination, s3)) {
            // Also shows that the storage is reachable, before a member does any work.
            if (location.store().exists(location.name()) && !location.name().isEmpty()) {
                if (!ifAbsent) {
                    throw alreadyExists(location);
                }
                return result(
                        "Verified the existing",
                        StoredBackup.read(location, key, terminal()).summary());
            }
            try {
                return result("Wrote and verified", write(location, key));
            } catch (FileAlreadyExistsException e) {
                throw new CliException(ExitCode.CONFLICT, e.getFile() + " already exists", e);
            } catch (IOException e) {
                throw new CliException(
                        ExitCode.FAILED, "Cannot write a backup to " + location + ": " + CliException.describe(e), e);
            }
        }
    }

    private static CliException alreadyExists(Location location) {
        return new CliException(ExitCode.CONFLICT, location + " already exists, and a backup is never overwritten");
    }

    private BackupSummary write(Location given, @Nullable BackupKey key) throws IOException {
        OfflineTree tree = readCommittedTree();
        if (!tree.isBootstrapped()) {
            throw new CliException(ExitCode.CONFLICT, "The ensemble was not bootstrapped yet at that point");
        }
        Instant now = Instant.now();
        Location location = given.name().isEmpty()
                ? given.withName(NAME_TIME.format(now) + "-" + Long.toHexString(tree.lastZxid()) + BackupStore.SUFFIX)
                : given;
        try (BackupStore.Upload upload = location.store().create(location.name())) {
            BackupHeader header;
            try (var progress = terminal().progress("Writing", tree.znodeCount(), Progress.Unit.ITEMS)) {
                header = BackupWriter.write(tree, key, now, upload.output(), () -> progress.advance(1));
            }
            try (InputStream in = upload.readBack()) {
                StoredBackup stored = StoredBackup.read(in, location, terminal(), reader -> {
                    reader.verify(tree, key);
                    return tree;
                });
                if (!stored.header().equals(header)) {
                    throw new CliException(ExitCode.DAMAGED, location + " differs from what was written");
                }
                upload.commit();
                return stored.summary();
            }
        }
    }

    /** Until a migration commits, ZooKeeper has the data, and the ensemble has nothing or an unfinished copy. */
    private OfflineTree readCommittedTree() throws IOException {
        OfflineTree tree = readTree();
        long zxid = tree.lastZxid();
        boolean importing = tree.migrationPhase() == Migration.Phase.IMPORTING;
        if (!at.equals(PointInTime.NOW) && !tree.isMigrated() && (importing || mayHaveMigratedLater(tree))) {
            var later = new HistoryRequest(null, null, tree.lastTimeMs());
            if (tree.hasOwnZnodes()) {
                tree = null; // the replay needs its heap
            }
            var commit = new MigrationCommit();
            if (dataDir == null) {
                EnsembleHistory.replay(target().admin(), later, terminal(), commit);
            } else {
                DirectoryHistory.replay(DirectoryHistory.open(dataDir, dataLogDir), dataDir, later, terminal(), commit);
            }
            commit.failIfSeen();
        }
        if (importing) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "At zxid " + Units.hex(zxid) + " the tree is the copy of a migration that has not"
                            + " committed. ZooKeeper has the data: back up its files instead");
        }
        return tree == null ? readTree() : tree;
    }

    private OfflineTree readTree() throws IOException {
        return dataDir == null
                ? EnsembleHistory.copy(target().admin(), source, at.request(), terminal())
                : readFiles(dataDir);
    }

    /** Spares other ensembles a second replay. Only an empty ensemble can begin a migration. */
    private boolean mayHaveMigratedLater(OfflineTree tree) {
        if (dataDir != null) {
            return !tree.hasOwnZnodes();
        }
        return target().admin().members().stream()
                .anyMatch(member -> member.status().migration().attempt() != 0);
    }

    private OfflineTree readFiles(Path directory) throws IOException {
        OfflineDataDir files = DirectoryHistory.open(directory, dataLogDir);
        OfflineTree tree =
                DirectoryHistory.replay(files, directory, at.request(), terminal(), HistoryReplay.Listener.NONE);
        if (files.hasAlarm()) {
            terminal().note("Warning: the members' trees differ. This is the tree in " + directory);
        }
        long end = files.log().lastZxid();
        if (at.zxid() != null || tree.lastZxid() != end) {
            return tree;
        }
        if (!files.log().isComplete()) {
            throw new CliException(
                    ExitCode.DAMAGED,
                    "The log in " + directory + " is damaged after zxid " + Units.hex(end)
                            + ". Use another member, or accept that state with --at " + Units.hex(end));
        }
        if (!tree.hasLoneVoter(files.owner().number())) {
            terminal()
                    .note("Warning: this backup ends where one member's log ends. It may lack writes that the member"
                            + " has missed, and hold writes that were never committed");
        }
        return tree;
    }

    private static Result result(String verb, BackupSummary backup) {
        return new Result(
                backup,
                verb + " " + backup.location() + ": " + Units.count(backup.znodes(), "znode") + " at zxid "
                        + backup.zxid() + " (" + backup.time() + "), " + Units.bytes(backup.bytes())
                        + (backup.encrypted() ? ", encrypted" : ""));
    }
}
