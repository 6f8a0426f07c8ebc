package dev.quorate.e2e.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.crds.AuthSpec;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleTenantSpec.DeletionPolicy;
import dev.quorate.crds.EnsembleTenantStatus;
import dev.quorate.crds.TenantLimits;
import dev.quorate.crds.TlsSpec;
import dev.quorate.e2e.Clusters;
import dev.quorate.localcluster.Cluster;
import dev.quorate.localcluster.LocalCluster;
import dev.quorate.operator.Operator;
import dev.quorate.operator.Settings;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.http.BasicBuilder;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.Interceptor;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Takes the EnsembleTenants of two namespaces through their lives, and checks each stage with ZooKeeper's client. */
@Tag("cluster")
class SharedEnsembleTest {
    private static final int SESSION_TIMEOUT_MS = 40_000;

    private final Cluster cluster;
    private final LoadedEnsemble ensemble;
    private final Team shop;
    private final Team search;
    private final List<ZooKeeper> clients = new ArrayList<>();

    SharedEnsembleTest(@TempDir Path folder) {
        cluster = Clusters.open(folder);
        ensemble = new LoadedEnsemble(cluster, "zk");
        shop = Team.create(cluster, "shop");
        search = Team.create(cluster, "search");
    }

    @AfterEach
    void close() throws InterruptedException {
        try (cluster;
                ensemble) {
            for (ZooKeeper client : clients) {
                client.close();
            }
        }
    }

    @Test
    void tenantsSecretOpensItsOwnSubtreeAndNoOther() throws Exception {
        start(1);
        allow(shop, search);
        shop.createTenant(spec -> spec);
        search.createTenant(spec -> spec);
        shop.awaitReason("Active");
        search.awaitReason("Active");

        checkIsolationAndLimits();
    }

    @Test
    @Tag("full")
    void twoNamespacesGoThroughCreationRotationAndDeletion() throws Exception {
        start(3);
        List<String> pods = ensemble.uids();
        shop.createTenant(spec -> spec.toBuilder().passwordOverlapSeconds(1).build());
        search.createTenant(spec -> spec.toBuilder()
                .limits(TenantLimits.none().toBuilder().znodes(1000L).build())
                .deletionPolicy(DeletionPolicy.Delete)
                .build());
        shop.awaitReason("NamespaceNotAllowed");
        assertThat(shop.secret().get()).isNull();

        allow(shop, search);
        shop.awaitReason("Active");
        search.awaitReason("LimitsCapped");
        assertThat(shop.binding("connection-string"))
                .isEqualTo("zk-client." + cluster.namespace() + ".svc:2181" + shop.root());
        assertThat(shop.binding("ca.crt")).startsWith("-----BEGIN CERTIFICATE-----");
        checkIsolationAndLimits();

        rotate();
        deleteAndKeepTheData();
        deleteWithTheData();

        // The operator's Role in the namespace goes with it. The local cluster does not empty a namespace.
        ZooKeeper application = connect(shop);
        if (cluster instanceof LocalCluster) {
            shop.tenant().delete();
        }
        cluster.client().namespaces().withName(shop.namespace()).delete();
        awaitRevoked(application);
        await().atMost(LoadedEnsemble.LIMIT)
                .until(() ->
                        cluster.client().namespaces().withName(shop.namespace()).get() == null);
        assertThat(ensemble.uids()).as("no member was restarted").isEqualTo(pods);
    }

    private void checkIsolationAndLimits() throws Exception {
        ZooKeeper shopClient = connect(shop);
        create(shopClient, "/orders", CreateMode.PERSISTENT);
        shopClient.close();
        ZooKeeper searchClient = connect(search);
        for (int i = 1; i < 5; i++) {
            create(searchClient, "/index-" + i, CreateMode.PERSISTENT);
        }
        assertThatThrownBy(() -> create(searchClient, "/index-5", CreateMode.PERSISTENT))
                .isInstanceOf(KeeperException.QuotaExceededException.class);
        assertDenied(search.login(), shop.root() + "/orders");

        await().atMost(LoadedEnsemble.LIMIT).untilAsserted(() -> {
            EnsembleTenantStatus status = search.status();
            assertThat(status.usage()).isNotNull();
            assertThat(status.usage().znodes()).isEqualTo(5);
            assertThat(status.usage().connections()).isEqualTo(1);
            assertThat(Objects.requireNonNull(status.limits()).znodes()).isEqualTo(5);
        });
    }

