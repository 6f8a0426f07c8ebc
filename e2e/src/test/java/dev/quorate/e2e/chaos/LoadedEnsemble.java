package dev.quorate.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.MalformedBodyException;
import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.crds.TlsSpec;
import dev.quorate.e2e.Clusters;
import dev.quorate.e2e.Conditions;
import dev.quorate.e2e.load.HistoryClient;
import dev.quorate.e2e.load.HistoryClients;
import dev.quorate.localcluster.Cluster;
import dev.quorate.sim.history.FiredWatch;
import dev.quorate.sim.history.HistoryChecker;
import dev.quorate.sim.history.HistoryViolation;
import dev.quorate.sim.history.Op;
import dev.quorate.testkit.Durations.Comparison;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.PodResource;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** An Ensemble resource under continuous client load, with the actions and checks that scenarios share. */
public final class LoadedEnsemble implements AutoCloseable {
    /** Allows for a busy machine. */
    static final Duration LIMIT = Duration.ofMinutes(6);
    /** The other members and the clients first have to detect the failure. */
    private static final Duration FAULT_GAP = Duration.ofSeconds(5);
    /** The documented limit for scales, rolling updates and drains. */
    private static final Duration PLANNED_GAP = Duration.ofSeconds(1);

    private static final Duration OUTAGE = Duration.ofSeconds(90);
    /** Writes by each client before the first scenario, which measure how busy the machine is. */
    private static final int BASELINE_WRITES = 5;

    private static final int CLIENT_PORT = 2181;
    private static final int LOOKUP_INTERVAL_MS = 200;

    private final Cluster cluster;
    private final KubernetesClient client;
    private final String name;
    private final HistoryClients clients = new HistoryClients();
    private final ScenarioTimeline scenarios = new ScenarioTimeline(System::nanoTime);
    private final Map<String, InetSocketAddress> addresses = new ConcurrentHashMap<>();
    /** Looks up the members in the background, so that a slow API server does not show as a write gap. */
    private final ScheduledExecutorService memberLookup = Executors.newSingleThreadScheduledExecutor();
    /** Listing the Pods for each lookup would take CPU time from the members, which run on the same machine. */
    private final SharedIndexInformer<Pod> podInformer;

    private volatile List<InetSocketAddress> members = List.of();
    private boolean unchecked;
    private boolean treeFull;

    public LoadedEnsemble(Cluster cluster, String name) {
        this.cluster = cluster;
        this.client = cluster.client();
        this.name = name;
        this.podInformer = client.pods()
                .inNamespace(cluster.namespace())
                .withLabel("quorate.dev/ensemble", name)
                .runnableInformer(0);
    }

    /** Creates the resource, as {@code kubectl apply} does. */
    void create(int replicas) {
        client.resource(Clusters.ensemble(cluster, name, replicas))
                .fieldManager("scenario")
                .serverSideApply();
    }

    /** Creates the resource with Pods that stop without their preStop sleep, which only {@link SlowProxyTest} needs. */
    void createWithoutSleep(int replicas) {
        createWithoutSleep(replicas, null);
    }

    void createWithoutSleep(int replicas, @Nullable TlsSpec tls) {
        var ensemble = Clusters.ensemble(cluster, name, replicas);
        ensemble.setSpec(ensemble.getSpec().toBuilder()
                .config(Map.of("quorate.drainMs", "500"))
                .tls(tls)
                .build());
        client.resource(ensemble).fieldManager("scenario").serverSideApply();
    }

    /** Creates the resource if needed, waits until it is settled, and starts the clients. */
    void start(int replicas, int load) {
        scenarios.add("bootstrap", LIMIT, () -> {
            if (resource().get() == null) {
                create(replicas);
            }
            awaitSettled(replicas);
        });
        podInformer.run();
        var unused = memberLookup.scheduleWithFixedDelay(
                () -> members = findMembers(), 0, LOOKUP_INTERVAL_MS, TimeUnit.MILLISECONDS);
        clients.start(load, () -> members, 1);
        unchecked = true;
        for (int i = 0; i < BASELINE_WRITES; i++) {
            awaitWrites();
        }
    }

    /** Makes the clients use TLS, or plain text with null. They keep their sessions. */
    void useTls(@Nullable SSLContext context) {
        clients.all().forEach(load -> load.useTls(context));
    }

