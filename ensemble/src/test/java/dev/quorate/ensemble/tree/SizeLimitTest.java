package dev.quorate.ensemble.tree;

import static dev.quorate.ensemble.tree.TestTree.assertFailed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.ReadLimits;
import dev.quorate.ensemble.tree.model.Refusal;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.wire.MalformedPacketException;
import dev.quorate.ensemble.wire.SnapshotCodec;
import dev.quorate.ensemble.zab.ConfigMember;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the estimate of the tree's size, and the limits on znodes, ACLs, sessions and watches. */
class SizeLimitTest {
    private static final String KILOBYTE = "x".repeat(1000);

    private final TestTree tree = new TestTree(FeatureLevel.TWO);

    @Test
    void onlyWritesThatGrowTheTreeBeyondTheLimitAreRefused() {
        tree.create("/a", KILOBYTE, CreateMode.PERSISTENT);
        tree.create("/b", KILOBYTE, CreateMode.PERSISTENT);
        long size = tree.tree.sizeBytes();
        announce(1, size);
        tree.read(new Request.Exists("/c", true));
        assertThat(tree.create("/c")).isEqualTo(tooLarge(size));
        assertFailed(tree.setData("/a", KILOBYTE + KILOBYTE), ErrorCode.QUOTA_EXCEEDED);
        assertFailed(tree.apply(new Command.SetAcl("/a", acl("user"), -1)), ErrorCode.QUOTA_EXCEEDED);
        assertFailed(tree.create("/a"), ErrorCode.NODE_EXISTS);
        assertThat(tree.tree.sizeBytes()).isEqualTo(size);
        assertThat(tree.events).isEmpty();

        announce(1, 1);
        assertThat(tree.setData("/a", KILOBYTE)).isInstanceOf(Outcome.StatResult.class);
        assertThat(tree.setData("/a", "shorter")).isInstanceOf(Outcome.StatResult.class);
        assertThat(tree.delete("/b")).isInstanceOf(Outcome.Deleted.class);
        tree.session(TestTree.ORIGIN);

        announce(1, size);
        assertThat(tree.create("/c")).isInstanceOf(Outcome.Created.class);
    }

    @Test
    void onlyTheNetGrowthOfAMultiCounts() {
        tree.create("/a", KILOBYTE, CreateMode.PERSISTENT);
        announce(1, 1);
        assertThat(tree.apply(replace("/a", "/b", KILOBYTE))).isInstanceOf(Outcome.MultiDone.class);
        assertThat(tree.apply(replace("/b", "/c", KILOBYTE + KILOBYTE)))
                .isEqualTo(new Outcome.MultiFailed(
                        List.of(ErrorCode.QUOTA_EXCEEDED, ErrorCode.RUNTIME_INCONSISTENCY),
                        tooLarge(tree.tree.sizeBytes()).refusal()));
        assertThat(tree.children("/")).containsExactlyInAnyOrder("zookeeper", "b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void multiStopsOnceItsAclsFarExceedTheLimit(boolean deleteEach) {
        List<AuthIdentity> identities = new ArrayList<>();
        for (int i = 0; i < 99; i++) {
            identities.add(new AuthIdentity("digest", "user" + i + ":hash"));
        }
        var caller = new Caller(tree.caller.sessionId(), identities);
        var auth = new Acl(Acl.READ, new AuthIdentity("auth", ""));
        List<Command.Op> ops = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            List<Acl> distinct = List.of(auth, acl("other" + i).getFirst());
            ops.add(new Command.Create("/" + i, Bytes.EMPTY, distinct, CreateMode.PERSISTENT));
            if (deleteEach) {
                ops.add(new Command.Delete("/" + i, -1));
            }
        }
        ops.add(new Command.Check("/missing", -1));
        var multi = new Command.Multi(ops);
        Outcome reachedTheEnd =
                TxnApplier.multiFailed(ops.size(), ops.size() - 1, new Outcome.Failed(ErrorCode.NO_NODE));
        long size = tree.tree.sizeBytes();
        assertThat(tree.apply(caller, multi)).isEqualTo(reachedTheEnd);

        announce(1, 1 << 20);
        assertThat(tree.apply(caller, multi)).isEqualTo(TxnApplier.multiFailed(ops.size(), 0, tooLarge(size)));
        assertThat(tree.tree.sizeBytes()).isEqualTo(size);

        announce(1, 10 << 20);
        assertThat(tree.apply(caller, multi)).isEqualTo(reachedTheEnd);
    }

