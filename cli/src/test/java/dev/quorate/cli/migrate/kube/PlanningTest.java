package dev.quorate.cli.migrate.kube;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.quorate.cli.migrate.live.ServerReport;
import dev.quorate.cli.migrate.live.SourceServer;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.crds.AuthSpec;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.TlsSpec;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.ServiceSpec;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/**
 * Tests how a migration on Kubernetes is planned from ZooKeeper's manifests and its servers' reports: which servers
 * are found, which setups are refused, and which Services, NetworkPolicies and Role result.
 */
class PlanningTest {
    private static final MigrationNames NAMES = new MigrationNames("ns", "zk");
    private static final KubernetesSerialization YAML = new KubernetesSerialization();
    private static final String DOMAIN = ".zookeeper-headless.ns.svc.cluster.local";
    private static final String DENY_ALL = """
            ---
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: deny}
            spec: {podSelector: {}, policyTypes: [Ingress, Egress]}
            """;
    private static final ServerReport SILENT = new ServerReport(false, Map.of());
    private static final ServerReport STANDALONE = new ServerReport(true, Map.of("maxSessionTimeout", "120000"));
    private static final String PORT_VARIABLE = "- {name: ZOO_PORT_NUMBER";

    @Test
    void bitnamiShapeIsRecognized() {
        MigrationPlan plan = plan(survey(manifests("bitnami")));
        assertThat(plan.source().servers())
                .hasSize(3)
                .last()
                .isEqualTo(new SourceServer(3, "zookeeper-2" + DOMAIN, 2888, 3888, 2182, true));
        assertThat(plan.services()).containsExactly("zookeeper");
        assertThat(plan.headlessServices()).containsExactly("zookeeper-headless");
        assertThat(plan.pvcs()).containsExactly("data-zookeeper-0", "data-zookeeper-1", "data-zookeeper-2");
        assertThat(plan.bridge())
                .isEqualTo(new BridgeSpec("registry:5000/quorate/tools:1.2", 3L << 30, null, null, null));
        assertThat(YAML.unmarshal(YAML.asJson(plan), MigrationPlan.class)).isEqualTo(plan);
    }

    @Test
    void pravegaShapeIsRecognized() {
        Survey survey = survey(manifests("pravega"));
        MigrationPlan plan = plan(survey);
        assertThat(plan.source().servers())
                .hasSize(3)
                .first()
                .isEqualTo(new SourceServer(1, "zookeeper-0" + DOMAIN, 2888, 3888, 2181, true));
        assertThat(plan.services()).containsExactly("zookeeper-client");
        assertThat(survey.warnings()).singleElement().asString().contains("skipACL");
        assertThat(survey.exposures(null)).isEmpty();
        assertThat(survey.policies().forBridge()).isEmpty();
        assertThat(survey.policies().forClients()).isEmpty();
    }

    @Test
    void planThatOlderJobsCanRunHasOnlyTheirFields() {
        String stored = YAML.asJson(plan(survey(manifests("bitnami"))));
        assertThat(stored).doesNotContain("disk", "dataInPods");
        assertThat(YAML.unmarshal(stored, MigrationPlan.class).keepsPods()).isFalse();
        // So an older Job fails to read a plan with a field that it does not know.
        assertThatThrownBy(() -> YAML.unmarshal(stored.replaceFirst("\\{", "{\"newer\":true,"), MigrationPlan.class))
                .hasStackTraceContaining("newer");
    }

