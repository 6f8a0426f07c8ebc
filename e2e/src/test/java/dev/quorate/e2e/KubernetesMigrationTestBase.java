package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.DockerClient;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleSpecBuilder;
import dev.quorate.e2e.migrate.ClientsContainer;
import dev.quorate.localcluster.Cluster;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.ValidatingAdmissionPolicy;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.NamespacedKubernetesClient;
import io.fabric8.kubernetes.client.dsl.LogWatch;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.testcontainers.DockerClientFactory;

/**
 * The base of the tests of {@code kubectl quorate migrate}: a namespace with a real ZooKeeper StatefulSet, an Ensemble,
 * and clients in the cluster that know only ZooKeeper's DNS names.
 */
abstract class KubernetesMigrationTestBase {
    static final Duration LIMIT = Duration.ofMinutes(8);
    private static final Path SHAPES = Path.of("../cli/src/test/resources/dev/quorate/cli/migrate/kube");
    /** Longer than the five seconds for which CoreDNS, and then a JVM of this test, remember a name. */
    private static final String[] MIGRATE = {
        "migrate", "zk", "--from-statefulset=zookeeper", "--name-wait=11s", "--max-pause=90s", "--yes"
    };

    @AutoClose
    final Cluster cluster;

    final KubernetesClient client;
    final KubectlQuorate plugin;
    /** The Job's Pods whose log a test has awaited. */
    private final Set<String> awaited = new HashSet<>();

    KubernetesMigrationTestBase(Path folder) throws IOException {
        ZooKeeperImage.load(KubernetesNodes.running());
        cluster = Clusters.open(folder);
        client = cluster.client().adapt(NamespacedKubernetesClient.class).inNamespace(cluster.namespace());
        plugin = new KubectlQuorate(cluster);
    }

    /** Makes the cut-over fail at its latest point, when ZooKeeper has lost its quorum. */
    List<HasMetadata> denyRedirection(String service) {
        List<HasMetadata> policy = client.getKubernetesSerialization()
                .unmarshal("""
                apiVersion: admissionregistration.k8s.io/v1
                kind: ValidatingAdmissionPolicy
                metadata: {name: NAMESPACE}
                spec:
                  matchConstraints:
                    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: NAMESPACE}}
                    resourceRules:
                      - {apiGroups: [""], apiVersions: [v1], resources: [services], resourceNames: [SERVICE], operations: [UPDATE]}
                  validations: [{expression: object.spec.selector == oldObject.spec.selector, message: Denied by the test}]
                ---
                apiVersion: admissionregistration.k8s.io/v1
                kind: ValidatingAdmissionPolicyBinding
                metadata: {name: NAMESPACE}
                spec: {policyName: NAMESPACE, validationActions: [Deny]}
                """.replace("NAMESPACE", cluster.namespace()).replace("SERVICE", service));
        return client.resourceList(policy).create();
    }

    List<HasMetadata> manifests(String shape) throws IOException {
        return client.getKubernetesSerialization()
                .unmarshal(Files.readString(SHAPES.resolve(shape + ".yaml"))
                        .replace("NAMESPACE", cluster.namespace())
                        .replace(ZooKeeperImage.BUILT, ZooKeeperImage.NAME));
    }

    void start(List<HasMetadata> zooKeeper, UnaryOperator<EnsembleSpecBuilder> change) {
        zooKeeper.forEach(object -> client.resource(object).create());
        Ensemble ensemble = Clusters.ensemble(cluster, "zk", 3);
        ensemble.setSpec(change.apply(ensemble.getSpec().toBuilder()).build());
        start(ensemble);
    }

