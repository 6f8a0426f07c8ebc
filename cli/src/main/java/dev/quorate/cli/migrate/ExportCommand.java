package dev.quorate.cli.migrate;

import dev.quorate.cli.backup.KeyOption;
import dev.quorate.cli.backup.StoredBackup;
import dev.quorate.cli.backup.history.TreeSource;
import dev.quorate.cli.backup.restore.TenantExposure;
import dev.quorate.cli.backup.store.Location;
import dev.quorate.cli.backup.store.S3Options;
import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.ConfirmOption;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.InPlugin;
import dev.quorate.cli.command.OpenDataOption;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.migrate.files.SnapshotExport;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Units;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.tree.model.Tenant;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Converts a running ensemble or a backup to a snapshot of Apache ZooKeeper. */
@Command(
        name = "export",
        header = "Write a snapshot that Apache ZooKeeper loads.",
        description = {
            "Put the same snapshot into the empty dataDir of every ZooKeeper server.",
            "With --live, it first fences the ensemble, which then refuses all clients. No write is lost, and clients keep their sessions if ZooKeeper starts in time.",
            "With a backup, later writes are lost, and clients must open new sessions."
        })
@Examples({
    "quorate export --live --to exported --endpoints zk1:8080 --token-file admin.token",
    "quorate export --reopen",
    "quorate export zk.qbk --to /var/lib/zookeeper"
})
@InPlugin(
        description = "Fence the Ensemble, and write a snapshot that Apache ZooKeeper loads.",
        without = {"BACKUP", "--key-file", "--s3-endpoint", "--s3-region", "--s3-path-style", "--s3-cacert"},
        examples = {"kubectl quorate export zk --live --to exported", "kubectl quorate export zk --reopen"})
@Connects(Connects.Port.ADMIN)
public final class ExportCommand extends CliCommand {
    @Parameters(paramLabel = "BACKUP", arity = "0..1", description = "A path or s3://BUCKET/KEY.")
    private @Nullable String source;

    @Option(names = "--to", paramLabel = "DIR", description = "ZooKeeper's dataDir, without data.")
    private @Nullable Path dataDir;

