package dev.quorate.ensemble;

import static dev.quorate.testkit.SaslClients.identities;
import static org.apache.zookeeper.CreateMode.PERSISTENT;
import static org.apache.zookeeper.ZooDefs.Ids.CREATOR_ALL_ACL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.SaslClients;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests GSSAPI with ZooKeeper's client and tickets from a real KDC, Apache Kerby. */
@Isolated("replaces the JVM's login and Kerberos configuration")
@Tag("integration")
class KerberosTest {
    private static final String SERVICE = "zookeeper/localhost@EXAMPLE.COM";
    private static final String OTHER_HOST = "zookeeper/other.localhost@EXAMPLE.COM";
    private static final String ALICE = "alice@EXAMPLE.COM";
    private static final String BROKER = "kafka/broker1@EXAMPLE.COM";

    private final Path folder;
    private final TestEnsemble servers;
    private final SaslClients clients = new SaslClients();
    private final SimpleKdcServer kdc = new SimpleKdcServer();

    KerberosTest(@TempDir Path folder) throws Exception {
        this.folder = folder;
        this.servers = new TestEnsemble(folder);
    }

    @BeforeEach
    void startKdc() throws Exception {
        kdc.setWorkDir(folder.toFile());
        kdc.setKdcRealm("EXAMPLE.COM");
        kdc.setKdcHost("127.0.0.1");
        kdc.setAllowUdp(false);
        kdc.setKdcTcpPort(FreePorts.next());
        kdc.init();
        kdc.start();
        kdc.createPrincipals(SERVICE, OTHER_HOST, ALICE, BROKER);
        kdc.exportPrincipal(SERVICE, folder.resolve("server.keytab").toFile());
        kdc.exportPrincipal(ALICE, folder.resolve("client.keytab").toFile());
        kdc.exportPrincipal(BROKER, folder.resolve("client.keytab").toFile());
    }

    @AfterEach
    void close() throws Exception {
        clients.close();
        servers.close();
        kdc.stop();
        System.clearProperty("java.security.krb5.conf");
    }

    @Test
    void principalBecomesTheIdentityAndAForeignTicketFails() throws Exception {
        String address = start(SERVICE, "sessionRequireClientSASLAuth=true");
        var alice = connect(address, ALICE, SERVICE);
        var broker = connect(address, BROKER, SERVICE);
        alice.create("/a", new byte[0], CREATOR_ALL_ACL, PERSISTENT);

        assertThat(identities(alice)).containsExactly("sasl:" + ALICE);
        assertThat(identities(broker)).containsExactly("sasl:" + BROKER);
        assertThatThrownBy(() -> broker.getData("/a", false, null)).isInstanceOf(KeeperException.NoAuthException.class);

        var ticketForAnotherHost = connect(address, ALICE, OTHER_HOST);
        await().atMost(Duration.ofSeconds(60))
                .until(() -> ticketForAnotherHost.getState() == ZooKeeper.States.AUTH_FAILED);
    }

    @Test
    void wildcardPrincipalShortNamesAndPasswordsWorkTogether() throws Exception {
        kdc.exportPrincipal(OTHER_HOST, folder.resolve("server.keytab").toFile());
        String address = start(
                "*",
                "quorate.kerberosRealm=EXAMPLE.COM",
                "kerberos.removeHostFromPrincipal=true",
                "kerberos.removeRealmFromPrincipal=true",
                "superUser=alice",
                "quorate.superPasswordFile=" + Files.writeString(folder.resolve("super"), "secret"));

        assertThat(identities(connect(address, BROKER, SERVICE))).containsExactly("sasl:kafka");
        assertThat(identities(connect(address, ALICE, OTHER_HOST))).containsExactly("sasl:alice", "super:");
        assertThat(identities(clients.withPassword(address, "super", "secret"))).contains("super:");
    }

    @Test
    void keytabAloneTurnsKerberosOnAndIsReadAgainWhenItChanges() throws Exception {
        Path keytab = folder.resolve("server.keytab");
        String address = servers.start("member", "clientPort=" + FreePorts.next(), "quorate.kerberosKeytab=" + keytab)
                .awaitServing()
                .config()
                .clientAddress();
        assertThat(identities(connect(address, ALICE, SERVICE))).containsExactly("sasl:" + ALICE);

        kdc.exportPrincipal(OTHER_HOST, keytab.toFile());
        assertThat(identities(connect(address, ALICE, OTHER_HOST))).containsExactly("sasl:" + ALICE);
    }

    @Test
    void principalThatTheKeytabLacksIsRefusedAtStart() {
        assertThatThrownBy(() -> start(OTHER_HOST)).hasMessageContaining("has no usable key for " + OTHER_HOST);
    }

    private ZooKeeper connect(String address, String principal, String service) throws Exception {
        return clients.withKeytab(
                address, principal, folder.resolve("client.keytab").toString(), service);
    }

    private String start(String principal, String... settings) throws Exception {
        Path jaas = Files.writeString(
                folder.resolve("jaas.conf"), """
                Server {
                  com.sun.security.auth.module.Krb5LoginModule required
                  useKeyTab=true storeKey=true useTicketCache=false
                  keyTab="%s" principal="%s";
                };
                """.formatted(folder.resolve("server.keytab"), principal));
        return servers.startStandalone("java.security.auth.login.config=" + jaas, String.join("\n", settings))
                .config()
                .clientAddress();
    }
}
