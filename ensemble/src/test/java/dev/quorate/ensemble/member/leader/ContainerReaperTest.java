package dev.quorate.ensemble.member.leader;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.logging.RecordingLogger;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.Reapable;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.zab.ConfigMember;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when the leader deletes empty container znodes, and at what rate. */
class ContainerReaperTest {
    private static final long CREATED_MS = 1_000_000;

    private final DataTree tree = new DataTree(event -> {}, FeatureLevels.SUPPORTED);

    private final RecordingLogger log = new RecordingLogger();
    private long nowMs;
    private int locks;

    private void apply(Command command) {
        tree.apply(tree.lastZxid() + 1, CREATED_MS + nowMs, new Txn(Leadership.LEADER, 0, Caller.ENSEMBLE, command));
    }

    private ContainerReaper reaper(SettingValues values) {
        return new ContainerReaper(
                MemberSettings.builder(1, "a:2181", () -> values).build(), log, 0);
    }

    @BeforeEach
    void createContainers() {
        apply(new Command.Bootstrap(2, "c", Bytes.utf8("key"), List.of(new ConfigMember(1, 1, true, "a:1:2"))));
        for (String path : List.of("/a", "/b", "/c", "/unused")) {
            apply(new Command.Create(path, Bytes.EMPTY, Acl.OPEN, CreateMode.CONTAINER));
        }
        for (String path : List.of("/a/x", "/b/x", "/c/x")) {
            apply(new Command.Create(path, Bytes.EMPTY, Acl.OPEN, CreateMode.PERSISTENT));
            apply(new Command.Delete(path, Command.ANY_VERSION));
        }
    }

    @Test
    void usedContainersAreDeletedAfterAMinuteByDefault() {
        ContainerReaper reaper = reaper(SettingValues.DEFAULTS);
        assertThat(reaper.poll(tree, 59_999, CREATED_MS)).isEmpty();
        assertThat(reaper.poll(tree, 60_000, Long.MAX_VALUE)).containsExactly("/a", "/b", "/c");
    }

    @Test
    void unusedContainerIsDeletedAfterItsInterval() {
        ContainerReaper reaper = reaper(SettingValues.DEFAULTS
                .with(Settings.CONTAINER_CHECK_INTERVAL_MS, 100)
                .with(Settings.CONTAINER_MAX_NEVER_USED_MS, 500L));
        assertThat(reaper.poll(tree, 100, CREATED_MS + 500)).containsExactly("/a", "/b", "/c");
        assertThat(reaper.poll(tree, 200, CREATED_MS + 501)).contains("/unused");
    }

    @Test
    void deletesKeepToTheRate() {
        ContainerReaper reaper = reaper(SettingValues.DEFAULTS
                .with(Settings.CONTAINER_CHECK_MS, 100)
                .with(Settings.CONTAINER_MAX_PER_MINUTE, 120));
        assertThat(reaper.poll(tree, 100, CREATED_MS)).containsExactly("/a", "/b");
        apply(new Command.DeleteContainer("/a"));
        apply(new Command.DeleteContainer("/b"));
        assertThat(reaper.poll(tree, 1099, CREATED_MS)).isEmpty();
        assertThat(reaper.poll(tree, 1100, CREATED_MS)).containsExactly("/c");
    }

    /** Empties this many new containers in each second, and applies the reaper's deletes. */
    private void run(ContainerReaper reaper, int seconds, int locksPerSecond) {
        for (int second = 0; second < seconds; second++) {
            for (int i = 0; i < locksPerSecond; i++) {
                String path = "/lock-" + locks++;
                apply(new Command.Create(path, Bytes.EMPTY, Acl.OPEN, CreateMode.CONTAINER));
                apply(new Command.Create(path + "/x", Bytes.EMPTY, Acl.OPEN, CreateMode.PERSISTENT));
                apply(new Command.Delete(path + "/x", Command.ANY_VERSION));
            }
            nowMs += 1000;
            reaper.poll(tree, nowMs, CREATED_MS + nowMs).forEach(path -> apply(new Command.DeleteContainer(path)));
        }
    }

    private ContainerReaper reaperWithRate(int maxPerMinute) {
        return reaper(SettingValues.DEFAULTS
                .with(Settings.CONTAINER_CHECK_MS, 1000)
                .with(Settings.CONTAINER_MAX_NEVER_USED_MS, 1L)
                .with(Settings.CONTAINER_MAX_PER_MINUTE, maxPerMinute));
    }

    private List<String> waiting(Reapable kind) {
        return tree.reapable(kind, Long.MAX_VALUE, Integer.MAX_VALUE);
    }

    private void createLease(String path) {
        apply(new Command.Create(path, Bytes.EMPTY, Acl.OPEN, CreateMode.PERSISTENT_WITH_TTL, 1));
    }

    @ParameterizedTest
    @ValueSource(ints = {60, 120, 600})
    void everyKindIsDeletedWhileContainersExceedTheRate(int maxPerMinute) {
        createLease("/lease");
        assertThat(waiting(Reapable.EXPIRED_TTL)).hasSize(1);
        run(reaperWithRate(maxPerMinute), 3, 12);
        assertThat(waiting(Reapable.EXPIRED_TTL)).isEmpty();
        assertThat(waiting(Reapable.UNUSED_CONTAINER)).isEmpty();
    }

    @Test
    void kindsShareTheRateEqually() {
        for (int i = 0; i < 100; i++) {
            createLease("/lease-" + i);
        }
        apply(new Command.DeleteContainer("/unused"));
        run(reaperWithRate(600), 10, 12);
        assertThat(waiting(Reapable.EXPIRED_TTL)).hasSize(50);
        assertThat(waiting(Reapable.EMPTIED_CONTAINER)).hasSize(3 + 120 - 50);
    }

    @Test
    void newContainersDoNotOvertakeOldOnes() {
        run(reaperWithRate(600), 100, 12);
        List<String> left = waiting(Reapable.EMPTIED_CONTAINER);
        assertThat(left).hasSize(4 + 200);
        assertThat(left)
                .containsExactlyInAnyOrderElementsOf(IntStream.range(locks - left.size(), locks)
                        .mapToObj(i -> "/lock-" + i)
                        .toList());
    }

    @Test
    void growingBacklogIsCountedAndLoggedWithTheSetting() {
        ContainerReaper reaper = reaperWithRate(600);
        run(reaper, 301, 12);
        assertThat(reaper.backlog())
                .isEqualTo(waiting(Reapable.EMPTIED_CONTAINER).size());
        assertThat(log.lines()).singleElement().asString().contains("WARN", "120 more", "znode.container.maxPerMinute");

        run(reaper, 62, 0);
        assertThat(reaper.backlog()).isZero();
    }

    @Test
    void burstAndLoadWithinTheRateAreNotLogged() {
        ContainerReaper reaper = reaperWithRate(600);
        run(reaper, 90, 20);
        run(reaper, 1200, 9);
        assertThat(waiting(Reapable.EMPTIED_CONTAINER)).isEmpty();
        assertThat(log.lines()).isEmpty();
    }
}
