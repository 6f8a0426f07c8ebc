package dev.quorate.e2e.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.quorate.admin.AdminClient;
import dev.quorate.admin.MemberStatus;
import dev.quorate.crds.EnsembleBackup;
import dev.quorate.crds.EnsembleBackupStatus.Phase;
import dev.quorate.crds.EnsembleNames;
import dev.quorate.e2e.Clusters;
import dev.quorate.e2e.MemberMemory;
import dev.quorate.e2e.load.GreedyClients;
import dev.quorate.localcluster.Cluster;
import dev.quorate.testkit.Jute;
import dev.quorate.testkit.RawClient;
import dev.quorate.testkit.ZooKeeperClients;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.proto.SetDataRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the memory budget against the kernel. The tree, the watches, the connections and the network buffers are all at
 * their default limits while members take a snapshot, catch up, serve a backup and change the leader. No member may
 * exit or be killed, and its memory together with that of its sockets must stay below its limit.
 */
@Tag("cluster")
@Tag("full")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
class FullPodTest {
    private static final String NAME = "zk";
    private static final Duration LIMIT = LoadedEnsemble.LIMIT;
    private static final int MEMBERS = 3;
    private static final int HISTORY_CLIENTS = 2;
    private static final int ADMIN_PORT = 8080;

    private static final Filling SMALL = new Filling(100, 2_000);
    /** G1 gives each of these a region of 1 MiB, and the tree's size counts that. */
    private static final Filling LARGE = new Filling(600_000, 1);

    private static final int SMALL_ZNODES_PER_512_MIB = 600_000;
    private static final int WATCHES_OF_ONE_SESSION = 120_000;
    /** The default {@code maxCnxns}, less a few for the other clients. */
    private static final int MAX_GREEDY_CLIENTS = 9_950;

    private static final int SPARE_FILE_DESCRIPTORS = 1_000;
    /** The part of the tree's limit that is left for the znodes and sessions of the other clients. */
    private static final int SPARE_TREE_BYTES = 64 << 10;

    private static final int DELETES_PER_SMALL_MULTI = 500;

    private static final String BACKUP = """
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: backups}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
            ---
            apiVersion: quorate.dev/v1alpha1
            kind: EnsembleBackup
            metadata: {name: full}
            spec: {ensemble: zk, destination: {pvc: {claimName: backups, path: zk}}}
            """;

    private static final Pattern SNAPSHOT_TAKEN = Pattern.compile("Snapshot taken at zxid 0x(\\p{XDigit}+)");

    private final Cluster cluster;
    private final LoadedEnsemble ensemble;
    private final Map<String, MemberMemory> memory = new TreeMap<>();
    private final Map<String, GreedyClients> greedyClients = new TreeMap<>();
    private List<String> podUids = List.of();
    private long limitBytes;

