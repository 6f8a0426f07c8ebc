package dev.quorate.sim.history;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.sim.history.Result.NodeStat;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The history checker accepts valid client histories and rejects invalid ones. */
class HistoryCheckerTest {
    private static final long ONE = 0x101;
    private static final long TWO = 0x102;
    private static final AclEntry ALL_FOR_ONE = new AclEntry("u1", AclEntry.ALL);

    private final List<Op> ops = new ArrayList<>();
    private final List<FiredWatch> fired = new ArrayList<>();
    private final List<WatchRegistration> watching = new ArrayList<>();
    private final Map<Long, String> users = Map.of(ONE, "u1", TWO, "u2");
    private long order;

    @Test
    void acceptsWritesAndReadsInOrder() {
        done(ONE, 0, 1, 10, create("/a", "v0"), new Result.Created("/a"));
        done(ONE, 2, 3, 11, set("/a", "v1", 0), new Result.Stated(new NodeStat(10, 11, 1, 0, 0)));
        done(TWO, 4, 5, 11, new Call.GetData("/a", false), data("v1", 10, 11, 1));
        failed(TWO, 6, 7, 12, set("/a", "v2", 0), Errors.BAD_VERSION);
        done(
                TWO,
                8,
                9,
                13,
                new Call.Multi(List.of(new Call.Check("/a", 1), new Call.Delete("/a", 1), seq("/q-", "q0"))),
                new Result.Steps(List.of(Result.NONE, Result.NONE, new Result.Created("/q-0000000001"))));
        failed(ONE, 10, 11, 13, new Call.GetData("/a", false), Errors.NO_NODE);
        accepted();
    }

    @Test
    void onlyZooKeeperMayCommitAWriteAfterItsSessionHasReconnected() {
        done(ONE, 0, 1, 10, create("/a", "v0"), new Result.Created("/a"));
        unknown(ONE, 2, set("/a", "v1", -1));
        done(ONE, 3, 4, 10, new Call.GetData("/a", false), data("v0", 10, 10, 0));
        done(TWO, 5, 6, 11, new Call.GetData("/a", false), data("v1", 10, 11, 1));

        HistoryChecker.checkMigration(ops, fired, 11);
        assertThatThrownBy(() -> HistoryChecker.checkMigration(ops, fired, 9)).hasMessageContaining("outside of");
        refused("outside of");
    }

    @Test
    void refusesALostWrite() {
        done(ONE, 0, 1, 10, create("/a", "v0"), new Result.Created("/a"));
        failed(TWO, 2, 3, 11, new Call.GetData("/a", false), Errors.NO_NODE);
        refused("The model at 0xb answers");
    }

    @Test
    void refusesAWriteThatIgnoresThePreviousOne() {
        done(ONE, 0, 1, 10, create("/a", "v0"), new Result.Created("/a"));
        done(ONE, 2, 3, 11, set("/a", "v1", 0), new Result.Stated(new NodeStat(10, 11, 1, 0, 0)));
        done(TWO, 2, 4, 12, set("/a", "v2", 0), new Result.Stated(new NodeStat(10, 12, 1, 0, 0)));
        refused("The model answers error -103");
    }

    @Test
    void refusesAViolationOfRealTimeOrder() {
        done(ONE, 0, 1, 11, create("/a", "v0"), new Result.Created("/a"));
        done(TWO, 2, 3, 10, create("/b", "v0b"), new Result.Created("/b"));
        refused("before an operation that completed before it was sent");
    }

    @Test
    void refusesTwoWritesAtOneZxid() {
        done(ONE, 0, 2, 10, create("/a", "v0"), new Result.Created("/a"));
        done(TWO, 0, 2, 10, create("/b", "v0b"), new Result.Created("/b"));
        refused("the same zxid");
    }

    @Test
    void refusesADecreasingZxidInASession() {
        done(ONE, 0, 1, 10, create("/a", "v0"), new Result.Created("/a"));
        failed(ONE, 2, 3, 9, new Call.GetData("/b", false), Errors.NO_NODE);
        refused("The zxid of a session decreased");
    }

