package dev.quorate.ensemble.tree;

import static dev.quorate.ensemble.tree.TestTree.assertFailed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.ImportChange;
import dev.quorate.ensemble.tree.model.ImportChange.PutChildCounters;
import dev.quorate.ensemble.tree.model.ImportChange.PutSession;
import dev.quorate.ensemble.tree.model.ImportChange.PutZnode;
import dev.quorate.ensemble.tree.model.ImportChange.RemoveSession;
import dev.quorate.ensemble.tree.model.ImportChange.RemoveZnode;
import dev.quorate.ensemble.tree.model.Migration;
import dev.quorate.ensemble.tree.model.Migration.Phase;
import dev.quorate.ensemble.tree.model.MigrationRefusal;
import dev.quorate.ensemble.tree.model.MigrationReport;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Stat;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.tree.model.ZnodeState;
import dev.quorate.ensemble.wire.MalformedPacketException;
import dev.quorate.ensemble.wire.SnapshotCodec;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.Zxid;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the steps of a live import and export. Each step passes through its encoding. */
class MigrationRulesTest {
    private static final long ATTEMPT = 0xA1;
    private static final long SOURCE_ZXID = Zxid.of(7, 99);
    private static final long SESSION = 0x8100_0000_0000_0001L;

    private final TestTree test = emptyTree(FeatureLevel.TWO);

    private static TestTree emptyTree(int level) {
        var empty = new TestTree(level);
        empty.apply(new Command.CloseSession(empty.caller.sessionId(), false));
        return empty;
    }

    private static PutZnode znode(String path, long owner) {
        return new PutZnode(path, new ZnodeState(1, 2, 3, 4, 5, 6, 7, 8, owner, false, Acl.OPEN, Bytes.utf8(path), 0));
    }

    private static PutZnode znode(String path, boolean container, long ttlMs, List<Acl> acl) {
        return new PutZnode(path, new ZnodeState(1, 1, 1, 4, 4, 0, 0, 0, 0, container, acl, null, ttlMs));
    }

    private Outcome step(Command.MigrationStep step) {
        try {
            Txn txn = new Txn(TestTree.ORIGIN, 1, Caller.ENSEMBLE, step);
            assertThat(TxnCodec.decode(TxnCodec.encode(txn))).isEqualTo(txn);
        } catch (MalformedPacketException e) {
            throw new AssertionError(e);
        }
        return test.apply(Caller.ENSEMBLE, step);
    }

    private MigrationReport accept(Command.MigrationStep step) {
        Outcome outcome = step(step);
        assertThat(outcome).isInstanceOf(Outcome.Migrated.class);
        return ((Outcome.Migrated) outcome).report();
    }

    private void assertRefused(Command.MigrationStep step, MigrationRefusal reason) {
        MigrationReport before = test.tree.migrationReport();
        long bytesBefore = test.tree.sizeBytes();
        assertThat(step(step))
                .isInstanceOfSatisfying(
                        Outcome.MigrationRefused.class,
                        refused -> assertThat(refused.reason()).isEqualTo(reason));
        assertThat(test.tree.migrationReport()).isEqualTo(before);
        assertThat(test.tree.sizeBytes()).isEqualTo(bytesBefore);
    }

    private static Command.ApplyImport batch(long number, ImportChange... changes) {
        return new Command.ApplyImport(ATTEMPT, number, SOURCE_ZXID, List.of(changes));
    }

    private void copy() {
        accept(new Command.BeginImport(ATTEMPT));
        accept(batch(1, new PutSession(SESSION, 4_000), znode("/", 0), znode("/a", 0), znode("/a/e", SESSION)));
    }

    private void adopt() {
        test.zxid = Zxid.of(8, 0);
        accept(new Command.AdoptImport(ATTEMPT, test.tree.migration().batches(), SOURCE_ZXID));
    }

