package dev.quorate.ensemble.tree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.tree.model.TxnFlags;
import dev.quorate.ensemble.tree.model.UnknownFeatureLevelException;
import dev.quorate.ensemble.zab.ConfigMember;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that semantics follow the feature level in the log, not the build that a member runs. */
class FeatureLevelsTest {
    private static final List<ConfigMember> MEMBERS = List.of(new ConfigMember(1, 11, true, "a:2888:3888"));
    private static final Origin LEADER = new Origin(0, 0, 0);
    private static final FeatureLevels OLDER = new FeatureLevels(1);

    private final DataTree older = new DataTree(event -> {}, OLDER);
    private final DataTree newer = new DataTree(event -> {}, FeatureLevels.SUPPORTED);
    private long zxid;

    private Outcome both(Origin origin, Command command) {
        Txn txn = new Txn(origin, ++zxid, new Caller(2, TestTree.LOCALHOST), command);
        Outcome outcome = older.apply(zxid, zxid, txn);
        assertThat(newer.apply(zxid, zxid, txn)).isEqualTo(outcome);
        assertThat(newer.digest()).isEqualTo(older.digest());
        return outcome;
    }

    private void begin() {
        both(LEADER, new Command.Bootstrap(1, "c", Bytes.utf8("key"), MEMBERS));
        both(TestTree.ORIGIN, new Command.CreateSession(1000));
        both(TestTree.ORIGIN, new Command.Create("/a", Bytes.EMPTY, Acl.OPEN, CreateMode.PERSISTENT));
        both(TestTree.ORIGIN, new Command.Create("/b", Bytes.EMPTY, Acl.OPEN, CreateMode.PERSISTENT));
    }

    @Test
    void buildsAgreeUntilTheFeatureLevelIsRaisedAndThenTheOlderOneStops() {
        begin();
        assertThat(both(TestTree.ORIGIN, new Command.Delete("/a", -1))).isEqualTo(new Outcome.Deleted());
        Txn raised = new Txn(LEADER, ++zxid, Caller.ENSEMBLE, new Command.Final(0, 2, 1, MEMBERS));
        newer.apply(zxid, zxid, raised);
        assertThatThrownBy(() -> older.apply(zxid, zxid, raised))
                .isInstanceOf(UnknownFeatureLevelException.class)
                .hasMessageContaining("level 2")
                .hasMessageContaining("install");
        assertThat(applyFlaggedDelete()).isEqualTo(new Outcome.Deleted());
    }

    @Test
    void transactionAboveTheCurrentFeatureLevelIsUnimplemented() {
        begin();
        assertThat(applyFlaggedDelete()).isEqualTo(new Outcome.Failed(ErrorCode.UNIMPLEMENTED));
        assertThat(newer.znodeCount()).isEqualTo(older.znodeCount());
    }

    private Outcome applyFlaggedDelete() {
        Txn delete = new Txn(
                TestTree.ORIGIN,
                ++zxid,
                new Caller(2, TestTree.LOCALHOST),
                new Command.Delete("/b", -1),
                TxnFlags.ENFORCE_QUOTA);
        return newer.apply(zxid, zxid, delete);
    }

    @Test
    void snapshotOfAHigherFeatureLevelIsRejected() {
        begin();
        zxid++;
        newer.apply(zxid, zxid, new Txn(LEADER, zxid, Caller.ENSEMBLE, new Command.Final(0, 2, 1, MEMBERS)));
        List<SnapshotRecord> records = new ArrayList<>();
        newer.startSnapshot(records::add);
        newer.continueSnapshot(Integer.MAX_VALUE);
        assertThatThrownBy(() -> new SnapshotLoader(event -> {}, OLDER).load(records.getFirst()))
                .isInstanceOf(UnknownFeatureLevelException.class);
        SnapshotLoader loader = new SnapshotLoader(event -> {}, FeatureLevels.SUPPORTED);
        records.forEach(loader::load);
        assertThat(loader.finish().level()).isEqualTo(2);
    }
}
