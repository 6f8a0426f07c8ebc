package dev.quorate.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.AdminJson;
import dev.quorate.admin.Routes;
import dev.quorate.admin.SetTenantRequest;
import dev.quorate.admin.TenantSpec;
import dev.quorate.admin.TenantsResponse;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.testkit.InProcessMembers;
import dev.quorate.testkit.RawClient;
import dev.quorate.testkit.SaslClients;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests tenants on running members, with the admin API and ZooKeeper's client. */
@Isolated("replaces the JVM's login configuration")
@Tag("integration")
class TenantAccessTest {
    private static final byte[] DATA = {1};

    private final Path folder;
    private final TestEnsemble servers;
    private final SaslClients clients = new SaslClients();

    TenantAccessTest(@TempDir Path folder) {
        this.folder = folder;
        this.servers = new TestEnsemble(folder);
    }

    @AfterEach
    void close() throws InterruptedException {
        clients.close();
        servers.close();
    }

    @Test
    void passwordWorksBySaslAndByDigestWithoutAnySaslSettingAndRotates() throws Exception {
        RunningMember member = servers.startStandalone();
        String chroot = member.config().clientAddress() + "/apps/kafka";
        set(member, "old");
        ZooKeeper old = clients.withPassword(chroot, "kafka", "old");
        old.create("/private", DATA, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
        old.create("/lock", DATA, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);

        set(member, "old", "new");
        ZooKeeper bySasl = clients.withPassword(chroot, "kafka", "new");
        ZooKeeper byDigest = digest(chroot, "kafka:new");
        assertThat(SaslClients.identities(bySasl)).containsExactly("sasl:kafka");
        assertThat(SaslClients.identities(byDigest)).containsExactly("digest:kafka", "sasl:kafka");
        assertThat(member.post(Routes.TENANTS, "").body()).contains("\"passwordConnections\":[1,2]");

        set(member, "new");
        await().atMost(InProcessMembers.LIMIT).until(() -> byDigest.exists("/lock", false) == null);
        assertThat(bySasl.getData("/private", false, null)).isEqualTo(DATA);
        assertThat(byDigest.getData("/private", false, null)).isEqualTo(DATA);
        ZooKeeper revoked = clients.withPassword(chroot, "kafka", "old");
        await().atMost(InProcessMembers.LIMIT).until(() -> revoked.getState() == ZooKeeper.States.AUTH_FAILED);
    }

    @Test
    void passwordMeetsRequiredSaslBesideTheUsersOfTheMember() throws Exception {
        Path users = Files.createDirectory(folder.resolve("users"));
        Files.writeString(users.resolve("kafka"), "of the file");
        RunningMember member =
                servers.startStandalone("quorate.saslUsersDir=" + users, "sessionRequireClientSASLAuth=true");
        String address = member.config().clientAddress();
        set(member, "password");

        assertThat(digest(address, "kafka:password").exists("/apps/kafka", false))
                .isNotNull();
        assertThat(clients.withPassword(address, "kafka", "password").exists("/apps/kafka", false))
                .isNotNull();
        ZooKeeper namesake = clients.withPassword(address, "kafka", "of the file");
        assertThatThrownBy(() -> namesake.exists("/apps/kafka", false))
                .isInstanceOf(KeeperException.NoAuthException.class);
    }

    @Test
    void numberOfWatchedPathsConfirmsNoGuessedName() throws Exception {
        RunningMember member = servers.startStandalone();
        String address = member.config().clientAddress();
        set(member, "password");
        for (int i = 0; i < 2; i++) {
            digest(address, "kafka:password").exists("/apps/kafka/secret", true);
        }

        assertThat(member.get("/commands/watch_summary")).containsPattern("\"num_paths\"\\s*:\\s*2\\b");
    }

    @Test
    void diagnosticsShowTheTenantButNoneOfItsPaths() throws Exception {
        Path audit = folder.resolve("audit.log");
        RunningMember member = servers.startStandalone(
                "4lw.commands.whitelist=*",
                Settings.ADMIN_DETAILS.key() + "=true",
                "audit.enable=true",
                "quorate.auditFile=" + audit);
        String address = member.config().clientAddress();
        set(member, "password");
        ZooKeeper tenant = digest(address, "kafka:password");
        tenant.exists(
                tenant.create("/apps/kafka/secret", DATA, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL), true);
        assertThatThrownBy(() -> tenant.getChildren("/", false)).isInstanceOf(KeeperException.NoAuthException.class);
        ZooKeeper other = clients.anonymous(address);
        other.exists(other.create("/public", DATA, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL), true);

        var port = new InetSocketAddress(
                InetAddress.getLoopbackAddress(),
                member.config().ports().client().getPort());
        for (String word : List.of("dump", "wchc", "wchp")) {
            assertThat(RawClient.ask(port, word)).contains("/public").doesNotContain("secret");
            assertThat(member.get("/commands/" + word)).contains("/public").doesNotContain("secret");
        }
        assertThat(member.get(Routes.METRICS))
                .contains("tenant_znodes{tenant=\"kafka\",} 2.0", "tenant_watches{tenant=\"kafka\",} 1.0")
                .contains("tenant_requests{tenant=\"kafka\",} 3.0", "tenant_requests_denied{tenant=\"kafka\",} 1.0")
                .contains("quorate_tenant_request_duration_seconds_count{tenant=\"kafka\",} 3.0");
        await().atMost(InProcessMembers.LIMIT)
                .untilAsserted(() -> assertThat(Files.readString(audit))
                        .contains("\"user\":[\"digest:kafka\",\"sasl:kafka\"],\"tenant\":\"kafka\"")
                        .contains("\"route\":\"/v1/tenants/set\",\"tenant\":\"kafka\""));
    }

    @Test
    void invalidRequestsNameTheirCause() throws Exception {
        RunningMember member = servers.startStandalone();
        String tenant = "{\"tenant\": {\"name\": \"a\", \"path\": \"/a\", %s}}";

        Map.of(
                        "\"limits\": {\"znode\": 1}", "Unknown field tenant.limits.znode",
                        "\"limits\": {\"bytes\": -1}", "A limit must be positive",
                        "\"limits\": {\"bytes\": \"1Mi\"}", "Field tenant.limits.bytes is",
                        "\"identities\": [\"ip:10.0.0.1\"]", "sasl:USER, x509:SUBJECT",
                        "\"identities\": [\"x509:CN=a, O=b\"]", "as x509:CN=a,O=b",
                        "\"identities\": [\"digest:u:plainpassword\"]", "needs the hash",
                        "\"passwordHashes\": [\"clear text\"]", "32 lower-case hexadecimal digits")
                .forEach((field, message) -> assertThat(field).satisfies(unused -> {
                    var response = member.post(Routes.SET_TENANT, tenant.formatted(field));
                    assertThat(response.statusCode()).isEqualTo(400);
                    assertThat(response.body()).contains(message);
                }));
        assertThat(member.post(Routes.SET_TENANT, "{\"tenant\": {\"name\": \"a\"}}")
                        .body())
                .contains("Field tenant.path is required");
        assertThat(member.post(Routes.SET_TENANT, tenant.formatted("\"limits\": {\"bytes\": 9}"))
                        .body())
                .contains("\"limits\":{\"znodes\":0,\"bytes\":9,");
    }

    @Test
    void memberThatSkipsAclsRefusesATenant() throws Exception {
        var response = servers.startStandalone("skipACL=yes")
                .post(Routes.SET_TENANT, "{\"tenant\": {\"name\": \"a\", \"path\": \"/a\"}}");

        assertThat(response.statusCode()).isEqualTo(409);
        assertThat(response.body()).contains("SkipAcl");
    }

    private static void set(RunningMember member, String... passwords) throws Exception {
        List<String> hashes = Stream.of(passwords)
                .map(password -> TenantSpec.passwordHash("kafka", password))
                .toList();
        var spec = new TenantSpec("kafka", "/apps/kafka", List.of(), hashes, TenantSpec.Limits.NONE);
        var response = member.post(Routes.SET_TENANT, AdminJson.write(new SetTenantRequest(spec, false, null)));
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        assertThat(AdminJson.readResponse(response.body(), TenantsResponse.class)
                        .tenants())
                .map(TenantsResponse.Tenant::spec)
                .containsExactly(spec);
    }

    private ZooKeeper digest(String address, String credentials) throws IOException {
        ZooKeeper client = clients.anonymous(address);
        client.addAuthInfo("digest", credentials.getBytes(StandardCharsets.UTF_8));
        return client;
    }
}