    @Option(names = "--live", description = "Fence the running ensemble, and export its final state.")
    private boolean live;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            description = "How long --live waits for all sessions to reconnect for a new password. Default: 1m.")
    private Duration wait = Duration.ofMinutes(1);

    @Option(names = "--allow-session-loss", description = "After --wait, continue although some have not.")
    private boolean allowSessionLoss;

    @Option(
            names = "--zookeeper-config",
            paramLabel = "FILE",
            description = "ZooKeeper's zoo.cfg. A tree with TTL znodes needs extendedTypesEnabled=true there.")
    private @Nullable Path zooKeeperConfig;

    @Option(
            names = "--allow-ttl-loss",
            description = "Export TTL znodes although ZooKeeper may delete them and their children.")
    private boolean allowTtlLoss;

    @Option(names = "--reopen", description = "Serve clients again after a fence, or after an aborted migration.")
    private boolean reopen;

    @Mixin
    private TreeSource member = new TreeSource();

    @Mixin
    private OpenDataOption openData = new OpenDataOption();

    @Mixin
    private ConfirmOption confirm = new ConfirmOption();

    @Mixin
    private KeyOption keyOption = new KeyOption();

    @Mixin
    private S3Options s3 = new S3Options();

    @Mixin
    private OutputOption output = new OutputOption();

    private final Set<String> warned = new HashSet<>();
    private boolean zooKeeperKeepsTtls;

    record Result(String file, String zxid, int znodes, int sessions, long containers, long ttlZnodes) {}

    @Override
    protected void run() throws IOException, InterruptedException {
        if (reopen && source == null && !live && dataDir == null) {
            reopen();
            return;
        }
        Path directory = dataDir;
        if (reopen || directory == null || live == (source != null)) {
            throw CliException.usage("Use --to with either --live or a backup, or use --reopen alone");
        }
        if (!live && member.isSelected()) {
            throw CliException.usage("--from-member needs --live");
        }
        zooKeeperKeepsTtls = zooKeeperConfig != null && ZooKeeperConfig.enablesTtls(zooKeeperConfig);
        SnapshotExport.checkWritable(directory);
        Result result;
        try {
            result = source == null ? exportLive(directory) : exportBackup(source, directory);
        } catch (OutOfMemoryError e) {
            throw StoredBackup.heapTooSmall();
        }
        output.print(
                terminal(),
                result,
                "Exported " + Units.count(result.znodes(), "znode") + " at zxid " + result.zxid() + " to "
                        + result.file());
    }

    private LiveExport liveExport() {
        return new LiveExport(target().admin(), member, terminal(), target().commandLine("export --reopen"));
    }

    private void reopen() {
        confirm.require(
                terminal(), "Serve clients again? If ZooKeeper serves the same clients, both would accept writes.");
        output.print(terminal(), liveExport().reopen(), "The ensemble serves clients");
    }

    private Result exportLive(Path directory) throws IOException, InterruptedException {
        liveExport().preview(this::check);
        confirm.require(terminal(), "Fence the ensemble? It then refuses all clients.");
        Result result = liveExport().run(wait, allowSessionLoss, tree -> export(tree, directory));
        terminal().note("The ensemble is fenced. Start ZooKeeper now: clients give up after their session timeout");
        return result;
    }

    private Result exportBackup(String backup, Path directory) throws IOException {
        try (Location location = Location.parseBackup(backup, s3)) {
            OfflineTree tree =
                    StoredBackup.read(location, keyOption.read(), terminal()).completeTree();
            return export(tree, directory);
        }
    }

    private SnapshotExport check(OfflineTree tree) {
        var export = new SnapshotExport(tree);
        var refusals = new ArrayList<String>();
        checkTenants(tree, refusals);
        checkTtls(export.ttlZnodes(), refusals);
        if (!refusals.isEmpty()) {
            throw new CliException(ExitCode.CONFLICT, "Nothing was exported. " + String.join(". ", refusals));
        }
        warn(export.warnings());
        return export;
    }

    private void checkTtls(long znodes, List<String> refusals) {
        if (znodes == 0 || zooKeeperKeepsTtls) {
            return;
        }
        String loss = "ZooKeeper deletes " + Units.count(znodes, "TTL znode") + " and any children, unless it is 3.5.4"
                + " or later and runs with -Dzookeeper.extendedTypesEnabled=true";
        if (allowTtlLoss) {
            warn(List.of("Warning: " + loss));
        } else {
            refusals.add(loss + ". Put the line extendedTypesEnabled=true into "
                    + (zooKeeperConfig == null
                            ? "its zoo.cfg, and name that file with --zookeeper-config"
                            : zooKeeperConfig)
                    + ". To accept the risk, add --allow-ttl-loss");
        }
    }

    private void checkTenants(OfflineTree tree, List<String> refusals) {
        var exposure = TenantExposure.withoutTenants(tree);
        if (exposure.isPresent() && !openData.isGiven()) {
            refusals.add(OpenDataOption.refusal(
                    "ZooKeeper has no tenants, so " + exposure.get() + ". Give these znodes other ACLs first"));
            return;
        }
        List<String> paths = tree.tenants().all().stream().map(Tenant::path).toList();
        if (!paths.isEmpty()) {
            warn(List.of("Warning: ZooKeeper has no tenants. There, only ACLs protect " + String.join(", ", paths)
                    + ", and the tenants' limits and passwords do not exist"));
        }
    }

    private void warn(List<String> warnings) {
        for (String warning : warnings) {
            if (warned.add(warning)) {
                terminal().note(warning);
            }
        }
    }

    private Result export(OfflineTree tree, Path directory) throws IOException {
        SnapshotExport export = check(tree);
        Path file = export.writeTo(directory);
        return new Result(
                file.toString(),
                Units.hex(tree.lastZxid()),
                tree.znodeCount(),
                tree.sessionCount(),
                export.containers(),
                export.ttlZnodes());
    }
}
