package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.UpgradeCommand;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleBackup;
import dev.quorate.crds.EnsembleRollout;
import dev.quorate.crds.EnsembleTenant;
import dev.quorate.localcluster.Cluster;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.RollableScalableResource;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.opentest4j.TestAbortedException;

/**
 * Implements {@link Cluster} with a new namespace on real Kubernetes. This checkout's chart installs the operator, and
 * operator and members run this checkout's images.
 */
final class KubernetesCluster implements Cluster {
    private static final String RELEASE = "quorate-operator";
    private static final String SECOND_RELEASE = "second-quorate-operator";
    private static final int ADMIN_PORT = 8080;
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final int REPLICAS = 2;
    /** Volumes for each node: one for each member, wherever it is scheduled. */
    private static final int VOLUMES = 3;

    private static final Path CHART = Path.of("..", "charts", "quorate-operator");

    private final KubernetesNodes nodes;
    private final KubernetesClient client;
    private final String namespace = "e2e-" + UUID.randomUUID().toString().substring(0, 8);
    private final PodPorts ports;
    private final List<String> otherNamespaces = new ArrayList<>();
    /** Whether this namespace's Helm release owns the CRD. */
    private boolean ownsCrd;

    private KubernetesCluster(KubernetesNodes nodes) {
        this.nodes = nodes;
        this.client = nodes.newClient();
        this.ports = new PodPorts(client, namespace, nodes.address());
    }

    /** Creates a namespace on the Kubernetes that this JVM shares, which starts on first use. */
    static KubernetesCluster open() {
        var cluster = new KubernetesCluster(KubernetesNodes.running());
        cluster.prepare();
        return cluster;
    }

    private void createRestricted(String name) {
        client.resource(new NamespaceBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .addToLabels("pod-security.kubernetes.io/enforce", "restricted")
                        .endMetadata()
                        .build())
                .create();
    }

    private void prepare() {
        createRestricted(namespace);
        // The first Helm release owns the CRD. Later tests reset it to this build's version.
        var definition =
                client.resource(Serialization.unmarshal(Ensemble.definitionYaml(), CustomResourceDefinition.class));
        ownsCrd = definition.get() == null;
        if (!ownsCrd) {
            definition.forceConflicts().serverSideApply();
            applyCrd(EnsembleBackup.definitionYaml());
            applyCrd(EnsembleRollout.definitionYaml());
            applyCrd(EnsembleTenant.definitionYaml());
        }
        install(RELEASE, 0, ownsCrd);
        definition.waitUntilCondition(
                seen -> seen != null
                        && seen.getStatus() != null
                        && seen.getStatus().getConditions().stream()
                                .anyMatch(condition -> condition.getType().equals("Established")
                                        && condition.getStatus().equals("True")),
                LIMIT.toSeconds(),
                TimeUnit.SECONDS);
    }

    private void install(String release, int replicas, boolean definition) {
        var image = property("quorate.test.operatorImage");
        int colon = image.lastIndexOf(':');
        new Helm(CHART)
                .install()
                .withName(release)
                .withNamespace(namespace)
                .withKubeConfig(nodes.kubeconfig())
                .set("replicaCount", replicas)
                .set("crds.install", definition)
                .set("networkPolicy.enabled", true)
                .set("image.repository", image.substring(0, colon))
                .set("image.tag", image.substring(colon + 1))
                .waitReady()
                .withTimeout((int) LIMIT.toSeconds())
                .call();
    }

    private UpgradeCommand upgrade(Path chart) {
        return new Helm(chart)
                .upgrade()
                .withName(RELEASE)
                .withNamespace(namespace)
                .withKubeConfig(nodes.kubeconfig())
                .resetThenReuseValues();
    }

    private void uninstall(String release) {
        Helm.uninstall(release)
                .withNamespace(namespace)
                .withKubeConfig(nodes.kubeconfig())
                .call();
    }

    private static String property(String name) {
        return Objects.requireNonNull(
                System.getProperty(name), () -> "-D" + name + " is missing: run mvn -Pkubernetes");
    }

    @Override
    public KubernetesClient client() {
        return client;
    }

    @Override
    public String namespace() {
        return namespace;
    }

    @Override
    public String image() {
        return property("quorate.test.image");
    }

    @Override
    public String imageWithJvmOption(String tag, String option) {
        String name = image() + "-" + tag;
        nodes.deriveServerImage(name, "FROM " + image() + "\nENV _JAVA_OPTIONS=" + option + "\n");
        return name;
    }

    @Override
    public void killProcess(String pod) {
        var current = client.pods().inNamespace(namespace).withName(pod).get();
        var container = current.getStatus().getContainerStatuses().getFirst().getContainerID();
        nodes.signal(current.getSpec().getNodeName(), container.substring("containerd://".length()), "SIGKILL");
    }

