package dev.quorate.e2e.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.AdminClient;
import dev.quorate.admin.LevelRequest;
import dev.quorate.admin.MemberStatus;
import dev.quorate.e2e.Release;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.e2e.process.ServerKind;
import dev.quorate.testkit.Folders;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the feature levels beside earlier releases: see {@link Release#featureLevel}. The level cannot be raised
 * while a member runs a release that lacks the next one. Started in an ensemble at a higher level, a release exits and
 * damages no data.
 */
@EnabledIfSystemProperty(named = Release.PROPERTY, matches = ".+", disabledReason = "see .ci/build-releases")
class FeatureLevelTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String TOKEN = "the token of this ensemble";
    private static final int BUILD_TOO_OLD = 13;
    private static final int SNAP_COUNT = 100;

    @TempDir
    Path folder;

    @AutoClose
    private EnsembleProcesses ensemble;

    /** Always runs this build. */
    private MemberProcess first;
    /** Switches between the builds. */
    private MemberProcess last;

    @BeforeEach
    void prepare() throws Exception {
        ensemble = EnsembleProcesses.prepare(new EnsembleProcesses.Options(ServerKind.QUORATE, folder, 3)
                .withAdminToken(TOKEN)
                .with(Map.of("extendedTypesEnabled", "true", "snapCount", Integer.toString(SNAP_COUNT))));

        first = ensemble.members().getFirst();
        last = ensemble.members().getLast();
    }

    @Test
    @Tag("full")
    void requestOfLevelTwoIsUnimplementedUntilTheLevelIsRaised() throws Exception {
        last.runFrom(Release.V0_1_0.serverClassPath());
        startAll(1);
        try (ZooKeeper client = SampleData.connect(first.clientAddress())) {
            assertThatThrownBy(() -> createWithTtl(client)).isInstanceOf(KeeperException.UnimplementedException.class);
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(first.log()).content().contains("POST /v1/level"));
            assertRaiseIsRefused(2);
        }

        restartLast(EnsembleProcesses.ownClassPath(), 1);
        raiseLevel(2);
        try (ZooKeeper client = SampleData.connect(first.clientAddress())) {
            createWithTtl(client);
        }
        writeUntilSnapshotsAreTaken();
        awaitAgreement(2);
        // Release 0.1.0 meets feature level 2 in a snapshot: first on its own disk, then in the leader's.
        assertReleaseExitsAndDamagesNothing(Release.V0_1_0, 2);
        emptyDiskOfLast();
        assertReleaseExitsAndDamagesNothing(Release.V0_1_0, 2);
    }

    @Test
    @Tag("full")
    void rollbackToTheReleaseOfLevelTwoWorksUntilLevelThreeIsRaised() throws Exception {
        last.runFrom(Release.V0_2_0.serverClassPath());
        startAll(2);
        assertRaiseIsRefused(3);
        restartLast(EnsembleProcesses.ownClassPath(), 2);
        try (ZooKeeper client = SampleData.connect(last.clientAddress())) {
            createWithTtl(client);
        }
        writeUntilSnapshotsAreTaken();
        restartLast(Release.V0_2_0.serverClassPath(), 2);
        restartLast(EnsembleProcesses.ownClassPath(), 2);

        raiseLevel(3);
        // Release 0.2.0 meets feature level 3 in its log, in its own snapshot, and in the leader's.
        assertReleaseExitsAndKeepsItsData(Release.V0_2_0, 3);
        writeUntilSnapshotsAreTaken();
        assertReleaseExitsAndKeepsItsData(Release.V0_2_0, 3);
        emptyDiskOfLast();
        assertReleaseExitsAndDamagesNothing(Release.V0_2_0, 3);
    }

    @Test
    @Tag("full")
    void newEnsembleStartsAtLevelThreeWhichReleasesWithoutItCannotJoin() throws Exception {
        startAll(3);
        try (ZooKeeper client = SampleData.connect(first.clientAddress())) {
            createWithTtl(client);
        }
        for (Release release : List.of(Release.V0_1_0, Release.V0_2_0)) {
            emptyDiskOfLast();
            assertReleaseExitsAndDamagesNothing(release, 3);
        }
    }

    @Test
    @Tag("full")
    void newEnsembleStartsAtLevelTwoWhichTheFirstReleaseCannotJoin() throws Exception {
        last.runFrom(Release.V0_2_0.serverClassPath());
        startAll(2);
        try (ZooKeeper client = SampleData.connect(first.clientAddress())) {
            createWithTtl(client);
        }
        emptyDiskOfLast();
        assertReleaseExitsAndDamagesNothing(Release.V0_1_0, 2);
    }

    @ParameterizedTest
    @MethodSource("dev.quorate.e2e.Release#ofThisTier")
    void newEnsembleStartsAtTheHighestLevelOfItsOldestMember(Release release) throws Exception {
        last.runFrom(release.serverClassPath());
        int level = release.featureLevel();
        startAll(level);
        try (ZooKeeper client = SampleData.connect(last.clientAddress())) {
            SampleData.write(client, "/sample");
            if (level >= 2) {
                createWithTtl(client);
            }
        }
        awaitAgreement(level);
    }

    private void emptyDiskOfLast() throws Exception {
        last.kill();
        Folders.wipeData(last.folder().resolve("data"));
    }

    private void restartLast(String classPath, int expectedLevel) throws Exception {
        assertThat(last.stop(LIMIT)).as("exit code").isZero();
        last.runFrom(classPath);
        last.start();
        awaitAgreement(expectedLevel);
    }

    private void assertReleaseExitsAndDamagesNothing(Release release, int level) throws Exception {
        last.kill();
        assertReleaseExits(release, level);
        last.runFrom(EnsembleProcesses.ownClassPath());
        last.start();
        assertLastRejoins(level);
    }

    /** This build must find the data on the member's own disk, so the others are paused while it starts. */
    private void assertReleaseExitsAndKeepsItsData(Release release, int level) throws Exception {
        awaitAgreement(level);
        MemberStatus before = last.assertStatus();
        assertThat(last.stop(LIMIT)).as("exit code").isZero();
        assertReleaseExits(release, level);

        List<MemberProcess> others = ensemble.others(last);
        for (MemberProcess other : others) {
            other.pause();
        }
        last.runFrom(EnsembleProcesses.ownClassPath());
        last.start();
        await("the member loads its data").atMost(LIMIT).untilAsserted(() -> {
            MemberStatus after = last.assertStatus();
            assertThat(after.incarnation()).isEqualTo(before.incarnation());
            assertThat(after.setAside()).isNull();
            assertThat(after.lastLoggedZxid()).isGreaterThanOrEqualTo(before.appliedZxid());
        });
        for (MemberProcess other : others) {
            other.resume();
        }
        assertLastRejoins(level);
    }

    private void assertReleaseExits(Release release, int level) throws Exception {
        int logged = Files.readString(last.log()).length();
        last.runFrom(release.serverClassPath());
        last.start();
        await("release " + release.version() + " exits").atMost(LIMIT).until(() -> !last.isAlive());
        assertThat(last.stop(LIMIT)).as("exit code").isEqualTo(BUILD_TOO_OLD);
        assertThat(Files.readString(last.log()).substring(logged))
                .containsPattern("ensemble (has|is at feature) level " + level
                        + ".*: install the version that the other members run");
    }

    private void assertLastRejoins(int level) throws Exception {
        awaitAgreement(level);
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

    private void raiseLevel(int level) {
        try (var admin = new AdminClient()) {
            admin.raiseLevel(first.adminAddress(), TOKEN, new LevelRequest(level))
                    .join();
        }
    }

    private void assertRaiseIsRefused(int level) {
        assertThatThrownBy(() -> raiseLevel(level)).hasMessageContaining("does not support the feature level");
        awaitAgreement(level - 1);
    }

    private void writeUntilSnapshotsAreTaken() throws Exception {
        try (ZooKeeper client = SampleData.connect(first.clientAddress())) {
            for (int i = 0; i < 10 * SNAP_COUNT; i++) {
                client.setData("/ttl", new byte[0], -1);
            }
        }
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
