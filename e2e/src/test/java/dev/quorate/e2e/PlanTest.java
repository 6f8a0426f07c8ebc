package dev.quorate.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.marcnuri.helm.Helm;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.crds.MemberStatus;
import dev.quorate.localcluster.Cluster;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.plan.state.PlanHints;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArraySet;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the forecasts of {@code kubectl quorate plan} with what Kubernetes then does. The manual's account asks. */
@Tag("cluster")
@Tag("full")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PlanTest {
    private static final Duration LIMIT = Duration.ofMinutes(8);
    private static final ObjectMapper YAML = new YAMLMapper();
    private static final Path MANUAL = Path.of("../docs/operate/gitops.md");
    private static final String PASSWORD = "hunter2";

    private final Path folder;
    private final Cluster cluster;
    private final KubernetesClient client;
    private final Path admin;
    private final Path account;
    private final Path permissions;

    PlanTest(@TempDir Path folder) throws Exception {
        this.folder = folder;
        cluster = Clusters.open(folder);
        client = cluster.client();
        admin = KubernetesNodes.running().kubeconfig();
        account = impersonating("system:serviceaccount:ci:plan");
        String manual = Files.readString(MANUAL);
        permissions = Files.writeString(
                folder.resolve("rbac.yaml"), manual.split("## Permissions")[1].split("```(yaml)?")[1]);
        assertThat(kubectl(admin, "apply", "-f", permissions.toString())).contains("created");
        await().atMost(LIMIT)
                .until(() -> kubectl(account, "auth", "can-i", "list", "pods").contains("yes"));
    }

    @AfterAll
    void close() throws Exception {
        kubectl(admin, "delete", "-f", permissions.toString());
        client.storage().v1().storageClasses().withName(cluster.namespace()).delete();
        cluster.close();
    }

    @Test
    void forecastsMatchWhatThenHappens() throws Exception {
        cluster.startOperator();
        ObjectNode zk =
                manifest("zk", "{storage: {size: 1Gi, claimPolicy: Delete}, resources: {limits: {memory: 512Mi}}}");
        zk.withObject("/spec").put("image", cluster.image());
        List<String> objects = texts(planAndApply(zk, ExitCode.PLAN_LIVE).at("/creates/objects"));
        assertThat(kubectl(
                                admin,
                                "get",
                                "pod,pvc,svc,sa,cm,secret,pdb,netpol",
                                "-l",
                                "quorate.dev/ensemble=zk",
                                "-o",
                                "jsonpath={range .items[*]}{.kind}/{.metadata.name}{'\\n'}{end}")
                        .lines())
                .filteredOn(name -> !name.matches(".*-(admission|config)-.*"))
                .containsExactlyInAnyOrderElementsOf(objects.stream()
                        .filter(name -> !name.contains("-config-"))
                        .toList());
        assertThat(plan(account, zk, ExitCode.OK).path("steps")).isEmpty();

        String leader = status().leader();
        ObjectNode larger = zk.deepCopy();
        larger.withObject("/spec/resources/limits").put("memory", "2Gi");
        String example = Files.readString(MANUAL).split("\n\n(?=FIELD)")[1].split("```")[0];
        assertThat(text(larger).replaceAll("zk-\\d", "POD")).endsWith(example.replaceAll("zk-\\d", "POD"));

        zk.withObject("/spec").put("image", cluster.image() + "-next");
        JsonNode image = planAndApply(zk, ExitCode.PLAN_DISRUPTIVE);
        assertThat(stops(image)).hasSize(3).last().isEqualTo(leader);
        assertThat(image.at("/steps/2/message").asText()).isEqualTo("Asking " + leader + " to hand leadership over");

        zk.withObject("/spec/config").put("maxClientCnxns", "777");
        assertThat(planAndApply(zk, ExitCode.PLAN_LIVE).findValuesAsText("effect"))
                .containsExactly("Live");
        assertThat(YAML.readTree(cluster.adminGet("zk-1", "/v1/status"))
                        .at("/settings/maxClientCnxns")
                        .asText())
                .isEqualTo("777");

        zk.withObject("/spec").put("replicas", 1);
        assertThat(stops(planAndApply(zk, ExitCode.PLAN_DISRUPTIVE))).hasSize(2);

        StorageClasses.makeFixed(client, cluster.namespace());
        cluster.offerVolumes(cluster.namespace());
        zk.withObject("/spec/storage").put("className", cluster.namespace());
        assertThat(planAndApply(zk, ExitCode.PLAN_DISRUPTIVE).toString())
                .contains("NewVolumes", "zk-4 joins as a voter");
        assertThat(status().members()).extracting(MemberStatus::pod).containsExactly("zk-4");

        zk.withObject("/spec/resources/limits").put("memory", "96Mi");
        ObjectNode paused = zk.deepCopy();
        paused.withObject("/spec").put("paused", true);
        assertThat(text(paused))
                .contains(
                        "Held by:\n  Paused: ",
                        "Restarting zk-4 to apply the spec change (held)",
                        "will be UNAVAILABLE");
        fillTree("zk-4");
        JsonNode refusal = planAndApply(zk, ExitCode.PLAN_REFUSED).at("/refusals/0");
        assertThat(condition("Degraded").reason())
                .isEqualTo(refusal.path("reason").asText())
                .isEqualTo("MemoryLimitTooLow");
        assertThat(condition("Degraded").message())
                .isEqualTo(refusal.path("message").asText());
    }

    @ParameterizedTest
    @CsvSource({"client, client-side apply", "server, server-side apply by kubectl", "helm, helm upgrade"})
    void omittedFieldGoesOnlyIfTheSameToolHadSetIt(String tool, String appliedBy) throws Exception {
        ObjectNode manifest =
                manifest(tool, "{hibernated: true, maxVoters: 3, config: {tickTime: '1000', snapCount: '500'}}");
        apply(manifest, tool);
        kubectl(admin, "patch", "ensemble", tool, "--type=merge", "-p", "{\"spec\": {\"restartedAt\": \"once\"}}");
        manifest.withObject("/spec").remove("maxVoters");
        manifest.withObject("/spec/config").remove("tickTime");

        JsonNode plan = plan(account, manifest, ExitCode.PLAN_LIVE);
        EnsembleSpec before = ensemble(tool).getSpec();
        apply(manifest, tool);

        assertThat(plan.path("appliedBy").asText()).isEqualTo(appliedBy);
        assertThat(plan.findValuesAsText("path")).containsExactly("spec.config.tickTime", "spec.maxVoters");
        assertThat(before.maxVoters()).isEqualTo(3);
        assertThat(ensemble(tool).getSpec())
                .isEqualTo(before.toBuilder()
                        .maxVoters(7)
                        .config(Map.of("snapCount", "500"))
                        .build());
    }

    @Test
    void toolThatHasTakenOverCounts() throws Exception {
        ObjectNode manifest = manifest("moved", "{hibernated: true}");
        apply(manifest, "server");
        // The API server records the time of a change in whole seconds.
        Instant created = Instant.parse(ensemble("moved").getMetadata().getCreationTimestamp());
        await().until(() -> Instant.now().isAfter(created.plusSeconds(2)));
        apply(manifest("moved", "{hibernated: true, config: {tickTime: '1000'}}"), "client");
        kubectl(admin, "scale", "ensemble", "moved", "--replicas=5");

        JsonNode plan = plan(account, manifest, ExitCode.PLAN_LIVE);
        assertThat(plan.findValuesAsText("path")).containsExactly("spec.config.tickTime");
        assertThat(texts(plan.path("warnings")))
                .filteredOn(text -> text.contains("omits"))
                .containsExactly("The manifest omits spec.replicas, but client-side apply keeps it");
    }

    @ParameterizedTest
    @ValueSource(strings = {"new", "client", "server"})
    void apiServerRefusesWithoutShowingASecret(String tool) throws Exception {
        String name = "refused-" + tool;
        String spec = "{hibernated: true, podTemplate: {env: [{name: PIN, value: " + PASSWORD + "}]}, %s}";
        if (!tool.equals("new")) {
            apply(manifest(name, spec.formatted("")), tool);
        }
        for (String mistake : List.of("replicas: 0", "replikas: 3", "replicas: many", "jvm: [" + PASSWORD + "]")) {
            assertThat(plan(account, manifest(name, spec.formatted(mistake)), ExitCode.PLAN_REFUSED)
                            .toString())
                    .contains("RejectedByApiServer", mistake.split(":")[0])
                    .doesNotContain(PASSWORD);
        }
    }

    @Test
    void namespaceNeedNotExistYet() throws Exception {
        ObjectNode manifest = manifest("early", "{}");
        manifest.withObject("/metadata").put("namespace", "not-yet");
        assertThat(plan(account, manifest, ExitCode.PLAN_LIVE).toString())
                .contains("not-yet, which does not exist", "Pod/early-3");
        manifest.withObject("/spec").put("replicas", 0);
        plan(account, manifest, ExitCode.PLAN_REFUSED);
    }

    @Test
    void accountCanOnlyReadAndDryRun() throws Exception {
        ObjectNode manifest = manifest("guarded", "{hibernated: true}");
        apply(manifest, "client");
        assertThat(kubectl(account, "auth", "can-i", "get", "secrets")).startsWith("no");
        assertThat(kubectl(account, "auth", "can-i", "get", "pods", "--subresource=portforward"))
                .startsWith("no");
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(kubectl(
                                account, "label", "ensemble", "guarded", "--overwrite", "try=" + System.nanoTime()))
                        .contains("denied request"));

        Path team = impersonating("team");
        plan(team, manifest, ExitCode.DENIED);
        kubectl(admin, "create", "rolebinding", "team", "--clusterrole=quorate-plan", "--user=team");
        await().atMost(LIMIT).untilAsserted(() -> plan(team, manifest, ExitCode.OK));
    }

    /** Checks that the forecast names the Pods that stop, in their order, and the PVCs that are deleted. */
    private JsonNode planAndApply(ObjectNode manifest, ExitCode expected) throws Exception {
        JsonNode plan = plan(account, manifest, expected);
        var stopped = new CopyOnWriteArraySet<String>();
        var deleted = new ArrayList<>(pvcs());
        var pods = client.pods().inNamespace(cluster.namespace()).withLabel(Labels.ENSEMBLE, "zk");
        try (var watch = pods.inform(new ResourceEventHandler<>() {
            @Override
            public void onAdd(Pod pod) {}

            @Override
            public void onUpdate(Pod before, Pod pod) {
                if (pod.isMarkedForDeletion()) {
                    stopped.add(pod.getMetadata().getName());
                }
            }

            @Override
            public void onDelete(Pod pod, boolean unknown) {
                stopped.add(pod.getMetadata().getName());
            }
        })) {
            apply(manifest, "client");
            await().atMost(LIMIT)
                    .pollInterval(Duration.ofSeconds(1))
                    .ignoreExceptions()
                    .untilAsserted(() -> {
                        assertThat(status().observedGeneration())
                                .isEqualTo(ensemble("zk").getMetadata().getGeneration());
                        assertThat(condition("Progressing").reason()).isIn("Settled", "MemoryLimitTooLow");
                        assertThat(pvcs())
                                .hasSameSizeAs(status().members())
                                .hasSameSizeAs(watch.getStore().list());
                    });
        }
        deleted.removeAll(pvcs());
        assertThat(stopped).containsExactlyElementsOf(stops(plan));
        assertThat(texts(plan.path("irreversible")))
                .filteredOn(text -> text.startsWith("Deleting PVC "))
                .map(text -> text.split(" ")[2])
                .containsExactlyElementsOf(deleted);
        return plan;
    }

    /** Writes about a fifth of what 512Mi hold, and waits until the operator has seen all of it. */
    private void fillTree(String leader) throws Exception {
        try (var session = new ZooKeeper(cluster.connectString(List.of(leader)), 60_000, event -> {})) {
            await().atMost(LIMIT).until(() -> session.getState().isConnected());
            for (int i = 0; i < 32; i++) {
                session.create("/blob" + i, new byte[1_000_000], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
        }
        JsonNode size = YAML.readTree(cluster.adminGet(leader, "/v1/status")).path("treeSize");
        long percent =
                100 * size.path("bytes").asLong() / size.path("limitBytes").asLong();
        var pod = client.pods().inNamespace(cluster.namespace()).withName(leader);
        await().atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> PlanHints.on(pod.require()).treePercent() == percent);
    }

    private JsonNode plan(Path kubeconfig, ObjectNode manifest, ExitCode expected) throws IOException {
        var result = new KubectlQuorate(cluster, kubeconfig)
                .run(manifest.toString().getBytes(UTF_8), "plan", "-f", "-", "-o", "json", "--detailed-exit-code");
        assertThat(result.exitCode()).as("%s%s", result.out(), result.err()).isEqualTo(expected.code());
        return YAML.readTree(result.out()).at("/ensembles/0");
    }

    private String text(ObjectNode manifest) {
        return new KubectlQuorate(cluster, account)
                .run(manifest.toString().getBytes(UTF_8), "plan", "-f", "-")
                .out();
    }

    private void apply(ObjectNode manifest, String tool) throws Exception {
        Path file = Files.createDirectories(folder.resolve("chart/templates")).resolve("zk.yaml");
        YAML.writeValue(file.toFile(), manifest);
        if (tool.equals("helm")) {
            Files.writeString(folder.resolve("chart/Chart.yaml"), "{apiVersion: v2, name: shop, version: 1.0.0}");
            new Helm(folder.resolve("chart"))
                    .upgrade()
                    .install()
                    .withName("shop")
                    .withNamespace(cluster.namespace())
                    .withKubeConfig(admin)
                    .call();
        } else {
            assertThat(kubectl(admin, "apply", "--server-side=" + tool.equals("server"), "-f", file.toString()))
                    .contains("ensemble.quorate.dev/");
        }
    }

    private String kubectl(Path kubeconfig, String... args) throws Exception {
        var command = new ArrayList<>(List.of(
                "kubectl",
                "--kubeconfig=" + kubeconfig,
                "--cache-dir=" + folder,
                "--request-timeout=1m",
                "-n",
                cluster.namespace()));
        command.addAll(List.of(args));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        return new String(process.getInputStream().readAllBytes(), UTF_8);
    }

    private Path impersonating(String user) throws IOException {
        JsonNode config = YAML.readTree(admin.toFile());
        config.path("users").forEach(each -> each.withObject("/user").put("as", user));
        return Files.writeString(Files.createTempFile(folder, "kubeconfig", ""), config.toString());
    }

    private static ObjectNode manifest(String name, String spec) throws IOException {
        return (ObjectNode)
                YAML.readTree("{apiVersion: quorate.dev/v1alpha1, kind: Ensemble, metadata: {name: %s}, spec: %s}"
                        .formatted(name, spec));
    }

    private Ensemble ensemble(String name) {
        return client.resources(Ensemble.class)
                .inNamespace(cluster.namespace())
                .withName(name)
                .require();
    }

    private EnsembleStatus status() {
        return ensemble("zk").getStatus();
    }

    private Condition condition(String type) {
        return status().conditions().stream()
                .filter(each -> each.type().equals(type))
                .findFirst()
                .orElseThrow();
    }

    private List<String> pvcs() {
        return client
                .persistentVolumeClaims()
                .inNamespace(cluster.namespace())
                .withLabel(Labels.ENSEMBLE, "zk")
                .list()
                .getItems()
                .stream()
                .map(pvc -> pvc.getMetadata().getName())
                .toList();
    }

    private static List<String> stops(JsonNode plan) {
        return plan.findValues("stops").stream()
                .flatMap(pods -> texts(pods).stream())
                .toList();
    }

    private static List<String> texts(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }
}