    @Test
    void sizeCountsEachAclOnceAndReturnsToItsStart() {
        long empty = tree.tree.sizeBytes();
        Caller owner = tree.session(TestTree.ORIGIN);
        tree.create(owner, "/a", null, CreateMode.EPHEMERAL, acl(KILOBYTE));
        long one = tree.tree.sizeBytes();
        tree.create(owner, "/b", null, CreateMode.EPHEMERAL, acl(KILOBYTE));
        assertThat(one - empty).isGreaterThan(2000);
        assertThat(tree.tree.sizeBytes() - one).isBetween(100L, 300L);
        tree.apply(owner, new Command.CloseSession(owner.sessionId(), false));
        assertThat(tree.tree.sizeBytes()).isEqualTo(empty);
    }

    @Test
    void largeZnodeCountsAsWholeHeapRegions() {
        long empty = tree.tree.sizeBytes();
        tree.create("/a", KILOBYTE.repeat(600), CreateMode.PERSISTENT);
        assertThat(tree.tree.sizeBytes() - empty).isEqualTo(1 << 20);
        tree.setData("/a", "x".repeat((1 << 20) - 50));
        assertThat(tree.tree.sizeBytes() - empty).isEqualTo(2 << 20);
    }

    @Test
    void limitIsTheSmallestSizeAmongTheCurrentVoters() {
        announce(1, 9000);
        announce(2, 5000);
        announce(3, 1000);
        assertThat(tree.tree.sizeLimit().bytes()).isEqualTo(9000);
        configure(member(1, true), member(2, true), member(3, false));
        assertThat(tree.tree.sizeLimit().bytes()).isEqualTo(5000);
        announce(2, SizeLimit.NONE);
        assertThat(tree.tree.sizeLimit().bytes()).isEqualTo(9000);
        announce(2, 7000);
        configure(member(1, true), member(3, false));
        assertThat(tree.tree.sizeLimit().bytes()).isEqualTo(9000);
    }

    @Test
    void snapshotKeepsTheSizeAndTheLimit() throws MalformedPacketException {
        tree.create(tree.caller, "/e", KILOBYTE, CreateMode.EPHEMERAL, acl("user"));
        tree.create("/c", null, CreateMode.CONTAINER);
        tree.create("/c/child");
        tree.setData("/c/child", KILOBYTE);
        announce(1, 12_345);
        var writer = new SnapshotCodec.Writer();
        tree.tree.startSnapshot(writer);
        tree.tree.continueSnapshot(Integer.MAX_VALUE);
        var reader = new SnapshotCodec.Reader(event -> {}, FeatureLevels.SUPPORTED);
        reader.accept(writer.take());
        DataTree loaded = reader.finish();
        assertThat(loaded.sizeBytes()).isEqualTo(tree.tree.sizeBytes());
        assertThat(loaded.sizeLimit().bytes()).isEqualTo(12_345);
    }

    @Test
    void featureLevelOneHasNoLimit() {
        var old = new TestTree(FeatureLevel.ONE);
        assertFailed(old.apply(Caller.ENSEMBLE, new Command.AnnounceCapacity(1)), ErrorCode.UNIMPLEMENTED);
        assertThat(old.create("/a")).isInstanceOf(Outcome.Created.class);
    }

    @Test
    void sessionsAreLimitedInTotal() {
        announce(1, 1);
        while (tree.tree.sessionCount() < 10_000) {
            tree.session(TestTree.ORIGIN);
        }
        assertFailed(tree.apply(new Command.CreateSession(1000)), ErrorCode.QUOTA_EXCEEDED);
        tree.apply(new Command.CloseSession(tree.caller.sessionId(), false));
        tree.session(TestTree.ORIGIN);
    }

