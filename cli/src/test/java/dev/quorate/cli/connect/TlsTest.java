package dev.quorate.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.admin.tls.Pem;
import dev.quorate.cli.Cli;
import dev.quorate.cli.CliProcess;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.TestCa;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the tool against a member that asks for a client certificate on its client port and on its admin port. */
@Tag("integration")
class TlsTest {
    private final TestCa ca = new TestCa("ca");
    private final int securePort = FreePorts.next();
    private final Path folder;

    @AutoClose
    private final InProcessEnsemble ensemble;

    private final Cli alice;

    TlsTest(@TempDir Path folder) throws Exception {
        this.folder = folder;
        Path member = ca.issue("CN=member", "127.0.0.1", "zk-client.ns.svc").writePem(folder.resolve("member"));
        ensemble = new InProcessEnsemble(
                folder,
                1,
                "secureClientPort=" + securePort,
                "secureClientPortAddress=127.0.0.1",
                "admin.portUnification=true", // the fixture polls over HTTP
                "admin.needClientAuth=true",
                pemLines("quorate.ssl.", member),
                pemLines("quorate.ssl.quorum.", member));
        Path own = ca.issue("CN=alice").writePem(folder.resolve("my keys"));
        alice = ensemble.cli()
                .env("QUORATE_SERVER", "127.0.0.1:" + securePort)
                .env("QUORATE_CACERT", own.resolve("ca.crt").toString())
                .env("QUORATE_CERT", own.resolve("tls.crt").toString())
                .env("QUORATE_KEY", own.resolve("tls.key").toString());
    }

    private static String pemLines(String prefix, Path directory) {
        return "%1$scertFile=%2$s/tls.crt\n%1$skeyFile=%2$s/tls.key\n%1$scaFile=%2$s/ca.crt"
                .formatted(prefix, directory);
    }

    @Test
    void znodesStatusAndBackupWorkWithAClientCertificate() {
        alice.ok("create", "/own", "data", "--acl", "x509:CN=alice:r");
        assertThat(alice.ok("get", "/own").out()).isEqualTo("data");
        ensemble.cli().fails(ExitCode.DENIED, "get", "/own");

        assertThat(alice.ok("status").out()).contains("leader");
        String backup = folder.resolve("tls.qbk").toString();
        alice.ok("backup", backup);
        new Cli().ok("inspect", backup);

        String caFile = folder.resolve("member/ca.crt").toString();
        assertThat(ensemble.cli().fails(ExitCode.UNREACHABLE, "status", "--cacert", caFile))
                .contains("admin.needClientAuth", "--cert");
    }

    /** Needs its own JVM, because Netty logs when its classes are initialized. */
    @Test
    void librariesPrintNothingWithoutVerbose() throws Exception {
        Path own = folder.resolve("my keys");
        String output = CliProcess.run(
                ExitCode.OK,
                List.of(),
                "ls",
                "--server=127.0.0.1:" + securePort,
                "--timeout=60s",
                "--cacert=" + own.resolve("ca.crt"),
                "--cert=" + own.resolve("tls.crt"),
                "--key=" + own.resolve("tls.key"));

        assertThat(output.lines()).containsExactly("zookeeper");
    }

    @Test
    void wrongCaIsNamedOnBothPorts() throws Exception {
        Path other = Files.writeString(folder.resolve("other.crt"), new TestCa("other").pem());
        Cli cli = alice.env("QUORATE_CACERT", other.toString());
        String sentence = "its certificate is not from a trusted CA; check --cacert";

        assertThat(cli.fails(ExitCode.UNREACHABLE, "ls")).contains(sentence);
        assertThat(cli.fails(ExitCode.UNREACHABLE, "status")).contains(sentence);
    }

    @Test
    void adminCaLeavesTheClientPortPlain() throws Exception {
        Path other = Files.writeString(folder.resolve("other.crt"), new TestCa("other").pem());
        Cli plainClient = ensemble.cli().env("QUORATE_ADMIN_CACERT", other.toString());

        plainClient.ok("ls");
        assertThat(plainClient.fails(ExitCode.UNREACHABLE, "status")).contains("not from a trusted CA");
        alice.env("QUORATE_CACERT", other.toString())
                .ok("status", "--admin-cacert", folder.resolve("member/ca.crt").toString());
    }

    @Test
    void certificateForAnotherHostIsRefused() {
        assertThat(alice.fails(ExitCode.UNREACHABLE, "ls", "--server=localhost:" + securePort, "--timeout=3s"))
                .contains("the certificates");
        assertThat(alice.fails(ExitCode.UNREACHABLE, "status", "-e", adminOnLocalhost()))
                .contains("not for localhost");
    }

    /** The member's certificate is not valid for this name. */
    private String adminOnLocalhost() {
        return ensemble.adminAddress(1).replace("127.0.0.1", "localhost");
    }

    @Test
    void forwardedPortsAreReachedUnderTheServiceName() throws Exception {
        Path own = folder.resolve("my keys");
        var identity = Pem.keyEntry(
                Files.readAllBytes(own.resolve("tls.crt")), Files.readAllBytes(own.resolve("tls.key")), new char[0]);
        var tls = new Tls(List.of(ca.certificate()), identity, "zk-client.ns.svc");
        var limit = Duration.ofSeconds(60);
        var endpoint = new Endpoint("zk-1", URI.create("https://" + adminOnLocalhost()));

        try (var session = Session.open("localhost:" + securePort, tls, new Login.Anonymous(), limit);
                var admin = new Admin(List.of(endpoint), false, () -> InProcessEnsemble.TOKEN, tls, limit)) {
            assertThat(session.zooKeeper().getChildren("/", false)).contains("zookeeper");
            assertThat(admin.serving()).hasSize(1);
        }
    }
}
