package dev.quorate.ensemble;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.CreateMode.PERSISTENT;
import static org.apache.zookeeper.ZooDefs.Ids.CREATOR_ALL_ACL;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorate.admin.Routes;
import dev.quorate.ensemble.tree.ZnodePaths;
import dev.quorate.testkit.Jute;
import dev.quorate.testkit.RawClient;
import dev.quorate.testkit.SaslClients;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.jute.Record;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** One regression test for each of ZooKeeper's vulnerabilities that could apply here. The TLS tests have the rest. */
@Isolated("captures the log and replaces the JVM's login configuration")
@Tag("integration")
class ZooKeeperCveTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final byte[] DATA = {1};
    private static final String FORGED = "x\tuser=admin\r\n{\"operation\":\"forged\"}\u2028\u001b[2J";

    private final Path folder;
    private final TestEnsemble servers;
    private final SaslClients clients = new SaslClients();
    private final CapturedLog log = new CapturedLog("dev.quorate", Level.TRACE);

    ZooKeeperCveTest(@TempDir Path folder) {
        this.folder = folder;
        this.servers = new TestEnsemble(folder);
    }

    @AfterEach
    void close() throws InterruptedException {
        clients.close();
        servers.close();
        log.close();
    }

    @Test
    void cve_2017_5637_expensiveFourLetterWordsAreOffByDefault() throws Exception {
        var member = servers.startStandalone();
        for (String word : List.of("wchp", "wchc", "dump")) {
            assertThat(word(member, word)).contains("is not in the whitelist");
        }
    }

    @Test
    void cve_2018_8012_peerWithAnotherKeyCannotJoin() throws Exception {
        assertPeerIsRefused("quorate.peerKeyFile=" + file("other.key", "another key of 16 bytes"), "keys differ");
    }

    @Test
    void cve_2023_44981_peerThatOmitsItsProofCannotJoin() throws Exception {
        assertPeerIsRefused("quorate.peerAuth=none", "has no peer key");
    }

    @Test
    void cve_2019_0201_getAclRevealsNoDigestHash() throws Exception {
        var member = servers.startStandalone();
        var readable = new ArrayList<>(CREATOR_ALL_ACL);
        readable.addAll(ZooDefs.Ids.READ_ACL_UNSAFE);
        owner(member).create("/readable", DATA, readable, PERSISTENT);
        owner(member).create("/private", DATA, CREATOR_ALL_ACL, PERSISTENT);
        var other = connect(member);

        assertThat(other.getACL("/readable", null).getFirst().getId().getId()).isEqualTo("owner:x");
        assertThatThrownBy(() -> other.getACL("/private", null)).isInstanceOf(KeeperException.NoAuthException.class);
    }

    @Test
    void cve_2024_23944_persistentWatchRevealsNoUnreadableZnode() throws Exception {
        var member = servers.startStandalone();
        var seen = new CopyOnWriteArrayList<String>();
        connect(member).addWatch("/", event -> seen.add(event.getPath()), AddWatchMode.PERSISTENT_RECURSIVE);
        var owner = owner(member);
        owner.create("/private", DATA, CREATOR_ALL_ACL, PERSISTENT);
        owner.setData("/private", DATA, -1);
        owner.delete("/private", -1);
        owner.create("/open", DATA, OPEN_ACL_UNSAFE, PERSISTENT);

        await().atMost(LIMIT).until(() -> !seen.isEmpty());
        assertThat(seen).containsExactly("/open");
    }

    @Test
    void cve_2026_59739_restoredWatchRevealsNoUnreadableZnode() throws Exception {
        var member = servers.startStandalone();
        owner(member).create("/private", DATA, CREATOR_ALL_ACL, PERSISTENT);
        var paths = List.of("/private");

        // An event would arrive before the reply.
        assertThat(send(member, OpCode.setWatches, new SetWatches(0, paths, paths, paths))
                        .xid())
                .isEqualTo(1);
    }

    @Test
    void cve_2024_51504_forwardedAddressGrantsNoAdminCommand() throws Exception {
        var member = servers.startStandalone("IPAuthenticationProvider.usexforwardedfor=true");
        String[] forged = {"X-Forwarded-For", "127.0.0.1", "Authorization", "ip 127.0.0.1"};
        var response = member.admin().send("POST", Routes.SETTINGS, "{}", forged);

        assertThat(response.statusCode()).isEqualTo(401);
    }

    @Test
    void cve_2025_58457_clientCredentialsGrantNoSnapshotOrRestore() throws Exception {
        var member = servers.startStandalone(
                "admin.snapshot.enabled=true",
                "admin.restore.enabled=true",
                "quorate.superPasswordFile=" + file("super", "password"));
        for (String path : List.of("/commands/snapshot", "/commands/restore", Routes.HISTORY, Routes.RECOVER)) {
            String[] login = {"Authorization", "digest super:password"};
            assertThat(member.admin().send("GET", path, "", login).statusCode())
                    .as(path)
                    .isGreaterThanOrEqualTo(400);
            assertThat(member.admin().send("POST", path, "{}", login).statusCode())
                    .as(path)
                    .isEqualTo(path.startsWith("/commands/") ? 403 : 401);
        }
    }

    @Test
    void cve_2026_24308_noSecretReachesALogOrAPage() throws Exception {
        String jaas = "Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_a=\"canary1\"; };";
        var member = servers.startStandalone(
                "java.security.auth.login.config=" + file("jaas.conf", jaas),
                "SASLAuthenticationProvider.superPassword=canary2",
                "DigestAuthenticationProvider.superDigest=super:canary3",
                "quorate.superPasswordFile=" + file("super", "canary4"),
                "quorate.peerKeyFile=" + file("peer.key", "canary5 is a key of 16 bytes"),
                "quorate.adminTokenFile=" + file("admin.token", "canary6"),
                "ssl.keyStore.password=canary7",
                "misspelled.password=canary8",
                "4lw.commands.whitelist=*",
                "quorate.adminDetails=true",
                "audit.enable=true",
                "quorate.auditFile=" + folder.resolve("audit.log"));
        String address = member.config().clientAddress();
        var client = clients.withPassword(address, "a", "canary1");
        client.addAuthInfo("digest", "b:canary9".getBytes(UTF_8));
        var unhashed = Arrays.asList(
                new ACL(Perms.ALL, new Id("digest", "c:canary10")), new ACL(Perms.ALL, new Id("auth", "b:canary9")));
        client.create("/a", "canary11".getBytes(UTF_8), unhashed, PERSISTENT);
        clients.withPassword(address, "a", "canary12");
        await().atMost(LIMIT).until(() -> log.contains("wrong password (user a)"));
        member.admin().send("POST", Routes.HAND_OVER, "", "Authorization", "Bearer canary13");

        var output =
                new ArrayList<>(List.of(member.config().toString(), member.get("/v1/status"), member.get("/metrics")));
        for (String word : List.of("conf", "envi", "cons", "dump", "mntr", "stat")) {
            output.add(word(member, word));
            output.add(member.get("/commands/" + word));
        }
        output.add(member.get("/commands/system_properties"));
        output.add(member.get("/commands/initial_configuration"));
        client.close();
        servers.close();
        output.add(Files.readString(folder.resolve("audit.log")));
        output.addAll(log.messages());

        String hash = Base64.getEncoder()
                .encodeToString(MessageDigest.getInstance("SHA-1").digest("b:canary9".getBytes(UTF_8)));
        assertThat(output).noneMatch(text -> text.contains("canary") || text.contains(hash));
    }

    @Test
    void cve_2026_79993_clientCannotSendInternalOperations() throws Exception {
        var member = servers.startStandalone();
        var owner = owner(member);
        owner.create("/container", DATA, CREATOR_ALL_ACL, CreateMode.CONTAINER);
        for (int opcode : List.of(OpCode.deleteContainer, OpCode.createSession, OpCode.error)) {
            assertThat(send(member, opcode, new DeleteRequest("/container", -1)).error())
                    .isEqualTo(Code.UNIMPLEMENTED.intValue());
        }
        assertThat(owner.exists("/container", false)).isNotNull();
    }

    @Test
    void cve_2026_84439_clientTextCannotForgeAnAuditLine() throws Exception {
        Path file = folder.resolve("audit.log");
        var member = servers.startStandalone("audit.enable=true", "quorate.auditFile=" + file);
        var client = connect(member);
        String user = FORGED.replace(':', ' ');
        client.addAuthInfo("digest", (user + ":password").getBytes(UTF_8));
        client.create("/a", DATA, OPEN_ACL_UNSAFE, PERSISTENT);
        send(member, OpCode.delete, new DeleteRequest("/" + FORGED, -1));
        client.close();
        servers.close();

        List<String> lines = Files.readAllLines(file);
        assertThat(lines).hasSize(5).allMatch(line -> line.matches("[ -~]+"));
        assertThat(new ObjectMapper().readTree(lines.get(1)).at("/user/0").asText())
                .isEqualTo("digest:" + user);
        assertThat(new ObjectMapper().readTree(lines.get(2)).at("/znode").asText())
                .isEqualTo("/" + FORGED);
    }

    @Test
    void cve_2026_84501_clientTextCannotForgeALogLine() throws Exception {
        var member = servers.startStandalone(
                "ensembleAuthName=east", "quorate.superPasswordFile=" + file("super", "password"));
        send(member, OpCode.auth, new AuthPacket(0, FORGED, DATA));
        connect(member).addAuthInfo("ensemble", FORGED.getBytes(UTF_8));
        clients.withPassword(member.config().clientAddress(), "x\tuser=admin forged", "password");

        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(log.messages())
                        .filteredOn(message -> message.contains("forged"))
                        .hasSizeGreaterThanOrEqualTo(3)
                        .allMatch(message -> message.matches("[ -~]+")));
    }

    @Test
    void cve_2026_100235_writeBehindASetAclIsCheckedAgainstTheNewAcl() throws Exception {
        var client = connect(servers.startStandalone());
        client.create("/a", DATA, OPEN_ACL_UNSAFE, PERSISTENT);
        var result = new CompletableFuture<Integer>();
        client.setACL("/a", ZooDefs.Ids.READ_ACL_UNSAFE, -1, (code, path, context, stat) -> {}, null);
        client.setData("/a", DATA, -1, (code, path, context, stat) -> result.complete(code), null);

        assertThat(result.get(LIMIT.toSeconds(), TimeUnit.SECONDS)).isEqualTo(Code.NOAUTH.intValue());
    }

    @Test
    void cve_2026_100300_malformedQuotaStopsNeitherWritesNorARestart() throws Exception {
        var member = servers.startStandalone("enforceQuota=true", "snapCount=4");
        var client = connect(member);
        List<byte[]> malformed = Arrays.asList(null, new byte[0], new byte[] {-1}, "count=x,=,bytes".getBytes(UTF_8));
        for (int i = 0; i < malformed.size(); i++) {
            String quota = "/zookeeper/quota/q" + i;
            client.create("/q" + i, DATA, OPEN_ACL_UNSAFE, PERSISTENT);
            for (String path : List.of(quota, quota + "/zookeeper_limits", quota + "/zookeeper_stats")) {
                client.create(path, malformed.get(i), OPEN_ACL_UNSAFE, PERSISTENT);
            }
            client.create("/q" + i + "/before", DATA, OPEN_ACL_UNSAFE, PERSISTENT);
        }
        client.close();
        servers.stop(member);

        var restarted = connect(servers.startStandalone("enforceQuota=true"));
        for (int i = 0; i < malformed.size(); i++) {
            restarted.create("/q" + i + "/after", DATA, OPEN_ACL_UNSAFE, PERSISTENT);
            assertThat(restarted.getChildren("/q" + i, false)).containsExactlyInAnyOrder("before", "after");
        }
    }

    @Test
    void cve_2026_100302_smallMultiReadCannotAskForAHugeReply() throws Exception {
        var client = connect(servers.startStandalone());
        client.create("/large", new byte[1_000_000], OPEN_ACL_UNSAFE, PERSISTENT);

        assertThatThrownBy(() -> client.multi(Collections.nCopies(20_000, Op.getData("/large"))))
                .isInstanceOf(KeeperException.MarshallingErrorException.class);
        assertThat(client.exists("/large", false)).isNotNull();
    }

    @Test
    void cve_2026_115448_depthIsLimitedAndTheDeepestTreeSurvivesASnapshot() throws Exception {
        var member = servers.startStandalone("snapCount=2");
        var client = connect(member);
        var creates = Stream.iterate("/d", path -> path + "/d")
                .limit(ZnodePaths.MAX_DEPTH)
                .map(path -> Op.create(path, DATA, OPEN_ACL_UNSAFE, PERSISTENT))
                .toList();
        client.multi(creates);
        String deepest = creates.getLast().getPath();
        assertThatThrownBy(() -> client.create(deepest + "/d", DATA, OPEN_ACL_UNSAFE, PERSISTENT))
                .isInstanceOf(KeeperException.BadArgumentsException.class);
        await().atMost(LIMIT).pollInterval(Duration.ofMillis(1)).until(() -> {
            client.setData("/d", DATA, -1);
            return log.messages().stream().anyMatch(line -> line.matches("INFO Snapshot taken .*: 5\\d\\d znodes.*"));
        });
        client.close();
        servers.stop(member);

        assertThat(connect(servers.startStandalone()).getAllChildrenNumber("/d"))
                .isEqualTo(ZnodePaths.MAX_DEPTH - 1);
    }

    /** Two members have a quorum only if the first admits the second. */
    private void assertPeerIsRefused(String secondAuth, String warning) throws Exception {
        String lines = servers.serverLine(1) + "\n" + servers.serverLine(2);
        servers.writeMyId("first", 1);
        servers.writeMyId("second", 2);
        var first = servers.start("first", lines, "quorate.peerKeyFile=" + file("peer.key", "the key of 16 bytes"));
        var second = servers.start("second", lines, secondAuth);

        await().atMost(LIMIT).until(() -> log.contains(warning));
        assertThat(first.observe().isServing()).isFalse();
        assertThat(second.observe().isServing()).isFalse();
    }

    private ZooKeeper connect(RunningMember member) throws Exception {
        return clients.anonymous(member.config().clientAddress());
    }

    private ZooKeeper owner(RunningMember member) throws Exception {
        var client = connect(member);
        client.addAuthInfo("digest", "owner:password".getBytes(UTF_8));
        return client;
    }

    private Path file(String name, String content) throws Exception {
        return Files.writeString(folder.resolve(name), content);
    }

    /** Sends one request with xid 1 in a new session, and returns the first packet that comes back. */
    private static RawClient.Reply send(RunningMember member, int opcode, Record body) throws Exception {
        try (var client = new RawClient(member.config().ports().client())) {
            client.handshake();
            client.send(Jute.request(1, opcode, body));
            return client.requireReply();
        }
    }

    private static String word(RunningMember member, String word) throws Exception {
        return RawClient.ask(member.config().ports().client(), word);
    }
}
