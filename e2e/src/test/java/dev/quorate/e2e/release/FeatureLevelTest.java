package dev.quorate.e2e.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.AdminClient;
import dev.quorate.admin.LevelRequest;
import dev.quorate.admin.MemberStatus;
import dev.quorate.e2e.Release;
import dev.quorate.e2e.process.DataFolders;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.e2e.process.ServerKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests feature level 2 beside earlier releases. Release 0.1.0 supports only feature level 1: the level cannot be raised
 * while a member runs it, and TTL znodes are refused until it is. Started in an ensemble at level 2, it exits and
 * damages no data.
 */
@EnabledIfSystemProperty(named = Release.PROPERTY, matches = ".+", disabledReason = "see .ci/build-releases")
class FeatureLevelTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String TOKEN = "the token of this ensemble";
    private static final int BUILD_TOO_OLD = 13;
    private static final int SNAP_COUNT = 100;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private EnsembleProcesses ensemble;
    /** Always runs this build. */
    private MemberProcess first;
    /** Switches between the builds. */
    private MemberProcess last;

    @BeforeEach
    void prepare() throws Exception {
        Path token = Files.writeString(folder.resolve("admin.token"), TOKEN);
        ensemble = EnsembleProcesses.prepare(new EnsembleProcesses.Options(ServerKind.QUORATE, folder, 3)
                .with(Map.of(
                        "quorate.adminTokenFile",
                        token.toString(),
                        "extendedTypesEnabled",
                        "true",
                        "snapCount",
                        Integer.toString(SNAP_COUNT))));
        first = ensemble.members().getFirst();
        last = ensemble.members().getLast();
    }

    @AfterEach
    void stop() {
        ensemble.close();
    }

    @Test
    void requestOfLevelTwoIsUnimplementedUntilTheLevelIsRaised() throws Exception {
        last.runFrom(Release.V0_1_0.serverClassPath());
        startAll(1);
        try (var admin = new AdminClient();
                ZooKeeper client = SampleData.connect(first.clientAddress())) {
            assertThatThrownBy(() -> createWithTtl(client)).isInstanceOf(KeeperException.UnimplementedException.class);
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(first.log()).content().contains("POST /v1/level"));
            assertThatThrownBy(() -> raiseLevel(admin)).hasMessageContaining("does not support the feature level");
        }

        assertThat(last.stop(LIMIT)).as("exit code").isZero();
        last.runFrom(EnsembleProcesses.ownClassPath());
        last.start();
        awaitAgreement(1);
        try (var admin = new AdminClient();
                ZooKeeper client = SampleData.connect(first.clientAddress())) {
            raiseLevel(admin);
            createWithTtl(client);
            for (int i = 0; i < 10 * SNAP_COUNT; i++) {
                client.setData("/ttl", new byte[0], i);
            }
        }
        awaitAgreement(2);
        // Release 0.1.0 meets feature level 2 in a snapshot: first on its own disk, then in the leader's.
        assertOldReleaseExitsAndDamagesNothing();
        emptyDiskOfLast();
        assertOldReleaseExitsAndDamagesNothing();
    }

    @Test
    void newEnsembleStartsAtLevelTwoWhichThePreviousReleaseCannotJoin() throws Exception {
        startAll(2);
        try (ZooKeeper client = SampleData.connect(first.clientAddress())) {
            createWithTtl(client);
        }
        emptyDiskOfLast();
        assertOldReleaseExitsAndDamagesNothing();
    }

    @ParameterizedTest
    @MethodSource("dev.quorate.e2e.Release#withLevelTwo")
    void newEnsembleStartsAtLevelTwoWithAReleaseThatSupportsIt(Release release) throws Exception {
        last.runFrom(release.serverClassPath());
        startAll(2);
        try (ZooKeeper client = SampleData.connect(last.clientAddress())) {
            createWithTtl(client);
        }
        awaitAgreement(2);
    }

    private void emptyDiskOfLast() throws Exception {
        last.kill();
        Path data = last.folder().resolve("data");
        DataFolders.delete(data);
        Files.writeString(Files.createDirectory(data).resolve("myid"), last.id() + "\n");
    }

    private void assertOldReleaseExitsAndDamagesNothing() throws Exception {
        last.kill();
        last.runFrom(Release.V0_1_0.serverClassPath());
        last.start();
        await("release 0.1.0 exits").atMost(LIMIT).until(() -> !last.isAlive());
        assertThat(last.stop(LIMIT)).as("exit code").isEqualTo(BUILD_TOO_OLD);

        last.runFrom(EnsembleProcesses.ownClassPath());
        last.start();
        awaitAgreement(2);
        try (ZooKeeper client = SampleData.connect(last.clientAddress())) {
            assertThat(client.exists("/ttl", false)).isNotNull();
        }
    }

    private void startAll(int expectedLevel) throws Exception {
        for (MemberProcess member : ensemble.members()) {
            member.start();
        }
        awaitAgreement(expectedLevel);
    }

    private void raiseLevel(AdminClient admin) {
        admin.raiseLevel(first.adminAddress(), TOKEN, new LevelRequest(2)).join();
    }

    private static void createWithTtl(ZooKeeper client) throws Exception {
        client.create(
                "/ttl",
                new byte[0],
                Ids.OPEN_ACL_UNSAFE,
                CreateMode.PERSISTENT_WITH_TTL,
                null,
                Duration.ofHours(1).toMillis());
    }

    private void awaitAgreement(int level) {
        await("all members serve the same data").atMost(LIMIT).untilAsserted(() -> {
            List<MemberStatus> statuses =
                    ensemble.members().stream().map(MemberProcess::assertStatus).toList();
            assertThat(statuses)
                    .allMatch(status -> status.isServing() && status.change() == null && status.level() == level);
            assertThat(statuses.stream()
                            .map(status -> status.appliedZxid() + " " + status.digest())
                            .distinct())
                    .hasSize(1);
        });
    }
}
