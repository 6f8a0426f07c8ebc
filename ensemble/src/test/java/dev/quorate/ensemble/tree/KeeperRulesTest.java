package dev.quorate.ensemble.tree;

import static dev.quorate.ensemble.tree.TestTree.assertFailed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.ChildFilter;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.EventType;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.Stat;
import dev.quorate.ensemble.tree.model.WatchEvent;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the rules of ClickHouse Keeper's extensions. */
class KeeperRulesTest {
    private static final Outcome CHECKED = new Outcome.Checked();
    private static final Outcome DELETED = new Outcome.Deleted();
    private static final int NO_LIMIT = -1;

    private final TestTree tree = new TestTree(2);

    private static Command.Op createIfNotExists(String path, CreateMode mode) {
        return new Command.CreateIfNotExists(new Command.Create(path, Bytes.utf8("new"), Acl.OPEN, mode));
    }

    private Outcome removeRecursive(String path, int limit) {
        return tree.apply(new Command.RemoveRecursive(path, limit));
    }

    private void create(String... paths) {
        for (String path : paths) {
            assertThat(tree.create(path)).isInstanceOf(Outcome.Created.class);
        }
    }

    private void createChildren(String parent, int count) {
        create(parent);
        for (int i = 0; i < count; i++) {
            create(parent + "/" + i);
        }
    }

    private void deny(String path, int permission) {
        tree.apply(new Command.SetAcl(path, List.of(new Acl(Acl.ALL & ~permission, AuthIdentity.ANYONE)), -1));
    }

    @Test
    void writesNeedFeatureLevelTwo() {
        TestTree levelOne = new TestTree(1);
        for (Command.Op op : List.of(
                new Command.CheckNotExists("/a", -1),
                new Command.RemoveRecursive("/a", 1),
                createIfNotExists("/a", CreateMode.PERSISTENT))) {
            assertFailed(levelOne.apply(op), ErrorCode.UNIMPLEMENTED);
            assertFailed(levelOne.apply(new Command.Multi(List.of(op))), ErrorCode.UNIMPLEMENTED);
        }
    }

    @Test
    void checkNotExistsFailsOnlyForAMatchingVersion() {
        create("/a");
        assertThat(tree.apply(new Command.CheckNotExists("/b/c", -1))).isEqualTo(CHECKED);
        assertThat(tree.apply(new Command.CheckNotExists("/a", 1))).isEqualTo(CHECKED);
        assertFailed(tree.apply(new Command.CheckNotExists("/a", 0)), ErrorCode.NODE_EXISTS);
        assertFailed(tree.apply(new Command.CheckNotExists("/a", -1)), ErrorCode.NODE_EXISTS);
        assertFailed(tree.apply(new Command.CheckNotExists("a", -1)), ErrorCode.BAD_ARGUMENTS);
        deny("/a", Acl.READ);
        assertFailed(tree.apply(new Command.CheckNotExists("/a", 1)), ErrorCode.NO_AUTH);
    }

    @Test
    void createIfNotExistsLeavesAnExistingZnodeUnchanged() {
        assertThat(tree.apply(createIfNotExists("/a", CreateMode.PERSISTENT))).isInstanceOf(Outcome.Created.class);
        Stat stat = tree.stat("/a");
        Stat parent = tree.stat("/");
        tree.read(new Request.GetChildren("/", true, false));
        assertThat(tree.apply(createIfNotExists("/a", CreateMode.EPHEMERAL)))
                .isEqualTo(new Outcome.Created("/a", stat));
        assertThat(tree.stat("/")).isEqualTo(parent);
        assertThat(tree.events).isEmpty();
    }

    @Test
    void createIfNotExistsHasTheOtherErrorsOfCreate() {
        create("/a", "/a/b");
        assertFailed(tree.apply(createIfNotExists("/b/c", CreateMode.PERSISTENT)), ErrorCode.NO_NODE);
        assertFailed(tree.apply(createIfNotExists("/s", CreateMode.PERSISTENT_SEQUENTIAL)), ErrorCode.BAD_ARGUMENTS);
        deny("/a", Acl.CREATE);
        assertFailed(tree.apply(createIfNotExists("/a/b", CreateMode.PERSISTENT)), ErrorCode.NO_AUTH);
    }

