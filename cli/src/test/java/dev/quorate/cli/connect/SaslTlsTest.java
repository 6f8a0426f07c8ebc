package dev.quorate.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.CliProcess;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.TestCa;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which host a session with SASL verifies. The tool runs in its own JVM, which has its own hosts file. */
@Tag("integration")
class SaslTlsTest {
    @ParameterizedTest
    @CsvSource({"zk.example, 127.0.0.1", "127.0.0.1, zk.example"})
    void certificateMustNameTheHostAsTyped(String certified, String alias, @TempDir Path folder) throws Exception {
        var ca = new TestCa("ca");
        Path member = ca.issue("CN=member", certified).writePem(folder.resolve("member"));
        Path own = ca.issue("CN=alice").writePem(folder.resolve("own"));
        Path password =
                Files.writeString(Files.createDirectory(folder.resolve("users")).resolve("app"), "a password");
        Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 zk.example\n");
        int port = FreePorts.next();
        try (var _ = new InProcessEnsemble(
                folder,
                1,
                "secureClientPort=" + port,
                "secureClientPortAddress=127.0.0.1",
                "quorate.saslUsersDir=" + password.getParent(),
                "quorate.ssl.certFile=%1$s/tls.crt\nquorate.ssl.keyFile=%1$s/tls.key\nquorate.ssl.caFile=%1$s/ca.crt"
                        .formatted(member))) {
            for (String host : List.of(certified, alias)) {
                boolean isValid = host.equals(certified);
                String output = CliProcess.run(
                        isValid ? ExitCode.OK : ExitCode.UNREACHABLE,
                        List.of("-Djdk.net.hosts.file=" + hosts),
                        "ls",
                        "--server=" + host + ":" + port,
                        isValid ? "--timeout=60s" : "--timeout=5s",
                        "--sasl-user=app",
                        "--password-file=" + password,
                        "--cacert=" + own.resolve("ca.crt"),
                        "--cert=" + own.resolve("tls.crt"),
                        "--key=" + own.resolve("tls.key"));
                assertThat(output).contains(isValid ? "zookeeper" : "the certificates");
            }
        }
    }
}
