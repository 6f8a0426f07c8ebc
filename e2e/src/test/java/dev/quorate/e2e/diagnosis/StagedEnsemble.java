package dev.quorate.e2e.diagnosis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.MigrationRequest;
import dev.quorate.admin.tls.Pem;
import dev.quorate.cli.connect.Tls;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleNames;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.e2e.Clusters;
import dev.quorate.e2e.Conditions;
import dev.quorate.localcluster.LocalCluster;
import dev.quorate.localcluster.kubelet.Kubelet;
import dev.quorate.operator.Operator;
import dev.quorate.operator.Settings;
import dev.quorate.testkit.Folders;
import dev.quorate.testkit.Programs;
import dev.quorate.testkit.ZooKeeperClients;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.dsl.PodResource;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooKeeper;

/** The Ensemble {@code zk} on a local cluster with one node in one zone, and the means to do it harm. */
final class StagedEnsemble implements AutoCloseable {
    static final Duration LIMIT = Duration.ofMinutes(6);
    static final PatchContext MERGE = PatchContext.of(PatchType.JSON_MERGE);

    final LocalCluster cluster;
    private final Settings settings;
    private Operator operator;

    StagedEnsemble(Path folder) throws IOException {
        cluster = LocalCluster.start(folder);
        cluster.client()
                .nodes()
                .withName(Kubelet.NODE)
                .patch(MERGE, "{\"metadata\": {\"labels\": {\"topology.kubernetes.io/zone\": \"a\"}}}");
        var defaults = Settings.forNamespaces(cluster.namespace());
        settings = new Settings(
                defaults.namespaces(),
                defaults.lease(),
                Optional.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
                defaults.busyPoll(),
                Duration.ofSeconds(1));
        operator = Operator.start(cluster.client(), settings, cause -> {});
    }

    void create(int replicas, Map<String, String> config) {
        Ensemble ensemble = Clusters.ensemble(cluster, "zk", replicas);
        ensemble.setSpec(ensemble.getSpec().toBuilder().config(config).build());
        cluster.client().resource(ensemble).create();
        awaitReady();
    }

    private Resource<Ensemble> resource() {
        return cluster.client().resources(Ensemble.class).withName("zk");
    }

    EnsembleStatus status() {
        return Objects.requireNonNull(resource().require().getStatus());
    }

    /** Merges JSON into the spec, and waits until the operator has seen it. */
    void change(String spec) {
        long generation = resource()
                .patch(MERGE, "{\"spec\": " + spec + "}")
                .getMetadata()
                .getGeneration();
        await().atMost(LIMIT).until(() -> status().observedGeneration() >= generation);
    }

    void awaitReady() {
        await().atMost(LIMIT)
                .until(() -> Conditions.isReady(resource().require().getStatus()));
    }

    URI operatorMetrics() {
        return URI.create("http://127.0.0.1:" + operator.httpPort().orElseThrow() + "/metrics");
    }

    List<Pod> runningPods() {
        return cluster.client().pods().withLabels(EnsembleNames.memberLabels("zk")).list().getItems().stream()
                .filter(pod -> pod.getMetadata().getDeletionTimestamp() == null
                        && pod.getStatus() != null
                        && "Running".equals(pod.getStatus().getPhase()))
                .toList();
    }