    @Test
    void passwordIsThatOfJavaUtilRandom() {
        for (long id : new long[] {1, SESSION, 0x100_0000_1234_0000L, -1}) {
            var expected = new byte[16];
            new Random(id ^ 0xB3415C00L).nextBytes(expected);
            assertThat(ZooKeeperPassword.of(id).toArray()).isEqualTo(expected);
        }
    }

    @Test
    void adoptedCopyHasTheSourcesStatsAndSessions() throws Exception {
        copy();
        accept(batch(2, new PutChildCounters("/a", 41, 77)));
        test.reloadFromSnapshot();
        long content = test.tree.contentDigest();
        adopt();

        assertThat(test.tree.contentDigest()).isEqualTo(content);
        assertThat(test.stat("/zookeeper/config").mzxid()).isEqualTo(test.zxid);
        assertThat(test.stat("/a")).isEqualTo(new Stat(1, 2, 4, 5, 6, 2 * 41 - 1, 8, 0, 2, 1, 77));
        assertThat(test.apply(new Command.AttachSession(SESSION, ZooKeeperPassword.of(SESSION))))
                .isEqualTo(new Outcome.SessionAttached(SESSION, 4_000, ZooKeeperPassword.of(SESSION)));
        test.caller = new Caller(SESSION, TestTree.LOCALHOST);
        assertThat(((Outcome.Created) test.create("/a/n", "", CreateMode.PERSISTENT_SEQUENTIAL)).path())
                .isEqualTo("/a/n0000000041");
        test.apply(new Command.CloseSession(SESSION, false));
        assertThat(test.exists("/a/e")).isFalse();
    }

    @Test
    void overwritingChangesAZnodesKindAndKeepsItsChildren() throws Exception {
        copy();
        accept(batch(
                2,
                znode("/a", true, 0, Acl.READ_ONLY),
                znode("/a/e", false, 5, Acl.OPEN),
                znode("/zookeeper/config", false, 0, Acl.OPEN),
                new RemoveSession(SESSION)));

        assertThat(test.children("/a")).containsExactly("e");
        assertThat(test.tree.ephemeralCount()).isZero();
        assertThat(test.tree.reapable(Reapable.EXPIRED_TTL, 10, 9)).containsExactly("/a/e");
        assertThat(test.stat("/zookeeper/config").dataLength()).isPositive();
        accept(batch(3, new RemoveZnode("/a/e"), new RemoveZnode("/a/e"), new RemoveZnode("/no/parent")));
        assertThat(test.tree.reapable(Reapable.UNUSED_CONTAINER, Long.MAX_VALUE, 9))
                .containsExactly("/a");
        long bytes = test.tree.sizeBytes();
        test.reloadFromSnapshot();
        assertThat(test.tree.sizeBytes()).isEqualTo(bytes);
    }

    static Stream<ImportChange> invalidChanges() {
        return Stream.of(
                znode("/missing/child", 0),
                znode("/a/e/child", 0),
                znode("/orphan", 5),
                znode("/a", SESSION),
                znode("/zookeeper/quota", SESSION),
                znode("/a/", 0),
                znode("/both", true, 5, Acl.OPEN),
                znode("/negative", false, -5, Acl.OPEN),
                new PutChildCounters("/missing", 1, 1),
                new RemoveZnode("/a"),
                new RemoveZnode("/zookeeper/quota"),
                new RemoveZnode(""),
                new PutSession(0, 1),
                new PutSession(9, 0),
                new RemoveSession(SESSION));
    }

    @ParameterizedTest
    @MethodSource("invalidChanges")
    void invalidChangeRollsBackItsWholeBatch(ImportChange invalid) throws Exception {
        copy();

        assertRefused(
                batch(
                        2,
                        new PutSession(2, 1),
                        new PutSession(SESSION, 1),
                        znode("/b", 2),
                        znode("/a", true, 0, Acl.READ_ONLY),
                        new RemoveZnode("/b"),
                        new RemoveSession(2),
                        invalid),
                MigrationRefusal.INVALID_CHANGE);

        assertThat(test.stat("/a").numChildren()).isOne();
        test.reloadFromSnapshot();
    }

