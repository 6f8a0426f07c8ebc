package dev.quorate.e2e.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.MemberStatus;
import dev.quorate.e2e.Release;
import dev.quorate.e2e.load.HistoryClients;
import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.e2e.process.ServerKind;
import dev.quorate.sim.history.FiredWatch;
import dev.quorate.sim.history.HistoryChecker;
import dev.quorate.sim.history.Op;
import dev.quorate.testkit.Folders;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * The last release and this build run in one ensemble under load: a rolling upgrade, then a rollback. Each
 * version leads the other, sends it a snapshot, and opens the data that the other wrote.
 */
@EnabledIfSystemProperty(named = Release.PROPERTY, matches = ".+", disabledReason = "see .ci/build-releases")
class MixedVersionsTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final int CLIENTS = 4;
    private static final int SNAP_COUNT = 100;

    @TempDir
    Path folder;

    private final Release release = Release.last();
    private final HistoryClients clients = new HistoryClients();
    /** The dump of each sample subtree, taken when it was written. */
    private final Map<String, List<String>> samples = new LinkedHashMap<>();

    private final List<String> tenants = new ArrayList<>();

    private EnsembleProcesses ensemble;
    private ZooKeeper sampleOwner;

    @BeforeEach
    void startRelease() throws Exception {
        ensemble = EnsembleProcesses.start(new EnsembleProcesses.Options(ServerKind.QUORATE, folder, 3)
                .withAdminToken(SampleTenants.TOKEN)
                .with(Map.of("snapCount", Integer.toString(SNAP_COUNT)))
                .runFrom(release.serverClassPath()));
        sampleOwner = SampleData.connect(ensemble.connectString());
        List<InetSocketAddress> addresses = ensemble.members().stream()
                .map(member -> new InetSocketAddress(InetAddress.getLoopbackAddress(), member.clientPort()))
                .toList();
        clients.start(CLIENTS, () -> addresses, 1);
    }

    @AfterEach
    void stop() throws InterruptedException {
        clients.close();
        sampleOwner.close();
        ensemble.close();
    }

    @Test
    void upgradeAndRollbackLoseNoWriteAndNoSession() throws Exception {
        writeAndVerify();
        int level = statuses().getFirst().level();
        switchVersion(release.serverClassPath(), EnsembleProcesses.ownClassPath());
        assertThat(statuses()).extracting(MemberStatus::level).containsOnly(level);
        switchVersion(EnsembleProcesses.ownClassPath(), release.serverClassPath());

        List<Op> ops = clients.finish();
        List<FiredWatch> events = clients.fired();
        assertThat(clients.expired()).as("expired sessions").isZero();
        HistoryChecker.check(ops, events);
        await("equal digests")
                .atMost(LIMIT)
                .untilAsserted(() -> assertThat(statuses().stream()
                                .map(status -> status.appliedZxid() + " " + status.digest())
                                .distinct())
                        .hasSize(1));
    }

    private void switchVersion(String from, String to) throws Exception {
        MemberProcess oldLeader = ensemble.awaitLeader(LIMIT);
        List<MemberProcess> followers = ensemble.others(oldLeader);
        for (MemberProcess follower : followers) {
            restart(follower, to);
        }
        restartWithEmptyDisk(followers.getFirst());
        // The hand-over goes to the other version, which then leads a member of the old one.
        restart(oldLeader, from);
        restartWithEmptyDisk(oldLeader);
        restart(oldLeader, to);
    }

    private void restart(MemberProcess member, String classPath) throws Exception {
        assertThat(member.stop(LIMIT)).as("exit code").isZero();
        member.runFrom(classPath);
        member.start();
        writeAndVerify();
    }

    private void restartWithEmptyDisk(MemberProcess member) throws Exception {
        member.kill();
        Folders.wipeData(member.folder().resolve("data"));
        member.start();
        writeAndVerify();
    }

    /** Writes another sample and enough for a snapshot, then checks that every member serves all samples. */
    private void writeAndVerify() throws Exception {
        awaitAllVoting();
        String root = "/sample-" + samples.size();
        await().atMost(LIMIT).ignoreExceptions().until(() -> sampleOwner.exists("/", false) != null);
        SampleData.write(sampleOwner, root);
        for (int i = 0; i < SNAP_COUNT; i++) {
            sampleOwner.setData(root, new byte[i], i);
        }
        samples.put(root, SampleData.dump(sampleOwner, root));
        tenants.add("tenant-" + samples.size());
        SampleTenants.write(ensemble.member(1), tenants.getLast());
        for (MemberProcess member : ensemble.members()) {
            SampleTenants.assertEnforced(member, tenants.getFirst());
            SampleTenants.assertEnforced(member, tenants.getLast());
            try (ZooKeeper reader = SampleData.connect(member.clientAddress())) {
                reader.sync("/");
                for (var sample : samples.entrySet()) {
                    assertThat(SampleData.dump(reader, sample.getKey()))
                            .as("member %d", member.id())
                            .isEqualTo(sample.getValue());
                }
            }
        }
        long sinceNs = System.nanoTime();
        await("every client writes").atMost(LIMIT).until(() -> clients.wroteSince(sinceNs));
    }

    private void awaitAllVoting() {
        await("all members vote")
                .atMost(LIMIT)
                .untilAsserted(
                        () -> assertThat(statuses()).allMatch(status -> status.isServing() && status.change() == null));
    }

    private List<MemberStatus> statuses() {
        return ensemble.members().stream().map(MemberProcess::assertStatus).toList();
    }
}