    @Test
    void oneServerMovesThroughItsFiles() {
        MigrationPlan plan = plan(survey(manifests("pinot"), STANDALONE));
        ServerDisk disk = Objects.requireNonNull(plan.disk());
        assertThat(disk.pod().name()).isEqualTo("zookeeper-0");
        assertThat(disk.mounts())
                .containsExactly(
                        new ServerDisk.Mount("data-zookeeper-0", "/data", null),
                        new ServerDisk.Mount("datalog-zookeeper-0", "/datalog", null));
        assertThat(YAML.unmarshal(YAML.asJson(plan), MigrationPlan.class)).isEqualTo(plan);

        PodSpec job =
                disk.addTo(new PodSpecBuilder().addNewContainer().endContainer().build(), "node-1");
        assertThat(job.getVolumes())
                .hasSize(2)
                .allMatch(volume -> volume.getPersistentVolumeClaim().getReadOnly());
        assertThat(job.getContainers().getFirst().getVolumeMounts()).hasSize(2).allMatch(VolumeMount::getReadOnly);
        assertThat(job.getSecurityContext().getRunAsUser()).isEqualTo(1000);
        assertThat(YAML.asJson(job.getAffinity())).contains("node-1");
    }

    @Test
    void serverWhoseFilesTheJobCannotReadIsRefused() {
        String pinot = manifests("pinot");
        assertThatThrownBy(() -> plan(survey(pinot.replace("ReadWriteOnce", "ReadWriteOncePod"), STANDALONE)))
                .hasMessageContaining("ReadWriteOncePod");
        assertThatThrownBy(() -> plan(survey(withoutPvcs(pinot), STANDALONE, "dataDir=/data")))
                .hasMessageContaining("all the data of zookeeper-0 on PVCs");
        assertThatThrownBy(() -> plan(survey(pinot, STANDALONE, "dataLogDir=/database")))
                .hasMessageContaining("all the data of zookeeper-0 on PVCs");
        assertThatThrownBy(() -> survey(pinot.replace("replicas: 1", "replicas: 3"), STANDALONE))
                .hasMessageContaining("form no ensemble");
    }

    @Test
    void weightsDecideWhetherFilesOrTheLeaderAreRead() {
        String members = members("zookeepers") + "group.1=1:2:3\n";
        MigrationPlan heavy = plan(survey(manifests("altinity"), report(members + "weight.2=10")));
        assertThat(Objects.requireNonNull(heavy.disk()).pod().name()).isEqualTo("zookeeper-1");
        assertThat(plan(survey(manifests("altinity"), report(members + "weight.1=2\nweight.2=2")))
                        .disk())
                .isNull();
    }

    @Test
    void serversTellTheirMembersOrTheUserDoes() {
        String pulsar = manifests("pulsar");
        assertThatThrownBy(() -> survey(pulsar, SILENT)).hasMessageContaining("--zookeeper-setting server.N=");
        Survey told = survey(pulsar, report(members("zookeeper")));
        assertThat(told.source().servers()).extracting(SourceServer::id).containsExactly(1L, 2L, 3L);
        assertThat(told.address()).isEqualTo("zookeeper:2181");
        assertThat(survey(
                                pulsar,
                                report("server.7=elsewhere:1:2"),
                                members("zookeeper").split("\n", 0))
                        .source())
                .isEqualTo(told.source());
    }

    @Test
    void wildcardOfOneServerIsReplacedByTheNameThatAnotherKnows() {
        List<HasMetadata> objects = YAML.unmarshal(manifests("pulsar"));
        var discovery = new SourceDiscovery(
                (StatefulSet) objects.getFirst(),
                name -> Map.of(),
                (pod, port) -> report(members("zookeeper").replaceFirst(pod + "[^:]+", "0.0.0.0")),
                Map.of());
        assertThat(discovery.source().servers())
                .extracting(SourceServer::host)
                .allMatch(host -> host.startsWith("zookeeper-"));
    }

    @Test
    void tlsPortMayBeInTheServerLines() {
        List<HasMetadata> objects = YAML.unmarshal(manifests("pulsar"));
        String lines = members("zookeeper").replaceAll("(?m)^(server[^;\\n]*).*$", "$1;2181;2281");
        var discovery = new SourceDiscovery(
                (StatefulSet) objects.getFirst(), name -> Map.of(), (pod, port) -> report(lines), Map.of());
        assertThat(discovery.source().securePort()).isEqualTo(2281);
    }

