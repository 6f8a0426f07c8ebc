package dev.quorate.ensemble.tree;

import static dev.quorate.ensemble.tree.TestTree.assertFailed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.QuotaViolation;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.Stat;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.tree.model.TxnFlags;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Quota accounting and enforcement in the data tree. */
class QuotaRulesTest {
    private static final String STATS = "/zookeeper/quota/a/zookeeper_stats";

    private final List<QuotaViolation> violations = new ArrayList<>();
    private final TestTree tree = new TestTree(2);

    @BeforeEach
    void createSubtree() {
        for (String path : List.of("/a", "/a/b", "/a/b/c", "/ab")) {
            tree.apply(create(path));
        }
    }

    private static Command.Create create(String path) {
        return new Command.Create(path, Bytes.utf8("data"), Acl.OPEN, CreateMode.PERSISTENT);
    }

    private void setQuota(String path, String limits) {
        tree.create("/zookeeper/quota" + path);
        tree.create("/zookeeper/quota" + path + "/zookeeper_limits", limits, CreateMode.PERSISTENT);
        tree.create("/zookeeper/quota" + path + "/zookeeper_stats", "count=0,bytes=0", CreateMode.PERSISTENT);
    }

    private String usage(String path) {
        Response response = tree.read(new Request.GetData("/zookeeper/quota" + path + "/zookeeper_stats", false));
        return Objects.requireNonNull(((Response.Data) response).data()).text();
    }

    private Outcome enforce(Command command) {
        return tree.tree.apply(
                ++tree.zxid,
                ++tree.timeMs,
                new Txn(TestTree.ORIGIN, ++tree.seq, tree.caller, command, TxnFlags.ENFORCE_QUOTA),
                (txn, violation) -> violations.add(violation));
    }

    @Test
    void usageFollowsWritesWithoutANewVersionOrAnEvent() {
        setQuota("/a", "count=10,bytes=-1");
        assertThat(usage("/a")).isEqualTo("count=3,bytes=12");
        Stat before = tree.stat(STATS);
        tree.read(new Request.GetData(STATS, true));

        tree.create("/a/d", null, CreateMode.PERSISTENT);
        tree.setData("/a", "longer data");
        tree.delete("/a/b/c");
        tree.create("/ab/outside");
        assertThat(usage("/a")).isEqualTo("count=3,bytes=15");
        assertThat(tree.stat(STATS)).isEqualTo(before);
        assertThat(tree.events).isEmpty();
    }

    @Test
    void usageSurvivesFailedMultiSnapshotAndSessionClose() throws Exception {
        setQuota("/a", "count=10,bytes=-1");
        Caller other = tree.session(TestTree.ORIGIN);
        tree.create(other, "/a/e", "12345", CreateMode.EPHEMERAL, Acl.OPEN);
        tree.apply(new Command.Multi(List.of(
                create("/a/x"), create("/a/y"), new Command.Delete(STATS, -1), new Command.Check("/missing", -1))));
        assertThat(usage("/a")).isEqualTo("count=4,bytes=17");

        tree.reloadFromSnapshot();
        tree.apply(new Command.CloseSession(other.sessionId(), true));
        assertThat(usage("/a")).isEqualTo("count=3,bytes=12");
    }

    @Test
    void hardLimitRefusesOnlyTransactionsThatEnforceIt() {
        setQuota("/a", "count=-1,bytes=-1=;byteHardLimit=20;countHardLimit=4");
        assertThat(enforce(create("/a/d"))).isInstanceOf(Outcome.Created.class);
        assertThat(violations).isEmpty();
        assertFailed(enforce(create("/a/e")), ErrorCode.QUOTA_EXCEEDED);
        assertFailed(enforce(create("/a/d")), ErrorCode.NODE_EXISTS);
        // The quota is checked before the version.
        assertFailed(enforce(new Command.SetData("/a", Bytes.utf8("123456789"), 7)), ErrorCode.QUOTA_EXCEEDED);
        assertThat(violations).last().isEqualTo(new QuotaViolation("/a", "bytes", 21, 20, true, true));

        assertThat(tree.apply(create("/a/e"))).isInstanceOf(Outcome.Created.class);
        tree.delete("/zookeeper/quota/a/zookeeper_limits");
        assertThat(enforce(create("/a/f"))).isInstanceOf(Outcome.Created.class);
    }

    @Test
    void softLimitOnlyReports() {
        setQuota("/a", "count=3,bytes=-1");
        assertThat(enforce(create("/a/d"))).isInstanceOf(Outcome.Created.class);
        assertThat(violations).last().isEqualTo(new QuotaViolation("/a", "znodes", 4, 3, false, false));
    }

    @Test
    void operationsOfAMultiAreCheckedAgainstTheUsageBeforeIt() {
        setQuota("/a", "countHardLimit=4");
        assertThat(enforce(new Command.Multi(List.of(create("/a/x"), create("/a/y")))))
                .isInstanceOf(Outcome.MultiDone.class);
        assertThat(usage("/a")).isEqualTo("count=5,bytes=20");
        assertThat(enforce(new Command.Multi(
                        List.of(new Command.Delete("/a/x", -1), new Command.Delete("/a/y", -1), create("/a/z")))))
                .isEqualTo(new Outcome.MultiFailed(List.of(ErrorCode.OK, ErrorCode.OK, ErrorCode.QUOTA_EXCEEDED)));
    }

    @Test
    void onlyTheDeepestQuotaCountsAWrite() {
        setQuota("/a", "countHardLimit=3");
        setQuota("/a/b", "countHardLimit=10");
        assertThat(enforce(create("/a/b/d"))).isInstanceOf(Outcome.Created.class);
        assertThat(usage("/a")).isEqualTo("count=3,bytes=12");
        assertThat(usage("/a/b")).isEqualTo("count=3,bytes=12");
    }

    @Test
    void transactionThatWalksTooManyZnodesCannotCreateMoreStats() {
        for (int i = 3; i < 2000; i++) {
            tree.create("/a/" + i);
        }
        tree.create("/zookeeper/quota/a");
        List<Command.Op> ops = new ArrayList<>();
        for (int i = 0; i < 600; i++) {
            ops.add(create(STATS));
            ops.add(new Command.Delete(STATS, -1));
        }
        // 502 walks of 2,000 znodes are the first to exceed the size of the tree by a million.
        assertThat(tree.apply(new Command.Multi(ops)))
                .isEqualTo(TxnApplier.multiFailed(ops.size(), 2 * 502, new Outcome.Failed(ErrorCode.BAD_ARGUMENTS)));
        assertThat(tree.apply(new Command.Multi(ops.subList(0, 2 * 502)))).isInstanceOf(Outcome.MultiDone.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "=", ",;", "countHardLimit", "countHardLimit=", "countHardLimit=many"})
    void malformedLimitsLimitNothing(String limits) {
        setQuota("/a", limits);
        assertThat(enforce(create("/a/d"))).isInstanceOf(Outcome.Created.class);
    }
}
