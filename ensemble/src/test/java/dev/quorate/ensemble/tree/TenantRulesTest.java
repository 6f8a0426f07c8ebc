package dev.quorate.ensemble.tree;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.ensemble.tree.model.TenantRefusal;
import dev.quorate.ensemble.tree.model.TenantUsage;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.wire.TxnCodec;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests the transactions that change tenants, and the limits on the size of their subtrees. */
class TenantRulesTest {
    private static final Outcome DONE = new Outcome.TenantChanged();
    private static final AuthIdentity USER = new AuthIdentity("sasl", "user");
    private static final List<Acl> PRIVATE = List.of(new Acl(Acl.ALL, USER));
    private static final String HASH = "0123456789abcdef0123456789abcdef";

    private final TestTree t = new TestTree(FeatureLevel.THREE);
    private final Caller member = TestTree.with(t.caller, USER);

    @Test
    void tenantsNeedFeatureLevelThreeAndASuperuser() {
        var change = new Command.SetTenant(tenant("a", "/a"), false, -1);

        TestTree.assertFailed(new TestTree(FeatureLevel.TWO).apply(Caller.ENSEMBLE, change), ErrorCode.UNIMPLEMENTED);
        TestTree.assertFailed(t.apply(change), ErrorCode.NO_AUTH);
    }

    @Test
    void repeatedChangeSucceedsAndAnOutdatedOneIsRefused() {
        var creation = new Command.SetTenant(tenant("a", "/apps/a"), false, 0);
        assertThat(change(creation)).isEqualTo(DONE);
        long version = t.tree.tenants().version();

        assertThat(change(creation)).isEqualTo(DONE);
        assertThat(t.tree.tenants().version()).isEqualTo(version);
        assertRefused(change(new Command.DeleteTenant("a", true, 0)), TenantRefusal.BAD_VERSION);
        assertThat(change(new Command.DeleteTenant("a", true, version))).isEqualTo(DONE);
        assertThat(change(new Command.DeleteTenant("a", true, version))).isEqualTo(DONE);
        assertRefused(change(creation), TenantRefusal.BAD_VERSION);
        assertThat(t.children("/apps")).isEmpty();
    }

    @Test
    void conflictingDefinitionsAreRefusedWithoutAChange() {
        set(new Tenant("a", "/t/a", List.of(USER), List.of(HASH), Tenant.Limits.NONE));
        t.create("/exists");
        t.create("/ephemeral", "", CreateMode.EPHEMERAL);
        t.create("/container", "", CreateMode.CONTAINER);
        long digest = t.tree.contentDigest();

        for (String path : List.of("/t", "/t/a", "/t/a/b")) {
            assertRefused(set(tenant("b", path)), TenantRefusal.OVERLAP);
        }
        for (String path : List.of("/ephemeral", "/ephemeral/b/c", "/container")) {
            assertRefused(set(tenant("b", path)), TenantRefusal.PATH_UNUSABLE);
        }
        for (AuthIdentity taken : List.of(USER, new AuthIdentity("sasl", "a"))) {
            assertRefused(
                    set(new Tenant("b", "/b", List.of(taken), List.of(), Tenant.Limits.NONE)),
                    TenantRefusal.IDENTITY_IN_USE);
        }
        assertRefused(change(new Command.SetTenant(tenant("b", "/exists"), false, -1)), TenantRefusal.PATH_EXISTS);
        assertRefused(set(tenant("a", "/other")), TenantRefusal.PATH_CHANGED);
        for (String path : List.of("/", "/zookeeper", "/zookeeper/quota/x", "/keeper", "/b/", "b")) {
            TestTree.assertFailed(set(tenant("b", path)), ErrorCode.BAD_ARGUMENTS);
        }
        TestTree.assertFailed(set(tenant("super", "/b")), ErrorCode.BAD_ARGUMENTS);

        assertThat(t.tree.contentDigest()).isEqualTo(digest);
        assertThat(set(tenant("b", "/t/a-b"))).isEqualTo(DONE);
    }