    /** Each team runs an old and a new client side by side, as during a rolling restart of its application. */
    private void rotate() throws Exception {
        search.patch("{\"spec\": {\"passwordOverlapSeconds\": 1}}");
        String shopsOldLogin = shop.login();
        String searchsOldLogin = search.login();
        ZooKeeper old = connect(shop);
        create(old, "/lock", CreateMode.EPHEMERAL);
        for (Team team : List.of(shop, search)) {
            team.patch("{\"metadata\": {\"annotations\": {\"quorate.dev/rotate-credentials\": \"1\"}}}");
            team.awaitReason("RotatingCredentials");
        }
        assertThat(shop.login()).isNotEqualTo(shopsOldLogin);
        cluster.replaceOperator();

        // Search restarts first. Its rotation ends, while that of shop waits for the old client.
        for (ZooKeeper client : clients) {
            if (!client.equals(old)) {
                client.close();
            }
        }
        ZooKeeper current = connect(shop);
        search.awaitReason("LimitsCapped");
        search.awaitLimitWarning("TenantAtLimit");
        assertDenied(searchsOldLogin, search.root());
        shop.awaitReason("RotatingCredentials");
        assertThat(retrying(() -> old.exists("/lock", false)).getEphemeralOwner())
                .isEqualTo(old.getSessionId());

        old.close();
        shop.awaitReason("Active");
        assertThat(shop.secret().require().getData()).doesNotContainKey("previous-password");
        assertDenied(shopsOldLogin, shop.root());
        assertThat(retrying(() -> current.exists("/orders", false))).isNotNull();
    }

    private void deleteAndKeepTheData() throws Exception {
        String login = shop.login();
        ZooKeeper application = connect(shop);
        create(application, "/leader", CreateMode.EPHEMERAL);
        cluster.stopOperator();
        shop.tenant().delete();
        shop.awaitDeleted();
        cluster.startOperator();
        awaitRevoked(application);
        assertDenied(login, shop.root() + "/orders");

        shop.createTenant(spec -> spec);
        shop.awaitReason("Active");
        assertThat(shop.login()).isNotEqualTo(login);
        ZooKeeper successor = connect(shop);
        assertThat(retrying(() -> successor.getChildren("/", false))).containsExactly("orders");
    }

    private void deleteWithTheData() throws Exception {
        ZooKeeper application = connect(search);
        search.tenant().delete();
        search.awaitDeleted();
        awaitRevoked(application);

        search.createTenant(spec -> spec);
        search.awaitReason("Active");
        ZooKeeper successor = connect(search);
        assertThat(retrying(() -> successor.getChildren("/", false))).isEmpty();
    }

    /** On Kubernetes, a new namespace would also need the operator's Role again. */
    @Test
    @DisabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
    @Tag("full")
    void accessFollowsTheGrantTheNamespaceAndTheSecret() throws Exception {
        start(1);
        allow(shop, search);
        createSecret(shop.namespace(), "app-tenant", "mine");
        shop.createTenant(spec -> spec);
        shop.awaitReason("ForeignObject");
        assertThat(shop.binding("password")).isEqualTo("mine");
        shop.secret().delete();
        shop.awaitReason("Active");
        ZooKeeper application = connect(shop);
        create(application, "/orders", CreateMode.PERSISTENT);

        allow(search);
        awaitRevoked(application);
        shop.awaitReason("NamespaceNotAllowed");
        allow(shop, search);
        shop.awaitReason("Active");

        // kubectl replace, with the manifest from before the grant, also removes the operator's annotations.
        application = connect(shop);
        cluster.stopOperator();
        ensemble.resource()
                .patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        "{\"metadata\": {\"annotations\": {\"tenant-namespace.quorate.dev/%s\": null}}, \"spec\": {\"tenants\": null}}"
                                .formatted(shop.namespace()));
        cluster.startOperator();
        awaitRevoked(application);
        allow(shop, search);
        shop.awaitReason("Active");