    PodsTarget target() {
        try {
            var authorities =
                    Pem.certificates(cluster.memberCa("zk").orElseThrow().getBytes(UTF_8));
            return new PodsTarget(
                    runningPods(),
                    secret("zk-credentials", EnsembleNames.ADMIN_TOKEN_KEY),
                    new Tls(authorities, null, "localhost"));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    String secret(String name, String key) {
        String value =
                cluster.client().secrets().withName(name).require().getData().get(key);
        return new String(Base64.getDecoder().decode(value), UTF_8);
    }

    /** Returns a connected client of member 1. */
    ZooKeeper connect() throws IOException {
        return ZooKeeperClients.connect(cluster.connectString(List.of("zk-1")), 40_000, LIMIT);
    }

    void migrate(MigrationRequest request) {
        try (PodsTarget target = target()) {
            var admin = target.admin();
            admin.client()
                    .migrate(admin.serving().getFirst().endpoint().uri(), admin.token(), request)
                    .join();
        }
    }

    private PodResource pod(int id) {
        return cluster.client().pods().withName("zk-" + id);
    }

    /** Stops a member. Its Pod stays Terminating, as on a dead node, so the operator cannot restart it. */
    void stop(int id) {
        pod(id).patch(MERGE, "{\"metadata\": {\"finalizers\": [\"example.com/held\"]}}");
        pod(id).delete();
        await().atMost(LIMIT)
                .until(() -> Objects.equals(pod(id).require().getMetadata().getDeletionGracePeriodSeconds(), 0L));
    }

    /** Lets the operator restart a stopped member. */
    void start(int id) {
        pod(id).patch(MERGE, "{\"metadata\": {\"finalizers\": null}}");
    }

    /** Restarts a stopped member with another cluster id, behind the operator's back. */
    void startInAnotherCluster(int id) {
        operator.close();
        Pod manifest = pod(id).require();
        start(id);
        await().atMost(LIMIT).until(() -> pod(id).get() == null);
        Pod foreign = new PodBuilder(manifest)
                .withStatus(null)
                .editMetadata()
                .withUid(null)
                .withResourceVersion(null)
                .withDeletionTimestamp(null)
                .withDeletionGracePeriodSeconds(null)
                .withFinalizers()
                .endMetadata()
                .editSpec()
                .editFirstContainer()
                .editMatchingEnv(variable -> variable.getName().equals("QUORATE_CLUSTER_ID"))
                .withValue("another")
                .endEnv()
                .endContainer()
                .endSpec()
                .build();
        cluster.client().resource(foreign).create();
        operator = Operator.start(cluster.client(), settings, cause -> {});
    }

    /** Freezes a member for long enough to interrupt its links. */
    void hiccup(int id) throws IOException, InterruptedException {
        var container = pod(id).require().getStatus().getContainerStatuses().getFirst();
        String pid = container.getContainerID().substring("process://".length());
        Programs.succeed(new ProcessBuilder("sh", "-ec", "kill -STOP $0; sleep 3; kill -CONT $0", pid));
    }

    /** Starts a second process with a member's id, on a volume of its own. The operator does not know it. */
    void startTwin(int id) {
        var metadata = new ObjectMetaBuilder()
                .withName("twin")
                .withNamespace(cluster.namespace())
                .build();
        var pvc = cluster.client()
                .persistentVolumeClaims()
                .withName("data-zk-" + id)
                .require();
        cluster.client()
                .resource(pvc.edit()
                        .withMetadata(metadata)
                        .withStatus(null)
                        .editSpec()
                        .withVolumeName(null)
                        .endSpec()
                        .build())
                .create();
        Pod twin = pod(id).require()
                .edit()
                .withMetadata(metadata)
                .withStatus(null)
                .editSpec()
                .withNodeName(null)
                .withHostname("twin")
                .editMatchingVolume(volume -> volume.hasPersistentVolumeClaim())
                .withNewPersistentVolumeClaim("twin", false)
                .endVolume()
                .endSpec()
                .build();
        cluster.client().resource(twin).create();
    }

    void stopTwin() {
        cluster.client().pods().withName("twin").delete();
    }

    Path dataDir(int id) throws IOException {
        String volume = cluster.client()
                .persistentVolumeClaims()
                .withName("data-zk-" + id)
                .require()
                .getSpec()
                .getVolumeName();
        Path root = Path.of(cluster.client()
                .persistentVolumes()
                .withName(volume)
                .require()
                .getSpec()
                .getHostPath()
                .getPath());
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(file -> file.getFileName().toString().startsWith("history-"))
                    .map(Path::getParent)
                    .findFirst()
                    .orElse(root);
        }
    }

    /** Empties the data directory of a stopped member. */
    void wipe(int id) throws IOException {
        Folders.wipeData(dataDir(id));
    }

    @Override
    public void close() {
        try (cluster) {
            operator.close();
        }
    }
}