    @Test
    void acceptsAStaleReadButNotAfterSync() {
        done(ONE, 0, 1, 10, create("/a", "v0"), new Result.Created("/a"));
        failed(TWO, 2, 3, 9, new Call.GetData("/a", false), Errors.NO_NODE);
        accepted();
        done(TWO, 4, 5, 9, new Call.Sync("/a"), Result.NONE);
        refused("A sync returned a stale zxid");
    }

    @Test
    void unknownWriteMayOrMayNotTakeEffect() {
        done(ONE, 0, 1, 10, create("/a", "v0"), new Result.Created("/a"));
        unknown(ONE, 2, new Call.Delete("/a", -1));
        done(TWO, 3, 4, 10, new Call.GetData("/a", false), data("v0", 10, 10, 0));
        accepted();
        failed(TWO, 5, 6, 12, set("/a", "v1", -1), Errors.NO_NODE);
        accepted();
    }

    @Test
    void unknownWriteTakesEffectAtMostOnce() {
        done(ONE, 0, 1, 10, create("/a", "v0"), new Result.Created("/a"));
        unknown(ONE, 2, new Call.Delete("/a", -1));
        done(TWO, 3, 4, 15, create("/a", "v1"), new Result.Created("/a"));
        failed(TWO, 5, 6, 19, set("/a", "v2", -1), Errors.NO_NODE);
        refused("The model answers error 0");
    }

    @Test
    void unknownWriteNeedsAFreeZxid() {
        done(ONE, 0, 1, 10, create("/a", "v0"), new Result.Created("/a"));
        unknown(ONE, 2, new Call.Delete("/a", -1));
        failed(TWO, 5, 6, 11, set("/a", "v2", -1), Errors.NO_NODE);
        refused("The model answers error 0");
    }

    @Test
    void unknownWritePrecedesTheNextWriteOfItsSession() {
        done(ONE, 0, 1, 10, create("/a", "v0"), new Result.Created("/a"));
        unknown(ONE, 2, new Call.Delete("/a", -1));
        done(ONE, 3, 4, 12, create("/b", "v1"), new Result.Created("/b"));
        done(TWO, 5, 6, 12, new Call.GetData("/a", false), data("v0", 10, 10, 0));
        failed(TWO, 7, 8, 14, new Call.GetData("/a", false), Errors.NO_NODE);
        refused("The model at 0xe answers");
    }

    @Test
    void unknownWritePrecedesTheNextReplyToItsSession() {
        done(ONE, 0, 1, 10, create("/a", "v0"), new Result.Created("/a"));
        unknown(ONE, 2, new Call.Delete("/a", -1));
        done(ONE, 3, 4, 12, new Call.GetData("/a", false), data("v0", 10, 10, 0));
        failed(TWO, 7, 8, 14, new Call.GetData("/a", false), Errors.NO_NODE);
        refused("The model at 0xe answers");
    }

    /** The write has zxid 12. The last gap, between 12 and 13, is too late for it. */
    @Test
    void unknownWriteCanPrecedeReadsAtItsZxid() {
        done(ONE, 0, 1, 10, create("/a", "v0"), new Result.Created("/a"));
        done(TWO, 2, 3, 11, create("/b", "v0b"), new Result.Created("/b"));
        unknown(ONE, 4, new Call.Delete("/a", -1));
        failed(TWO, 5, 6, 12, new Call.GetData("/c", false), Errors.NO_NODE);
        failed(ONE, 7, 8, 13, new Call.GetData("/c", false), Errors.NO_NODE);
        done(TWO, 9, 10, 14, create("/a", "v1"), new Result.Created("/a"));
        accepted();
    }

    @Test
    void unknownWriteCanPrecedeAnotherWhoseSessionReturnedFirst() {
        done(ONE, 0, 1, 10, create("/a", "v0"), new Result.Created("/a"));
        unknown(ONE, 2, set("/a", "v1", 0));
        unknown(TWO, 3, set("/a", "v2", -1));
        done(TWO, 4, 5, 15, create("/b", "v0b"), new Result.Created("/b"));
        done(ONE, 6, 7, 17, set("/a", "v3", -1), new Result.Stated(new NodeStat(10, 17, 3, 0, 0)));
        accepted();
    }

