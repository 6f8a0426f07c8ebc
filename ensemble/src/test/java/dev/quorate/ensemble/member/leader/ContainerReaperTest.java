package dev.quorate.ensemble.member.leader;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.zab.ConfigMember;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when the leader deletes empty container znodes, and at what rate. */
class ContainerReaperTest {
    private static final long CREATED_MS = 1_000_000;

    private final DataTree tree = new DataTree(event -> {}, FeatureLevels.SUPPORTED);

    private void apply(Command command) {
        tree.apply(tree.lastZxid() + 1, CREATED_MS, new Txn(Leadership.LEADER, 0, Caller.ENSEMBLE, command));
    }

    private static ContainerReaper reaper(SettingValues values) {
        return new ContainerReaper(
                MemberSettings.builder(1, "a:2181", () -> values).build(), 0);
    }

    @BeforeEach
    void createContainers() {
        apply(new Command.Bootstrap(1, "c", Bytes.utf8("key"), List.of(new ConfigMember(1, 1, true, "a:1:2"))));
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
}
