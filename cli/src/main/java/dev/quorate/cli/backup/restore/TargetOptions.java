package dev.quorate.cli.backup.restore;

import dev.quorate.cli.command.Positive;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.config.ConfigException;
import dev.quorate.ensemble.offline.NewMember;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.tree.model.InvalidServerLineException;
import dev.quorate.ensemble.tree.model.ServerLine;
import dev.quorate.ensemble.tree.model.ServerLines;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The mixin that describes a member of a new ensemble: by its zoo.cfg, or by single options. */
public final class TargetOptions {
    private static final String ID_VARIABLE = "QUORATE_ID";
    private static final String CLUSTER_ID_VARIABLE = "QUORATE_CLUSTER_ID";

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "The new member's zoo.cfg, which supplies its directories, its id and the members.")
    private @Nullable Path configFile;

    @Option(names = "--data-dir", paramLabel = "DIR", description = "The member's dataDir, instead of --config.")
    private @Nullable Path dataDir;

    @Option(names = "--data-log-dir", paramLabel = "DIR", description = "The member's dataLogDir, if it has one.")
    private @Nullable Path dataLogDir;

    @Option(
            names = "--member",
            paramLabel = "LINE",
            description =
                    "A server.N line of the new ensemble; repeat it for each member. Default: a standalone server.")
    private List<String> memberLines = new ArrayList<>();

    @Option(
            names = "--id",
            paramLabel = "N",
            description = "The member's id. Default: " + ID_VARIABLE + ", or with --config the file myid.")
    private @Nullable String id;

    @Option(
            names = "--cluster-id",
            paramLabel = "ID",
            description = "A new id for the ensemble, the same on all its members. Default: " + CLUSTER_ID_VARIABLE
                    + ", or a random id if there is only one member.")
    private @Nullable String clusterId;

    @Option(
            names = "--member-memory",
            paramLabel = "QUANTITY",
            converter = MemberMemory.Converter.class,
            description =
                    "The members' memory limit, such as 2Gi. Refuse a tree that they would not hold with default settings.")
    private @Nullable MemberMemory memory;

    @Option(
            names = "--level",
            paramLabel = "LEVEL",
            converter = Positive.class,
            description =
                    "The feature level at which the new ensemble starts. Default: for an import the highest; for a restore the"
                            + " backup's.")
    private @Nullable Integer level;

    public @Nullable MemberMemory memory() {
        return memory;
    }

    /** Returns the feature level that the user chose, or else the highest one. */
    private int highestLevel() {
        if (level != null && level > OfflineTree.highestLevel()) {
            throw CliException.usage("--level is " + level + ", but the highest feature level of this release is "
                    + OfflineTree.highestLevel());
        }
        return Objects.requireNonNullElse(level, OfflineTree.highestLevel());
    }

    /** Like {@link #highestLevel}, but refuses a feature level that cannot express the data. */
    public int levelFor(int dataLevel) {
        if (highestLevel() < dataLevel) {
            throw CliException.usage(
                    "--level is " + level + ", but the data needs feature level " + dataLevel + " or higher");
        }
        return highestLevel();
    }

    /** Returns the feature level at which a restored ensemble starts. By default it is the backup's. */
    public int restoreLevel(OfflineTree tree) {
        return level == null ? tree.level() : levelFor(tree.level());
    }

    /** Returns whether any of these options is set. */
    public boolean isGiven() {
        return configFile != null
                || hasSingleOptions()
                || id != null
                || clusterId != null
                || memory != null
                || level != null;
    }

    private boolean hasSingleOptions() {
        return dataDir != null || dataLogDir != null || !memberLines.isEmpty();
    }

    public NewMember resolve(Map<String, String> processEnvironment) throws IOException {
        var environment = new HashMap<>(processEnvironment);
        if (id != null) {
            environment.put(ID_VARIABLE, id);
        }
        String cluster = Objects.requireNonNullElse(clusterId, environment.getOrDefault(CLUSTER_ID_VARIABLE, ""))
                .strip();
        String chosen = cluster.isEmpty() ? UUID.randomUUID().toString() : cluster;
        NewMember member = configFile != null && !hasSingleOptions()
                ? fromConfig(configFile, environment, chosen)
                : fromOptions(environment, chosen);
        check(member, cluster);
        return member;
    }

    private NewMember fromOptions(Map<String, String> environment, String cluster) throws IOException {
        if (configFile != null || dataDir == null) {
            throw CliException.usage("Describe the new member either with --config, or with --data-dir and --member");
        }
        List<ServerLine> lines = parseMembers();
        boolean separateLog = dataLogDir != null
                && !dataLogDir
                        .toFile()
                        .getCanonicalFile()
                        .equals(dataDir.toFile().getCanonicalFile());
        Path logDir = Objects.requireNonNullElse(separateLog ? dataLogDir : null, dataDir);
        return new NewMember(dataDir, logDir, parseId(environment.get(ID_VARIABLE), lines), cluster, lines, List.of());
    }

    private static NewMember fromConfig(Path file, Map<String, String> environment, String cluster) {
        try {
            return NewMember.ofConfig(file, environment, cluster);
        } catch (ConfigException e) {
            throw new CliException(
                    ExitCode.USAGE, String.valueOf(e.getMessage()).replaceAll("\\s*\n\\s*", " "), e);
        }
    }

    private List<ServerLine> parseMembers() {
        try {
            return memberLines.isEmpty()
                    ? List.of()
                    : ServerLines.parseAll(ServerLines.removeTlsAddresses(String.join("\n", memberLines)));
        } catch (InvalidServerLineException e) {
            throw new CliException(ExitCode.USAGE, "--member: " + e.getMessage(), e);
        }
    }

    private static int parseId(@Nullable String text, List<ServerLine> lines) {
        if (text == null && lines.size() <= 1) {
            return lines.isEmpty() ? 1 : lines.getFirst().number();
        }
        if (text == null || !text.strip().matches("[0-9]{1,10}") || Long.parseLong(text.strip()) > Integer.MAX_VALUE) {
            throw CliException.usage("Set --id to the N of this member's server.N line");
        }
        return Integer.parseInt(text.strip());
    }

    /** @param cluster the cluster id that the user gave; empty if none */
    private static void check(NewMember member, String cluster) {
        List<ServerLine> lines = member.servers();
        if (lines.size() > 1 && cluster.isEmpty()) {
            throw CliException.usage("All members need the same new cluster id: add, for example, --cluster-id "
                    + UUID.randomUUID() + " on each of them");
        }
        if (!cluster.matches("[!-~]{0,200}")) {
            throw CliException.usage("The cluster id must be at most 200 ASCII characters without spaces");
        }
        if (!lines.isEmpty() && lines.stream().noneMatch(line -> line.number() == member.number())) {
            throw CliException.usage("Member " + member.number() + " has no server.N line. Restore only the"
                    + " initial members: a member that joins later starts empty");
        }
        for (ServerLine line : lines) {
            if (ServerLine.isWildcard(line.host())) {
                throw CliException.usage(ServerLine.key(line.id()) + " has the wildcard host " + line.host()
                        + ". Give the host names of all members with --member, and use --data-dir instead of --config");
            }
        }
    }
}
