package dev.quorate.ensemble;

import static dev.quorate.testkit.SaslClients.identities;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.CreateMode.PERSISTENT;
import static org.apache.zookeeper.ZooDefs.Ids.CREATOR_ALL_ACL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.testkit.SaslClients;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.NoAuthException;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests DIGEST-MD5 with ZooKeeper's client. */
@Isolated("replaces the JVM's login configuration")
@Tag("integration")
class SaslTest {
    private static final byte[] DATA = {1};

    private final Path folder;
    private final TestEnsemble servers;
    private final SaslClients clients = new SaslClients();

    SaslTest(@TempDir Path folder) {
        this.folder = folder;
        this.servers = new TestEnsemble(folder);
    }

    @AfterEach
    void close() throws InterruptedException {
        clients.close();
        servers.close();
    }

    @Test
    void aclNamesTheUserOfTheJaasFile() throws Exception {
        String address = start("authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider");
        var alice = clients.withPassword(address, "alice", "secret of alice");
        var bob = clients.withPassword(address, "bob", "sécret");
        alice.create("/a", DATA, CREATOR_ALL_ACL, PERSISTENT);

        assertThat(identities(bob)).containsExactly("sasl:bob");
        assertThat(alice.getACL("/a", null)).isEqualTo(acl("sasl", "alice"));
        assertThatThrownBy(() -> bob.getData("/a", false, null)).isInstanceOf(NoAuthException.class);
        assertThatThrownBy(() -> clients.anonymous(address).getData("/a", false, null))
                .isInstanceOf(NoAuthException.class);
        for (var invalid : List.of(acl("sasl", "a@b@c"), acl("sasl", "a/b/c@d"), acl("x509", "no name"))) {
            assertThatThrownBy(() -> alice.setACL("/a", invalid, -1))
                    .isInstanceOf(KeeperException.InvalidACLException.class);
        }
    }

    @Test
    void wrongPasswordAndUnknownUserFail() throws Exception {
        String address = start();
        assertAuthFails(clients.withPassword(address, "alice", "wrong"));
        assertAuthFails(clients.withPassword(address, "nobody", "secret of alice"));
    }

    @Test
    void requiredSaslRefusesOtherClients() throws Exception {
        String address = start("sessionRequireClientSASLAuth=true");
        var digest = clients.anonymous(address);
        digest.addAuthInfo("digest", "alice:secret of alice".getBytes(UTF_8));

        assertThatThrownBy(() -> digest.exists("/", false))
                .isInstanceOf(KeeperException.SessionClosedRequireAuthException.class);
        assertThat(identities(clients.withPassword(address, "alice", "secret of alice")))
                .containsExactly("sasl:alice");
    }

    @Test
    void superusersAndTheAliasFollowZooKeepersRules() throws Exception {
        String address = start(
                "superUser.1=bob", "letAnySaslUserDoX=anyone", "SASLAuthenticationProvider.superPassword=replaced");
        var alice = clients.withPassword(address, "alice", "secret of alice");
        var bob = clients.withPassword(address, "bob", "sécret");
        var named = clients.withPassword(address, "super", "replaced");
        alice.create("/sasl", DATA, acl("sasl", "carol"), PERSISTENT);
        alice.create("/digest", DATA, acl("digest", "carol:hash"), PERSISTENT);
        alice.create("/alias", DATA, acl("sasl", "anyone"), PERSISTENT);
        alice.create("/own", DATA, CREATOR_ALL_ACL, PERSISTENT);

        assertThat(bob.getData("/digest", false, null)).isEqualTo(DATA);
        assertThat(named.getData("/sasl", false, null)).isEqualTo(DATA);
        assertThatThrownBy(() -> named.getData("/digest", false, null)).isInstanceOf(NoAuthException.class);
        assertThat(alice.getData("/alias", false, null)).isEqualTo(DATA);
        assertThatThrownBy(() -> clients.anonymous(address).getData("/alias", false, null))
                .isInstanceOf(NoAuthException.class);
        assertThat(alice.getACL("/own", null)).isEqualTo(acl("sasl", "alice"));
        assertThat(identities(alice)).containsExactly("sasl:alice");
    }

    @Test
    void usersDirectoryIsReadAtEachLogin() throws Exception {
        Path users = Files.createDirectory(folder.resolve("users"));
        Files.writeString(folder.resolve("outside"), "password");
        String address = start("quorate.saslUsersDir=" + users);
        assertAuthFails(clients.withPassword(address, "carol", "password"));

        Files.writeString(users.resolve("carol"), "\uFEFFpassword\r\n");
        assertThat(identities(clients.withPassword(address, "carol", "password")))
                .containsExactly("sasl:carol");
        assertAuthFails(clients.withPassword(address, "../outside", "password"));
        assertAuthFails(clients.withPassword(address, folder.resolve("outside").toString(), "password"));
    }

    @Test
    void superPasswordWorksByDigestAndBySaslAndIsReloaded() throws Exception {
        Path file = Files.writeString(folder.resolve("super"), "first\n");
        String address = start("quorate.superPasswordFile=" + file);
        assertThat(identities(clients.withPassword(address, "super", "first"))).containsExactly("sasl:super", "super:");
        assertThat(digestIdentities(address, "super:first")).containsExactly("digest:super", "super:");

        Files.writeString(file, "second\n");
        await().atMost(Duration.ofSeconds(60))
                .until(() -> digestIdentities(address, "super:second").contains("super:"));
        assertThat(digestIdentities(address, "super:first")).containsExactly("digest:super");
    }

    @Test
    void deletedSuperPasswordAdmitsNoPassword() throws Exception {
        Path file = Files.writeString(folder.resolve("super"), "leaked\n");
        String address = start("quorate.superPasswordFile=" + file);

        Files.delete(file);

        await().atMost(Duration.ofSeconds(60))
                .until(() -> !digestIdentities(address, "super:leaked").contains("super:"));
        assertThat(digestIdentities(address, "super:")).containsExactly("digest:super");
        for (String password : List.of("leaked", "", "unused")) {
            assertAuthFails(clients.withPassword(address, "super", password));
        }
    }

    private List<String> digestIdentities(String address, String credentials) throws Exception {
        try (var client = clients.anonymous(address)) {
            client.addAuthInfo("digest", credentials.getBytes(UTF_8));
            return identities(client);
        }
    }

    private static void assertAuthFails(ZooKeeper client) {
        await().atMost(Duration.ofSeconds(60)).until(() -> client.getState() == ZooKeeper.States.AUTH_FAILED);
    }

    private String start(String... settings) throws Exception {
        Path jaas = Files.writeString(folder.resolve("jaas.conf"), """
                Server {
                  org.apache.zookeeper.server.auth.DigestLoginModule required
                  user_super="unused"
                  user_alice="secret of alice"
                  user_bob="sécret";
                };
                """);
        return servers.startStandalone("java.security.auth.login.config=" + jaas, String.join("\n", settings))
                .config()
                .clientAddress();
    }

    private static List<ACL> acl(String scheme, String id) {
        return Arrays.asList(new ACL(Perms.ALL, new Id(scheme, id)));
    }
}