    /** The body of a scenario. */
    public interface Action {
        void run() throws Exception;
    }

    /** Runs a planned change and waits until every client writes again. {@link #finish} reports the write gaps. */
    void scenario(String what, Action action) {
        keepingSessions(what, PLANNED_GAP, action);
    }

    /** Like {@link #scenario}, for a change that must neither raise a Warning nor make the Ensemble Degraded. */
    void quietScenario(String what, Action action) {
        List<String> before = Clusters.warnings(cluster, name);
        scenario(what, action);
        assertThat(Clusters.warnings(cluster, name))
                .as("warnings: " + what)
                .filteredOn(warning -> !before.contains(warning))
                .isEmpty();
    }

    /** Like {@link #scenario}, for a member that dies or freezes without notice. */
    void fault(String what, Action action) {
        keepingSessions(what, FAULT_GAP, action);
    }

    /** Like {@link #scenario}, for a temporary loss of the quorum. Sessions may expire. */
    void outage(String what, Action action) {
        runScenario(what, OUTAGE, action);
    }

    private void keepingSessions(String what, Duration longestGap, Action action) {
        int expired = clients.expired();
        runScenario(what, longestGap, action);
        assertThat(clients.expired()).as("sessions that expired: " + what).isEqualTo(expired);
    }

    private void runScenario(String what, Duration longestGap, Action action) {
        scenarios.add(what, longestGap, () -> {
            action.run();
            awaitWrites();
        });
    }

    private int lockAcquisitions() {
        return clients.all().stream().mapToInt(HistoryClient::locks).sum();
    }

    /**
     * Stops the clients, checks their history, and reports the write gaps. Later calls do nothing.
     */
    void finish() throws InterruptedException {
        if (!unchecked) {
            return;
        }
        unchecked = false;
        awaitWrites();
        await("the lock is handed on")
                .atMost(LIMIT)
                .until(() -> lockAcquisitions() > clients.all().size());
        List<Op> ops = clients.finish();
        List<FiredWatch> fired = clients.fired();
        await("all members are equal")
                .atMost(LIMIT)
                .until(() -> pods().stream()
                                .map(pod ->
                                        cluster.memberStatus(pod.getMetadata().getName()))
                                .map(status -> status.appliedZxid() + " " + status.digest())
                                .distinct()
                                .count()
                        == 1);
        System.out.print(scenarios.table(ops));
        System.out.printf(
                "%d operations, %d of unknown outcome, %d events, %d lock acquisitions, %d sessions expired%n",
                ops.size(),
                ops.stream().filter(op -> op.done() == null).count(),
                fired.size(),
                lockAcquisitions(),
                clients.expired());
        check(ops, fired);
        assertThat(fired).isNotEmpty();
        scenarios.durations(ops).forEach(Comparison::report);
    }

    /** Checks the history, and saves it to a file if it is invalid. */
    private void check(List<Op> ops, List<FiredWatch> fired) {
        try {
            HistoryChecker.check(ops, fired);
        } catch (HistoryViolation violation) {
            var kept = Path.of("target", name + "-" + System.currentTimeMillis() + ".history");
            try {
                Files.write(
                        kept,
                        Stream.concat(ops.stream(), fired.stream())
                                .map(Object::toString)
                                .toList());
            } catch (IOException e) {
                violation.addSuppressed(e);
            }
            throw new AssertionError("see " + kept.toAbsolutePath(), violation);
        }
    }

    @Override
    public void close() throws InterruptedException {
        clients.close();
        memberLookup.close();
        podInformer.close();
    }

    Resource<Ensemble> resource() {
        return cluster.ensemble(name);
    }

    /** Scales as {@code kubectl scale} does, and waits until the Ensemble is settled. */
    public void scale(int replicas) {
        resource().scale(replicas);
        awaitSettled(replicas);
    }

