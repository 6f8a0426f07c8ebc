package dev.quorate.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.cli.Cli;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.InProcessEnsemble;
import java.io.OutputStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Tests that a znode command sends the admin token only to an admin port that the user has named. */
class AdminTokenTest {
    @ParameterizedTest
    @ValueSource(strings = {"--server=127.0.0.2:2181", "--digest-user=app"})
    void noAdminPortIsGuessed(String option) {
        try (var target = new DirectTarget(Cli.pipedTo(OutputStream.nullOutputStream()))) {
            var command = CommandLine.Model.CommandSpec.create();
            for (Object mixin : target.options(true, false)) {
                command.addMixin(mixin.getClass().getName(), CommandLine.Model.CommandSpec.forAnnotatedObject(mixin));
            }
            new CommandLine(command).parseArgs(option);

            assertThatThrownBy(target::impliedAdmin).isInstanceOf(CliException.class);
        }
    }

    @Test
    @Tag("integration")
    void namedAdminPortStillExplainsADenial(@TempDir Path folder) throws Exception {
        try (var ensemble = new InProcessEnsemble(folder, 1)) {
            Cli cli = ensemble.cli();
            cli.ok("tenant", "billing", "--path", "/app");

            assertThat(cli.fails(ExitCode.DENIED, "get", "/app")).contains("billing");
            assertThat(cli.env("QUORATE_ENDPOINTS", "").fails(ExitCode.DENIED, "get", "/app"))
                    .doesNotContain("billing");
        }
    }
}