    /** Each answered version requires one more write, and most candidates do not match. */
    @Test
    void findsTheFewUnknownWritesThatTookEffect() {
        done(ONE, 0, 1, 10, create("/a", "v0"), new Result.Created("/a"));
        int rounds = 12;
        for (int i = 0; i < rounds; i++) {
            long base = 100L * (i + 1);
            for (int k = 0; k < 6; k++) {
                unknown(10 + 6 * i + k, 10L * i + 2, set("/a", "lost" + i + "-" + k, 2 * i + (k + 1) % 2));
            }
            int version = 2 * i + 2;
            done(
                    ONE,
                    10L * i + 3,
                    10L * i + 9,
                    base,
                    set("/a", "v" + i, version - 1),
                    new Result.Stated(new NodeStat(10, base, version, 0, 0)));
        }
        accepted();
    }

    @Test
    void readFixesThePositionOfAnUnknownWrite() {
        done(ONE, 0, 1, 10, create("/a", "v0"), new Result.Created("/a"));
        unknown(ONE, 2, set("/a", "v1", -1));
        done(TWO, 5, 6, 13, new Call.GetData("/a", false), data("v1", 10, 12, 1));
        accepted();
        done(TWO, 7, 8, 14, set("/a", "v2", 0), new Result.Stated(new NodeStat(10, 14, 1, 0, 0)));
        refused("The model answers error -103");
    }

    @Test
    void triesAnotherUnknownWriteWhenTheFirstChoiceFails() {
        done(ONE, 0, 1, 10, create("/a", "v0"), new Result.Created("/a"));
        unknown(ONE, 2, set("/a", "x", -1));
        unknown(TWO, 2, new Call.Multi(List.of(set("/a", "y", -1), create("/b", "z"))));
        done(3, 5, 6, 14, set("/a", "v2", 1), new Result.Stated(new NodeStat(10, 14, 2, 0, 0)));
        failed(3, 7, 8, 15, create("/b", "v3"), Errors.NODE_EXISTS);
        accepted();
    }

    @Test
    void ephemeralsDisappearOnlyWithTheirSession() {
        done(ONE, 0, 1, 10, new Call.Create("/e", "v0", true, false), new Result.Created("/e"));
        done(ONE, 2, 3, 11, create("/a", "v1"), new Result.Created("/a"));
        failed(TWO, 4, 5, 13, new Call.GetData("/e", false), Errors.NO_NODE);
        accepted();
        done(ONE, 6, 7, 20, create("/b", "v2"), new Result.Created("/b"));
        refused("The model at 0xd answers");
    }

    @Test
    void refusesAWriteOfAClosedSession() {
        done(ONE, 0, 1, 10, create("/a", "v1"), new Result.Created("/a"));
        done(ONE, 2, 3, 11, new Call.CloseSession(), Result.NONE);
        done(ONE, 4, 5, 12, create("/b", "v2"), new Result.Created("/b"));
        refused("The session was already closed");
    }

    @Test
    void refusesADuplicateSequenceNumber() {
        done(ONE, 0, 1, 10, seq("/q-", "a"), new Result.Created("/q-0000000000"));
        done(TWO, 0, 2, 11, seq("/q-", "b"), new Result.Created("/q-0000000000"));
        refused("The model answers Created[path=/q-0000000001]");
    }

    @Test
    void watchFiresBeforeAReplyThatShowsTheChange() {
        done(ONE, 0, 1, 10, create("/a", "v0"), new Result.Created("/a"));
        done(TWO, 2, 3, 10, new Call.GetData("/a", true), data("v0", 10, 10, 0));
        done(ONE, 4, 5, 11, set("/a", "v1", 0), new Result.Stated(new NodeStat(10, 11, 1, 0, 0)));
        fired.add(new FiredWatch(TWO, order++, "/a", FiredWatch.Kind.NODE, -1));
        done(TWO, 6, 7, 11, new Call.GetData("/a", false), data("v1", 10, 11, 1));
        accepted();
        fired.clear();
        refused("The watch on /a set at 0xa had not fired for the change at 0xb");
    }