    @Test
    void fencedEnsembleKeepsItsTenants() {
        change(new Command.PrepareExport());
        change(new Command.Fence());

        assertRefused(set(tenant("a", "/a")), TenantRefusal.MIGRATING);
    }

    @Test
    void usageIsWhatTheSubtreeAddsToTheTreeAlsoAfterAdoptionAndASnapshot() throws Exception {
        long emptyBytes = t.tree.sizeBytes();
        t.create("/a");
        t.create(member, "/a/before", "data", CreateMode.EPHEMERAL, PRIVATE);
        set(limited(0, 0));
        t.create(member, "/a/shared-acl", "data", CreateMode.CONTAINER, PRIVATE);
        t.create(member, "/a/gone", "data", CreateMode.PERSISTENT, Acl.READ_ONLY);
        t.apply(member, new Command.SetData("/a/before", Bytes.utf8("longer data"), -1));
        t.apply(member, new Command.SetAcl("/a", List.of(new Acl(Acl.ALL - Acl.WRITE, USER)), -1));
        t.apply(member, new Command.Delete("/a/gone", -1));
        t.apply(member, new Command.Multi(List.of(new Command.Delete("/a/before", -1), new Command.Check("/a", 9))));

        var expected = new TenantUsage(3, t.tree.sizeBytes() - emptyBytes, 0);
        assertThat(usage()).isEqualTo(expected);
        t.reloadFromSnapshot();
        assertThat(usage()).isEqualTo(expected);
        assertThat(t.tree.tenants().all()).containsExactly(limited(0, 0));
    }

    @Test
    void limitsRefuseOnlyGrowthAndAlsoThatOfASuperuser() {
        set(limited(2, 0));
        t.create(member, "/a/1", "data", CreateMode.PERSISTENT, Acl.OPEN);

        for (Caller caller : List.of(member, Caller.ENSEMBLE)) {
            TestTree.assertFailed(
                    t.create(caller, "/a/2", "", CreateMode.PERSISTENT, Acl.OPEN), ErrorCode.QUOTA_EXCEEDED);
        }
        var rename = new Command.Multi(List.of(
                new Command.Create("/a/2", Bytes.utf8("data"), Acl.OPEN, CreateMode.PERSISTENT),
                new Command.Delete("/a/1", -1)));
        assertThat(t.apply(member, rename)).isInstanceOf(Outcome.MultiDone.class);

        set(limited(1, 1));
        TestTree.assertFailed(
                t.apply(member, new Command.SetData("/a/2", Bytes.utf8("longer"), -1)), ErrorCode.QUOTA_EXCEEDED);
        TestTree.assertFailed(t.apply(member, new Command.SetAcl("/a/2", PRIVATE, -1)), ErrorCode.QUOTA_EXCEEDED);
        assertThat(t.apply(member, new Command.SetData("/a/2", Bytes.EMPTY, -1)))
                .isInstanceOf(Outcome.StatResult.class);
        assertThat(t.create("/outside")).isInstanceOf(Outcome.Created.class);
    }

    @Test
    void noClientDeletesTheRoot() {
        set(limited(0, 0));

        TestTree.assertFailed(t.apply(member, new Command.Delete("/a", -1)), ErrorCode.NO_AUTH);
        TestTree.assertFailed(t.apply(Caller.ENSEMBLE, new Command.Delete("/a", -1)), ErrorCode.NO_AUTH);
    }

    @Test
    void outsiderCannotPutAQuotaAboveATenant() {
        set(tenant("a", "/t/a"));
        t.create("/zookeeper/quota/t");
        t.create("/zookeeper/quota/t/own");

        TestTree.assertFailed(t.create("/zookeeper/quota/t/zookeeper_limits"), ErrorCode.NO_AUTH);
        TestTree.assertFailed(t.apply(new Command.RemoveRecursive("/zookeeper/quota/t", 9)), ErrorCode.NO_AUTH);
        assertThat(t.create("/zookeeper/quota/t/own/zookeeper_limits")).isInstanceOf(Outcome.Created.class);
    }