    /** The znodes that fill the tree. Each batch is one multi, under a parent of its own. */
    private record Filling(int znodeBytes, int znodesPerBatch) {
        List<Op> creates(int batch) {
            var data = new byte[znodeBytes];
            List<Op> ops = new ArrayList<>();
            ops.add(Op.create("/batch-" + batch, null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
            for (int i = 0; i < znodesPerBatch; i++) {
                String path = "/batch-" + batch + "/znode-" + (batch * znodesPerBatch + i);
                ops.add(Op.create(path, data, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
            }
            return ops;
        }

        List<Op> deletes(int batch) {
            return creates(batch).reversed().stream()
                    .map(create -> Op.delete(create.getPath(), -1))
                    .toList();
        }
    }

    FullPodTest(@TempDir Path folder) {
        cluster = Clusters.open(folder);
        ensemble = new LoadedEnsemble(cluster, NAME);
    }

    @AfterEach
    void close() throws InterruptedException {
        try (cluster;
                ensemble) {
            greedyClients.values().forEach(GreedyClients::close);
            memory.forEach(this::assertPeakFits);
            assertNoMemberExited();
        }
    }

    @Test
    void smallZnodesIn512MiB() throws Exception {
        assertSurvivesAllLimits(512, SMALL, SMALL_ZNODES_PER_512_MIB);
    }

    @Test
    void largeZnodesIn512MiB() throws Exception {
        assertSurvivesAllLimits(512, LARGE, 130);
    }

    @Test
    void smallZnodesIn1GiB() throws Exception {
        assertSurvivesAllLimits(1024, SMALL, 2 * SMALL_ZNODES_PER_512_MIB);
    }

    @Test
    void largeZnodesIn1GiB() throws Exception {
        assertSurvivesAllLimits(1024, LARGE, 400);
    }

    @Test
    void oneMemberHoldsItsZnodesIn4GiB() throws Exception {
        int znodes = 8 * SMALL_ZNODES_PER_512_MIB;
        start(1, 4096);
        try (var client = connect(ensemble.leader())) {
            for (int batch = 0; batch < znodes / SMALL.znodesPerBatch(); batch++) {
                client.multi(SMALL.creates(batch));
            }
        }
        assertThat(cluster.memberStatus(ensemble.leader()).znodes()).isGreaterThan(znodes);
        printLiveHeaps();
    }

    private void assertSurvivesAllLimits(int limitMiB, Filling filling, int minZnodes) throws Exception {
        start(MEMBERS, limitMiB);
        try (var client = connect(ensemble.leader())) {
            var large = new byte[GreedyClients.LARGE_BYTES];
            client.create(GreedyClients.LARGE_ZNODE, large, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            int batches = fillUntilRefused(client, filling);
            int znodes = batches * filling.znodesPerBatch();
            System.out.printf("%d MiB hold %d znodes of %d B%n", limitMiB, znodes, filling.znodeBytes());
            assertThat(znodes).isGreaterThanOrEqualTo(minZnodes);

            startGreedyClients();
            makeRoom(client, filling, batches);
        }
        ensemble.expectFullTree();
        ensemble.start(MEMBERS, HISTORY_CLIENTS);
        step("snapshot and catch-up", this::catchUpBySnapshot);
        step("backup", this::backUp);
        step("leader change", this::handOver);
        ensemble.finish();
        printLiveHeaps();
    }

    private void start(int replicas, int limitMiB) {
        limitBytes = (long) limitMiB << 20;
        cluster.startOperator();
        // The budget has its defaults. The timeouts allow for a busy machine, and only one snapshot retains the log.
        // Stalled clients are closed as if their sessions were of the usual length.
        create("""
                apiVersion: quorate.dev/v1alpha1
                kind: Ensemble
                metadata: {name: zk}
                spec:
                  replicas: %d
                  resources: {limits: {memory: %dMi}}
                  jvm: {options: ['%s']}
                  config:
                    maxClientCnxns: '0'
                    minSessionTimeout: '300000'
                    maxSessionTimeout: '%d'
                    quorate.slowClientTimeoutMs: '15000'
                    quorate.peerTimeoutMs: '20000'
                    autopurge.snapRetainCount: '1'
                """.formatted(replicas, limitMiB, MemberMemory.JVM_FLAG, GreedyClients.SESSION_TIMEOUT_MS));
        ensemble.awaitSettled(replicas);
        podUids = ensemble.uids();
        for (Pod pod : ensemble.pods()) {
            memory.put(name(pod), new MemberMemory(ensemble.pod(name(pod))));
        }
    }

    /** Returns the number of batches that were accepted. */
    private static int fillUntilRefused(ZooKeeper client, Filling filling) throws Exception {
        for (int batch = 0; ; batch++) {
            try {
                client.multi(filling.creates(batch));
            } catch (KeeperException.QuotaExceededException full) {
                return batch;
            }
        }
    }

    /**
     * Sessions count toward the limit, but are never refused. The first multi may be so large that it waits behind the partial
     * requests, and must still succeed. Each such wait takes seconds, so the others are small.
     */
    private void makeRoom(ZooKeeper client, Filling filling, int batches) throws Exception {
        client.multi(filling.deletes(batches - 1));
        for (int batch = batches - 2; freeTreeBytes() < SPARE_TREE_BYTES; batch--) {
            for (List<Op> deletes : filling.deletes(batch).stream()
                    .gather(Gatherers.windowFixed(DELETES_PER_SMALL_MULTI))
                    .toList()) {
                client.multi(deletes);
            }
        }
    }

    private long freeTreeBytes() {
        var size =
                Objects.requireNonNull(cluster.memberStatus(ensemble.leader()).treeSize());
        return size.limitBytes() - size.bytes();
    }

    private void startGreedyClients() {
        var system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        long perMember = (system.getMaxFileDescriptorCount() - SPARE_FILE_DESCRIPTORS) / MEMBERS;
        for (String pod : memory.keySet()) {
            greedyClients.put(pod, new GreedyClients(address(pod), (int) Math.min(perMember, MAX_GREEDY_CLIENTS)));
        }
        awaitLimits();
    }

    private void awaitLimits() {
        greedyClients.forEach((pod, clients) -> assertThat(clients.awaitLimits(LIMIT))
                .as("watches of one session on " + pod)
                .isGreaterThanOrEqualTo(WATCHES_OF_ONE_SESSION));
    }

    /** Runs a step, and waits until the clients are at their limits again. */
    private void step(String what, LoadedEnsemble.Action action) {
        System.out.println(what);
        ensemble.outage(what, action);
        awaitLimits();
        assertNoMemberExited();
    }

    /** A follower keeps its full tree while it is cut off, and the others purge the log that it lacks. */
    private void catchUpBySnapshot() throws Exception {
        String leader = ensemble.leader();
        List<Pod> pods = ensemble.pods();
        assertThat(pods).extracting(pod -> pod.getSpec().getNodeName()).doesNotHaveDuplicates();
        Pod behind = pods.stream()
                .filter(pod -> !name(pod).equals(leader)
                        && cluster.spareNodes().contains(pod.getSpec().getNodeName()))
                .findFirst()
                .orElseThrow();
        List<String> others = memory.keySet().stream()
                .filter(pod -> !pod.equals(name(behind)))
                .toList();
        cluster.cutOff(behind.getSpec().getNodeName());
        try {
            // The leader retains the log for as long as it tries to send it.
            awaitWhileAllRun(
                    "the leader drops the follower",
                    () -> cluster.memberStatus(leader).learners().size() == MEMBERS - 2);
            overflowTheLog(leader, others);
        } finally {
            cluster.reconnect(behind.getSpec().getNodeName());
        }
        long zxid = cluster.memberStatus(leader).committedZxid();
        Objects.requireNonNull(greedyClients.get(name(behind))).disconnect();
        awaitWhileAllRun("the follower catches up", () -> {
            MemberStatus status = cluster.memberStatus(name(behind));
            return status.inSync() && status.appliedZxid() >= zxid;
        });
        awaitWhileAllRun(
                "the follower logs the snapshot",
                () -> ensemble.pod(name(behind)).getLog().contains("(SNAP)"));
        ensemble.awaitSettled(MEMBERS);
    }

    /** Logs more than the three segments that a purge can keep, and then enough transactions for a snapshot. Failed writes are logged too. */
    private void overflowTheLog(String leader, List<String> members) throws IOException {
        try (var client = new RawClient(address(leader))) {
            client.handshake(RawClient.Session.NONE, GreedyClients.SESSION_TIMEOUT_MS, 0);
            // Larger requests would wait behind the partial ones.
            long zxid = sendFailingWrites(client, 7, 30_000);
            // A snapshot is due after one transaction for every two znodes.
            sendFailingWrites(
                    client, Math.toIntExact(cluster.memberStatus(leader).znodes() / 2_000), 0);
            for (String pod : members) {
                awaitWhileAllRun("a snapshot on " + pod, () -> {
                    boolean taken = SNAPSHOT_TAKEN
                            .matcher(ensemble.pod(pod).getLog())
                            .results()
                            .anyMatch(line -> Long.parseLong(line.group(1), 16) >= zxid);
                    if (!taken) {
                        sendFailingWrites(client, 50, 0);
                    }
                    return taken;
                });
            }
        }
    }

    /** Returns the zxid of the last write. */
    private static long sendFailingWrites(RawClient client, int thousands, int dataBytes) throws IOException {
        var write = new SetDataRequest("/missing", new byte[dataBytes], -1);
        byte[] frames = Jute.frames(1_000, OpCode.setData, i -> write);
        long zxid = 0;
        for (int round = 0; round < thousands; round++) {
            client.sendBytes(frames);
            for (int i = 0; i < 1_000; i++) {
                var reply = client.requireReply();
                assertThat(reply.error()).isEqualTo(Code.NONODE.intValue());
                zxid = reply.zxid();
            }
        }
        return zxid;
    }

    private void backUp() {
        create(BACKUP);
        var backup = cluster.client()
                .resources(EnsembleBackup.class)
                .inNamespace(cluster.namespace())
                .withName("full")
                .waitUntilCondition(
                        seen -> seen.getStatus() != null
                                && (seen.getStatus().phase() == Phase.Completed
                                        || seen.getStatus().phase() == Phase.Failed),
                        LIMIT.toSeconds(),
                        TimeUnit.SECONDS)
                .getStatus();
        assertThat(backup.phase()).as("%s", backup).isEqualTo(Phase.Completed);
    }

    private void handOver() throws Exception {
        String leader = ensemble.leader();
        String token = cluster.secret(EnsembleNames.credentialsSecret(NAME))
                .require()
                .getData()
                .get(EnsembleNames.ADMIN_TOKEN_KEY);
        try (var forward = ensemble.pod(leader).portForward(ADMIN_PORT);
                var admin = new AdminClient(LIMIT, LIMIT, cluster.adminTls(NAME))) {
            admin.handOver(
                            AdminClient.httpsAddress("127.0.0.1", forward.getLocalPort()),
                            new String(Base64.getDecoder().decode(token), UTF_8))
                    .join();
        }
        awaitWhileAllRun("another member leads", () -> !ensemble.leader().equals(leader));
        ensemble.awaitSettled(MEMBERS);
    }

    private void assertPeakFits(String pod, MemberMemory member) {
        MemberMemory.Sample peak = member.peak(MemberMemory.Sample::totalBytes);
        System.out.printf(
                "%s: peak memory %d MiB, of which %d MiB in sockets; at most %d MiB in sockets%n",
                pod,
                peak.totalBytes() >> 20,
                peak.socketBytes() >> 20,
                member.peak(MemberMemory.Sample::socketBytes).socketBytes() >> 20);
        assertThat(peak.totalBytes())
                .as("anonymous and socket memory of " + pod)
                .isLessThan(limitBytes);
    }

    private void printLiveHeaps() {
        memory.forEach((pod, member) -> {
            MemberStatus status = cluster.memberStatus(pod);
            System.out.printf(
                    "%s: live heap %d of %d MiB, with %d znodes in %d MiB, %d watches and %d connections%n",
                    pod,
                    member.liveHeapBytes() >> 20,
                    Objects.requireNonNull(status.heap()).maxBytes() >> 20,
                    status.znodes(),
                    Objects.requireNonNull(status.treeSize()).bytes() >> 20,
                    status.watches(),
                    status.connections());
        });
    }

    private void awaitWhileAllRun(String what, Callable<Boolean> condition) {
        await(what)
                .atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .pollInSameThread()
                .failFast(this::assertNoMemberExited)
                .ignoreExceptionsInstanceOf(RuntimeException.class)
                .until(condition);
    }

    private void assertNoMemberExited() {
        for (Pod pod : ensemble.pods()) {
            assertThat(pod.getStatus().getContainerStatuses()).allSatisfy(container -> {
                assertThat(container.getState().getTerminated()).as(name(pod)).isNull();
                assertThat(container.getRestartCount())
                        .as("restarts of %s, last %s", name(pod), container.getLastState())
                        .isZero();
            });
        }
        assertThat(ensemble.uids()).containsAll(podUids);
    }

    private void create(String yaml) {
        cluster.client().resourceList(yaml).inNamespace(cluster.namespace()).create();
    }

    private ZooKeeper connect(String pod) throws IOException {
        return ZooKeeperClients.connect(cluster.connectString(List.of(pod)), GreedyClients.SESSION_TIMEOUT_MS, LIMIT);
    }

    private InetSocketAddress address(String pod) {
        URI address = URI.create("//" + cluster.connectString(List.of(pod)));
        return new InetSocketAddress(address.getHost(), address.getPort());
    }

    private static String name(Pod pod) {
        return pod.getMetadata().getName();
    }
}