    @Test
    void watchesOfAllSessionsAreLimitedInTotal() {
        var limits = new ReadLimits(
                1 << 20,
                1 << 20,
                2L * (ReadLimits.HEAP_BYTES_PER_WATCH + large("/a").length()));
        Caller other = tree.session(TestTree.ORIGIN);
        assertFailed(tree.tree.read(new Request.Exists(large("/a"), true), tree.caller, limits), ErrorCode.NO_NODE);
        assertFailed(tree.tree.read(new Request.Exists(large("/b"), true), other, limits), ErrorCode.NO_NODE);
        Response refused = tree.tree.read(new Request.Exists(large("/c"), true), other, limits);
        assertFailed(refused, ErrorCode.SYSTEM_ERROR);
        tree.tree.removeWatches(tree.caller.sessionId());
        assertFailed(tree.tree.read(new Request.Exists(large("/c"), true), other, limits), ErrorCode.NO_NODE);
        tree.create(large("/b"));
        assertFailed(tree.tree.read(new Request.Exists(large("/d"), true), other, limits), ErrorCode.NO_NODE);
        assertFailed(tree.tree.read(new Request.Exists(large("/e"), true), other, limits), ErrorCode.SYSTEM_ERROR);
    }

    @Test
    void smallSessionSetsAndRestoresWatchesOnAFullMember() {
        var limits = new ReadLimits(1 << 20, 1 << 20, 1000);
        Caller other = tree.session(TestTree.ORIGIN);
        assertFailed(tree.tree.read(new Request.Exists(large("/a"), true), other, TestTree.LIMITS), ErrorCode.NO_NODE);
        assertThat(tree.tree.read(restore("/b"), tree.caller, limits)).isEqualTo(Response.Done.DONE);
        assertFailed(tree.tree.read(new Request.Exists("/c", true), tree.caller, limits), ErrorCode.NO_NODE);
        Response refused = tree.tree.read(new Request.Exists(large("/d"), true), tree.caller, limits);
        assertFailed(refused, ErrorCode.SYSTEM_ERROR);
        assertFailed(tree.tree.read(restore(large("/e")), tree.caller, limits), ErrorCode.SYSTEM_ERROR);
    }

    private Request.SetWatches restore(String path) {
        return new Request.SetWatches(tree.zxid, List.of(), List.of(path), List.of(), List.of(), List.of());
    }

    /** Returns a path so long that a session that watches it is subject to the member's limit. */
    private static String large(String path) {
        return path + "x".repeat(WatchManager.SMALL_SESSION_BYTES);
    }

    private Outcome.Failed tooLarge(long sizeBytes) {
        return new Outcome.Failed(
                ErrorCode.QUOTA_EXCEEDED,
                new Refusal.TreeTooLarge(sizeBytes, tree.tree.sizeLimit().bytes()));
    }

    private void announce(int member, long bytes) {
        Origin origin = member == TestTree.ORIGIN.id() ? TestTree.ORIGIN : new Origin(member, 1, 1);
        assertThat(tree.apply(origin, Caller.ENSEMBLE, new Command.AnnounceCapacity(bytes)))
                .isInstanceOf(Outcome.Checked.class);
    }

    private void configure(ConfigMember... members) {
        tree.apply(new Origin(0, 0, 0), Caller.ENSEMBLE, new Command.Recover(FeatureLevel.TWO, 3, List.of(members)));
    }

    private static ConfigMember member(int id, boolean voter) {
        return new ConfigMember(id, 1, voter, "m" + id + ":2888:3888:" + (voter ? "participant" : "observer"));
    }

    private static Command.Multi replace(String deleted, String created, String data) {
        return new Command.Multi(List.of(
                new Command.Create(created, Bytes.utf8(data), Acl.OPEN, CreateMode.PERSISTENT),
                new Command.Delete(deleted, -1)));
    }

    private static List<Acl> acl(String user) {
        return List.of(new Acl(Acl.READ, new AuthIdentity("digest", user + ":hash")));
    }
}
