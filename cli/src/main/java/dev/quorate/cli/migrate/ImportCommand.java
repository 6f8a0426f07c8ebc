package dev.quorate.cli.migrate;

import dev.quorate.cli.backup.restore.MemberMemory;
import dev.quorate.cli.backup.restore.TargetOptions;
import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OpenDataOption;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.connect.SecretFiles;
import dev.quorate.cli.migrate.files.ServerFiles;
import dev.quorate.cli.migrate.files.ZooKeeperProcesses;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Units;
import dev.quorate.ensemble.config.ConfigException;
import dev.quorate.ensemble.config.ConfigReview;
import dev.quorate.ensemble.offline.DataConflictException;
import dev.quorate.ensemble.offline.NewDataDir;
import dev.quorate.ensemble.offline.NewMember;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.offline.ZooKeeperTreeWriter;
import dev.quorate.ensemble.tree.model.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Writes the data directory of one member of a new ensemble from the files of Apache ZooKeeper. */
@Command(
        name = "import",
        header = "Start a new ensemble from the files of Apache ZooKeeper.",
        description = {
            "It reads the directories of stopped ZooKeeper servers, 3.4 to 3.10, and never writes to them. It fills the"
                    + " empty data directory of one member with the newest history, including the sessions.",
            "Run it for each member, with the same directories, members, cluster id and secret."
        })
@Examples({
    "quorate import --check --zookeeper-config /etc/zookeeper/zoo.cfg",
    "quorate import --zookeeper-config /etc/zookeeper/zoo.cfg --config /etc/quorate/zoo.cfg",
    "quorate import --from zk1 --from zk2 --from zk3 --zookeeper-config zookeeper.cfg --config zoo.cfg --cluster-id zk-2026 --secret-file secret"
})
public final class ImportCommand extends CliCommand {
    private static final String SECRET_OPTION = "--secret-file";
    private static final int SECRET_BYTES = 32;

    @Mixin
    private SourceOptions sources = new SourceOptions();

    @Option(
            names = "--zookeeper-config",
            paramLabel = "FILE",
            description = "ZooKeeper's zoo.cfg, which is checked too. It names the voters and a required login, and"
                    + " without --from the directories.")
    private @Nullable Path zooKeeperConfig;

    @Option(names = "--check", description = "Write nothing. Report what would not work, and which settings to use.")
    private boolean check;

    @Option(names = "--allow-problems", description = "Import although --check reports a problem.")
    private boolean allowProblems;

    @Option(
            names = "--allow-minority",
            description = "Import the files of less than a majority of the voters, which may lack acknowledged writes.")
    private boolean allowMinority;

    @Mixin
    private OpenDataOption openData = new OpenDataOption();

    @Mixin
    private TargetOptions targetOptions = new TargetOptions();

    @Option(
            names = SECRET_OPTION,
            paramLabel = "FILE",
            description = "One line of at least 32 random characters, the same for all members, from which the"
                    + " passwords of new sessions are derived. A single member needs none.")
    private @Nullable Path secretFile;

    @Mixin
    private OutputOption output = new OutputOption();

    /**
     * @param source the directory with the newest history
     * @param digest of the imported member; null with {@code --check}
     */
    record Result(
            String source,
            String sourceZxid,
            int znodes,
            int sessions,
            @Nullable String digest,
            List<Finding> findings) {}

    private record Reviewed(
            Path source, ZooKeeperTreeWriter.Summary tree, List<Finding> findings, SourceMajority majority) {}

    /** @param epoch the first that no client of ZooKeeper can have seen */
    private record Converted(
            Path source,
            long sourceZxid,
            long epoch,
            ZooKeeperTreeWriter.Summary tree,
            List<Finding> findings,
            SourceMajority majority) {
        Result result(@Nullable String digest) {
            return new Result(
                    source.toString(), Units.hex(sourceZxid), tree.znodeCount(), tree.sessionCount(), digest, findings);
        }

        String summary() {
            return Units.count(tree.znodeCount(), "znode") + " and " + Units.count(tree.sessionCount(), "session")
                    + " of " + source;
        }

        boolean hasProblems() {
            return findings.stream().anyMatch(finding -> finding.kind() == Finding.Kind.PROBLEM);
        }
    }

    @Override
    protected void run() throws IOException {
        level(); // refuses a wrong option before the files are read
        ConfigReview config = reviewConfig();
        List<ServerFiles> servers = sources.list(config);
        try {
            if (check) {
                report(convert(
                        servers,
                        config,
                        history -> TreeConversion.summarize(history.state(), history.lastZxid(), List.of())));
            } else {
                importMember(servers, config);
            }
        } catch (OutOfMemoryError e) {
            throw new CliException(
                    ExitCode.FAILED,
                    "The tree does not fit into the heap of "
                            + Units.bytes(Runtime.getRuntime().maxMemory())
                            + ": give this command as much as ZooKeeper has, as with QUORATE_CLI_JVM_FLAGS=-Xmx8g",
                    e);
        }
    }

    private int level() {
        return targetOptions.levelFor(ZooKeeperTreeWriter.LEVEL);
    }

