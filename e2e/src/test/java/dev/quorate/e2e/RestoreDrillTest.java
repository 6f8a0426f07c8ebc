package dev.quorate.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleBackup;
import dev.quorate.crds.EnsembleBackupStatus;
import dev.quorate.crds.EnsembleBackupStatus.Phase;
import dev.quorate.e2e.load.HistoryClients;
import dev.quorate.operator.desired.config.Credentials;
import dev.quorate.testkit.TestS3;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the manual's restore drill in five ways beside an original under load. After each, the original must have had no
 * election, no change of a link, no refused peer, no changed backup and no write from the drill's application.
 */
@Tag("cluster")
@Tag("full")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
@EnabledIfSystemProperty(named = Release.PROPERTY, matches = ".+", disabledReason = "see .ci/build-releases")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RestoreDrillTest extends ClusterTestBase {
    private static final Duration LIMIT = Duration.ofMinutes(4);
    private static final List<String> MEMBERS = List.of("zk-1", "zk-2", "zk-3");

    private final KubernetesNodes nodes = KubernetesNodes.running();
    private final Path folder;
    private final List<String> drills = new ArrayList<>();

    @AutoClose
    private final HistoryClients load = new HistoryClients();

    @AutoClose
    private TestS3 s3;

    private NamespaceSnapshot old;
    private NamespaceSnapshot current;
    private List<String> undisturbed;

    RestoreDrillTest(@TempDir Path folder) {
        super(folder);
        this.folder = folder;
    }

    @BeforeAll
    void takeSnapshotsAndStartTheLoad() throws Exception {
        assumeTrue(nodes.gateway().isPresent(), "skipped: the Pods cannot reach this machine");
        s3 = new TestS3(folder, nodes.gateway().orElseThrow(), null);
        ZooKeeperImage.load(nodes);
        cluster.startOlderOperator(Release.last().version());
        client.resourceList(original()).inNamespace(namespace).create();
        shell(namespace, "kubectl wait --for=condition=Ready ens/zk ensembletenant/zk-app --timeout=4m");
        mark("old");
        old = new NamespaceSnapshot(cluster);

        IntStream.rangeClosed(1, 5).forEach(number -> drills.add(cluster.createNamespace("drill" + number)));
        cluster.stopOperator();
        cluster.upgradeOperator();
        cluster.startOperatorAlsoFor(drills);
        shell(namespace, """
                kubectl rollout status deployment/quorate-operator
                kubectl patch ens zk --type=merge -p '{"spec":{"image":"%s"}}'
                kubectl wait --for=condition=Ready ens/zk --timeout=4m
                echo '{"apiVersion": "quorate.dev/v1alpha1", "kind": "EnsembleBackup",
                  "metadata": {"name": "zk-requested"}, "spec": {"ensemble": "zk"}}' | kubectl create -f -
                """.formatted(cluster.image()));
        runSchedule(namespace, "zk-scheduled");
        awaitFile(namespace, "zk-requested");
        mark("current");
        current = new NamespaceSnapshot(cluster);
        mark("original");

        List<InetSocketAddress> addresses = MEMBERS.stream()
                .map(pod -> cluster.connectString(List.of(pod)).split(":", 2))
                .map(address -> new InetSocketAddress(address[0], Integer.parseInt(address[1])))
                .toList();
        load.start(2, () -> addresses, 1);
        awaitWrites();
        undisturbed = traces();
        assertThat(undisturbed).anyMatch(trace -> trace.contains(" is up")).anyMatch(trace -> trace.contains(".qbk"));
    }

    /** The timeouts keep a busy machine from causing an election or a failed backup. The test starts the Jobs. */
    private String original() {
        return """
                apiVersion: v1
                kind: Secret
                metadata: {name: zk-s3}
                stringData: {AWS_ACCESS_KEY_ID: %s, AWS_SECRET_ACCESS_KEY: %s, QUORATE_TIMEOUT: 60s}
                ---
                apiVersion: quorate.dev/v1alpha1
                kind: Ensemble
                metadata: {name: zk}
                spec:
                  resources: {requests: {cpu: 50m, memory: 128Mi}, limits: {memory: 512Mi}}
                  config: {quorate.peerTimeoutMs: '10000'}
                  tls: {clients: Optional}
                  services: {advertiseMembers: true}
                  tenants: {namespaces: [%s]}
                  backup:
                    schedule: 0 0 29 2 *
                    keep: 1
                    destination:
                      s3: {bucket: %s, endpoint: '%s', region: test, pathStyle: true, credentialsSecretName: zk-s3}
                ---
                apiVersion: quorate.dev/v1alpha1
                kind: EnsembleTenant
                metadata: {name: zk-app}
                spec: {ensemble: %s/zk}
                """.formatted(TestS3.ACCESS_KEY, TestS3.SECRET_KEY, namespace, TestS3.BUCKET, s3.endpoint(), namespace);
    }

    @AfterEach
    void originalIsUndisturbed() throws Exception {
        awaitWrites();
        assertThat(traces()).containsExactlyElementsOf(undisturbed);
        assertThat(load.expired()).isZero();
        try (var zookeeper = CuratorClients.startPinned(cluster.connectString(MEMBERS))) {
            assertThat(zookeeper.getData().forPath("/mark")).asString(UTF_8).isEqualTo("original");
            assertThat(zookeeper.getChildren().forPath("/")).noneMatch(child -> child.contains("drill"));
        }
    }

    @Test
    @Order(1)
    void veleroRestoresTheObjectsAndVolumesOfTheLastRelease() throws Exception {
        String drill = drills.removeFirst();
        var application = startApplication(drill);
        old.restoreAsVelero(drill, NamespaceSnapshot.excludedByTheManual(), application);
        startAndCheck(drill, "old", application);
    }

    @Test
    @Order(2)
    void oneVolumeOfTheLastReleaseIsRestoredByHand() throws Exception {
        String drill = drills.removeFirst();
        var application = startApplication(drill);
        restoreByHand(old, drill, List.of("zk-1"));
        startAndCheck(drill, "old", application);
    }

    @Test
    @Order(3)
    void veleroRestoresFinishedBackupsButNoBindingOrEndpoints() throws Exception {
        String drill = drills.removeFirst();
        var application = startApplication(drill);
        current.restoreAsVelero(drill, Set.of(), application);
        for (String backup : List.of("zk-requested", "zk-scheduled")) {
            assertThat(awaitFile(drill, backup)).isEqualTo(awaitFile(namespace, backup));
        }
        startAndCheck(drill, "current", application);
    }

    @Test
    @Order(4)
    void restoredPodsAndJobsRunBeforeTheOperatorSeesTheEnsemble() throws Exception {
        String drill = drills.removeFirst();
        var application = startApplication(drill);
        Set<String> excluded = NamespaceSnapshot.excludedByTheManual();
        current.restore(
                drill, object -> !(object instanceof Ensemble) && !excluded.contains(object.getPlural()), Map.of());
        shell(drill, "kubectl create job zk-early --from=cronjob/zk-backup");
        eventually()
                .untilAsserted(() -> assertThat(
                                client.pods().inNamespace(drill).list().getItems())
                        .filteredOn(pod -> "Failed".equals(pod.getStatus().getPhase())
                                || pod.getStatus().getContainerStatuses().stream()
                                        .anyMatch(container -> container.getRestartCount() > 0))
                        .extracting(pod -> pod.getMetadata()
                                .getLabels()
                                .getOrDefault("job-name", pod.getMetadata().getName()))
                        .contains("zk-1", "zk-2", "zk-3", "zk-early"));
        current.restore(drill, object -> object instanceof Ensemble, Map.of());
        startAndCheck(drill, "current", application);
    }

    @Test
    @Order(5)
    void allVolumesAreRestoredByHand() throws Exception {
        String drill = drills.removeFirst();
        var application = startApplication(drill);
        restoreByHand(current, drill, MEMBERS);
        startAndCheck(drill, "current", application);
    }

    @Test
    @Order(6)
    void deletedCredentialsAreReplacedWithoutAnOutage() throws Exception {
        var before = cluster.memberStatus("zk-1").peerKeyIds();
        // The change of the spec spares the five minutes after which the operator reads the Secret again.
        shell(namespace, """
                kubectl delete secret zk-credentials
                kubectl patch ens zk --type=merge -p '{"spec":{"readyTimeoutSeconds":301}}'
                kubectl wait --for=condition=Ready ens/zk --timeout=2m
                """);
        eventually()
                .untilAsserted(() -> assertThat(MEMBERS)
                        .allSatisfy(pod -> assertThat(cluster.memberStatus(pod).peerKeyIds())
                                .isNotEqualTo(before)
                                .isEqualTo(Credentials.peerKeyIds(secret(namespace, "zk-credentials")))));
    }

    private RestoredApplication startApplication(String drill) throws IOException {
        return new RestoredApplication(client, drill, "zk-client", "zk-leader");
    }

    private void restoreByHand(NamespaceSnapshot snapshot, String drill, List<String> members) throws Exception {
        for (String member : members) {
            String pvc = "data-" + member;
            Files.writeString(folder.resolve(pvc + ".json"), Serialization.asJson(snapshot.pvc(pvc)));
            snapshot.provision(drill, pvc);
            shell(drill, commands("backup-restore.md", "jq ").replace("data-zk-1", pvc));
        }
        snapshot.restore(
                drill,
                object -> Set.of("zk", "zk-s3").contains(object.getMetadata().getName()),
                Map.of());
    }

    private void startAndCheck(String drill, String mark, RestoredApplication application) throws Exception {
        var copy = client.resources(Ensemble.class).inNamespace(drill).withName("zk");
        eventually()
                .untilAsserted(() -> assertThat(String.valueOf(copy.require().getStatus()))
                        .contains("does not vote until you authorize it", "[1,2,3]"));
        shell(drill, commands("restore-drill.md", "lostMembers").replace("-n drill", "-n " + drill));

        assertThat(Base64.getDecoder()
                        .decode(secret(drill, "zk-binding").getData().get("host")))
                .asString(UTF_8)
                .isEqualTo("zk-client." + drill + ".svc");
        assertThat(secret(drill, "zk-credentials").getData().values())
                .doesNotContainAnyElementsOf(
                        secret(namespace, "zk-credentials").getData().values());
        assertThat(client.secrets().inNamespace(drill).withName("zk-app-tenant").get())
                .isNull();
        eventually()
                .untilAsserted(() -> assertThat(client.endpoints()
                                .inNamespace(drill)
                                .withName("zk-client")
                                .require()
                                .getSubsets())
                        .flatExtracting(subset -> subset.getAddresses())
                        .hasSize(3));
        try (var ports = new PodPorts(client, drill, nodes.address());
                var zookeeper = CuratorClients.startPinned(ports.address("zk-1"))) {
            assertThat(zookeeper.getData().forPath("/mark")).asString(UTF_8).isEqualTo(mark);
            List<String> written = application.awaitWrites();
            zookeeper.setData().forPath("/mark", drill.getBytes(UTF_8));
            assertThat(zookeeper.getChildren().forPath("/")).containsAll(written);
            assertThat(zookeeper.getConfig().forEnsemble())
                    .asString(UTF_8)
                    .contains(drill + ".svc")
                    .doesNotContain(namespace + ".svc");
        }
        assertThat(runSchedule(drill, "zk-of-copy")).startsWith("scheduled/restored-");
        copy.delete();
    }

    private String runSchedule(String in, String job) throws Exception {
        shell(in, "kubectl create job " + job + " --from=cronjob/zk-backup");
        return awaitFile(in, job);
    }

    private String awaitFile(String in, String name) {
        var backup = client.resources(EnsembleBackup.class).inNamespace(in).withName(name);
        EnsembleBackupStatus status = eventually()
                .until(
                        backup::get,
                        seen -> seen != null
                                && seen.getStatus() != null
                                && (seen.getStatus().phase() == Phase.Completed
                                        || seen.getStatus().phase() == Phase.Failed))
                .getStatus();
        assertThat(status.conditions()).allMatch(condition -> condition.status() == Condition.Status.True);
        String file = Objects.requireNonNull(status.file());
        assertThat(s3.bucket().resolve(file)).isRegularFile();
        return file;
    }

    /** Returns what an election, a restart, another peer or a changed backup would alter in the original. */
    private List<String> traces() throws IOException {
        var traces = new ArrayList<String>();
        for (String pod : MEMBERS) {
            var status = cluster.memberStatus(pod);
            traces.add(pod + ": epoch " + status.epoch() + ", boot " + status.boot() + ", configuration "
                    + status.configVersion());
            cluster.pod(pod)
                    .getLog()
                    .lines()
                    .filter(Pattern.compile("Link \\d+ to|peer connection|[Tt]win")
                            .asPredicate())
                    .forEach(traces::add);
        }
        try (Stream<Path> files = Files.walk(s3.bucket())) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                if (!file.toString().contains("/restored-")) {
                    traces.add(file + ": " + Arrays.hashCode(Files.readAllBytes(file)));
                }
            }
        }
        return traces;
    }

    /** Writes through each member, so that every volume has the value. */
    private void mark(String value) throws Exception {
        for (String pod : MEMBERS) {
            try (var zookeeper = CuratorClients.startPinned(cluster.connectString(List.of(pod)))) {
                zookeeper.create().orSetData().forPath("/mark", value.getBytes(UTF_8));
            }
        }
    }

    private void awaitWrites() {
        long sinceNs = System.nanoTime();
        eventually().until(() -> load.wroteSince(sinceNs));
    }

    private Secret secret(String in, String name) {
        return client.secrets().inNamespace(in).withName(name).require();
    }

    private static ConditionFactory eventually() {
        return await().atMost(LIMIT).pollInterval(Duration.ofSeconds(1));
    }

    /** Returns the first block of commands on a page of the manual that contains the text. */
    private static String commands(String page, String text) throws IOException {
        return Pattern.compile("(?s)```sh\n(.*?)```")
                .matcher(Files.readString(Path.of("../docs/operate", page)))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow();
    }

    private void shell(String in, String commands) throws IOException, InterruptedException {
        Path output = folder.resolve("shell.log");
        var shell = new ProcessBuilder("sh", "-ec", "kubectl() { command kubectl -n " + in + " \"$@\"; }\n" + commands)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        shell.environment()
                .put("KUBECONFIG", nodes.kubeconfig().toAbsolutePath().toString());
        int exitCode = shell.start().waitFor();
        assertThat(exitCode)
                .as(
                        "%s%n%s%s",
                        commands,
                        Files.readString(output),
                        client.resources(Ensemble.class)
                                .inNamespace(in)
                                .withName("zk")
                                .get())
                .isZero();
    }
}
