package dev.quorate.e2e.applications;

import static dev.quorate.e2e.applications.Application.http;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quorate.testkit.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs two NameNodes of HDFS with automatic failover. Their ZKFCs protect the election with a digest ACL. */
@Tag("full")
class HadoopTest {
    private static final String NAME_NODE = "org.apache.hadoop.hdfs.server.namenode.NameNode";
    private static final String ZKFC = "org.apache.hadoop.hdfs.tools.DFSZKFailoverController";
    private static final String LOCK = "/hadoop-ha/hdfs/ActiveStandbyElectorLock";
    private static final String CREDENTIALS = "zkfc:secret";

    private record Node(String id, Path home, int httpPort) {}

    @Test
    void nameNodesFailOverOnlyWhenOneOfThemIsLost() throws Exception {
        try (var hadoop = new Application("hadoop");
                var members = new ThreeMembers(hadoop.folder("members"))) {
            var one = new Node("one", hadoop.folder("one"), FreePorts.next());
            var two = new Node("two", hadoop.folder("two"), FreePorts.next());
            configure(List.of(one, two), hadoop.folder("edits"), members.connectString());
            hadoop.run(one.home(), ZKFC, "-formatZK", "-nonInteractive");
            hadoop.run(one.home(), NAME_NODE, "-format", "-force");
            var firstNameNode = hadoop.start(one.home(), NAME_NODE);
            awaitState(hadoop, one, "standby");
            var firstController = hadoop.start(one.home(), ZKFC);
            hadoop.run(two.home(), NAME_NODE, "-bootstrapStandby", "-nonInteractive");
            hadoop.start(two.home(), NAME_NODE);
            awaitState(hadoop, one, "active");
            var secondController = hadoop.start(two.home(), ZKFC);
            hadoop.awaitOutput(secondController, "to standby state");
            makeDirectory(hadoop, one, "first");
            assertThat(members.<Throwable>read(client -> catchThrowable(() -> client.getData(LOCK, false, null))))
                    .isInstanceOf(KeeperException.NoAuthException.class);

            var lock = lock(members);
            members.killEach();
            makeDirectory(hadoop, one, "second");
            assertThat(lock(members)).isEqualTo(lock);

            // The controller gives up the lock, while the ensemble elects a leader.
            hadoop.kill(firstNameNode);
            members.killLeader();
            awaitState(hadoop, two, "active");
            makeDirectory(hadoop, two, "third");

            // The session of the controller expires, and the other controller demotes its NameNode.
            hadoop.start(one.home(), NAME_NODE);
            hadoop.awaitOutput(firstController, "to standby state");
            hadoop.kill(secondController);
            awaitState(hadoop, one, "active");
            awaitState(hadoop, two, "standby");
            hadoop.waiting("all directories")
                    .untilAsserted(() -> assertThat(files("GET", one, "", "LISTSTATUS"))
                            .contains("\"first\"", "\"second\"", "\"third\""));
        }
    }

    private static void configure(List<Node> nodes, Path sharedEdits, String hosts) throws Exception {
        var keys = new TreeMap<String, Object>();
        keys.put("fs.defaultFS", "hdfs://hdfs");
        keys.put("dfs.nameservices", "hdfs");
        keys.put("dfs.ha.namenodes.hdfs", "one,two");
        keys.put("dfs.namenode.shared.edits.dir", sharedEdits.toUri());
        keys.put("dfs.ha.automatic-failover.enabled", true);
        keys.put("dfs.ha.fencing.methods", "shell(true)");
        keys.put("ha.zookeeper.quorum", hosts);
        keys.put("ha.zookeeper.auth", "digest:" + CREDENTIALS);
        keys.put("ha.zookeeper.acl", "digest:" + DigestAuthenticationProvider.generateDigest(CREDENTIALS) + ":rwcda");
        // For a busy machine.
        keys.put("ha.zookeeper.session-timeout.ms", 60_000);
        keys.put("ha.health-monitor.rpc-timeout.ms", 300_000);
        keys.put("ha.failover-controller.graceful-fence.rpc-timeout.ms", 300_000);
        keys.put("ha.failover-controller.new-active.rpc-timeout.ms", 300_000);
        for (var node : nodes) {
            keys.put("dfs.namenode.rpc-address.hdfs." + node.id(), "127.0.0.1:" + FreePorts.next());
            keys.put("dfs.namenode.http-address.hdfs." + node.id(), "127.0.0.1:" + node.httpPort());
            keys.put("dfs.ha.zkfc.port.hdfs." + node.id(), FreePorts.next());
        }
        for (var node : nodes) {
            keys.put("dfs.ha.namenode.id", node.id());
            keys.put("hadoop.tmp.dir", node.home());
            var xml = new StringBuilder("<configuration>\n");
            keys.forEach((key, value) ->
                    xml.append("<property><name>%s</name><value>%s</value></property>\n".formatted(key, value)));
            xml.append("</configuration>\n");
            Files.writeString(node.home().resolve("core-site.xml"), xml);
            Files.writeString(node.home().resolve("hdfs-site.xml"), xml);
        }
    }

    private static Stat lock(ThreeMembers members) {
        return members.read(client -> {
            client.addAuthInfo("digest", CREDENTIALS.getBytes(UTF_8));
            var stat = new Stat();
            client.getData(LOCK, false, stat);
            return stat;
        });
    }

    private static void awaitState(Application hadoop, Node node, String state) {
        hadoop.waiting("NameNode " + node.id() + " to be " + state)
                .until(() -> http("GET", node.httpPort(), "/jmx?qry=Hadoop:service=NameNode,name=NameNodeStatus")
                        .contains("\"State\" : \"" + state + "\""));
    }

    private static void makeDirectory(Application hadoop, Node node, String name) {
        hadoop.waiting("NameNode " + node.id() + " to create a directory")
                .until(() -> files("PUT", node, name, "MKDIRS").contains("true"));
    }

    private static String files(String method, Node node, String path, String operation) throws Exception {
        var user = System.getProperty("user.name");
        return http(method, node.httpPort(), "/webhdfs/v1/" + path + "?op=" + operation + "&user.name=" + user);
    }
}
