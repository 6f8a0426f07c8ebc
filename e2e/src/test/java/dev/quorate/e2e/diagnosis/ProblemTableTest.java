package dev.quorate.e2e.diagnosis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.MigrationRequest;
import dev.quorate.admin.diagnosis.Problem.Code;
import dev.quorate.crds.Condition;
import dev.quorate.crds.EnsembleTenant;
import dev.quorate.crds.EnsembleTenantSpec;
import dev.quorate.crds.TenantLimits;
import dev.quorate.crds.ToleranceStatus;
import dev.quorate.e2e.process.WrongTree;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Stages each problem on real members, and finds its code in {@code status}, the console's API, the Ensemble and a firing
 * alert. After its cause has ended, it must be gone from all four. It needs promtool.
 */
class ProblemTableTest {
    private static final String TENANT_ROOT = "/tenants/default/app";

    private final Path folder;
    private final StagedEnsemble ensemble;
    private final Views views;
    private final List<ZooKeeper> clients = new ArrayList<>();

    private interface Step {
        void run() throws Exception;
    }

    /** A cause, the codes that it must bring, and its cure. */
    private record Row(List<Code> codes, Step cause, Step cure) {}

    ProblemTableTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        ensemble = new StagedEnsemble(folder);
        views = new Views(ensemble);
    }

    @AfterEach
    void close() throws InterruptedException {
        try (ensemble) {
            disconnect();
        }
    }

    private List<Row> tenantRows() {
        return List.of(
                new Row(List.of(Code.TenantNearLimit), () -> fillTenant(6), this::emptyTenant),
                new Row(
                        List.of(Code.TenantAtLimit),
                        () -> {
                            fillTenant(8);
                            awaitTenantReasons("Active", "TenantAtLimit");
                            awaitWarning("Ensemble", "TenantAtLimit");
                            awaitWarning("EnsembleTenant", "TenantAtLimit");
                            ensemble.awaitReady();
                        },
                        () -> {
                            emptyTenant();
                            awaitTenantReasons("Active");
                        }));
    }

    private List<Row> limitRows() {
        return List.of(
                new Row(
                        List.of(Code.ClosedToClients),
                        () -> ensemble.migrate(MigrationRequest.begin(1)),
                        () -> ensemble.migrate(MigrationRequest.of(MigrationRequest.Action.REOPEN))),
                new Row(List.of(Code.NearLimit), () -> connect(3), this::disconnect),
                new Row(List.of(Code.TreeNearLimit), () -> fillTree(80), this::emptyTree),
                new Row(
                        List.of(Code.TreeFull, Code.AtLimit),
                        () -> {
                            assertThatThrownBy(() -> fillTree(200))
                                    .isInstanceOf(KeeperException.QuotaExceededException.class);
                            assertThatThrownBy(() -> watch(10_000))
                                    .isInstanceOf(KeeperException.SystemErrorException.class);
                        },
                        this::emptyTree),
                new Row(
                        List.of(Code.DiskShort, Code.WritesRefused),
                        () -> ensemble.change("{\"config\": {\"quorate.diskReserveBytes\": \"1125899906842624\"}}"),
                        () -> ensemble.change("{\"config\": {\"quorate.diskReserveBytes\": null}}")));
    }

    private List<Row> memberRows() {
        return List.of(
                new Row(
                        List.of(Code.MemberUnreachable, Code.NoSpareVoter),
                        () -> {
                            ensemble.stop(3);
                            await().atMost(StagedEnsemble.LIMIT)
                                    .until(() -> new ToleranceStatus(0, 0, 0)
                                            .equals(ensemble.status().tolerance()));
                        },
                        () -> restart(3)),
                new Row(
                        List.of(Code.TreesDiffer),
                        () -> {
                            ensemble.stop(3);
                            WrongTree.plant(ensemble.dataDir(3));
                            ensemble.start(3);
                        },
                        () -> {
                            empty(3);
                            restart(3);
                        }),
                new Row(
                        List.of(Code.NoQuorum, Code.MemberNotInSync, Code.MemberExcluded),
                        () -> {
                            ensemble.stop(2);
                            empty(3);
                            ensemble.start(3);
                        },
                        () -> restart(2)),
                new Row(
                        List.of(Code.WrongCluster),
                        () -> {
                            empty(3);
                            ensemble.startInAnotherCluster(3);
                        },
                        () -> {
                            empty(3);
                            restart(3);
                        }),
                new Row(
                        List.of(Code.MajorityOnOneNode, Code.MajorityInOneZone),
                        () -> awaitWarning("Ensemble", "MajorityOnOneNode"),
                        () -> ensemble.change("{\"replicas\": 1}")));
    }

    private List<Row> linkRows() {
        return List.of(
                new Row(
                        List.of(Code.SlowLink),
                        () -> await().atMost(StagedEnsemble.LIMIT)
                                .pollInterval(Duration.ofSeconds(2))
                                .until(() -> {
                                    ensemble.hiccup(3);
                                    return views.ofEnsemble().contains(Code.SlowLink.name());
                                }),
                        () -> {
                            ensemble.stop(3);
                            restart(3);
                        }),
                new Row(List.of(Code.TwinMember), () -> ensemble.startTwin(3), ensemble::stopTwin));
    }

    /** The CLI and the console cannot know what the operator may read. {@link HostProblemsTest} has the others. */
    @Test
    void tableHasEveryCode() {
        assertThat(Stream.of(tenantRows(), limitRows(), memberRows(), linkRows())
                        .flatMap(List::stream)
                        .flatMap(row -> row.codes().stream()))
                .containsExactlyInAnyOrderElementsOf(EnumSet.complementOf(EnumSet.of(
                        Code.TenantNamespaceUnreadable,
                        Code.SeparateTrees,
                        Code.UnlistedServer,
                        Code.UnusableFile,
                        Code.ServerLinesNotApplied)));
    }

    @Test
    void tenantNearAndAtItsLimit() throws Exception {
        ensemble.create(1, Map.of());
        createTenant();
        check(tenantRows());
    }

    @Test
    @Tag("full")
    void limitsOfAMember() throws Exception {
        ensemble.create(
                1,
                Map.of("maxClientCnxns", "4", "quorate.treeBytesLimit", "1048576", "quorate.watchBytesLimit", "65536"));
        check(limitRows());
    }

    @Test
    @Tag("full")
    void failuresAndPlacementOfMembers() throws Exception {
        ensemble.create(3, Map.of());
        check(memberRows());
    }

    @Test
    @Tag("full")
    void flappingLinkAndTwin() throws Exception {
        ensemble.create(3, Map.of());
        check(linkRows());
    }

    private void check(List<Row> rows) throws Exception {
        for (Row row : rows) {
            List<String> codes = row.codes().stream().map(Code::name).toList();
            row.cause().run();
            Prometheus.Scrape during =
                    awaitInAllViews(shown -> assertThat(shown).containsAll(codes));
            row.cure().run();
            Prometheus.Scrape after = awaitInAllViews(shown -> assertThat(shown).doesNotContainAnyElementsOf(codes));
            Prometheus.assertFireAndEnd(codes.stream().map("Quorate"::concat).toList(), during, after, folder);
        }
    }

    /** Returns the metrics of a moment at which the other three views pass the check. */
    private Prometheus.Scrape awaitInAllViews(Consumer<List<String>> check) {
        var scrapes = new ArrayList<Prometheus.Scrape>();
        await().atMost(StagedEnsemble.LIMIT)
                .pollInterval(Duration.ofMillis(500))
                .ignoreException(UncheckedIOException.class)
                .untilAsserted(() -> {
                    check.accept(views.ofEnsemble());
                    check.accept(views.ofStatusCommand());
                    check.accept(views.ofConsole());
                    scrapes.add(views.scrape());
                    check.accept(views.ofEnsemble());
                });
        return scrapes.getLast();
    }

    private void awaitWarning(String kind, String reason) {
        await().atMost(StagedEnsemble.LIMIT)
                .untilAsserted(() -> assertThat(
                                ensemble.cluster.client().v1().events().list().getItems())
                        .anyMatch(event -> event.getType().equals("Warning")
                                && event.getReason().equals(reason)
                                && event.getInvolvedObject().getKind().equals(kind)));
    }

    private Resource<EnsembleTenant> tenant() {
        return ensemble.cluster.client().resources(EnsembleTenant.class).withName("app");
    }

    private void createTenant() throws IOException {
        String namespace = ensemble.cluster.namespace();
        ensemble.change("{\"tenants\": {\"namespaces\": [\"" + namespace + "\"]}}");
        var tenant = new EnsembleTenant();
        tenant.setMetadata(new ObjectMetaBuilder().withName("app").build());
        tenant.setSpec(EnsembleTenantSpec.of(namespace + "/zk").toBuilder()
                .limits(TenantLimits.none().toBuilder().znodes(8L).build())
                .build());
        ensemble.cluster.client().resource(tenant).create();
        awaitTenantReasons("Active");
        String login = ensemble.secret("app-tenant", "username") + ":" + ensemble.secret("app-tenant", "password");
        client().addAuthInfo("digest", login.getBytes(UTF_8));
    }

    /** Changes an annotation, so that the operator does not wait for its next round. */
    private void awaitTenantReasons(String... reasons) {
        await().atMost(StagedEnsemble.LIMIT).pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
            EnsembleTenant tenant = tenant().patch(
                            StagedEnsemble.MERGE,
                            "{\"metadata\": {\"annotations\": {\"asked\": \"" + System.nanoTime() + "\"}}}");
            assertThat(Stream.ofNullable(tenant.getStatus()).flatMap(status -> status.conditions().stream()))
                    .allMatch(condition -> condition.status() == Condition.Status.True)
                    .extracting(Condition::reason)
                    .containsExactly(reasons);
        });
    }

    /** @param znodes including the tenant's root */
    private void fillTenant(int znodes) throws Exception {
        for (int i = 1; i < znodes; i++) {
            client().create(TENANT_ROOT + "/" + i, null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
    }

    private void emptyTenant() throws Exception {
        for (String child : client().getChildren(TENANT_ROOT, false)) {
            client().delete(TENANT_ROOT + "/" + child, -1);
        }
    }

    private void fillTree(int percent) throws Exception {
        client().create("/fill", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        for (int i = 0; i < percent; i++) {
            client().create("/fill/" + i, new byte[10_240], OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
    }

    private void emptyTree() throws Exception {
        disconnect();
        ZKUtil.deleteRecursive(client(), "/fill");
        disconnect();
    }

    private void watch(int paths) throws Exception {
        for (int i = 0; i < paths; i++) {
            client().exists("/watched-" + i, true);
        }
    }

    private ZooKeeper client() throws IOException {
        connect(1);
        return clients.getFirst();
    }

    private void connect(int count) throws IOException {
        while (clients.size() < count) {
            clients.add(ensemble.connect());
        }
    }

    private void disconnect() throws InterruptedException {
        while (!clients.isEmpty()) {
            clients.removeLast().close();
        }
    }

    private void empty(int id) throws IOException {
        ensemble.stop(id);
        ensemble.wipe(id);
    }

    private void restart(int id) {
        ensemble.start(id);
        await().atMost(StagedEnsemble.LIMIT)
                .until(() ->
                        ensemble.runningPods().size() == 3 && ensemble.status().readyMembers() == 3);
    }
}