    private @Nullable ConfigReview reviewConfig() {
        try {
            return zooKeeperConfig == null ? null : ConfigReview.of(zooKeeperConfig);
        } catch (ConfigException e) {
            throw new CliException(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
        }
    }

    private Converted convert(
            List<ServerFiles> servers,
            @Nullable ConfigReview config,
            SourceOptions.Extractor<TreeConversion.Result> conversion)
            throws IOException {
        SourceOptions.Newest<Reviewed> newest = sources.readNewest(servers, terminal(), history -> {
            TreeConversion.Result result = conversion.extract(history);
            return new Reviewed(
                    history.files().dataDir(),
                    result.tree(),
                    result.findings(),
                    SourceMajority.ofTree(history.state()));
        });
        Reviewed data = newest.extract();
        var findings = new ArrayList<>(data.findings());
        TreeFit.ofImport(data.tree().sizeBytes(), targetOptions.memory()).ifPresent(findings::add);
        if (config != null) {
            findings.addAll(Compatibility.ofConfig(config));
        }
        findings.sort(Comparator.comparing(Finding::kind));
        if (newest.acceptedEpoch() >= Integer.MAX_VALUE - 1) {
            throw new CliException(ExitCode.CONFLICT, "No zxids are left after epoch " + newest.acceptedEpoch());
        }
        return new Converted(
                data.source(),
                newest.position().lastZxid(),
                newest.acceptedEpoch() + 1,
                data.tree(),
                findings,
                data.majority());
    }

    private void report(Converted converted) {
        if (!output.isJson()) {
            converted.findings().forEach(finding -> terminal().println(finding.toString()));
            MemberMemory memory = targetOptions.memory();
            long treeBytes = converted.tree().sizeBytes();
            if (memory != null && treeBytes <= memory.treeBytes()) {
                terminal().println(TreeFit.describe(treeBytes, OptionalLong.of(memory.treeBytes())));
            }
        }
        output.print(terminal(), converted.result(null), "Verified " + converted.summary() + ". Nothing was written");
        if (converted.hasProblems()) {
            throw new CliException(ExitCode.UNHEALTHY, "The check found problems");
        }
    }

    private void importMember(List<ServerFiles> servers, @Nullable ConfigReview config) throws IOException {
        for (ServerFiles files : servers) {
            ZooKeeperProcesses.requireNoneUses(files);
        }
        NewMember member = targetOptions.resolve(terminal().environment());
        Bytes secret = secret(member);
        Map<String, String> lines = zooKeeperConfig == null ? null : ZooKeeperConfig.read(zooKeeperConfig);
        LoginRequirement ofMember = LoginRequirement.ofSchemes(member.requiredSchemes());
        if (lines == null && ofMember == LoginRequirement.NONE) {
            openData.require(
                    "Nothing was imported. ZooKeeper's data does not show whether ZooKeeper requires a login,"
                            + " and the new member may admit clients without one. Name ZooKeeper's zoo.cfg with"
                            + " --zookeeper-config, or require a login in the member's zoo.cfg and name that file with --config");
        } else if (lines != null && LoginRequirement.ofZooCfg(lines).exceeds(ofMember)) {
            openData.require("Nothing was imported. " + LoginRequirement.OF_ZOOKEEPER + ", but the new member may admit"
                    + " them. Require the login in its zoo.cfg, and name that file with --config");
        }
        try (var directory = new NewDataDir(member);
                var spool = new TreeSpool(member.dataDir())) {
            Converted converted = convert(servers, config, spool::write);
            for (ServerFiles files : servers) {
                if (files.hasChanged()) {
                    throw new CliException(
                            ExitCode.CONFLICT,
                            "The files of " + files.dataDir() + " changed while they were read. Stop ZooKeeper first");
                }
            }
            converted.findings().forEach(finding -> terminal().note(finding.toString()));
            requireMajority(lines == null ? converted.majority() : new SourceMajority(lines), servers, member);
            if (converted.hasProblems() && !allowProblems) {
                throw new CliException(
                        ExitCode.CONFLICT, "Nothing was imported. Correct the problems, or add --allow-problems");
            }
            OfflineTree tree = spool.read(converted.tree());
            directory.importTree(tree, converted.epoch(), secret, level());
            String digest = Units.hex(tree.digest());
            output.print(
                    terminal(),
                    converted.result(digest),
                    "Imported " + converted.summary() + " to " + member.dataDir() + ": member "
                            + member.number() + " of cluster " + member.clusterId()
                            + ", with digest " + digest);
        } catch (DataConflictException e) {
            throw CliException.conflict(e);
        }
    }

    private void requireMajority(SourceMajority majority, List<ServerFiles> servers, NewMember member)
            throws IOException {
        long newVoters =
                member.servers().stream().filter(line -> !line.observer()).count();
        String shortfall = majority.shortfall(servers, newVoters).orElse(null);
        if (shortfall != null && !allowMinority) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "Nothing was imported. " + shortfall + ", so they may lack acknowledged writes. Repeat --from for a"
                            + " majority, or accept the loss with --allow-minority");
        }
    }

    /** ZooKeeper's files hold no secret from which all members could derive the same key. */
    private Bytes secret(NewMember member) {
        if (secretFile != null) {
            String secret = SecretFiles.read(SECRET_OPTION, secretFile);
            if (secret.length() < SECRET_BYTES) {
                throw CliException.usage(SECRET_OPTION + ": " + secretFile + " has fewer than 32 characters");
            }
            return Bytes.utf8(secret);
        }
        if (member.servers().size() > 1) {
            throw CliException.usage("All members need the same " + SECRET_OPTION
                    + ". Create it with: (umask 077; head -c 32 /dev/urandom | base64 > secret)");
        }
        var key = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(key);
        return new Bytes(key);
    }
}