    @Test
    void podsWithoutPvcsAreKeptUntilTheCommit() {
        MigrationPlan plan = plan(survey(withoutPvcs(manifests("pravega"))));
        assertThat(plan.keepsPods()).isTrue();
        assertThat(((Role) new BridgeJob(NAMES, plan).access().get(1)).getRules())
                .allSatisfy(rule -> assertThat(rule.getResourceNames()).isNotEmpty());
    }

    @Test
    void dataInAnUnknownPlaceOrOnNoVolumeCountsAsHavingNoPvc() {
        assertThat(plan(survey(withoutPvcs(manifests("bitnami")))).keepsPods()).isTrue();
        MigrationPlan plan = plan(survey(manifests("bitnami"), SILENT, "dataLogDir=/elsewhere"));
        assertThat(plan.keepsPods()).isTrue();
        assertThat(plan.pvcs()).hasSize(3);
    }

    @Test
    void settingsThatTheEnsembleLacksAreListed() {
        Survey survey = survey(manifests("altinity"), report(members("zookeepers") + "maxSessionTimeout=2000000000"));
        var required = new RequiredSettings(survey.settings(), Map.of());
        assertThat(required.lacking())
                .isEqualTo(
                        Map.of("jute.maxbuffer", "8388608", "maxSessionTimeout", "86400000", "maxClientCnxns", "2000"));
        Ensemble printed = YAML.unmarshal(
                String.join("\n", required.manifest(NAMES, survey.source(), survey.statefulSet())), Ensemble.class);
        assertThat(printed.getSpec().config()).isEqualTo(required.lacking());
        assertThat(new RequiredSettings(survey.settings(), required.lacking()).describe())
                .isEmpty();
        assertThat(new RequiredSettings(Map.of("maxClientCnxns", "0", "jute.maxbuffer", "0xfffff"), Map.of()).lacking())
                .isEqualTo(Map.of("maxClientCnxns", "0"));
        assertThat(new RequiredSettings(Map.of(), Map.of()).describe())
                .singleElement()
                .asString()
                .contains("jute.maxbuffer=BYTES");
    }

    @Test
    void printedEnsembleHasTheUsersOfBitnamisChart() {
        Survey survey = survey(withVariable("ZOO_ENABLE_AUTH"));
        List<String> lines = new RequiredSettings(survey.settings(), Map.of())
                .manifest(NAMES, survey.source(), survey.statefulSet());
        assertThat(YAML.unmarshal(String.join("\n", lines), Ensemble.class)
                        .getSpec()
                        .auth())
                .isEqualTo(new AuthSpec(null, "zk-users", null, null));
    }

    @Test
    void clientAuthenticationThatTheEnsembleLacksIsReported() {
        var users = new AuthSpec(null, "users", null, null);
        var bitnami =
                new ClientAuthentication(survey(withVariable("ZOO_ENABLE_AUTH")).settings());
        assertThat(bitnami.warnings(null)).singleElement().asString().contains("ZOO_SERVER_USERS");
        assertThat(bitnami.warnings(users)).isEmpty();

        String flags = "-Dzookeeper.authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider"
                + " -Dzookeeper.sessionRequireClientSASLAuth=true";
        var required =
                new ClientAuthentication(survey(withVariable("JVMFLAGS", flags)).settings());
        assertThat(required.warnings(null)).hasSize(1);
        assertThat(required.exposure(users).orElseThrow()).contains("spec.auth.required");
        assertThat(required.exposure(new AuthSpec(null, "users", null, true))).isEmpty();
        assertThat(bitnami.exposure(null)).isEmpty();

        String enforced = "-Dzookeeper.enforce.auth.enabled=true -Dzookeeper.enforce.auth.schemes=sasl";
        assertThat(survey(withVariable("JVMFLAGS", enforced)).exposures(users))
                .anyMatch(line -> line.contains("spec.auth.required"));
        assertThat(survey(withVariable("JVMFLAGS", enforced + ",ip")).exposures(users))
                .noneMatch(line -> line.contains("spec.auth.required"));

        assertThat(new ClientAuthentication(
                                survey(withVariable("ZOO_ENABLE_AUTH", "no")).settings())
                        .warnings(null))
                .isEmpty();
    }