    /** Changes fields of the spec, as {@code kubectl patch} does. */
    void change(String spec) {
        resource().patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\":" + spec + "}");
    }

    /** Asks for the replacement of a member, as {@code kubectl annotate} does. */
    public void requestReplacement(int id) {
        resource()
                .patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        "{\"metadata\":{\"annotations\":{\"quorate.dev/replace\":\"" + id + "\"}}}");
    }

    public EnsembleStatus status() {
        return Objects.requireNonNull(resource().require().getStatus());
    }

    public List<Pod> pods() {
        return cluster.pods(name);
    }

    List<String> uids() {
        return pods().stream().map(pod -> pod.getMetadata().getUid()).toList();
    }

    List<Integer> voters() {
        return cluster.memberStatus(pods().getFirst().getMetadata().getName()).voters();
    }

    /** The highest configuration version and epoch that any member reports. */
    String versionAndEpoch() {
        long version = 0;
        long epoch = 0;
        for (Pod pod : pods()) {
            try {
                var status = cluster.memberStatus(pod.getMetadata().getName());
                version = Math.max(version, status.configVersion());
                epoch = Math.max(epoch, status.epoch());
            } catch (UncheckedIOException | IllegalStateException | MalformedBodyException unreachable) {
                // The member is starting or stopping; the others report the same.
            }
        }
        return "version " + version + ", epoch " + epoch;
    }

    /** The name of the leader's Pod. */
    public String leader() {
        return await().atMost(LIMIT).until(() -> status().leader(), Objects::nonNull);
    }

    PodResource pod(String pod) {
        return cluster.pod(pod);
    }

    /** The number of PVCs, including those of removed members. */
    int pvcCount() {
        return client.persistentVolumeClaims()
                .inNamespace(cluster.namespace())
                .withLabel("quorate.dev/ensemble", name)
                .list()
                .getItems()
                .size();
    }

    /** From now on, the settled Ensemble must report that its tree is full. */
    void expectFullTree() {
        treeFull = true;
    }

    public void awaitSettled(int replicas) {
        awaitStatus(status -> isSettled(status, replicas));
    }

    /** True if the status reports the current spec as reached and no surplus Pod is left. */
    boolean isSettled(EnsembleStatus status, int replicas) {
        return status.readyMembers() == replicas
                && status.members().size() == replicas
                && (treeFull
                        ? Conditions.is(status, "Ready", Condition.Status.False, "TreeFull")
                        : Conditions.is(status, "Ready", Condition.Status.True, "AllMembersServe"))
                && Conditions.is(status, "Progressing", Condition.Status.False, treeFull ? "TreeFull" : "Settled")
                && status.observedGeneration()
                        == resource().require().getMetadata().getGeneration()
                && pods().size() == replicas;
    }

    public void awaitStatus(Predicate<EnsembleStatus> reached) {
        await().atMost(LIMIT).pollInterval(Duration.ofMillis(100)).until(() -> {
            clients.check();
            EnsembleStatus status = resource().require().getStatus();
            return status != null && reached.test(status);
        });
    }

    /** Waits until every client has had another write acknowledged. */
    void awaitWrites() {
        long sinceNs = System.nanoTime();
        await().atMost(LIMIT).pollInterval(Duration.ofMillis(50)).until(() -> clients.wroteSince(sinceNs));
    }

    /** The members' client addresses, or the last known ones if the API server does not answer. */
    private List<InetSocketAddress> findMembers() {
        try {
            List<Pod> pods = podInformer.getStore().list().stream()
                    .sorted(Comparator.comparing(pod -> pod.getMetadata().getName()))
                    .filter(pod -> pod.getStatus() != null && pod.getStatus().getPodIP() != null)
                    .toList();
            List<Pod> ready = pods.stream().filter(LoadedEnsemble::isReady).toList();
            return (ready.isEmpty() ? pods : ready).stream().map(this::address).toList();
        } catch (RuntimeException unansweredOrPodGone) {
            return members;
        }
    }

    static boolean isReady(Pod pod) {
        return pod.getMetadata().getDeletionTimestamp() == null
                && pod.getStatus().getConditions().stream()
                        .anyMatch(condition -> condition.getType().equals("Ready")
                                && condition.getStatus().equals("True"));
    }

    private InetSocketAddress address(Pod pod) {
        return addresses.computeIfAbsent(pod.getMetadata().getUid(), uid -> {
            String[] hostAndPort =
                    cluster.connectString(List.of(pod.getMetadata().getName())).split(":");
            return new InetSocketAddress(
                    hostAndPort[0], hostAndPort.length > 1 ? Integer.parseInt(hostAndPort[1]) : CLIENT_PORT);
        });
    }
}