    @Test
    void watchFiresOnce() {
        done(ONE, 0, 1, 10, create("/a", "v0"), new Result.Created("/a"));
        done(TWO, 2, 3, 10, new Call.GetData("/a", true), data("v0", 10, 10, 0));
        done(ONE, 4, 5, 11, set("/a", "v1", 0), new Result.Stated(new NodeStat(10, 11, 1, 0, 0)));
        fired.add(new FiredWatch(TWO, order++, "/a", FiredWatch.Kind.NODE, 11));
        HistoryChecker.check(ops, fired, watching, new TreeMap<>(), users);
        done(ONE, 6, 7, 12, set("/a", "v2", 1), new Result.Stated(new NodeStat(10, 12, 2, 0, 0)));
        fired.add(new FiredWatch(TWO, order++, "/a", FiredWatch.Kind.NODE, 12));
        assertThatThrownBy(() -> HistoryChecker.check(ops, fired, watching, new TreeMap<>(), users))
                .isInstanceOf(HistoryViolation.class)
                .hasMessageContaining("A watch fired that was not set");
    }

    @Test
    void persistentWatchFiresForEveryChangeWhileConnected() {
        done(ONE, 0, 1, 10, create("/a", "v0"), new Result.Created("/a"));
        done(TWO, 2, 3, 10, new Call.Watch("/a", false), Result.NONE);
        done(TWO, 2, 3, 10, new Call.Watch("/", true), Result.NONE);
        done(ONE, 4, 5, 11, set("/a", "v1", 0), new Result.Stated(new NodeStat(10, 11, 1, 0, 0)));
        done(ONE, 6, 7, 12, create("/a/b", "v2"), new Result.Created("/a/b"));
        fired.add(new FiredWatch(TWO, order++, "/a", FiredWatch.Kind.NODE, 11));
        fired.add(new FiredWatch(TWO, order++, "/a/b", FiredWatch.Kind.NODE, 12));
        fired.add(new FiredWatch(TWO, order++, "/a", FiredWatch.Kind.CHILDREN, 12));
        done(TWO, 7, 8, 12, new Call.Sync("/"), Result.NONE);
        watching.add(new WatchRegistration(TWO, order++, WatchRegistration.GONE));
        done(ONE, 8, 9, 13, set("/a", "v3", 1), new Result.Stated(new NodeStat(10, 13, 2, 0, 1)));
        watching.add(new WatchRegistration(TWO, order++, 13));
        done(TWO, 10, 11, 13, new Call.Sync("/"), Result.NONE);
        HistoryChecker.check(ops, fired, watching, new TreeMap<>(), users);
        for (int i = 0; i < fired.size(); i++) {
            List<FiredWatch> fewer = new ArrayList<>(fired);
            fewer.remove(i);
            assertThatThrownBy(() -> HistoryChecker.check(ops, fewer, watching, new TreeMap<>(), users))
                    .isInstanceOf(HistoryViolation.class)
                    .hasMessageContaining("A persistent watch had not fired");
        }
        fired.add(new FiredWatch(TWO, order++, "/a", FiredWatch.Kind.NODE, 12));
        assertThatThrownBy(() -> HistoryChecker.check(ops, fired, watching, new TreeMap<>(), users))
                .isInstanceOf(HistoryViolation.class)
                .hasMessageContaining("matches no change");
    }

    @Test
    void requestIsAuthorizedByTheAclAtItsZxid() {
        restrictToFirstUser();
        done(TWO, 4, 5, 10, new Call.GetData("/a", false), data("v0", 10, 10, 0));
        failed(TWO, 6, 7, 11, new Call.GetData("/a", false), Errors.NO_AUTH);
        failed(TWO, 8, 9, 12, set("/a", "v1", -1), Errors.NO_AUTH);
        failed(TWO, 10, 11, 13, new Call.SetAcl("/a", AclEntry.OPEN), Errors.NO_AUTH);
        done(
                ONE,
                10,
                11,
                14,
                new Call.SetAcl("/a", List.of(new AclEntry(AclEntry.ANYONE, AclEntry.WRITE), ALL_FOR_ONE)),
                new Result.Stated(new NodeStat(10, 10, 0, 0, 0)));
        done(TWO, 12, 13, 15, set("/a", "v2", -1), new Result.Stated(new NodeStat(10, 15, 1, 0, 0)));
        done(TWO, 14, 15, 16, new Call.Delete("/a", -1), Result.NONE);
        done(TWO, 16, 17, 17, create("/a", "v3"), new Result.Created("/a"));
        done(TWO, 18, 19, 17, new Call.GetData("/a", false), data("v3", 17, 17, 0));
        acceptedWithAcls();
    }