    @Test
    void jobAsksBothAutoscalersNotToEvictIt() {
        Survey survey = survey(manifests("bitnami"));
        assertThat(new BridgeJob(NAMES, plan(survey))
                        .job(List.of(survey.member()), List.of())
                        .getSpec()
                        .getTemplate()
                        .getMetadata()
                        .getAnnotations())
                .containsEntry("cluster-autoscaler.kubernetes.io/safe-to-evict", "false")
                .containsEntry("karpenter.sh/do-not-disrupt", "true");
    }

    @Test
    void serverIdsFollowTheManifests() {
        String bitnami = manifests("bitnami");
        assertThat(ids(bitnami.replace("::1", "::7").replace("::2", "::8").replace("::3", "::9")))
                .containsExactly(7L, 8L, 9L);
        assertThat(ids(bitnami.replaceAll("::\\d", ""))).containsExactly(1L, 2L, 3L);
        assertThat(ids(bitnami.replaceAll("(zookeeper-(\\d)\\S+)::\\d", "server.1$2=$1;2181")))
                .containsExactly(10L, 11L, 12L);
    }

    @Test
    void statefulSetsThatCannotBeMovedSafelyAreRefused() {
        String bitnami = manifests("bitnami");
        assertRefused(bitnami.replace("ZOO_SERVERS", "OTHER"), "lists no ZooKeeper servers");
        assertRefused(bitnami.replace("replicas: 3", "replicas: 4"), "has 4 replicas, but its servers are");
        assertRefused(
                bitnami.replace("zookeeper-2.zookeeper-headless", "elsewhere.example"), "must be one of its Pods");
        assertRefused(bitnami.replace(":3888::3", ":3888:observer::3"), "has two voters");
        assertRefused(bitnami.replace(":3888::3", ":x"), "server.3");
        assertRefused(bitnami.replace("\"2182\"", "many"), "has 'many' where a port");
        assertRefused(bitnami.replace("clusterIP: None", ""), "is not headless");
        assertRefused(manifests("pravega").replace("name: zookeeper-client", "name: zk-client"), "needs another name");
        assertThatThrownBy(() -> Survey.requireDistinctNames(NAMES, "zk")).hasMessageContaining("needs another name");
    }

    @Test
    void securityOfBothSidesMustFit() {
        String tls = withVariable("ZOO_TLS_QUORUM_ENABLE");
        assertRefused(tls, "--quorum-tls-secret");
        assertThat(plan(survey(tls), "--quorum-tls-secret=certs").bridge().tlsSecret())
                .isEqualTo("certs");
        assertRefused(withVariable("ZOO_ENABLE_QUORUM_AUTH"), "--quorum-jaas-secret");
        assertRefused(withVariable("ZOO_TLS_CLIENT_ENABLE"), "accepts clients with TLS");
        assertThatThrownBy(() -> plan(survey(manifests("bitnami"), TlsSpec.defaults())))
                .hasMessageContaining("the Ensemble requires TLS");
        assertThat(survey(withVariable("ZOO_TLS_CLIENT_ENABLE"), TlsSpec.defaults())
                        .source()
                        .clientPorts())
                .containsExactly(2182, 3181);
    }

    @Test
    void planHoldsNoPasswordOfZooCfg() {
        String manifests = manifests("pravega").replace("syncLimit=2", "ssl.quorum.keyStore.password=hidden");
        assertThat(YAML.asJson(plan(survey(manifests)))).doesNotContain("hidden");
    }

    @Test
    void badMemoryIsRefused() {
        Survey survey = survey(manifests("pravega"));
        assertThat(plan(survey, "--memory=1.5Gi").bridge().memoryBytes()).isEqualTo(3L << 29);
        assertThatThrownBy(() -> plan(survey, "--memory=4")).hasMessageContaining("at least 256Mi");
    }