    @Test
    void batchesApplyOnceAndInOrder() {
        copy();
        MigrationReport copied = test.tree.migrationReport();

        assertThat(accept(batch(1, znode("/again", 0)))).isEqualTo(copied);
        assertThat(accept(new Command.BeginImport(ATTEMPT))).isEqualTo(copied);
        assertRefused(batch(3), MigrationRefusal.COPY_MISMATCH);
    }

    @Test
    void copyObeysTheSizeLimit() {
        copy();
        test.apply(Caller.ENSEMBLE, new Command.AnnounceCapacity(test.tree.sizeBytes()));

        assertRefused(batch(2, znode("/more", 0)), MigrationRefusal.TREE_FULL);
        accept(batch(2, new RemoveZnode("/a/e")));
    }

    @Test
    void newAttemptDiscardsTheCopyWhileASnapshotOfItCompletes() throws Exception {
        long pristine = test.tree.contentDigest();
        Stat config = test.stat("/zookeeper/config");
        copy();
        long copied = test.tree.digest();
        var writer = new SnapshotCodec.Writer();
        test.tree.startSnapshot(writer);
        test.tree.continueSnapshot(1);

        assertThat(accept(new Command.BeginImport(2)))
                .isEqualTo(new MigrationReport(new Migration(Phase.IMPORTING, 2, 0, 0), true, pristine, 0, 0));
        assertThat(test.stat("/zookeeper/config")).isEqualTo(config);
        accept(new Command.ApplyImport(2, 1, 0, List.of(znode("/x", 0), znode("/x/y", 0))));

        assertThat(test.tree.continueSnapshot(Integer.MAX_VALUE)).isTrue();
        var reader = new SnapshotCodec.Reader(event -> {}, FeatureLevels.SUPPORTED);
        reader.accept(writer.take());
        assertThat(reader.finish().digest()).isEqualTo(copied);
        assertRefused(batch(2), MigrationRefusal.SUPERSEDED);
        assertRefused(new Command.AdoptImport(ATTEMPT, 1, SOURCE_ZXID), MigrationRefusal.SUPERSEDED);
        test.reloadFromSnapshot();
    }

    @Test
    void adoptNeedsTheExactEndOfTheCopyAndALaterEpoch() {
        copy();
        test.zxid = Zxid.of(7, 500);

        assertRefused(new Command.AdoptImport(ATTEMPT, 2, SOURCE_ZXID), MigrationRefusal.COPY_MISMATCH);
        assertRefused(new Command.AdoptImport(ATTEMPT, 1, SOURCE_ZXID + 1), MigrationRefusal.COPY_MISMATCH);
        assertRefused(new Command.AdoptImport(ATTEMPT, 1, SOURCE_ZXID), MigrationRefusal.EPOCH_TOO_LOW);
    }

    @Test
    void adoptionIsFinalInEveryLaterPhase() {
        copy();
        adopt();

        for (var next : List.of(new Command.PrepareExport(), new Command.Fence(), new Command.Reopen())) {
            Migration migration = accept(next).migration();
            assertRefused(new Command.BeginImport(2), MigrationRefusal.ALREADY_IMPORTED);
            assertRefused(batch(2), MigrationRefusal.SUPERSEDED);
            assertThat(accept(new Command.AdoptImport(ATTEMPT, 1, SOURCE_ZXID)).migration())
                    .isEqualTo(migration);
        }
        assertThat(test.tree.migration().phase()).isEqualTo(Phase.IMPORTED);
    }

    @Test
    void sourceEpochOfALaterRecoveryGenerationIsRefused() {
        accept(new Command.BeginImport(ATTEMPT));

        for (long sourceZxid : new long[] {Zxid.of((1 << 24) - 2, 1), Zxid.of(1 << 24, 1), -1}) {
            assertRefused(
                    new Command.ApplyImport(ATTEMPT, 1, sourceZxid, List.of()), MigrationRefusal.SOURCE_EPOCH_TOO_HIGH);
        }
    }

