import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.helix.AccessOption;
import org.apache.helix.HelixManager;
import org.apache.helix.HelixManagerFactory;
import org.apache.helix.InstanceType;
import org.apache.helix.examples.MasterSlaveStateModelFactory;
import org.apache.helix.manager.zk.ZKHelixAdmin;
import org.apache.helix.manager.zk.ZkBaseDataAccessor;
import org.apache.helix.model.InstanceConfig;
import org.apache.helix.model.MasterSlaveSMD;
import org.apache.helix.spectator.RoutingTableProvider;
import org.apache.helix.zookeeper.datamodel.ZNRecord;
import org.apache.helix.zookeeper.datamodel.serializer.ZNRecordSerializer;
import org.apache.helix.zookeeper.impl.client.ZkClient;
import org.apache.helix.zookeeper.zkclient.IZkDataListener;
import org.awaitility.Awaitility;

/**
 * Runs two controllers, three participants and a spectator, beside a store with 100,000 watched children. HelixTest
 * reads the lines that it prints, and kills members.
 */
public final class HelixCheck implements IZkDataListener {
    private static final String CLUSTER = "cluster";
    private static final String RESOURCE = "db";
    private static final String MODEL = "MasterSlave";
    private static final int PARTITIONS = 24;
    private static final int CHILDREN = 100_000;
    private static final int BATCH = 2_000;

    private final String hosts;
    private final ZkClient client;
    private final ZkBaseDataAccessor<ZNRecord> store;
    private final List<HelixManager> controllers = new ArrayList<>();
    private final List<HelixManager> participants = new ArrayList<>();
    private final Set<String> reported = ConcurrentHashMap.newKeySet();
    private final List<String> children =
            Stream.generate(() -> "/store/" + UUID.randomUUID()).limit(CHILDREN).toList();

    private HelixCheck(String hosts) {
        this.hosts = hosts;
        client = new ZkClient(
                hosts, Integer.getInteger("zk.session.timeout"), Integer.MAX_VALUE, new ZNRecordSerializer());
        store = new ZkBaseDataAccessor<>(client);
    }

    public static void main(String[] args) {
        try {
            new HelixCheck(args[0]).run();
            System.exit(0);
        } catch (Throwable failed) {
            failed.printStackTrace();
            System.err.println(failed);
            System.exit(1); // Helix's threads would keep the JVM alive.
        }
    }

    private void run() throws Exception {
        var routes = startCluster();
        awaitReplicasOnParticipants(routes);
        var sessions = sessions();

        createChildren();
        client.createPersistentWithTTL("/lasting", Duration.ofDays(1).toMillis());
        client.createContainer("/container");
        client.createEphemeral("/container/child");
        watchChildren();
        await("the restart of the members", () -> Files.exists(Path.of("members-restarted")));

        changeEveryTenthChild();
        check("a TTL znode stays until it expires", client.exists("/lasting"));
        check("an ephemeral znode stays", client.delete("/container/child"));
        client.createPersistentWithTTL("/fleeting", 1_000);
        await(
                "the container and the TTL znode to go",
                () -> !client.exists("/container") && !client.exists("/fleeting"));
        check("no session has expired", sessions().equals(sessions));

        await("a leading controller", () -> controllers.stream().anyMatch(HelixManager::isLeader));
        controllers.stream()
                .filter(HelixManager::isLeader)
                .findFirst()
                .orElseThrow()
                .disconnect();
        participants.removeFirst().disconnect();
        awaitReplicasOnParticipants(routes);
    }