    @Test
    void redirectedServiceKeepsOnlyItsClientPort() {
        Survey survey = survey(manifests("bitnami"));
        var routes = new Routes(NAMES, survey.source());
        ServiceSpec service = routes.toMembers(survey.services().get(1).getSpec());
        assertThat(service.getSelector()).isEqualTo(NAMES.memberLabels());
        assertThat(service.getPorts())
                .extracting(ServicePort::getPort, port -> port.getTargetPort().getIntVal())
                .containsExactly(tuple(2181, 2181));

        // Clients of a Pod's name use the container's port, not the Service's.
        ServiceSpec alias = routes.alias(survey.source().pods().getFirst()).getSpec();
        assertThat(alias.getPorts()).extracting(ServicePort::getPort).containsExactly(2182, 2888, 3888, 9141);
        assertThat(routes.toMembers(alias).getPorts())
                .extracting(ServicePort::getPort, port -> port.getTargetPort().getIntVal())
                .containsExactly(tuple(2182, 2181));
    }

    @Test
    void podsThatAreNotIsolatedGetNoPolicy() {
        Survey survey = survey(manifests("bitnami"));
        assertThat(names(survey.policies().forBridge())).containsExactly("zk-migration-source");
        assertThat(survey.policies().forClients()).isEmpty();
        assertThat(survey.exposures(null)).singleElement().asString().contains("set spec.networkPolicy");
    }

    @Test
    void clientsKeepTheirAccessUnderDefaultDeny() {
        MigrationPolicies policies =
                survey(manifests("bitnami") + DENY_ALL + """
                ---
                apiVersion: networking.k8s.io/v1
                kind: NetworkPolicy
                metadata: {name: kafka}
                spec:
                  podSelector: {matchLabels: {app: kafka}}
                  policyTypes: [Egress]
                  egress:
                    - ports: [{port: client}]
                      to: [{podSelector: {matchExpressions: [{key: app.kubernetes.io/name, operator: In, values: [zookeeper]}]}}]
                """).policies();
        assertThat(names(policies.forBridge()))
                .containsExactly("zk-migration-source", "zk-migration-admin", "zk-migration-egress");
        assertThat(policies.forBridge().get(1).getSpec().getIngress().getFirst().getPorts())
                .extracting(port -> port.getPort().getIntVal())
                .containsExactly(2181, 8080);
        List<NetworkPolicy> forClients = policies.forClients();
        assertThat(names(forClients)).containsExactly("zk-migrated-clients", "zk-migrated-clients.kafka");
        assertThat(forClients.getFirst().getSpec().getIngress().getFirst().getFrom())
                .extracting(peer -> peer.getPodSelector().getMatchLabels())
                .containsExactly(Map.of("zookeeper-client", "true"));
        assertThat(forClients.getLast().getSpec().getPodSelector().getMatchLabels())
                .isEqualTo(Map.of("app", "kafka"));
    }

    @Test
    void defaultPolicyIsLiftedForOtherNamespacesAndNeverAddedTo() {
        String byDefault = """
                ---
                apiVersion: networking.k8s.io/v1
                kind: NetworkPolicy
                metadata: {name: zk-default-ingress}
                spec:
                  podSelector: {matchLabels: {app.kubernetes.io/instance: zk, app.kubernetes.io/component: member}}
                  policyTypes: [Ingress]
                """;
        Survey open = survey(manifests("pravega") + byDefault);
        assertThat(open.liftsDefaultPolicy(Map.of())).isTrue();
        assertThat(open.policies().forBridge()).isEmpty();
        assertThat(open.policies().forClients()).isEmpty();
        assertThat(open.exposures(null)).isEmpty();

        Survey limitedToItsNamespace = survey(manifests("bitnami") + byDefault);
        assertThat(limitedToItsNamespace.liftsDefaultPolicy(Map.of())).isFalse();
        assertThat(limitedToItsNamespace.policies().forClients()).isEmpty();
        assertThat(limitedToItsNamespace.exposures(null)).hasSize(1);

        assertThat(survey(manifests("pravega")).liftsDefaultPolicy(Map.of())).isFalse();
        assertThat(survey(manifests("pravega"))
                        .liftsDefaultPolicy(Map.of("quorate.dev/defaults", "tls,network-policy")))
                .as("before the operator has created it")
                .isTrue();
        assertThat(survey(manifests("pravega") + byDefault + DENY_ALL).liftsDefaultPolicy(Map.of()))
                .isFalse();
    }