    @Test
    void removeRecursiveDeletesChildrenFirstAndFiresTheirWatches() throws Exception {
        create("/a", "/a/b", "/a/b-");
        tree.create("/a/b/e", "", CreateMode.EPHEMERAL);
        for (String path : List.of("/a", "/a/b", "/a/b/e")) {
            tree.read(new Request.Exists(path, true));
        }
        assertFailed(removeRecursive("/a", 3), ErrorCode.NOT_EMPTY);
        assertThat(removeRecursive("/a", 4)).isEqualTo(DELETED);
        assertThat(tree.events).extracting(WatchEvent::type).containsOnly(EventType.DELETED);
        assertThat(tree.events).extracting(WatchEvent::path).containsExactly("/a/b/e", "/a/b", "/a");
        assertThat(tree.children("/")).containsExactly("zookeeper");
        assertThat(tree.tree.ephemeralCount()).isZero();
        long digest = tree.tree.digest();
        tree.reloadFromSnapshot();
        assertThat(tree.tree.digest()).isEqualTo(digest);
    }

    @Test
    void removeRecursiveAcceptsAMissingZnodeButNoSystemZnode() {
        assertThat(removeRecursive("/a", 1)).isEqualTo(DELETED);
        assertThat(removeRecursive("/a/b", 1)).isEqualTo(DELETED);
        for (String path : List.of("/", "/zookeeper", "/zookeeper/quota", "", "//", "/zookeeper/")) {
            assertFailed(removeRecursive(path, NO_LIMIT), ErrorCode.BAD_ARGUMENTS);
        }
    }

    @Test
    void removeRecursiveNeedsThePermissionOfEachDelete() {
        create("/a", "/a/b", "/a/b/c");
        deny("/a/b", Acl.DELETE);
        assertFailed(removeRecursive("/a", NO_LIMIT), ErrorCode.NO_AUTH);
        assertFailed(removeRecursive("/a/b/c", NO_LIMIT), ErrorCode.NO_AUTH);
        deny("/a/b", Acl.READ);
        deny("/a/b/c", Acl.DELETE);
        assertThat(removeRecursive("/a", NO_LIMIT)).isEqualTo(DELETED);
    }

    @Test
    void failedMultiRestoresARemovedSubtree() {
        create("/a", "/a/b");
        tree.create("/a/b/e", "", CreateMode.EPHEMERAL);
        Stat before = tree.stat("/a/b");
        tree.read(new Request.Exists("/a/b/e", true));
        assertThat(tree.apply(new Command.Multi(List.of(
                        new Command.RemoveRecursive("/a", 3),
                        createIfNotExists("/a", CreateMode.PERSISTENT),
                        new Command.CheckNotExists("/a", -1)))))
                .isEqualTo(new Outcome.MultiFailed(List.of(ErrorCode.OK, ErrorCode.OK, ErrorCode.NODE_EXISTS)));
        assertThat(tree.stat("/a/b")).isEqualTo(before);
        assertThat(tree.tree.ephemeralCount()).isOne();
        assertThat(tree.events).isEmpty();
    }

    @Test
    void oneTransactionRemovesALimitedNumberOfZnodes() {
        createChildren("/a", Command.RemoveRecursive.MAX_ZNODES - 1);
        create("/b");
        assertThat(tree.apply(new Command.Multi(List.of(
                        new Command.RemoveRecursive("/b", NO_LIMIT), new Command.RemoveRecursive("/a", NO_LIMIT)))))
                .isEqualTo(new Outcome.MultiFailed(List.of(ErrorCode.OK, ErrorCode.NOT_EMPTY)));
        assertThat(removeRecursive("/a", NO_LIMIT)).isEqualTo(DELETED);
    }

    @Test
    void oneTransactionRemovesALimitedLengthOfPaths() {
        String parent = "/" + "a".repeat(60_000);
        createChildren(parent, Command.RemoveRecursive.MAX_PATH_BYTES / parent.length());
        assertFailed(removeRecursive(parent, NO_LIMIT), ErrorCode.NOT_EMPTY);
        tree.delete(parent + "/0");
        assertThat(removeRecursive(parent, NO_LIMIT)).isEqualTo(DELETED);
    }

    @Test
    void filteredListsInAMultiReadDoBoundedWork() {
        createChildren("/a", 2000);
        tree.create("/a/e", "", CreateMode.EPHEMERAL);
        assertThat(tree.children("/a")).hasSize(2001);
        Request.ReadOp list = new Request.GetChildren("/a", false, true, ChildFilter.EPHEMERAL);
        assertThat(((Response.ChildrenWithStat) tree.read(list)).names().list()).containsExactly("e");
        assertFailed(
                tree.read(new Request.MultiRead(Collections.nCopies(10_000, list), true)), ErrorCode.MARSHALLING_ERROR);
    }
}