    private RoutingTableProvider startCluster() throws Exception {
        var admin = new ZKHelixAdmin(client);
        admin.addCluster(CLUSTER);
        admin.addStateModelDef(CLUSTER, MODEL, MasterSlaveSMD.build());
        for (int i = 1; i <= 3; i++) {
            var instance = new InstanceConfig("localhost_" + i);
            instance.setHostName("localhost");
            instance.setPort(Integer.toString(i));
            admin.addInstance(CLUSTER, instance);
            var participant = manager(instance.getInstanceName(), InstanceType.PARTICIPANT);
            participant
                    .getStateMachineEngine()
                    .registerStateModelFactory(MODEL, new MasterSlaveStateModelFactory(instance.getInstanceName(), 0));
            participant.connect();
            participants.add(participant);
        }
        admin.addResource(CLUSTER, RESOURCE, PARTITIONS, MODEL, "FULL_AUTO");
        admin.rebalance(CLUSTER, RESOURCE, 2);
        for (int i = 1; i <= 2; i++) {
            controllers.add(manager("controller" + i, InstanceType.CONTROLLER));
            controllers.getLast().connect();
        }
        var spectator = manager("spectator", InstanceType.SPECTATOR);
        spectator.connect();
        return new RoutingTableProvider(spectator);
    }

    private HelixManager manager(String name, InstanceType type) {
        return HelixManagerFactory.getZKHelixManager(CLUSTER, name, type, hosts);
    }

    private List<String> sessions() throws Exception {
        var managers =
                Stream.concat(controllers.stream(), participants.stream()).toList();
        await("all managers to be connected", () -> managers.stream().allMatch(HelixManager::isConnected));
        return managers.stream().map(HelixManager::getSessionId).toList();
    }

    private void awaitReplicasOnParticipants(RoutingTableProvider routes) {
        var live = participants.stream().map(HelixManager::getInstanceName).toList();
        for (int i = 0; i < PARTITIONS; i++) {
            var partition = RESOURCE + "_" + i;
            for (var state : List.of("MASTER", "SLAVE")) {
                await("one " + state + " of " + partition + " on " + live, () -> {
                    var holders = routes.getInstancesForResource(RESOURCE, partition, state);
                    return holders.size() == 1
                            && live.contains(holders.getFirst().getInstanceName());
                });
            }
        }
    }

    /** Helix repeats a create whose reply was lost, and then reports a failure. So only the listing is checked. */
    private void createChildren() {
        client.createPersistent("/store");
        System.out.println("check: creating children");
        for (int first = 0; first < CHILDREN; first += BATCH) {
            var batch = children.subList(first, first + BATCH);
            store.createChildren(batch, records(batch, "created"), AccessOption.PERSISTENT);
        }
        var listed = store.getChildNames("/store", 0).stream()
                .map(name -> "/store/" + name)
                .collect(Collectors.toSet());
        check("all children are listed, not " + listed.size(), listed.equals(Set.copyOf(children)));
    }

    private void watchChildren() {
        try (var threads = Executors.newFixedThreadPool(32)) {
            children.forEach(child -> threads.execute(() -> client.subscribeDataChanges(child, this)));
        }
        System.out.println("check: watching children");
    }

    private void changeEveryTenthChild() {
        var changed = IntStream.range(0, CHILDREN / 10)
                .mapToObj(i -> children.get(i * 10))
                .toList();
        store.setChildren(changed, records(changed, "changed"), AccessOption.PERSISTENT);
        await("an event for each change", () -> reported.size() >= changed.size());
        check(
                "only the changes are reported",
                reported.equals(changed.stream().map(path -> path + " changed").collect(Collectors.toSet())));
    }

    private static List<ZNRecord> records(List<String> paths, String id) {
        return paths.stream().map(path -> new ZNRecord(id)).toList();
    }

    @Override
    public void handleDataChange(String path, Object data) {
        reported.add(path + " " + ((ZNRecord) data).getId());
    }

    @Override
    public void handleDataDeleted(String path) {
        reported.add(path + " deleted");
    }

    /** HelixTest limits the time. */
    private static void await(String what, Callable<Boolean> condition) {
        System.out.println("check: waiting for " + what);
        Awaitility.await()
                .forever()
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .until(condition);
    }

    private static void check(String expectation, boolean holds) {
        if (!holds) {
            throw new AssertionError("Expected that " + expectation);
        }
    }
}
