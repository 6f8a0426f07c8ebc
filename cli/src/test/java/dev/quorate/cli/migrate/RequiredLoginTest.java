package dev.quorate.cli.migrate;

import static dev.quorate.cli.migrate.Trees.line;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.admin.AdminClient;
import dev.quorate.admin.MigrationRequest;
import dev.quorate.admin.MigrationStatus;
import dev.quorate.cli.Cli;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.testkit.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that {@code quorate import} and {@code quorate migrate} drop no login that ZooKeeper requires. */
@Tag("integration")
class RequiredLoginTest {
    private static final String X509 = "enforce.auth.enabled=true\nenforce.auth.schemes=x509\n";

    @TempDir
    Path folder;

    private Path config(String name, String lines) throws IOException {
        Path home = Files.createDirectories(folder.resolve(name));
        return Files.writeString(
                home.resolve("zoo.cfg"), "dataDir=" + home.resolve("data") + "\nclientPort=2181\n" + lines);
    }

    @Test
    void importRefusesAMemberThatMayAdmitAnyClient() throws IOException {
        Path source = config("zk", X509);
        new WrittenServer(folder.resolve("zk/data")).create("/a").stop();
        Path open = config("open", "");
        for (String target : new String[] {"--config=" + open, "--data-dir=" + folder.resolve("open/data")}) {
            assertThat(new Cli()
                            .fails(
                                    ExitCode.CONFLICT,
                                    line("import", "--zookeeper-config", source, target, "--allow-problems")))
                    .contains("enforce.auth.enabled", "--allow-open-data");
        }
        assertThat(folder.resolve("open/data")).doesNotExist();

        new Cli().ok(line("import", "--zookeeper-config", source, "--config", config("closed", X509)));
        new Cli().ok(line("import", "--zookeeper-config", source, "--config", open, "--allow-open-data"));
    }

    @Test
    void importWithoutZooKeepersConfigNeedsALoginOrTheOption() throws IOException {
        Path from = new WrittenServer(folder.resolve("zk/data")).create("/a").stop().dataDir;
        Path open = config("open", "");
        for (String target : new String[] {"--config=" + open, "--data-dir=" + folder.resolve("open/data")}) {
            assertThat(new Cli().fails(ExitCode.CONFLICT, line("import", "--from", from, target, "--allow-problems")))
                    .contains("--zookeeper-config", "require a login", "--config", "--allow-open-data");
        }
        assertThat(folder.resolve("open/data")).doesNotExist();

        new Cli().ok(line("import", "--from", from, "--check"));
        new Cli().ok(line("import", "--from", from, "--config", config("closed", X509)));
        new Cli().ok(line("import", "--from", from, "--config", open, "--allow-open-data"));
    }

    @Test
    void importSeesTheFlagsInZooKeepersScripts() throws IOException {
        Path source = config("zk", "");
        new WrittenServer(folder.resolve("zk/data")).stop();
        String flag = "export SERVER_JVMFLAGS=\"-Dzookeeper.sessionRequireClientSASLAuth=true\"\n";
        String[] command = line("import", "--zookeeper-config", source, "--data-dir", folder.resolve("new"));
        Files.writeString(source.resolveSibling("java.env"), flag);
        new Cli().fails(ExitCode.CONFLICT, command);
        Files.writeString(source.resolveSibling("java.env"), "# " + flag);
        new Cli().ok(command);
    }

    @Test
    void requirementFollowsTheWeakestWayIn() {
        assertThat(enforcing("sasl, ip")).isEqualTo(LoginRequirement.NONE);
        assertThat(enforcing("sasl,digest")).isEqualTo(LoginRequirement.ANY_LOGIN);
        assertThat(enforcing("sasl,x509")).isEqualTo(LoginRequirement.VERIFIED_LOGIN);
        assertThat(LoginRequirement.ofZooCfg(Map.of("secureClientPort", "2281")))
                .isEqualTo(LoginRequirement.VERIFIED_LOGIN);
        Map.of("clientPort", "2181", "server.1", "zk:2888:3888;2181", "ssl.clientAuth", "want")
                .forEach((key, value) -> assertThat(
                                LoginRequirement.ofZooCfg(Map.of("secureClientPort", "2281", key, value)))
                        .as(key)
                        .isEqualTo(LoginRequirement.NONE));
    }

    private static LoginRequirement enforcing(String schemes) {
        return LoginRequirement.ofZooCfg(Map.of(LoginRequirement.ENFORCE, "true", LoginRequirement.SCHEMES, schemes));
    }

    /** Without {@code --yes}, a migration that passes the check stops at the confirmation. */
    @Test
    void migrationRefusesOnlyAFirstRunIntoAnOpenEnsemble() throws Exception {
        Path closed = ensembleConfig("closed", FreePorts.next(), X509);
        try (var open = new InProcessEnsemble(folder.resolve("members"), 1);
                var admin = new AdminClient()) {
            Cli cli = open.cli();
            assertThat(cli.fails(ExitCode.CONFLICT, migrate(closed, "--yes")))
                    .contains("member 1", "--allow-open-data");
            assertThat(open.status(1).migration()).returns(MigrationStatus.Phase.NONE, MigrationStatus::phase);
            cli.fails(ExitCode.NOT_CONFIRMED, migrate(closed, "--allow-open-data"));
            cli.fails(ExitCode.NOT_CONFIRMED, migrate(ensembleConfig("open", FreePorts.next(), "")));
            cli.ok(migrate(closed, "--abort"));

            admin.migrate(
                            URI.create("http://" + open.adminAddress(1)),
                            InProcessEnsemble.TOKEN,
                            MigrationRequest.begin(1))
                    .join();
            cli.fails(ExitCode.NOT_CONFIRMED, migrate(closed));
        }
        try (var requiring = new InProcessEnsemble(folder.resolve("requiring"), 1, X509)) {
            requiring.cli().fails(ExitCode.NOT_CONFIRMED, migrate(closed));
        }
    }

    @Test
    void migrationAsksZooKeeperWhatItsZooCfgDoesNotShow() throws Exception {
        int closedPort = FreePorts.next();
        int openPort = FreePorts.next();
        try (var closed = ZooKeeperProcess.starting(
                        folder.resolve("a/data"),
                        "127.0.0.1:" + closedPort,
                        "enforce.auth.enabled=true\nenforce.auth.schemes=digest\n");
                var open = ZooKeeperProcess.starting(folder.resolve("b/data"), "127.0.0.1:" + openPort, "");
                var ensemble = new InProcessEnsemble(folder.resolve("members"), 1)) {
            closed.awaitServing();
            open.awaitServing();
            assertThat(ensemble.cli().fails(ExitCode.CONFLICT, migrate(ensembleConfig("a", closedPort, ""))))
                    .contains("without a login");
            ensemble.cli().fails(ExitCode.NOT_CONFIRMED, migrate(ensembleConfig("b", openPort, "")));
        }
    }

    private Path ensembleConfig(String name, int firstClientPort, String lines) throws IOException {
        var text = new StringBuilder(lines);
        for (int id = 1; id <= 3; id++) {
            text.append("server.%d=127.0.0.1:%d:%d;%d\n"
                    .formatted(id, FreePorts.next(), FreePorts.next(), id == 1 ? firstClientPort : FreePorts.next()));
        }
        return config(name, text.toString());
    }

    private static String[] migrate(Path config, String... options) {
        return Stream.concat(Stream.of("migrate", "--zookeeper-config=" + config), Stream.of(options))
                .toArray(String[]::new);
    }
}
