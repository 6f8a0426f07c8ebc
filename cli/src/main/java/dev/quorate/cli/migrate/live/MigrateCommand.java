package dev.quorate.cli.migrate.live;

import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.migrate.LoginRequirement;
import dev.quorate.cli.migrate.ZooKeeperConfig;
import dev.quorate.cli.terminal.CliException;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Moves a running ZooKeeper ensemble on plain hosts to Quorate. */
@Command(
        name = "migrate",
        header = "Move a running ZooKeeper ensemble here, with its sessions.",
        description = {
            "It copies the tree into an empty ensemble while ZooKeeper serves, and then says which server to stop next."
                    + " Writes pause for a few seconds. Until the commit, Ctrl-C aborts and leaves ZooKeeper whole.",
            "After a crash, run it again, or with --abort. The commands get ZK_ID and ZK_HOST as variables."
        })
@Examples({
    "quorate migrate --zookeeper-config zoo.cfg --endpoints new1:8080 --token-file token --dry-run",
    "quorate migrate --zookeeper-config zoo.cfg --endpoints new1:8080 --token-file token"
})
@Connects(Connects.Port.ADMIN)
public final class MigrateCommand extends CliCommand {
    @Option(
            names = "--zookeeper-config",
            paramLabel = "FILE",
            required = true,
            description = "The zoo.cfg of a ZooKeeper server. It names the servers, and their quorum TLS and SASL.")
    private Path zooKeeperConfig = Path.of("");

    @Option(
            names = "--quorum-jaas-config",
            paramLabel = "FILE",
            description = "The JAAS file with the section QuorumLearner, for ZooKeeper's quorum SASL.")
    private @Nullable Path jaasFile;

    @Option(
            names = "--stop-command",
            paramLabel = "COMMAND",
            description = "A shell command that stops one server for good, and points its name to Quorate. On a host"
                    + " with a member, the tool moves the port itself.")
    private @Nullable String stopCommand;

    @Option(
            names = "--start-command",
            paramLabel = "COMMAND",
            description = "A shell command that undoes --stop-command after an abort.")
    private @Nullable String startCommand;

    @Option(
            names = "--retire-command",
            paramLabel = "COMMAND",
            description = "A shell command that disables one stopped server after the commit.")
    private @Nullable String retireCommand;

    @Option(
            names = "--name-wait",
            paramLabel = "DURATION",
            description = "How long clients may remember an old address. Default: 1m, or none if only ports move.")
    private @Nullable Duration nameWait;

    @Option(
            names = "--assume-stopped",
            paramLabel = "ID",
            split = ",",
            description = "A server whose host is switched off. If it does run, writes can be lost.")
    private Set<Long> assumedStopped = new HashSet<>();

    @Option(
            names = "--assume-redirected",
            paramLabel = "ID",
            split = ",",
            description = "A server whose client address the tool neither moves nor checks, as behind a load balancer.")
    private Set<Long> assumedRedirected = new HashSet<>();

    @Mixin
    private MigrationOptions options = new MigrationOptions();

    @Override
    protected void run() throws IOException, InterruptedException {
        if ((stopCommand == null) != (startCommand == null)) {
            throw CliException.usage("Give both --stop-command and --start-command, so that an abort can undo a stop");
        }
        Map<String, String> lines = Source.lines(zooKeeperConfig);
        Source source = Source.of(lines, jaasFile);
        requireServers("--assume-stopped", assumedStopped, source);
        requireServers("--assume-redirected", assumedRedirected, source);
        // Names move while this command runs, and the JVM would remember them for 30 s.
        Security.setProperty("networkaddress.cache.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
        Admin admin = target().admin();
        String dataDir = lines.get("dataDir");
        var control = new HostControl(
                source,
                InetAddress::getByName,
                new HostControl.Hooks(stopCommand, startCommand, retireCommand, nameWait),
                HostControl.Limits.DEFAULT,
                new ClientAddresses(source, lines, assumedRedirected, admin, InetAddress::getByName, terminal()),
                assumedStopped,
                dataDir == null ? null : Path.of(dataDir),
                terminal());
        LoginRequirement login = LoginRequirement.ofZooCfg(ZooKeeperConfig.read(zooKeeperConfig));
        new LiveMigration(source, null, control, admin, terminal(), options)
                .run(new LoginCheck(login, new SourceEnsemble(source, control), options.openData()));
    }

    private void requireServers(String option, Set<Long> ids, Source source) {
        for (long id : ids) {
            if (source.servers().stream().noneMatch(server -> server.id() == id)) {
                throw CliException.usage(option + ": " + zooKeeperConfig + " has no server." + id);
            }
        }
    }
}
