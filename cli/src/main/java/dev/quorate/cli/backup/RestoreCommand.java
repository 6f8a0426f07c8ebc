package dev.quorate.cli.backup;

import dev.quorate.admin.IssuedPasswords;
import dev.quorate.cli.backup.format.BackupKey;
import dev.quorate.cli.backup.history.PointInTime;
import dev.quorate.cli.backup.restore.MemberMemory;
import dev.quorate.cli.backup.restore.SubtreeRestore;
import dev.quorate.cli.backup.restore.TargetOptions;
import dev.quorate.cli.backup.restore.TenantCredentials;
import dev.quorate.cli.backup.restore.TenantExposure;
import dev.quorate.cli.backup.store.Location;
import dev.quorate.cli.backup.store.S3Options;
import dev.quorate.cli.command.ConfirmOption;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OpenDataOption;
import dev.quorate.cli.connect.Denials;
import dev.quorate.cli.connect.KnownTenants;
import dev.quorate.cli.connect.ZooKeeperErrors;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Units;
import dev.quorate.ensemble.offline.DataConflictException;
import dev.quorate.ensemble.offline.NewDataDir;
import dev.quorate.ensemble.offline.NewMember;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.offline.TreeTooLargeException;
import dev.quorate.ensemble.tree.ZnodePaths;
import dev.quorate.ensemble.tree.model.Tenant;
import java.io.IOException;
import java.util.List;
import org.apache.zookeeper.KeeperException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Restores a backup as a member of a new ensemble, or copies a part of it into a live one. */
@Command(
        name = "restore",
        header = "Start a new ensemble from a backup, or bring back a subtree.",
        description = {
            "Without --path, it fills the empty data directory of one member. Run it for each member, with the same"
                    + " backup, members and cluster id. Sessions and ephemeral znodes are dropped.",
            "With --path, it creates the missing znodes of that subtree in a live ensemble."
        })
@Examples({
    "quorate restore zk.qbk --config zoo.cfg --cluster-id zk-2026-03",
    "quorate restore s3://backups/zk/zk.qbk --data-dir /var/lib/quorate",
    "quorate restore before.qbk --path /app --server zk1:2181"
})
@Connects(Connects.Port.CLIENT)
public class RestoreCommand extends JobCommand {
    @Parameters(paramLabel = "BACKUP", description = "A path or s3://BUCKET/KEY.")
    private String source = "";

    @Mixin
    private TargetOptions targetOptions = new TargetOptions();

    @Option(
            names = "--after-zxid",
            paramLabel = "ZXID",
            converter = PointInTime.ZxidConverter.class,
            description = "Also admit clients that have seen this zxid, such as those of an earlier restore.")
    private long seenZxid;

    @Option(
            names = "--if-absent",
            description = "Succeed without a change if the directory already holds this member of this cluster id.")
    private boolean ifAbsent;

    @Mixin
    private TenantCredentials credentials = new TenantCredentials();

    @Option(names = "--path", paramLabel = "PATH", description = "The subtree to copy into the live ensemble.")
    private @Nullable String path;

    @Option(names = "--to", paramLabel = "PATH", description = "Where to put the subtree. Default: its own path.")
    private @Nullable String to;

    @Option(names = "--overwrite", description = "Give existing znodes of the subtree the backup's data and ACL.")
    private boolean overwrite;

    @Mixin
    private OpenDataOption openData = new OpenDataOption();

    @Mixin
    ConfirmOption confirm = new ConfirmOption();

    @Mixin
    private KeyOption keyOption = new KeyOption();

    @Mixin
    private S3Options s3 = new S3Options();

    /**
     * @param zxid the new ensemble's first state; null, like {@code backup}, if the directory was already restored
     */
    record MemberRestored(
            String dataDir,
            int id,
            String clusterId,
            boolean restored,
            @Nullable String zxid,
            @Nullable BackupSummary backup) {}

    record SubtreeRestored(
            String path,
            long created,
            long overwritten,
            long kept,
            long ephemeralsSkipped,
            List<String> countersSkipped,
            BackupSummary backup) {}

    @Override
    Result execute() throws IOException, InterruptedException {
        boolean forMember = targetOptions.isGiven() || ifAbsent || seenZxid != 0 || credentials.isGiven();
        if (forMember == (path != null) || (path == null && (to != null || overwrite))) {
            throw CliException.usage("Use either --config or --data-dir, which fill a new member's directory, or"
                    + " --path, which copies a subtree into a live ensemble");
        }
        return path == null ? restoreMember() : restoreSubtree(checked(path), checked(to == null ? path : to));
    }

    final boolean namesSubtree() {
        return !source.isEmpty() && path != null;
    }

    final boolean hasSubtreeArguments() {
        return !source.isEmpty() || path != null || to != null || overwrite || keyOption.isGiven();
    }

