package dev.quorate.e2e.failpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.operator.Operator;
import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.network.NetworkPolicies;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which Ensembles get TLS and a NetworkPolicy without asking, and how long they keep them. */
class DefaultsTest {
    private static final String POLICY = "zk-default-ingress";
    private static final String OWN_POLICY = """
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: own}
            spec:
              podSelector: {matchLabels: {quorate.dev/ensemble: zk}}
              policyTypes: [Ingress]
              ingress: [{ports: [{port: 2181}]}]
            """;

    private final ModelCluster cluster;
    private final KubernetesClient client;
    private @Nullable Operator operator;

    DefaultsTest(@TempDir Path folder) throws IOException {
        cluster = ModelCluster.start(folder, "127.77.41");
        client = cluster.client();
    }

    @AfterEach
    void stop() {
        try (cluster) {
            if (operator != null) {
                operator.close();
            }
        }
    }

    @Test
    void newEnsembleIsProtectedAlsoAfterItIsDeletedAndCreatedAgain() {
        start();
        assertThat(cluster.pods())
                .allMatch(
                        pod -> "https".equals(pod.getMetadata().getAnnotations().get("quorate.dev/admin-scheme")));
        var tls = Objects.requireNonNull(status().tls());
        assertThat(List.of(tls.peers(), tls.admin(), tls.clients()))
                .containsExactly("Required", "Required", "Disabled");
        assertThat(Instant.parse(tls.notAfter())).isAfter(Instant.now().plus(Duration.ofDays(3 * 366)));
        assertThat(tls.adminCa()).startsWith("-----BEGIN CERTIFICATE-----");
        assertThat(client.secrets().withName("zk-binding").require().getData()).doesNotContainKey("ca.crt");
        assertThat(clients()).contains("admits clients in the namespace default.", "client-namespaces=NAMESPACE");
        assertThat(client.getKubernetesSerialization()
                        .asJson(policy(POLICY).getSpec().getIngress()))
                .isEqualTo("""
                        [{"from":[{"podSelector":{"matchLabels":{"app.kubernetes.io/component":"member",\
                        "app.kubernetes.io/instance":"zk","app.kubernetes.io/name":"quorate"}}}],\
                        "ports":[{"port":2888,"protocol":"TCP"}]},\
                        {"from":[{"podSelector":{}}],"ports":[{"port":2181,"protocol":"TCP"}]},\
                        {"ports":[{"port":8080,"protocol":"TCP"},{"port":4143,"protocol":"TCP"},\
                        {"port":15008,"protocol":"TCP"}]},\
                        {"ports":[{"endPort":2180,"port":1,"protocol":"TCP"},{"endPort":2887,"port":2182,"protocol":"TCP"},\
                        {"endPort":65535,"port":2889,"protocol":"TCP"},{"protocol":"UDP"}]}]""");

        patch("{\"spec\": {\"replicas\": 4}}");
        until(() -> cluster.isSettled() && owners(POLICY).size() == 5);
        assertThat(pvcs())
                .hasSize(4)
                .allMatch(pvc -> "tls,network-policy"
                        .equals(pvc.getMetadata().getAnnotations().get(Labels.DEFAULTS)));
        assertThat(ensemble().require().getMetadata().getAnnotations())
                .containsEntry(Labels.DEFAULTS, "tls,network-policy");

        String uid = policy(POLICY).getMetadata().getUid();
        recreate(4, () -> until(() -> !owners(POLICY).contains("zk")));
        assertThat(policy(POLICY).getMetadata().getUid()).isEqualTo(uid);
        assertThat(owners(POLICY)).contains("zk");
        assertThat(Objects.requireNonNull(status().tls()).peers()).isEqualTo("Required");

        ensemble().delete();
        client.persistentVolumeClaims().delete();
        until(() -> policies().isEmpty());
    }

    @Test
    void defaultPolicyFollowsTheAnnotationAndYieldsToTheSpec() {
        start();
        List<String> pods = podUids();
        annotate("shop");
        until(() -> clients().contains("namespaces default, shop.") && admits("shop"));
        assertThat(clients()).endsWith("client-namespaces=shop,NAMESPACE");
        patch("{\"spec\": {\"tenants\": {\"namespaces\": [\"search\"]}}}");
        until(() -> admits("search"));

        patch("{\"spec\": {\"networkPolicy\": {}}}");
        until(() -> policies().equals(List.of("zk-members")));
        assertThat(owners("zk-members")).containsExactly("zk", "data-zk-1", "data-zk-2", "data-zk-3");
        patch("{\"spec\": {\"networkPolicy\": null}}");
        until(() -> policies().equals(List.of(POLICY)));
        patch("{\"spec\": {\"services\": {\"advertiseMembers\": true, \"client\": {\"type\": \"NodePort\"}}}}");
        until(() -> policies().isEmpty() && clients().contains("spec.services exposes"));
        patch("{\"spec\": {\"services\": null}}");
        until(() -> policies().equals(List.of(POLICY)));
        assertThat(podUids()).isEqualTo(pods);

        // Members that accept any client keep the policy.
        client.resource("apiVersion: v1\nkind: Secret\nmetadata: {name: users}\nstringData: {app: password}")
                .create();
        patch("{\"spec\": {\"paused\": true, \"auth\": {\"required\": true, \"usersSecret\": \"users\"}}}");
        until(() -> hasReason("Paused"));
        assertThat(policies()).containsExactly(POLICY);
        patch("{\"spec\": {\"paused\": false}}");
        until(() -> policies().isEmpty());
        assertThat(podUids()).doesNotContainAnyElementsOf(pods);
    }

