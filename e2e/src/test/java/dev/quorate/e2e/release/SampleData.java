package dev.quorate.e2e.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.ZooDefs.Ids.CREATOR_ALL_ACL;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;

/** Writes a subtree with every kind of znode, ACL and client transaction, and dumps a tree as comparable text. */
final class SampleData {
    static final int SESSION_TIMEOUT_MS = 40_000;

    /** The setting for {@link #asSuperuser}. */
    static final String SUPER_DIGEST = "super:lK75jTNcA+U9vtVEw5vB51mj/w4=";

    private SampleData() {}

    /** Opens a session that may read all of the sample data. */
    static ZooKeeper connect(String address) throws IOException {
        return authenticated(new ZooKeeper(address, SESSION_TIMEOUT_MS, event -> {}));
    }

    static ZooKeeper authenticated(ZooKeeper client) {
        client.addAuthInfo("digest", bytes("owner:secret"));
        await().atMost(Duration.ofMinutes(1)).until(() -> client.getState().isConnected());
        return client;
    }

    /** Lets the session read the subtrees of tenants too. */
    static ZooKeeper asSuperuser(ZooKeeper client) {
        client.addAuthInfo("digest", bytes("super:secret"));
        return client;
    }

    /** Writes the sample below {@code root}, which must not exist. Its ephemerals belong to the client's session. */
    static void write(ZooKeeper client, String root) throws KeeperException, InterruptedException {
        create(client, root, CreateMode.PERSISTENT);
        client.create(root + "/null-data", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        client.create(root + "/grüße", new byte[] {0, -1, 127, -128}, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        client.setData(create(client, root + "/changed", CreateMode.PERSISTENT), bytes("second"), 0);
        client.delete(create(client, root + "/deleted", CreateMode.PERSISTENT), 0);

        create(client, root + "/queue", CreateMode.PERSISTENT);
        create(client, root + "/queue/item-", CreateMode.PERSISTENT_SEQUENTIAL);
        create(client, root + "/queue/item-", CreateMode.EPHEMERAL_SEQUENTIAL);
        create(client, root + "/ephemeral", CreateMode.EPHEMERAL);
        create(client, root + "/container", CreateMode.CONTAINER);
        create(client, root + "/container/child", CreateMode.PERSISTENT);

        client.create(root + "/private", bytes("hidden"), CREATOR_ALL_ACL, CreateMode.PERSISTENT);
        client.setACL(
                create(client, root + "/by-address", CreateMode.PERSISTENT),
                new ArrayList<>(List.of(new ACL(Perms.READ | Perms.ADMIN, new Id("ip", "127.0.0.0/8")))),
                0);

        client.multi(List.of(
                Op.check(root + "/changed", 1),
                Op.create(root + "/multi", bytes("first"), OPEN_ACL_UNSAFE, CreateMode.PERSISTENT),
                Op.create(root + "/multi/gone", bytes(""), OPEN_ACL_UNSAFE, CreateMode.PERSISTENT),
                Op.setData(root + "/multi", bytes("second"), 0),
                Op.delete(root + "/multi/gone", 0)));
        // The log holds commands, so a write that fails is stored too and must fail again on replay.
        assertThatThrownBy(() -> client.multi(List.of(Op.delete(root + "/multi", -1), Op.check(root, 7))))
                .isInstanceOf(KeeperException.BadVersionException.class);
    }

    /** One line for each znode at or below {@code path}: its path, data, ACL and every stat field. */
    static List<String> dump(ZooKeeper client, String path) throws KeeperException, InterruptedException {
        var stat = new Stat();
        byte[] data = client.getData(path, false, stat);
        List<String> acl = client.getACL(path, null).stream()
                .map(entry -> entry.getId().getScheme() + ":" + entry.getId().getId() + ":" + entry.getPerms())
                .toList();
        List<String> lines = new ArrayList<>();
        lines.add("%s data=%s acl=%s stat=%s"
                .formatted(
                        path,
                        data == null ? "null" : HexFormat.of().formatHex(data),
                        acl,
                        stat.toString().strip()));
        for (String child : client.getChildren(path, false).stream().sorted().toList()) {
            lines.addAll(dump(client, (path.equals("/") ? "" : path) + "/" + child));
        }
        return lines;
    }

    static String create(ZooKeeper client, String path, CreateMode mode) throws KeeperException, InterruptedException {
        return client.create(path, bytes("first"), OPEN_ACL_UNSAFE, mode);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