    @Test
    void importNeedsAnEmptyTreeTheEnsemblesAuthorityAndLevelTwo() {
        var begin = new Command.BeginImport(ATTEMPT);
        assertFailed(emptyTree(FeatureLevel.ONE).apply(Caller.ENSEMBLE, begin), ErrorCode.UNIMPLEMENTED);
        test.caller = test.session(TestTree.ORIGIN);
        assertFailed(test.apply(begin), ErrorCode.NO_AUTH);
        assertRefused(begin, MigrationRefusal.NOT_EMPTY);
        test.create("/a");
        test.apply(new Command.CloseSession(test.caller.sessionId(), false));
        assertRefused(begin, MigrationRefusal.NOT_EMPTY);
    }

    @Test
    void refusalOfAnImportCountsTheSessionsAndZnodes() {
        test.caller = test.session(TestTree.ORIGIN);
        test.create("/a");
        test.create("/b");
        assertThat(step(new Command.BeginImport(ATTEMPT)))
                .isInstanceOfSatisfying(
                        Outcome.MigrationRefused.class,
                        refused -> assertThat(refused.message()).contains("has 1 session and 2 znodes besides"));
    }

    @Test
    void onlyAnImportWithoutACopyCanBeReopened() {
        copy();
        assertRefused(new Command.Reopen(), MigrationRefusal.NOT_EMPTY);
        assertRefused(new Command.PrepareExport(), MigrationRefusal.WRONG_PHASE);
        accept(new Command.BeginImport(2));

        assertThat(accept(new Command.Reopen()).migration()).isEqualTo(Migration.NONE);
    }

    @Test
    void fencedTreeDoesNotChange() throws Exception {
        test.caller = test.session(TestTree.ORIGIN);
        long session = test.caller.sessionId();
        test.create("/c", "", CreateMode.CONTAINER);
        assertRefused(new Command.Fence(), MigrationRefusal.WRONG_PHASE);
        accept(new Command.PrepareExport());
        MigrationReport fenced = accept(new Command.Fence());
        test.reloadFromSnapshot();

        assertFailed(test.create("/a"), ErrorCode.CONNECTION_LOSS);
        for (Command command : List.of(
                new Command.CreateSession(1),
                new Command.AttachSession(session, Bytes.EMPTY),
                new Command.CloseSession(session, true),
                new Command.DeleteContainer("/c"),
                new Command.SetAcl("/c", Acl.READ_ONLY, -1),
                new Command.Multi(List.of(new Command.Delete("/c", -1))))) {
            assertFailed(test.apply(Caller.ENSEMBLE, command), ErrorCode.CONNECTION_LOSS);
        }
        assertThat(test.tree.migrationReport()).isEqualTo(fenced);
        accept(new Command.Reopen());
        assertThat(test.create("/a")).isInstanceOf(Outcome.Created.class);
    }

    @Test
    void exportAnswersWithZooKeepersPasswordAndAcceptsBoth() throws Exception {
        var old = (Outcome.SessionCreated) test.apply(new Command.CreateSession(5_000));
        long id = old.sessionId();
        var resumed = new Outcome.SessionAttached(id, 5_000, ZooKeeperPassword.of(id));
        assertThat(accept(new Command.PrepareExport()).sessionsNotExportable()).isOne();
        assertThat(test.tree.isWrongPassword(id, ZooKeeperPassword.of(id))).isTrue();

        assertThat(test.apply(new Command.AttachSession(id, old.password()))).isEqualTo(resumed);
        var created = (Outcome.SessionCreated) test.apply(new Command.CreateSession(5_000));
        assertThat(created.password()).isEqualTo(ZooKeeperPassword.of(created.sessionId()));
        assertThat(accept(new Command.Reopen()).sessionsNotExportable()).isZero();
        test.reloadFromSnapshot();

        assertThat(test.apply(new Command.AttachSession(id, old.password()))).isEqualTo(resumed);
        assertThat(test.apply(new Command.AttachSession(id, resumed.password())))
                .isEqualTo(resumed);
    }
}