    @Test
    void defaultPolicyStaysWhileAnotherWouldCloseThePeerPort() {
        start();
        client.resource(OWN_POLICY).create();
        annotate("*");
        until(() -> cluster.isSettled() && clients().contains("NetworkPolicy own also selects"));
        assertThat(policies()).containsExactly("own", POLICY);
        client.resource(OWN_POLICY).delete();
        annotate("*,"); // No watch reports the deletion.
        until(() -> policies().isEmpty());
    }

    @Test
    void defaultPolicyBesideAnEarlierOneOutlastsIt() {
        client.resource(OWN_POLICY).create();
        start();
        assertThat(policies()).containsExactly("own", POLICY);
        assertThat(NetworkPolicies.isOpen(policy(POLICY))).isFalse();
        assertThat(clients()).contains("clients in no namespace", "NetworkPolicy own also selects");
        client.resource(OWN_POLICY).delete();
        recreate(3, () -> {});
        assertThat(policies()).containsExactly(POLICY);
        assertThat(clients()).contains("admits clients in the namespace default. Other clients time out");
        assertThat(Objects.requireNonNull(status().tls()).peers()).isEqualTo("Required");
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET .*/networkpolicies", "PATCH .*/networkpolicies/.*"})
    void operatorWithoutTheRightToPoliciesLeavesOnlyTls(String forbidden) throws Exception {
        try (var proxy = FaultInjectingProxy.open(cluster.url(), FaultInjectingProxy.Rules.open());
                var connection = ModelCluster.connect(proxy.url())) {
            proxy.forbid(call ->
                    (call.getRequestMethod() + " " + call.getRequestURI().getPath()).matches(forbidden));
            try (var _ = Operator.start(connection, ModelCluster.SETTINGS, lost -> {})) {
                until(cluster::isSettled);
            }
        }
        assertThat(policies()).isEmpty();
        assertThat(clients()).contains("could not list or create");
        assertThat(Objects.requireNonNull(status().tls()).peers()).isEqualTo("Required");
    }

    @Test
    void ensembleOfAnOlderOperatorStaysOpenUntilItsStatusIsFollowed() {
        Ensemble stored = ensemble().require();
        var identity = new ClusterIdentity(stored.getMetadata().getUid(), List.of(1, 2, 3));
        var older = new DesiredState(
                new ResourceNames("default", "zk"),
                new Owner("zk", identity.clusterId()),
                stored.getSpec(),
                identity,
                List.of(),
                List.of(),
                true);
        identity.initialMembers().forEach(id -> client.resource(older.pvc(id)).create());
        start();
        recreate(4, () -> {});
        List<String> lostByTheDeletion = cluster.members().quorumLosses();
        assertThat(status().tls()).isNull();
        assertThat(policies()).isEmpty();
        assertThat(pvcs())
                .hasSize(4)
                .noneMatch(pvc -> Labels.annotation(pvc, Labels.DEFAULTS).isPresent());

        annotate(clients().substring(clients().lastIndexOf('=') + 1));
        until(() -> hasReason("InvalidSpec"));
        assertThat(policies()).as("after a pasted placeholder").isEmpty();
        annotate("shop");
        until(() -> admits("shop"));

        patch(Objects.requireNonNull(Objects.requireNonNull(status().access()).encryption())
                .split("'", -1)[1]);
        until(() -> cluster.isSettled()
                && Objects.requireNonNull(status().tls()).peers().equals("Required"));
        assertThat(client.secrets().withName("zk-binding").require().getData()).doesNotContainKey("ca.crt");
        assertThat(cluster.members().quorumLosses()).isEqualTo(lostByTheDeletion);
    }

    private void start() {
        operator = Operator.start(client, ModelCluster.SETTINGS, lost -> {});
        until(cluster::isSettled);
    }

    private void recreate(int replicas, Runnable meanwhile) {
        ensemble().delete();
        until(() -> client.pods().list().getItems().isEmpty());
        meanwhile.run();
        client.resource(ModelCluster.ensemble(replicas, "model:0")).create();
        until(cluster::isSettled);
    }

    private static void until(BooleanSupplier condition) {
        await().atMost(ModelCluster.SETTLED_WITHIN).until(condition::getAsBoolean);
    }

    private Resource<Ensemble> ensemble() {
        return client.resources(Ensemble.class).withName("zk");
    }

    private void patch(String json) {
        ensemble().patch(PatchContext.of(PatchType.JSON_MERGE), json);
    }

    private void annotate(String namespaces) {
        patch("{\"metadata\": {\"annotations\": {\"" + Labels.CLIENT_NAMESPACES + "\": \"" + namespaces + "\"}}}");
    }

    private EnsembleStatus status() {
        return Objects.requireNonNull(ensemble().require().getStatus());
    }

    private boolean hasReason(String reason) {
        return status().conditions().stream().map(Condition::reason).anyMatch(reason::equals);
    }

    private String clients() {
        return Objects.requireNonNull(status().access()).clients();
    }

    private List<PersistentVolumeClaim> pvcs() {
        return client.persistentVolumeClaims().list().getItems();
    }

    private List<String> podUids() {
        return cluster.pods().stream().map(pod -> pod.getMetadata().getUid()).toList();
    }

    private List<String> policies() {
        return client.resources(NetworkPolicy.class).list().getItems().stream()
                .map(policy -> policy.getMetadata().getName())
                .toList();
    }

    private NetworkPolicy policy(String name) {
        return client.resources(NetworkPolicy.class).withName(name).require();
    }

    private List<String> owners(String name) {
        return policy(name).getMetadata().getOwnerReferences().stream()
                .map(OwnerReference::getName)
                .toList();
    }

    private boolean admits(String namespace) {
        return policies().contains(POLICY)
                && policy(POLICY).getSpec().getIngress().get(1).toString().contains("values=[" + namespace + "]");
    }
}