    private Result restoreMember() throws IOException {
        NewMember member = targetOptions.resolve(terminal().environment());
        var chosen = credentials.chosen(terminal().environment());
        String directory = member.dataDir().toString();
        int id = member.number();
        String identity = "member " + id + " of cluster " + member.clusterId();
        if (ifAbsent && member.isWritten()) {
            return new Result(
                    new MemberRestored(directory, id, member.clusterId(), false, null, null),
                    directory + " already holds " + identity);
        }
        BackupKey key = keyOption.read();
        try (Location location = Location.parseBackup(source, s3);
                var files = new NewDataDir(member)) {
            StoredBackup backup = readIfItFits(location, key);
            if (backup.header().clusterId().equals(member.clusterId())) {
                throw CliException.usage(
                        member.clusterId() + " is the cluster id of the backup's ensemble. Choose a new"
                                + " one, so that the two ensembles cannot mix");
            }
            OfflineTree tree = backup.completeTree();
            List<Tenant> changed = TenantCredentials.changes(tree, chosen);
            // The operator replaces its own passwords, and names the other credentials in an Event.
            List<String> notes = terminal().environment().containsKey(IssuedPasswords.VARIABLE)
                    ? List.of()
                    : TenantCredentials.describe(tree, changed);
            files.restore(tree, seenZxid, targetOptions.restoreLevel(tree), changed);
            noteMemory(tree);
            notes.forEach(terminal()::note);
            return new Result(
                    new MemberRestored(
                            directory, id, member.clusterId(), true, Units.hex(tree.lastZxid()), backup.summary()),
                    "Restored " + Units.count(tree.znodeCount(), "znode") + " of "
                            + backup.summary().time() + " to " + directory + ": " + identity + ", at zxid "
                            + Units.hex(tree.lastZxid()));
        } catch (DataConflictException e) {
            throw CliException.conflict(e);
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.FAILED, "Cannot restore to " + directory + ": " + CliException.describe(e), e);
        }
    }

    /** It stops building a tree that is too large, so the refusal needs no more memory than a member has. */
    private StoredBackup readIfItFits(Location location, @Nullable BackupKey key) throws IOException {
        MemberMemory memory = targetOptions.memory();
        long maxBytes = memory == null ? Long.MAX_VALUE : memory.treeBytes();
        try {
            try {
                return StoredBackup.read(location, terminal(), reader -> reader.readTree(key, maxBytes));
            } catch (OutOfMemoryError e) {
                return StoredBackup.read(location, terminal(), reader -> reader.readTree(key, 0)); // to measure it
            }
        } catch (TreeTooLargeException e) {
            long treeBytes = e.sizeBytes();
            if (memory != null && treeBytes > maxBytes) {
                throw new CliException(ExitCode.CONFLICT, "The backup's " + memory.shortage(treeBytes), e);
            }
            throw new CliException(
                    ExitCode.FAILED,
                    StoredBackup.heapTooSmall().getMessage() + ". Without ephemeral znodes it counts as "
                            + Units.bytes(treeBytes) + ", for which the members need "
                            + MemberMemory.advice(treeBytes),
                    e);
        }
    }

    private void noteMemory(OfflineTree tree) {
        long treeBytes = tree.sizeBytes();
        MemberMemory memory = targetOptions.memory();
        if (memory == null ? MemberMemory.isLarge(treeBytes) : MemberMemory.isFull(treeBytes, memory.treeBytes())) {
            terminal()
                    .note("The tree counts as " + Units.bytes(treeBytes) + ": give the members "
                            + MemberMemory.advice(treeBytes));
        }
    }

    private static String checked(String znode) {
        String trimmed = znode.length() > 1 && znode.endsWith("/") ? znode.substring(0, znode.length() - 1) : znode;
        if (!ZnodePaths.isValid(trimmed)) {
            throw CliException.usage("'" + znode + "' is not a znode path, such as /app");
        }
        if ((trimmed + "/").startsWith("/zookeeper/") && !ZnodePaths.isQuotaPath(trimmed)) {
            throw CliException.usage(trimmed + " belongs to the ensemble itself, and cannot be restored");
        }
        return trimmed;
    }

    private Result restoreSubtree(String from, String destination) throws IOException, InterruptedException {
        if (overwrite) {
            confirm.require(terminal(), "Replace the data and ACLs under " + destination + " with the backup's?");
        }
        BackupKey key = keyOption.read();
        StoredBackup backup;
        try (Location location = Location.parseBackup(source, s3)) {
            backup = StoredBackup.read(location, key, terminal());
        }
        OfflineTree tree = backup.tree();
        Denials live = target().denials(target().zooKeeper(), new KnownTenants(target()::impliedAdmin));
        try {
            TenantExposure.ofCopy(tree, from, destination, live)
                    .ifPresent(exposure -> openData.require("Nothing was restored. No tenant is known to own "
                            + destination + ", so " + exposure
                            + ". Restore into a tenant's subtree, and first create that tenant if it is deleted. That needs its own"
                            + " login, or QUORATE_ENDPOINTS and QUORATE_TOKEN_FILE"));
        } catch (KeeperException e) {
            throw ZooKeeperErrors.explain(e);
        }
        SubtreeRestore.Result done = SubtreeRestore.prepare(
                        tree, target().zooKeeper(), live, from, destination, overwrite, terminal())
                .run();
        return new Result(
                new SubtreeRestored(
                        destination,
                        done.created(),
                        done.overwritten(),
                        done.kept(),
                        done.ephemeralsSkipped(),
                        done.countersSkipped(),
                        backup.summary()),
                "Restored " + destination + " as of " + backup.summary().time() + ": "
                        + Units.count(done.created(), "znode") + " created, " + done.overwritten() + " overwritten, "
                        + done.kept() + " kept, " + done.ephemeralsSkipped() + " ephemeral skipped"
                        + done.describeCountersSkipped()
                                .map(sentence -> ". " + sentence)
                                .orElse(""));
    }
}
