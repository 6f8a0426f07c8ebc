package dev.quorate.ensemble;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import dev.quorate.admin.AdminJson;
import dev.quorate.admin.MemberStatus;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.NeedsLinux;
import dev.quorate.testkit.RawClient;
import dev.quorate.testkit.SaslClients;
import dev.quorate.testkit.TestCa;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a running member closes the connections of revoked credentials. {@code ReloadPropertyTest} has all rules. */
@Tag("integration")
class RevocationTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final Path folder;
    private final Path users;
    private final int port = FreePorts.next();
    private final String address = "127.0.0.1:" + port;

    @AutoClose
    private final CapturedLog log = new CapturedLog("dev.quorate", Level.WARN);

    RevocationTest(@TempDir Path folder) throws Exception {
        this.folder = folder;
        users = Files.createDirectory(folder.resolve("users"));
    }

    @Test
    void revokedClientsAreDisconnectedAndKeepTheirSessions() throws Exception {
        var ca = new TestCa("ca");
        var own = ca.issue("CN=member", "127.0.0.1");
        var leaked = ca.issue("CN=leaked");
        int securePort = FreePorts.next();
        write("users/bob", "of-bob");
        write("users/carol", "of-carol");
        try (var servers = new TestEnsemble(folder);
                var clients = new SaslClients()) {
            start(
                    servers,
                    "secureClientPort=" + securePort,
                    "quorate.superPasswordFile=" + write("super", "of-super"),
                    "quorate.ssl.certFile=" + write("tls.crt", own.certificatePem()),
                    "quorate.ssl.keyFile=" + write("tls.key", own.keyPem()),
                    "quorate.ssl.caFile=" + write("ca.crt", ca.pem()),
                    "quorate.ssl.crlFile=" + write("ca.crl", ca.revocationList()));
            var bob = clients.withPassword(address, "bob", "of-bob");
            bob.create("/lock", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            var carol = clients.withPassword(address, "carol", "of-carol");
            var superuser = clients.anonymous(address);
            superuser.addAuthInfo("digest", "super:of-super".getBytes(UTF_8));
            superuser.create("/closed", new byte[0], ZooDefs.Ids.READ_ACL_UNSAFE, CreateMode.PERSISTENT);
            assertThat(SaslClients.identities(carol)).containsExactly("sasl:carol");
            try (var certified = new RawClient(
                    leaked.context().getSocketFactory().createSocket(),
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), securePort),
                    (int) LIMIT.toMillis())) {
                certified.handshake();

                write("ca.crl", ca.revocationList(leaked));
                log.awaitMessage("Closed 1 client connection", "CN=leaked", "is revoked");
                certified.awaitClose();
            }
            write("super", "another");
            log.awaitMessage("Closed 1 client connection", "superuser's password");
            write("users/carol", "changed");
            Files.delete(users.resolve("bob"));
            log.awaitMessage("Closed 1 client connection", "password file of user", "bob");

            await().atMost(LIMIT).until(() -> !bob.getState().isConnected());
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThatThrownBy(() -> superuser.setData("/closed", new byte[1], -1))
                            .isInstanceOf(KeeperException.NoAuthException.class));
            assertThat(SaslClients.identities(carol)).containsExactly("sasl:carol");
            assertThat(carol.exists("/lock", false)).isNotNull();
        }
    }

    @Test
    void backupsAndLargeFilesAreNoLoginsAndAreNamed() throws Exception {
        List<String> backups = List.of("bob~", "bob.bak", "bob.old", "bob.orig", "bob.save");
        for (String name : backups) {
            write("users/" + name, "leaked");
        }
        write("users/shop.kafka", "of-kafka");
        // It is sparse, and too large for an array.
        try (var large = new RandomAccessFile(users.resolve("archive").toFile(), "rw")) {
            large.setLength(3L << 30);
        }
        try (var servers = new TestEnsemble(folder);
                var clients = new SaslClients()) {
            var member = start(servers);

            for (String name : backups) {
                assertThatThrownBy(() -> SaslClients.identities(clients.withPassword(address, name, "leaked")))
                        .isInstanceOf(KeeperException.class);
            }
            assertThatThrownBy(() -> SaslClients.identities(clients.withPassword(address, "archive", "any")))
                    .isInstanceOf(KeeperException.class);
            assertThat(SaslClients.identities(clients.withPassword(address, "shop.kafka", "of-kafka")))
                    .containsExactly("sasl:shop.kafka");
            await().atMost(LIMIT).until(() -> status(member).unusableFiles() != null);
            assertThat(String.valueOf(status(member).unusableFiles()))
                    .contains("archive is larger than 64 KiB", "bob.bak has the name of a backup", "no login (1): bob~")
                    .doesNotContain("shop.kafka");
        }
    }

    @Test
    @NeedsLinux
    void keytabThatWouldHangHoldsBackNoRevocation() throws Exception {
        Path keytab = Files.write(folder.resolve("keytab"), new byte[] {5, 2});
        try (var servers = new TestEnsemble(folder)) {
            var member = start(servers, "quorate.kerberosKeytab=" + keytab, "quorate.kerberosRealm=EXAMPLE.COM");
            Files.delete(keytab);
            assertThat(new ProcessBuilder("mkfifo", keytab.toString()).start().waitFor())
                    .isZero();
            log.awaitMessage("file is unusable", "not a regular file");

            write("token", "another");

            await().atMost(LIMIT).until(() -> member.post("/v1/settings", "{}").statusCode() == 401);
        }
    }

    @Test
    void memberStartsWithoutTheFilesOfRevokedSecrets() throws Exception {
        try (var servers = new TestEnsemble(folder);
                var clients = new SaslClients()) {
            var member = start(
                    servers,
                    "quorate.superPasswordFile=" + folder.resolve("deleted"),
                    "quorate.adminTokenFile=" + write("emptied", ""));

            assertThat(status(member).unusableFiles()).hasSize(2).noneMatch(MemberStatus.UnusableFile::preventsStart);
            log.awaitMessage("file is unusable", "deleted", "No secret of this file is accepted");
            assertThat(member.post("/v1/settings", "{}").statusCode()).isEqualTo(403);
            assertThatThrownBy(() -> SaslClients.identities(clients.withPassword(address, "super", "")))
                    .isInstanceOf(KeeperException.class);
        }
    }

    private RunningMember start(TestEnsemble servers, String... settings) throws Exception {
        return servers.start(
                        "member", "clientPort=" + port, "quorate.saslUsersDir=" + users, String.join("\n", settings))
                .awaitServing();
    }

    private static MemberStatus status(RunningMember member) throws Exception {
        return AdminJson.readResponse(member.get("/v1/status"), MemberStatus.class);
    }

    private Path write(String name, String text) throws Exception {
        Path temporary = Files.writeString(folder.resolve("temporary"), text + "\n");
        return Files.move(temporary, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }
}