    /** Returns when both the Ensemble and ZooKeeper are ready. */
    void start(Ensemble ensemble) {
        client.apps().deployments().withName("quorate-operator").scale(1);
        client.resource(ensemble).create();
        awaitZooKeeper();
        client.resource(ensemble)
                .waitUntilCondition(seen -> Conditions.isReady(seen.getStatus()), LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    void awaitZooKeeper() {
        client.apps().statefulSets().withName("zookeeper").waitUntilReady(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    KubectlQuorate.Result migrate(ExitCode expected, String... options) {
        KubectlQuorate.Result result =
                plugin.run(Stream.concat(Stream.of(MIGRATE), Stream.of(options)).toArray(String[]::new));
        System.out.print((result.err() + result.out()).replaceAll("(?m)^", cluster.namespace() + ": "));
        assertThat(result.exitCode()).as(result.out() + result.err()).isEqualTo(expected.code());
        return result;
    }

    /** Runs a migration that fails in this step, when it redirects the Service. ZooKeeper must then serve as before. */
    void abortLate(String service, String step) {
        Map<String, Object> before = configuration();
        List<HasMetadata> obstacle = denyRedirection(service);
        try {
            assertThat(migrate(ExitCode.FAILED).out()).containsSubsequence(step, "Denied by the test");
        } finally {
            client.resourceList(obstacle).delete();
        }
        assertThat(configuration()).isEqualTo(before);
        awaitZooKeeper();
        awaitProgress();
    }

    /** Checks the result of a complete migration, and the clients' history. */
    void finish(String... keptPvcs) {
        awaitProgress();
        assertRetired(keptPvcs);
        finishClients();
    }

    /** Returns what an abort must leave as it was. */
    Map<String, Object> configuration() {
        var objects = new TreeMap<String, Object>();
        StatefulSet statefulSet =
                client.apps().statefulSets().withName("zookeeper").require();
        objects.put("spec", statefulSet.getSpec());
        objects.put("owners", statefulSet.getMetadata().getOwnerReferences());
        objects.put("annotations", statefulSet.getMetadata().getAnnotations());
        client.services()
                .list()
                .getItems()
                .forEach(service -> objects.put(
                        service.getMetadata().getName(),
                        List.of(service.getSpec(), service.getMetadata().getLabels())));
        Stream.of(
                        ConfigMap.class,
                        Job.class,
                        Role.class,
                        NetworkPolicy.class,
                        EndpointSlice.class,
                        ValidatingAdmissionPolicy.class)
                .forEach(kind -> objects.put(kind.getSimpleName(), migrationObjects(kind)));
        return objects;
    }

    private List<String> migrationObjects(Class<? extends HasMetadata> kind) {
        return client.resources(kind).withLabel("quorate.dev/migrated-to").list().getItems().stream()
                .map(object -> object.getMetadata().getName())
                .filter(name -> kind != ValidatingAdmissionPolicy.class || name.contains(cluster.namespace()))
                .toList();
    }

    void assertRetired(String... keptPvcs) {
        assertThat(client.apps().statefulSets().list().getItems()).isEmpty();
        assertThat(client.pods()
                        .withLabel("statefulset.kubernetes.io/pod-name")
                        .list()
                        .getItems())
                .isEmpty();
        assertThat(migrationObjects(PersistentVolumeClaim.class)).containsExactly(keptPvcs);
        assertThat(migrationObjects(Job.class)).isEmpty();
        assertThat(migrationObjects(Role.class)).isEmpty();
    }

    Set<String> aliasTargets() {
        return client
                .discovery()
                .v1()
                .endpointSlices()
                .withLabel("kubernetes.io/service-name", "zk-alias-0")
                .list()
                .getItems()
                .stream()
                .flatMap(slice -> slice.getEndpoints().stream())
                .map(endpoint -> endpoint.getTargetRef().getName())
                .collect(Collectors.toSet());
    }

    /** Waits for the next Pod of the Job, and returns it as soon as its log has this text. */
    Pod awaitBridge(String text) throws IOException {
        Pod pod = await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(500))
                .until(
                        () ->
                                client
                                        .pods()
                                        .withLabel("app.kubernetes.io/component", "migration")
                                        .list()
                                        .getItems()
                                        .stream()
                                        .filter(each ->
                                                each.getStatus().getPhase().equals("Running"))
                                        .filter(each -> !awaited.contains(
                                                each.getMetadata().getName()))
                                        .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
        awaited.add(pod.getMetadata().getName());
        try (LogWatch log = client.pods().resource(pod).watchLog();
                var lines = new BufferedReader(new InputStreamReader(log.getOutput(), StandardCharsets.UTF_8))) {
            assertThat(lines.lines().anyMatch(line -> line.contains(text)))
                    .as("The Job logs " + text)
                    .isTrue();
        }
        return pod;
    }

    /** Sends SIGKILL. The nodes of an existing cluster can be reached if they are Docker containers of the same name. */
    void kill(Pod pod) throws InterruptedException {
        if (!Boolean.getBoolean("quorate.test.nodesAreContainers")) {
            cluster.killProcess(pod.getMetadata().getName());
            return;
        }
        String task = pod.getStatus()
                .getContainerStatuses()
                .getFirst()
                .getContainerID()
                .replace("containerd://", "");
        DockerClient docker = DockerClientFactory.instance().client();
        String command = docker.execCreateCmd(pod.getSpec().getNodeName())
                .withCmd("ctr", "-n", "k8s.io", "tasks", "kill", "-s", "SIGKILL", task)
                .withAttachStdout(true)
                .exec()
                .getId();
        docker.execStartCmd(command).start().awaitCompletion();
    }

    /** @param znodes how many the clients create before they start */
    void startClients(String service, String headless, int servers, int podPort, int znodes) {
        String domain = "." + cluster.namespace() + ".svc.cluster.local.:";
        String pods = IntStream.range(0, servers)
                .mapToObj(ordinal -> "zookeeper-" + ordinal + "." + headless + domain + podPort)
                .collect(Collectors.joining(","));
        client.resource(new PodBuilder(IdlePod.of(cluster.namespace(), "clients", Map.of("zookeeper-client", "true")))
                        .editSpec()
                        .withSchedulerName(null)
                        .withRestartPolicy("Never")
                        .editFirstContainer()
                        .withImage(ZooKeeperImage.NAME)
                        // Outlasts the wait of a Job that was killed, and the start of ZooKeeper after an abort.
                        .withArgs(
                                "-Dquorate.test.lockSessionMs=120000",
                                ClientsContainer.class.getName(),
                                service + domain + 2181,
                                pods,
                                Integer.toString(znodes))
                        .withNewResources()
                        .addToRequests("cpu", new Quantity("100m"))
                        .endResources()
                        .endContainer()
                        .endSpec()
                        .build())
                .create();
        awaitClients();
    }

    void awaitClients() {
        await().atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> !clientsPhase().equals("Pending"));
        awaitProgress();
    }

    void awaitProgress() {
        long before = progress();
        await().atMost(LIMIT).pollInterval(Duration.ofSeconds(1)).until(() -> progress() > before);
    }

    private long progress() {
        boolean running = clientsPhase().equals("Running");
        String log = clientsLog();
        assertThat(running)
                .as(log.replace(ClientsContainer.PROGRESS + "\n", ""))
                .isTrue();
        return log.lines().filter(ClientsContainer.PROGRESS::equals).count();
    }

    void finishClients() {
        // A Job that was killed may not have printed ZooKeeper's last zxid.
        JsonNode status = client.getKubernetesSerialization()
                .unmarshal(plugin.ok("status", "zk", "--output=json").out(), JsonNode.class);
        plugin.ok(
                "create",
                "zk",
                ClientsContainer.STOP,
                status.findValue("sourceZxid").asText());
        await().atMost(LIMIT).until(() -> !clientsPhase().equals("Running"));
        String log = clientsLog().replace(ClientsContainer.PROGRESS + "\n", "");
        System.out.println(log.replaceAll("(?m)^", cluster.namespace() + ": "));
        assertThat(clientsPhase()).as(log).isEqualTo("Succeeded");
    }

    private String clientsPhase() {
        return client.pods().withName("clients").require().getStatus().getPhase();
    }

    private String clientsLog() {
        return client.pods().withName("clients").withReadyWaitTimeout(0).getLog();
    }
}