    @Test
    void membersAreNotOpenedIfZooKeeperAdmitsNoClient() {
        assertThat(survey(manifests("pravega") + DENY_ALL).policies().forClients())
                .isEmpty();
    }

    @Test
    void everyRuleOfTheRoleNamesItsObjects() {
        var role = (Role) new BridgeJob(NAMES, plan(survey(manifests("bitnami"))))
                .access()
                .get(1);
        assertThat(role.getRules())
                .isNotEmpty()
                .allSatisfy(rule -> assertThat(rule.getResourceNames()).isNotEmpty());
    }

    private static String withoutPvcs(String manifests) {
        return manifests.replace("volumeClaimTemplates", "unused");
    }

    private static String members(String service) {
        return IntStream.range(0, 3)
                .mapToObj(ordinal -> "server.%d=zookeeper-%d.%s.ns.svc.cluster.local:2888:3888:participant\n"
                        .formatted(ordinal + 1, ordinal, service))
                .collect(Collectors.joining());
    }

    private static ServerReport report(String lines) {
        return new ServerReport(false, ServerReport.assignments(lines));
    }

    private static String manifests(String shape) {
        try (InputStream in = Objects.requireNonNull(PlanningTest.class.getResourceAsStream(shape + ".yaml"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).replace("NAMESPACE", "ns");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String withVariable(String name) {
        return withVariable(name, "true");
    }

    private static String withVariable(String name, String value) {
        return manifests("bitnami")
                .replace(
                        PORT_VARIABLE,
                        "- {name: " + name + ", value: \"" + value + "\"}\n            " + PORT_VARIABLE);
    }

    private static Survey survey(String manifests) {
        return survey(manifests, manifests.contains("env.sh") ? report(members("zookeeper-headless")) : SILENT);
    }

    private static Survey survey(String manifests, TlsSpec tls) {
        return survey(manifests, tls, SILENT, Map.of());
    }

    private static Survey survey(String manifests, ServerReport report, String... given) {
        return survey(manifests, null, report, ServerReport.assignments(String.join("\n", given)));
    }

    private static Survey survey(
            String manifests, @Nullable TlsSpec tls, ServerReport report, Map<String, String> given) {
        List<HasMetadata> objects = YAML.unmarshal(manifests);
        var statefulSet = (StatefulSet) objects.getFirst();
        Pod member = new PodBuilder()
                .withNewMetadata()
                .withLabels(NAMES.memberLabels())
                .endMetadata()
                .withNewSpec()
                .addNewContainer()
                .withName("member")
                .withImage("registry:5000/quorate/ensemble:1.2@sha256:ab")
                .endContainer()
                .endSpec()
                .build();
        var discovery = new SourceDiscovery(
                statefulSet, name -> all(objects, ConfigMap.class).getFirst().getData(), (pod, port) -> report, given);
        return new Survey(
                NAMES,
                tls,
                member,
                statefulSet,
                discovery.source(),
                discovery.settings(),
                all(objects, Service.class),
                all(objects, NetworkPolicy.class));
    }

    private static <T> List<T> all(List<HasMetadata> objects, Class<T> kind) {
        return objects.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    private static MigrationPlan plan(Survey survey, String... options) {
        return survey.plan(CommandLine.populateCommand(new BridgeOptions(), options), Duration.ofMinutes(1), true);
    }

    private static List<Long> ids(String manifests) {
        return survey(manifests).source().servers().stream()
                .map(SourceServer::id)
                .toList();
    }

    private static List<String> names(List<NetworkPolicy> policies) {
        return policies.stream().map(policy -> policy.getMetadata().getName()).toList();
    }

    private static void assertRefused(String manifests, String reason) {
        assertThatThrownBy(() -> plan(survey(manifests)))
                .isInstanceOf(CliException.class)
                .hasMessageContaining(reason);
    }
}
