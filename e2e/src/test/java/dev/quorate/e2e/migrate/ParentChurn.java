package dev.quorate.e2e.migrate;

import static org.awaitility.Awaitility.await;

import dev.quorate.testkit.BackgroundLoad;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;

/**
 * A load that is hard on a fuzzy snapshot. In a background thread, it deletes parents with their children and creates
 * them again, each znode with an ACL that the tree has never had.
 */
final class ParentChurn implements AutoCloseable {
    private static final int SESSION_TIMEOUT_MS = 40_000;

    private final ZooKeeper client;
    private final List<String> parents;
    private final AtomicLong rounds = new AtomicLong();
    private final BackgroundLoad load = new BackgroundLoad("parent churn");

    /** Returns once the load is under way. */
    ParentChurn(HostMigration hosts, List<String> parents) throws IOException, InterruptedException {
        this.client = hosts.newClient(SESSION_TIMEOUT_MS, event -> {});
        this.parents = parents;
        await().atMost(HostMigration.LIMIT).until(() -> client.getState().isConnected());
        load.repeat(this::runRound).await(HostMigration.LIMIT, () -> rounds.get() > parents.size());
    }

    private void runRound() throws Exception {
        long round = rounds.get();
        String parent = parents.get((int) (round % parents.size()));
        if (round >= parents.size()) {
            for (String child : client.getChildren(parent, false)) {
                client.delete(parent + "/" + child, -1);
            }
            client.delete(parent, -1);
        }
        client.create(parent, null, newAcl("parent" + round), CreateMode.PERSISTENT);
        client.create(parent + "/lock", null, newAcl("lock" + round), CreateMode.EPHEMERAL_SEQUENTIAL);
        client.create(parent + "/" + round, null, newAcl("child" + round), CreateMode.PERSISTENT);
        rounds.incrementAndGet();
    }

    private static List<ACL> newAcl(String user) {
        return Arrays.asList(
                ZooDefs.Ids.OPEN_ACL_UNSAFE.getFirst(), new ACL(ZooDefs.Perms.READ, new Id("digest", user + ":hash")));
    }

    @Override
    public void close() throws Exception {
        try (client) {
            load.close();
        }
    }
}
