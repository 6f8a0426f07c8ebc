package dev.quorate.ensemble;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.CreateMode.PERSISTENT;
import static org.apache.zookeeper.CreateMode.PERSISTENT_SEQUENTIAL;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.apache.zookeeper.ZooDefs.Ids.READ_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorate.testkit.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.admin.ZooKeeperAdmin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a member's audit log records each write with its identity, address and result, but never znode data. */
@Tag("integration")
class AuditTest {
    private static final byte[] DATA = "confidential".getBytes(UTF_8);

    @Test
    void everyWriteIsLoggedWithItsIdentityAddressAndResult(@TempDir Path folder) throws Exception {
        Path file = folder.resolve("audit.log");
        String session;
        try (var servers = new TestEnsemble(folder)) {
            var member = servers.start(
                            "member",
                            "clientPort=" + FreePorts.next(),
                            "audit.enable=true",
                            "quorate.auditFile=" + file)
                    .awaitServing();
            try (var client = new ZooKeeperAdmin(member.config().clientAddress(), 30_000, event -> {})) {
                client.addAuthInfo("digest", "alice:password".getBytes(UTF_8));
                client.create("/a", DATA, OPEN_ACL_UNSAFE, PERSISTENT);
                client.getData("/a", false, null);
                client.multi(List.of(
                        Op.check("/a", 0),
                        Op.create("/a/n", DATA, OPEN_ACL_UNSAFE, PERSISTENT_SEQUENTIAL),
                        Op.setData("/a", DATA, 0)));
                assertThatThrownBy(() -> client.multi(List.of(Op.setData("/a", DATA, -1), Op.delete("/a", -1))))
                        .isInstanceOf(KeeperException.NotEmptyException.class);
                client.setACL("/a", READ_ACL_UNSAFE, -1);
                assertThatThrownBy(() -> client.setData("/a", DATA, -1))
                        .isInstanceOf(KeeperException.NoAuthException.class);
                assertThatThrownBy(() -> client.reconfigure(null, "2", null, -1, null))
                        .isInstanceOf(KeeperException.ReconfigDisabledException.class);
                session = "0x" + Long.toHexString(client.getSessionId());
            }
            member.post("/v1/settings", "{}");
        }

        List<JsonNode> lines = new ObjectMapper()
                .readerFor(JsonNode.class)
                .<JsonNode>readValues(file.toFile())
                .readAll();
        assertThat(lines)
                .map(line -> String.join(
                                " ",
                                line.path("operation").asText(),
                                line.path("result").asText(),
                                line.path("znode").asText() + line.path("route").asText(),
                                line.path("error").asText())
                        .strip())
                .containsExactly(
                        "serverStart success",
                        "create success /a",
                        "create success /a/n0000000000",
                        "setData success /a",
                        "setData failure /a RUNTIME_INCONSISTENCY",
                        "delete failure /a NOT_EMPTY",
                        "setAcl success /a",
                        "setData failure /a NO_AUTH",
                        "reconfig failure /zookeeper/config RECONFIG_DISABLED",
                        "closeSession success",
                        "admin success /v1/settings",
                        "serverStop success");
        assertThat(lines.get(1).toString())
                .contains("\"session\":\"" + session + "\",\"user\":[\"digest:alice\"],\"ip\":\"127.0.0.1\"")
                .contains("\"znode_type\":\"persistent\",\"acl\":[\"world:anyone:cdrwa\"]");
        assertThat(lines.get(10).toString()).contains("\"ip\":\"127.0.0.1\",\"operation\":\"admin\"");
        assertThat(Files.readString(file)).doesNotContain("confidential");
    }
}
