package dev.quorate.e2e.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.admin.AdminClient;
import dev.quorate.admin.MigrationRequest;
import dev.quorate.cli.Main;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.terminal.Terminal.Device;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests two runs of {@code quorate migrate} that must end without a cut-over: one whose confirmation is declined, and
 * one whose import another run takes over. Each exits with its own code. The first asks for no action, and the second
 * does not ask to start ZooKeeper again. They share one pair of ensembles.
 */
@Tag("full")
class MigrationMistakesTest {
    @TempDir
    Path folder;

    @Test
    void declinedRunAndSupersededRunLeaveZooKeeperAlone() throws Exception {
        var servers = EnsembleProcesses.prepare(HostMigration.zooKeeperOptions(folder, 3));
        try (var hosts = new HostMigration(folder, servers)) {
            decline(hosts);
            supersede(hosts);
        }
    }

    private static void decline(HostMigration hosts) {
        var output = new ByteArrayOutputStream();
        var terminal = new Terminal(
                new ByteArrayInputStream("n\n".getBytes(StandardCharsets.UTF_8)),
                output,
                output,
                new Terminal.Devices(Device.TERMINAL, Device.PIPE, Device.PIPE),
                Map.of());

        int exitCode = Main.run(terminal, false, hosts.arguments().toArray(String[]::new));

        assertThat(output.toString(StandardCharsets.UTF_8))
                .contains("Quorate stays closed to clients")
                .doesNotContain("ACTION");
        assertThat(exitCode).isEqualTo(ExitCode.NOT_CONFIRMED.code());
    }

    /** ZooKeeper is idle, so all that the first run sees of a second one is that the servers stop. */
    private static void supersede(HostMigration hosts) throws Exception {
        HostMigration.Run run = hosts.migrate((line, tool) -> {
            if (line.startsWith("Step 4")) {
                try (var admin = new AdminClient()) {
                    URI member = hosts.quorate.member(1).adminAddress();
                    admin.migrate(member, HostMigration.TOKEN, MigrationRequest.begin(1))
                            .join();
                }
                hosts.zooKeeper.awaitLeader(HostMigration.LIMIT).kill();
                hosts.zooKeeper.members().forEach(MemberProcess::kill);
            }
        });

        assertThat(run.output()).contains("has taken over").doesNotContain("ACTION: start");
        assertThat(run.exitCode()).isEqualTo(ExitCode.CONFLICT.code());
    }
}