    @Test
    void newTenantIsRefusedWhereAQuotaAwaitsIt() {
        List.of("/above", "/above/zookeeper_limits", "/own", "/own/zookeeper_limits", "/t", "/t/sibling")
                .forEach(path -> t.create("/zookeeper/quota" + path));

        assertRefused(set(tenant("a", "/above/deep/a")), TenantRefusal.PATH_UNUSABLE);
        assertRefused(set(tenant("a", "/own")), TenantRefusal.PATH_UNUSABLE);
        assertThat(t.exists("/above")).isFalse();

        List.of("/above", "/above/a", "/own").forEach(t::create);
        assertRefused(set(tenant("a", "/above/a")), TenantRefusal.PATH_UNUSABLE);
        assertThat(set(tenant("a", "/own"))).isEqualTo(DONE);
        assertThat(set(tenant("b", "/t/b"))).isEqualTo(DONE);
    }

    @Test
    void largeSubtreeIsDeletedInStepsWhileItIsLocked() {
        set(limited(0, 0));
        t.create(member, "/a/ephemeral", "", CreateMode.EPHEMERAL, Acl.OPEN);
        t.create(member, "/a/queue", "", CreateMode.PERSISTENT, Acl.OPEN);
        for (int i = 0; i < Command.RemoveRecursive.MAX_ZNODES; i++) {
            t.create(member, "/a/queue/" + i, "", CreateMode.PERSISTENT, Acl.OPEN);
        }

        change(new Command.DeleteTenant("a", true, -1));
        assertThat(t.tree.tenants().all()).containsExactly(limited(0, 0).locked());
        assertThat(usage().znodes()).isEqualTo(3);

        change(new Command.DeleteTenant("a", true, -1));
        assertThat(t.tree.tenants().isEmpty()).isTrue();
        assertThat(t.exists("/a")).isFalse();
        assertThat(t.tree.ephemeralCount()).isZero();
    }

    @Test
    void deletionWithoutDataLeavesTheSubtreeToItsAcls() {
        set(limited(1, 0));

        change(new Command.DeleteTenant("a", false, -1));

        assertThat(t.create("/a/x")).isInstanceOf(Outcome.Created.class);
    }

    @Test
    void changesSurviveTheLogFormat() throws Exception {
        var full = new Tenant("a", "/a", List.of(USER), List.of(HASH), new Tenant.Limits(1, 2, 3, 4, 5));
        for (Command command : List.of(
                new Command.SetTenant(full, true, 7), new Command.DeleteTenant("a", true, 7, List.of("/a/x")))) {
            var txn = new Txn(TestTree.ORIGIN, 1, Caller.ENSEMBLE, command);
            assertThat(TxnCodec.decode(TxnCodec.encode(txn))).isEqualTo(txn);
        }
    }

    private static Tenant tenant(String name, String path) {
        return new Tenant(name, path, List.of(), List.of(), Tenant.Limits.NONE);
    }

    private static Tenant limited(long znodes, long bytes) {
        return new Tenant("a", "/a", List.of(USER), List.of(), new Tenant.Limits(znodes, bytes, 0, 0, 0));
    }

    private TenantUsage usage() {
        return t.tree.usage(Objects.requireNonNull(t.tree.tenants().named("a")));
    }

    private Outcome set(Tenant tenant) {
        return change(new Command.SetTenant(tenant, true, -1));
    }

    private Outcome change(Command command) {
        return t.apply(
                Caller.ENSEMBLE, t.tree.submission(Caller.ENSEMBLE, command).command());
    }

    private static void assertRefused(Outcome outcome, TenantRefusal reason) {
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        Outcome.TenantRefused.class,
                        refused -> assertThat(refused.reason()).isEqualTo(reason));
    }
}
