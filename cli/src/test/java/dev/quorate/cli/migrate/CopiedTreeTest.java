package dev.quorate.cli.migrate;

import static org.apache.zookeeper.CreateMode.PERSISTENT;
import static org.apache.zookeeper.ZooDefs.Ids.CREATOR_ALL_ACL;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.apache.zookeeper.ZooDefs.Ids.READ_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.testkit.FreePorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends the requests of a tool that writes a copied tree back to ZooKeeper and to a member, and compares the answers. */
@Tag("integration")
class CopiedTreeTest {
    private static final String SYSTEM = "/zookeeper";
    private static final byte[] EMPTY = {};

    @TempDir
    Path folder;

    @Test
    void memberAnswersAsZooKeeperDoes() throws Exception {
        var data = folder.resolve("zookeeper/data");
        try (var zooKeeper = new ZooKeeperProcess(
                        ZooKeeperProcess.CURRENT, data, data, "127.0.0.1:" + FreePorts.next(), "");
                var members = new InProcessEnsemble(folder.resolve("members"), 1);
                var original = zooKeeper.connect();
                var member = Trees.connect(members.clientAddress(1))) {
            var expected = answers(original);
            assertThat(expected).contains("setData /zookeeper: 1", "setData /zookeeper/config: NOAUTH");
            assertThat(answers(member)).containsExactlyElementsOf(expected);
        }
    }

    private static List<String> answers(ZooKeeper client) throws Exception {
        var answers = new ArrayList<String>();
        writeBack(client, answers);
        writeBack(client, answers);
        client.addAuthInfo("digest", "admin:secret".getBytes(StandardCharsets.UTF_8));
        client.setACL("/", CREATOR_ALL_ACL, -1);
        writeBack(client, answers);

        answers.add(answer("old version", () -> client.setData(SYSTEM, EMPTY, 0)));
        answers.add(answer("old ACL version", () -> client.setACL(SYSTEM, client.getACL(SYSTEM, null), 0)));
        answers.add(answer("version", () -> client.setData(SYSTEM, null, 3).getVersion()));
        var create = Op.create("/app", EMPTY, READ_ACL_UNSAFE, PERSISTENT);
        for (var second : List.of(
                Op.create("/zookeeper/quota", EMPTY, OPEN_ACL_UNSAFE, PERSISTENT),
                Op.setData(SYSTEM, EMPTY, 0),
                Op.setData(SYSTEM, EMPTY, -1))) {
            answers.add(answer("multi", () -> types(client.multi(List.of(create, second)))));
        }
        var readOnly = List.of(Op.setData(SYSTEM, EMPTY, -1), Op.setData("/app", EMPTY, -1));
        answers.add(answer("multi with a read-only znode", () -> types(client.multi(readOnly))));

        var pipelined =
                Stream.generate(CompletableFuture<Integer>::new).limit(20).toList();
        pipelined.forEach(
                code -> client.setData(SYSTEM, EMPTY, -1, (rc, path, context, stat) -> code.complete(rc), null));
        pipelined.forEach(code -> answers.add("pipelined: " + code.join()));
        return answers;
    }

    private static void writeBack(ZooKeeper client, List<String> answers) throws Exception {
        for (var path : List.of("/", SYSTEM, "/zookeeper/config", "/zookeeper/quota")) {
            var data = client.getData(path, false, null);
            var acl = client.getACL(path, null);
            answers.add(answer("create " + path, () -> client.create(path, data, acl, PERSISTENT)));
            answers.add(
                    answer("setACL " + path, () -> client.setACL(path, acl, -1).getAversion()));
            answers.add(answer(
                    "setData " + path, () -> client.setData(path, data, -1).getVersion()));
        }
    }

    private static List<Integer> types(List<OpResult> results) {
        return results.stream().map(OpResult::getType).toList();
    }

    private static String answer(String request, Callable<?> call) throws Exception {
        try {
            return request + ": " + call.call();
        } catch (KeeperException refused) {
            return request + ": " + refused.code();
        }
    }
}