    @Test
    void refusesRepliesThatContradictTheAcl() {
        restrictToFirstUser();
        int common = ops.size();
        done(TWO, 4, 5, 11, new Call.GetData("/a", false), data("v0", 10, 10, 0));
        refusedWithAcls("The session may not read this");
        ops.subList(common, ops.size()).clear();
        done(TWO, 4, 5, 12, set("/a", "v1", -1), new Result.Stated(new NodeStat(10, 12, 1, 0, 0)));
        refusedWithAcls("The model answers error -102");
        ops.subList(common, ops.size()).clear();
        failed(TWO, 4, 5, 10, new Call.GetData("/a", false), Errors.NO_AUTH);
        refusedWithAcls("The model at 0xa answers");
        ops.subList(common, ops.size()).clear();
        failed(ONE, 4, 5, 12, set("/a", "v1", -1), Errors.NO_AUTH);
        refusedWithAcls("The model answers error 0");
    }

    @Test
    void sessionGetsNoEventsForUnreadableZnodes() {
        done(TWO, 0, 0, 9, new Call.Watch("/a", false), Result.NONE);
        restrictToFirstUser();
        fired.add(new FiredWatch(TWO, order++, "/a", FiredWatch.Kind.NODE, 10));
        done(ONE, 4, 5, 12, set("/a", "v1", -1), new Result.Stated(new NodeStat(10, 12, 1, 0, 0)));
        done(ONE, 6, 7, 13, new Call.Delete("/a", -1), Result.NONE);
        done(TWO, 8, 9, 13, new Call.Sync("/"), Result.NONE);
        acceptedWithAcls();
        for (FiredWatch.Kind kind : List.of(FiredWatch.Kind.NODE, FiredWatch.Kind.DELETED)) {
            fired.add(new FiredWatch(TWO, order++, "/a", kind, kind == FiredWatch.Kind.NODE ? 12 : 13));
            refusedWithAcls("A session received an event for a znode that it may not read");
            fired.removeLast();
        }
        fired.clear();
        refusedWithAcls("A persistent watch had not fired");
    }

    @Test
    void watchNeedNotFireAfterReadPermissionIsRevoked() {
        done(ONE, 0, 1, 10, create("/a", "v0"), new Result.Created("/a"));
        done(TWO, 2, 2, 10, new Call.GetData("/a", true), data("v0", 10, 10, 0));
        done(ONE, 3, 4, 12, set("/a", "v1", -1), new Result.Stated(new NodeStat(10, 12, 1, 0, 0)));
        done(TWO, 5, 6, 12, new Call.Sync("/"), Result.NONE);
        refusedWithAcls("had not fired for the change at 0xc");
        done(
                ONE,
                2,
                2,
                11,
                new Call.SetAcl("/a", List.of(ALL_FOR_ONE)),
                new Result.Stated(new NodeStat(10, 10, 0, 0, 0)));
        // Restore zxid order among the session's writes.
        ops.add(2, ops.removeLast());
        ops.replaceAll(op -> new Op(op.session(), ops.indexOf(op), op.invokedNs(), op.call(), op.done()));
        acceptedWithAcls();
    }

