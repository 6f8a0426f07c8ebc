package dev.quorate.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.Cli;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.InProcessEnsemble;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the tool logs in by SASL, with a user from its options or from a JAAS file. */
@Tag("integration")
class LoginTest {
    @Test
    void saslUserFromOptionsOrFromAJaasFile(@TempDir Path folder) throws Exception {
        Path users = Files.createDirectory(folder.resolve("users"));
        Files.writeString(users.resolve("alice"), "secret");
        Path jaas = Files.writeString(folder.resolve("client jaas.conf"), """
                Client {
                  org.apache.zookeeper.server.auth.DigestLoginModule required username="alice" password="secret";
                };
                """);
        try (var ensemble = new InProcessEnsemble(folder, 1, "quorate.saslUsersDir=" + users)) {
            Cli alice = ensemble.cli().env("QUORATE_SASL_USER", "alice");

            alice.env("QUORATE_PASSWORD", "secret").ok("create", "/own", "data", "--acl", "sasl:alice:r");

            assertThat(ensemble.cli().ok("get", "/own", "--jaas-config=" + jaas).out())
                    .isEqualTo("data");
            ensemble.cli().fails(ExitCode.DENIED, "get", "/own");
            assertThat(alice.env("QUORATE_PASSWORD", "hunter2").fails(ExitCode.DENIED, "ls"))
                    .contains("Authentication")
                    .doesNotContain("hunter2");
        }
    }

    @Test
    void jaasFileMayNameKafkasModulesAndAMissingModuleIsNamed(@TempDir Path folder) throws Exception {
        Path users = Files.createDirectory(folder.resolve("users"));
        Files.writeString(users.resolve("alice"), "secret");
        Path jaas = folder.resolve("jaas.conf");
        String text = "Client { %s required username=alice password=secret; };";
        try (var ensemble = new InProcessEnsemble(
                folder, 1, "quorate.saslUsersDir=" + users + "\nsessionRequireClientSASLAuth=true")) {
            for (String module : List.of("plain.PlainLoginModule", "scram.ScramLoginModule")) {
                Files.writeString(jaas, text.formatted("org.apache.kafka.common.security." + module));
                assertThat(ensemble.cli().ok("ls", "/", "--jaas-config=" + jaas).out())
                        .contains("zookeeper");
            }

            Files.writeString(jaas, text.formatted("com.example.Ldap"));
            assertThat(ensemble.cli().fails(ExitCode.USAGE, "ls", "/", "--jaas-config=" + jaas))
                    .contains("com.example.Ldap");
        }
    }
}