        // Another team gets the namespace's name, and asks for the deletion of the data.
        application = connect(shop);
        cluster.stopOperator();
        shop.tenant().delete();
        shop.awaitDeleted();
        cluster.client().namespaces().withName(shop.namespace()).delete();
        Team.create(cluster, "shop")
                .createTenant(spec ->
                        spec.toBuilder().deletionPolicy(DeletionPolicy.Delete).build());
        cluster.startOperator();
        shop.awaitReason("NamespaceRecreated");
        awaitRevoked(application);
        assertThat(shop.secret().get()).isNull();

        // The Ensemble is recreated on its PVCs, which loses its annotations and its CA.
        search.createTenant(spec -> spec);
        search.awaitReason("Active");
        String oldCa = search.binding("ca.crt");
        var recreated = Clusters.ensemble(cluster, "zk", 1);
        recreated.setSpec(ensemble.resource().require().getSpec());
        ensemble.resource().delete();
        search.awaitReason("EnsembleNotFound");
        shop.awaitReason("EnsembleNotFound");
        cluster.client().resource(recreated).create();
        shop.awaitReason("NamespaceRecreated");
        assertThat(shop.secret().get()).isNull();
        search.awaitReason("Active");
        assertThat(search.binding("ca.crt")).isNotEqualTo(oldCa);
        await().atMost(LoadedEnsemble.LIMIT)
                .until(() -> ensemble.resource()
                        .require()
                        .getMetadata()
                        .getAnnotations()
                        .containsKey("tenant-namespace.quorate.dev/" + shop.namespace()));

