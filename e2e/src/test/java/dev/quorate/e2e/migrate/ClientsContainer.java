package dev.quorate.e2e.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.e2e.load.HistoryClients;
import dev.quorate.sim.history.Call;
import dev.quorate.sim.history.FiredWatch;
import dev.quorate.sim.history.HistoryChecker;
import dev.quorate.sim.history.Op;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.curator.retry.RetryForever;
import org.apache.curator.utils.DefaultZookeeperFactory;
import org.apache.zookeeper.client.ConnectStringParser;

/**
 * The client program of the Kubernetes migration test. It runs in a Pod, with clients that know only ZooKeeper's DNS
 * names, until the znode {@link #STOP} exists. It then checks their history, and exits with code 0 if all is well.
 */
public final class ClientsContainer {
    /** Its data is ZooKeeper's last zxid. */
    public static final String STOP = "/stop";
    /** Printed for each second in which every client has written and the lock has changed hands. */
    public static final String PROGRESS = "All clients write";

    private static final String BULK = "/bulk";

    private ClientsContainer() {}

    /** @param args the address of the Service, the connect string with the Pods' names, and how many znodes to create first */
    public static void main(String[] args) throws Exception {
        Security.setProperty("networkaddress.cache.ttl", "5");
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            thread.getThreadGroup().uncaughtException(thread, failure);
            System.exit(1); // the clients' threads would keep running
        });
        int znodes = Integer.parseInt(args[2]);
        try (CuratorFramework client = connect(args[0])) {
            fill(client, znodes);
            run(args[0], args[1]);
            assertThat(client.checkExists().forPath(BULK).getNumChildren()).isEqualTo(znodes);
        }
    }

    private static void fill(CuratorFramework client, int znodes) throws Exception {
        client.create().orSetData().forPath(BULK);
        var batch = new ArrayList<CuratorOp>();
        for (int i = 1; i <= znodes; i++) {
            batch.add(client.transactionOp().create().forPath(BULK + "/" + i, new byte[100]));
            if (i % 1000 == 0 || i == znodes) {
                client.transaction().forOperations(batch);
                batch.clear();
            }
        }
    }

    private static void run(String service, String pods) throws Exception {
        var clients = new HistoryClients();
        long lastZooKeeperZxid;
        try (var locks = new LockContenders(pods, new DefaultZookeeperFactory());
                CuratorFramework control = connect(service)) {
            for (String servers : List.of(service, pods, pods)) {
                clients.start(1, () -> resolve(servers), 1);
            }
            var stop = CompletableFuture.runAsync(() -> awaitStop(control));
            while (!stop.isDone()) {
                long startNs = System.nanoTime();
                long acquisitions = locks.acquisitions();
                Thread.sleep(1000); // the reporting period
                if (clients.wroteSince(startNs) && locks.acquisitions() > acquisitions) {
                    System.out.println(PROGRESS);
                }
            }
            stop.join();
            lastZooKeeperZxid = Long.decode(new String(control.getData().forPath(STOP), StandardCharsets.UTF_8));
            locks.finish();
        }
        checkHistory(clients, lastZooKeeperZxid);
        for (String name : (service + "," + pods).split(",", -1)) {
            try (CuratorFramework client = connect(name)) {
                client.setData().forPath(STOP);
            }
        }
    }

    private static List<InetSocketAddress> resolve(String servers) {
        return new ConnectStringParser(servers)
                .getServerAddresses().stream()
                        .map(address -> new InetSocketAddress(address.getHostString(), address.getPort()))
                        .toList();
    }

    private static CuratorFramework connect(String servers) {
        CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString(servers)
                .ensembleTracker(false)
                .retryPolicy(new RetryForever(100))
                .build();
        client.start();
        return client;
    }

    private static void awaitStop(CuratorFramework control) {
        await().forever().until(() -> control.checkExists().forPath(STOP) != null);
    }

    private static void checkHistory(HistoryClients clients, long lastZooKeeperZxid) throws InterruptedException {
        List<Op> ops = clients.finish();
        List<FiredWatch> fired = clients.fired();
        assertThat(clients.expired()).as("expired sessions").isZero();
        HistoryChecker.checkMigration(ops, fired, lastZooKeeperZxid);
        assertThat(fired).isNotEmpty();
        System.out.printf("The history of %d operations and %d watch events is valid%n", ops.size(), fired.size());
        printPauses(ops);
    }

    private static void printPauses(List<Op> ops) {
        long[] timesNs = ops.stream()
                .filter(op -> op.call() instanceof Call.Write)
                .flatMap(op -> Stream.ofNullable(op.done()))
                .mapToLong(Op.Done::completedNs)
                .sorted()
                .toArray();
        for (int i = 1; i < timesNs.length; i++) {
            if (timesNs[i] - timesNs[i - 1] > TimeUnit.SECONDS.toNanos(1)) {
                System.out.printf(
                        "No client wrote for %.1f s, from %.0f s after the start%n",
                        (timesNs[i] - timesNs[i - 1]) / 1e9, (timesNs[i - 1] - timesNs[0]) / 1e9);
            }
        }
    }
}