    @Test
    void missedDeletionAllowsTwoEventsForTheNextCreation() {
        done(ONE, 0, 1, 10, create("/a", "v0"), new Result.Created("/a"));
        done(TWO, 2, 2, 10, new Call.GetData("/a", true), data("v0", 10, 10, 0));
        done(
                ONE,
                3,
                4,
                11,
                new Call.SetAcl("/a", List.of(ALL_FOR_ONE)),
                new Result.Stated(new NodeStat(10, 10, 0, 0, 0)));
        done(ONE, 5, 6, 12, new Call.Delete("/a", -1), Result.NONE);
        failed(TWO, 7, 8, 12, new Call.Exists("/a", true), Errors.NO_NODE);
        done(ONE, 9, 10, 13, create("/a", "v1"), new Result.Created("/a"));
        fired.add(new FiredWatch(TWO, order++, "/a", FiredWatch.Kind.NODE, -1));
        fired.add(new FiredWatch(TWO, order++, "/a", FiredWatch.Kind.NODE, -1));
        acceptedWithAcls();
        fired.add(new FiredWatch(TWO, order++, "/a", FiredWatch.Kind.NODE, -1));
        refusedWithAcls("A watch fired that was not set");
    }

    private void restrictToFirstUser() {
        done(ONE, 0, 1, 10, create("/a", "v0"), new Result.Created("/a"));
        done(
                ONE,
                2,
                3,
                11,
                new Call.SetAcl("/a", List.of(ALL_FOR_ONE)),
                new Result.Stated(new NodeStat(10, 10, 0, 0, 0)));
    }

    private void acceptedWithAcls() {
        HistoryChecker.check(ops, fired, watching, new TreeMap<>(), users);
    }

    private void refusedWithAcls(String why) {
        assertThatThrownBy(this::acceptedWithAcls)
                .isInstanceOf(HistoryViolation.class)
                .hasMessageContaining(why);
    }

    @Test
    void unrelatedUnknownWritesDoNotExhaustTheSearch() {
        done(ONE, 0, 1, 10, create("/r", ""), new Result.Created("/r"));
        for (int i = 0; i < 40; i++) {
            done(ONE, 2, 3, 11 + i, create("/r/" + i, "v" + i), new Result.Created("/r/" + i));
        }
        for (int i = 0; i < 40; i++) {
            unknown(100 + i, 4, set("/r/" + i, "x" + i, -1));
        }
        done(TWO, 5, 6, 200, set("/r/7", "y", -1), new Result.Stated(new NodeStat(18, 200, 2, 0, 0)));
        done(TWO, 7, 8, 201, set("/r/9", "z", -1), new Result.Stated(new NodeStat(20, 201, 1, 0, 0)));
        done(TWO, 9, 10, 201, new Call.GetChildren("/r/9", false), new Result.Children(List.of()));
        done(TWO, 11, 12, 202, set("/r/7", "w", 0), new Result.Stated(new NodeStat(18, 202, 3, 0, 0)));
        assertThatThrownBy(() -> HistoryChecker.check(ops, fired))
                .isInstanceOf(HistoryViolation.class)
                .hasMessageContaining("The model answers error -103")
                .hasMessageNotContaining("attempts");
    }

    private void accepted() {
        assertThatCode(() -> HistoryChecker.check(ops, fired)).doesNotThrowAnyException();
    }

    private void refused(String why) {
        assertThatThrownBy(() -> HistoryChecker.check(ops, fired))
                .isInstanceOf(HistoryViolation.class)
                .hasMessageContaining(why);
    }

    private static Call.Create create(String path, String data) {
        return new Call.Create(path, data, false, false);
    }

    private static Call.Create seq(String path, String data) {
        return new Call.Create(path, data, false, true);
    }

    private static Call.SetData set(String path, String data, int version) {
        return new Call.SetData(path, data, version);
    }

    private static Result data(String data, long czxid, long mzxid, int version) {
        return new Result.Data(data, new NodeStat(czxid, mzxid, version, 0, 0));
    }

    private void done(long session, long from, long to, long zxid, Call call, Result result) {
        ops.add(new Op(session, order++, from, call, new Op.Done(to, zxid, Errors.OK, result)));
    }

    private void failed(long session, long from, long to, long zxid, Call call, int error) {
        ops.add(new Op(session, order++, from, call, new Op.Done(to, zxid, error, Result.NONE)));
    }

    private void unknown(long session, long from, Call call) {
        ops.add(new Op(session, order++, from, call, null));
    }
}