        ensemble.resource()
                .patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        "{\"metadata\": {\"annotations\": {\"tenant-namespace.quorate.dev/%s\": null}}}"
                                .formatted(shop.namespace()));
        shop.awaitReason("Active");
        ZooKeeper successor = connect(shop);
        assertThat(retrying(() -> successor.exists("/orders", false))).isNotNull();

        assertThat(shop.tenant().require().getFinalizers()).containsExactly("quorate.dev/delete-data");
        ensemble.resource().delete();
        shop.awaitReason("EnsembleNotFound");
        shop.tenant().delete();
        shop.awaitDeleted();
    }

    @Test
    @DisabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
    @Tag("full")
    void accessFollowsTheNamespacesLabelAndOutlastsAFailedRead() throws Exception {
        var unreadable = new AtomicBoolean();
        var failingRead = new Interceptor() {
            @Override
            public void before(BasicBuilder builder, HttpRequest request, RequestTags tags) {
                if (unreadable.get() && request.uri().getPath().endsWith("/namespaces/" + search.namespace())) {
                    throw new KubernetesClientException("The read fails");
                }
            }
        };
        try (var connection = new KubernetesClientBuilder()
                        .withConfig(cluster.client().getConfiguration())
                        .withHttpClientBuilderConsumer(http -> http.addOrReplaceInterceptor("fault", failingRead))
                        .build();
                var _ = Operator.start(connection, Settings.forNamespaces(), lost -> {})) {
            createEnsemble(1);
            ensemble.change("{\"tenants\": {\"namespaceSelector\": {\"matchLabels\": {\"zk\": \"shared\"}}}}");
            for (Team team : List.of(shop, search)) {
                label(team, "shared");
                team.createTenant(spec -> spec);
                team.awaitReason("Active");
            }
            ZooKeeper shopClient = connect(shop);
            ZooKeeper searchClient = connect(search);

            // Tenants are revoked in the order of their names, so search would go first.
            unreadable.set(true);
            shop.tenant().delete();
            awaitRevoked(shopClient);
            create(searchClient, "/index", CreateMode.PERSISTENT);

            unreadable.set(false);
            label(search, "own");
            awaitRevoked(searchClient);
            search.awaitReason("NamespaceNotAllowed");
        }
    }

    private void label(Team team, String value) {
        cluster.client()
                .namespaces()
                .withName(team.namespace())
                .patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        "{\"metadata\": {\"labels\": {\"zk\": \"%s\"}}}".formatted(value));
    }

    private void start(int replicas) {
        cluster.startOperatorAlsoFor(List.of(shop.namespace(), search.namespace()));
        createEnsemble(replicas);
    }

    /** The admin port requires HTTPS, and the client port also takes plain connections. */
    private void createEnsemble(int replicas) {
        createSecret(cluster.namespace(), "super", "secret-of-super");
        Ensemble resource = Clusters.ensemble(cluster, "zk", replicas);
        resource.setSpec(resource.getSpec().toBuilder()
                .auth(new AuthSpec("super", null, null, true))
                .tls(Serialization.unmarshal("clients: Optional", TlsSpec.class))
                .build());
        cluster.client().resource(resource).create();
        ensemble.awaitSettled(replicas);
    }

    private void createSecret(String namespace, String name, String password) {
        Clusters.createSecret(cluster, namespace, name, Map.of("password", password));
    }

    private void allow(Team... teams) {
        List<String> namespaces = List.of(teams).stream().map(Team::namespace).toList();
        ensemble.change(Serialization.asJson(
                Map.of("tenants", Map.of("namespaces", namespaces, "maxLimits", Map.of("znodes", 5)))));
    }

    /** Connects as an application does with the Secret, and waits until its member accepts the password. */
    private ZooKeeper connect(Team team) {
        String login = team.login();
        String chroot = team.binding("connection-string").replaceFirst("^[^/]*", "");
        return await().atMost(LoadedEnsemble.LIMIT)
                .until(() -> tryToRead(login, chroot, "/"), Optional::isPresent)
                .get();
    }

    private void assertDenied(String login, String path) {
        await().atMost(LoadedEnsemble.LIMIT).until(() -> {
            Optional<ZooKeeper> admitted = tryToRead(login, "", path);
            if (admitted.isPresent()) {
                admitted.get().close();
            }
            return admitted.isEmpty();
        });
    }

    /** Returns the client that could read the znode, or empty if a member refused that. */
    private Optional<ZooKeeper> tryToRead(String login, String chroot, String path) throws Exception {
        ZooKeeper client = open(login, chroot);
        return retrying(() -> {
            try {
                client.getData(path, false, null);
                return Optional.of(client);
            } catch (KeeperException.NoAuthException
                    | KeeperException.AuthFailedException
                    | KeeperException.SessionClosedRequireAuthException refused) {
                client.close();
                return Optional.empty();
            }
        });
    }

    private ZooKeeper open(String login, String chroot) throws IOException {
        List<String> pods =
                ensemble.pods().stream().map(pod -> pod.getMetadata().getName()).toList();
        var client = new ZooKeeper(cluster.connectString(pods) + chroot, SESSION_TIMEOUT_MS, event -> {});
        client.addAuthInfo("digest", login.getBytes(UTF_8));
        clients.add(client);
        return client;
    }

    private static void awaitRevoked(ZooKeeper client) {
        await("the session is closed")
                .atMost(LoadedEnsemble.LIMIT)
                .until(() -> !client.getState().isAlive());
    }

    private static void create(ZooKeeper client, String path, CreateMode mode) throws Exception {
        retrying(() -> {
            try {
                return client.create(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, mode);
            } catch (KeeperException.NodeExistsException createdBeforeTheConnectionWasLost) {
                return path;
            }
        });
    }

    private static <T> T retrying(Callable<T> call) throws Exception {
        long deadlineNanos = System.nanoTime() + LoadedEnsemble.LIMIT.toNanos();
        while (true) {
            try {
                return call.call();
            } catch (KeeperException.ConnectionLossException e) {
                if (System.nanoTime() - deadlineNanos > 0) {
                    throw e;
                }
            }
        }
    }
}