    @Override
    public String connectString(List<String> pods) {
        return pods.stream().map(ports::address).collect(Collectors.joining(","));
    }

    @Override
    public String adminGet(String pod, String path) {
        String pods = "/api/v1/namespaces/" + namespace + "/pods/";
        String target = pod + ":" + ADMIN_PORT + "/proxy" + path;
        try {
            return client.raw(pods + target);
        } catch (KubernetesClientException refused) {
            if (refused.getCode() != HttpURLConnection.HTTP_FORBIDDEN) {
                throw refused;
            }
            // A member with TLS refuses plain HTTP.
            return client.raw(pods + "https:" + target);
        }
    }

    @Override
    public void startOperator() {
        deployment().scale(REPLICAS);
        deployment().waitUntilReady(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    @Override
    public String createNamespace(String suffix) {
        String name = namespace + "-" + suffix;
        createRestricted(name);
        otherNamespaces.add(name);
        return name;
    }

    @Override
    public void startOperatorAlsoFor(List<String> namespaces) {
        try {
            Path values = Files.createTempFile("values", ".yaml");
            Files.writeString(
                    values, "watch:\n  namespaces: [" + namespace + ", " + String.join(", ", namespaces) + "]\n");
            upgrade(CHART).withValuesFile(values).call();
            Files.delete(values);
        } catch (IOException unwritable) {
            throw new UncheckedIOException(unwritable);
        }
        startOperator();
    }

    @Override
    public void stopOperator() {
        deployment().scale(0);
        var pods = client.pods().inNamespace(namespace).withLabel("app.kubernetes.io/instance", RELEASE);
        pods.withGracePeriod(0).delete();
        await().atMost(LIMIT).until(() -> pods.list().getItems().isEmpty());
    }

    @Override
    public void replaceOperator() {
        String active = holder();
        String pod = active.substring(0, active.lastIndexOf('-')); // The suffix is the process's id.
        if (!nodes.spare().isEmpty()) {
            killProcess(pod); // Without access to the nodes the Pod is only deleted, and releases its Lease.
        }
        assertThat(client.pods()
                        .inNamespace(namespace)
                        .withName(pod)
                        .withGracePeriod(0)
                        .delete())
                .isNotEmpty();
        await().atMost(LIMIT).until(() -> !active.equals(holder()));
    }

    /** The operator that holds the Lease. */
    private String holder() {
        return client.leases()
                .inNamespace(namespace)
                .withName(RELEASE)
                .require()
                .getSpec()
                .getHolderIdentity();
    }

    @Override
    public void reinstallOperator() {
        uninstall(RELEASE);
        install(RELEASE, REPLICAS, ownsCrd);
    }

    @Override
    public void upgradeOperator() {
        var image = property("quorate.test.operatorImage");
        int colon = image.lastIndexOf(':');
        if (!ownsCrd) {
            applyCrd(Ensemble.definitionYaml());
            applyCrd(EnsembleBackup.definitionYaml());
            applyCrd(EnsembleRollout.definitionYaml());
            applyCrd(EnsembleTenant.definitionYaml());
        }
        upgrade(CHART)
                .set("replicaCount", REPLICAS)
                .set("poll.busyMs", 201)
                .set("image.repository", image.substring(0, colon))
                .set("image.tag", image.substring(colon + 1))
                .waitReady()
                .withTimeout((int) LIMIT.toSeconds())
                .call();
    }

    @Override
    public void startOlderOperator(String version) {
        Path folder = new Release(version).folder();
        Path chart = folder.resolve("quorate-operator");
        nodes.load(folder.resolve("ensemble.tar"));
        nodes.load(folder.resolve("operator.tar"));
        try (var definitions = Files.newDirectoryStream(chart.resolve("files"), "*.quorate.dev.yaml")) {
            for (Path definition : definitions) {
                applyCrd(Files.readString(definition));
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        upgrade(chart)
                .set("replicaCount", REPLICAS)
                .set("image.tag", version)
                .waitReady()
                .withTimeout((int) LIMIT.toSeconds())
                .call();
    }

    private void applyCrd(String definition) {
        client.resource(Serialization.unmarshal(definition, CustomResourceDefinition.class))
                .forceConflicts()
                .serverSideApply();
    }

    @Override
    public void startSecondOperator() {
        install(SECOND_RELEASE, 1, false);
    }

    @Override
    public void stopSecondOperator() {
        uninstall(SECOND_RELEASE);
    }

    @Override
    public void cutOffApi(Duration away) throws InterruptedException {
        nodes.cutOffApi(away);
    }

    /** Changes the Corefile and restarts CoreDNS. */
    @Override
    public boolean setDnsCache(Duration remembered) {
        if (nodes.spare().isEmpty()) {
            return false;
        }
        var system = client.configMaps().inNamespace("kube-system").withName("coredns");
        system.edit(current -> new ConfigMapBuilder(current)
                .addToData(
                        "Corefile",
                        withCacheTtl(Objects.requireNonNull(current.getData().get("Corefile")), remembered.toSeconds()))
                .build());
        var dns = client.apps().deployments().inNamespace("kube-system").withName("coredns");
        dns.rolling().restart();
        dns.waitUntilCondition(KubernetesCluster::isRolledOut, LIMIT.toSeconds(), TimeUnit.SECONDS);
        return true;
    }

    @Override
    public void offerVolumes(String storageClass) {
        if (nodes.spare().isEmpty()) {
            throw new TestAbortedException("skipped: the nodes are not the test's own");
        }
        for (String node : nodes.spare()) {
            for (int i = 1; i <= VOLUMES; i++) {
                var name = storageClass + "-" + node + "-" + i;
                var folder = "/var/lib/" + name;
                nodes.makeFolder(node, folder);
                client.resource(new PersistentVolumeBuilder()
                                .withNewMetadata()
                                .withName(name)
                                .endMetadata()
                                .withNewSpec()
                                .withStorageClassName(storageClass)
                                .withAccessModes("ReadWriteOnce")
                                .addToCapacity("storage", new Quantity("2Gi"))
                                .withNewHostPath()
                                .withPath(folder)
                                .endHostPath()
                                .withNewNodeAffinity()
                                .withNewRequired()
                                .addNewNodeSelectorTerm()
                                .addNewMatchExpression()
                                .withKey("kubernetes.io/hostname")
                                .withOperator("In")
                                .withValues(node)
                                .endMatchExpression()
                                .endNodeSelectorTerm()
                                .endRequired()
                                .endNodeAffinity()
                                .endSpec()
                                .build())
                        .create();
            }
        }
    }

    /** Sets both the TTL of the records and that of the cache. */
    private static String withCacheTtl(String corefile, long seconds) {
        return corefile.replaceAll("\\n\\s*ttl \\d+", "")
                .replaceFirst("(kubernetes [^{]*\\{)", "$1\n ttl " + seconds)
                .replaceFirst("(\\n\\s*cache) \\d+", "$1 " + seconds);
    }

    private static boolean isRolledOut(@Nullable Deployment current) {
        if (current == null || current.getStatus() == null) {
            return false;
        }
        var status = current.getStatus();
        return current.getMetadata().getGeneration().equals(status.getObservedGeneration())
                && current.getSpec().getReplicas().equals(status.getUpdatedReplicas())
                && current.getSpec().getReplicas().equals(status.getReplicas())
                && current.getSpec().getReplicas().equals(status.getReadyReplicas());
    }

    @Override
    public List<String> spareNodes() {
        return nodes.spare();
    }

    @Override
    public void freeze(String node) {
        nodes.freeze(node);
    }

    @Override
    public void thaw(String node) {
        nodes.thaw(node);
    }

    @Override
    public void cutOff(String node) {
        nodes.cutOff(node);
    }

    @Override
    public void reconnect(String node) {
        nodes.reconnect(node);
    }

    @Override
    public void switchOff(String node) {
        nodes.switchOff(node);
    }

    @Override
    public void switchOn(String node) {
        nodes.switchOn(node);
    }

    private RollableScalableResource<Deployment> deployment() {
        return client.apps().deployments().inNamespace(namespace).withName(RELEASE);
    }

    @Override
    public void close() {
        ports.close();
        var own = client.namespaces().withName(namespace);
        if (own.get() == null) {
            deleteClusterRoles();
        } else {
            client.resources(Ensemble.class).inNamespace(namespace).delete();
            for (var release : Helm.list()
                    .withNamespace(namespace)
                    .withKubeConfig(nodes.kubeconfig())
                    .call()) {
                uninstall(release.getName());
            }
            client.pods().inNamespace(namespace).withGracePeriod(0).delete(); // Skips the members' preStop sleep.
            own.delete();
            own.waitUntilCondition(Objects::isNull, LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
        otherNamespaces.forEach(name -> client.namespaces().withName(name).delete());
        client.close();
    }

    /** Deletes the cluster-scoped objects that a Helm release leaves when its namespace is deleted. */
    private void deleteClusterRoles() {
        client.rbac().clusterRoleBindings().list().getItems().stream()
                .filter(binding -> binding.getMetadata().getName().startsWith(namespace))
                .forEach(binding -> client.resource(binding).delete());
        client.rbac().clusterRoles().list().getItems().stream()
                .filter(role -> role.getMetadata().getName().startsWith(namespace))
                .forEach(role -> client.resource(role).delete());
    }
}
