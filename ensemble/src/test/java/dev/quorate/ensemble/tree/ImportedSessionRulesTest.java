package dev.quorate.ensemble.tree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Session;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.Txn;
import org.junit.jupiter.api.Test;

/** Tests the sessions that come from Apache ZooKeeper with their own ids and passwords. */
class ImportedSessionRulesTest {
    private static final Bytes PASSWORD = Bytes.utf8("from ZooKeeper..");
    private static final long ZXIDS_AHEAD = 1_000;

    private static DataTree withImportedSession(int level) {
        DataTree source = new TestTree(level).tree;
        var loader = new SnapshotLoader(event -> {}, FeatureLevels.SUPPORTED);
        source.startSnapshot(record -> {
            if (!(record instanceof SnapshotRecord.End)) {
                loader.load(record);
            }
        });
        source.continueSnapshot(Integer.MAX_VALUE);
        long id = source.lastZxid() + ZXIDS_AHEAD;
        loader.load(new SnapshotRecord.SessionRow(new Session(id, 5_000, 0, PASSWORD)));
        loader.load(new SnapshotRecord.End(source.znodeCount(), source.sessionCount() + 1));
        return loader.finishWithoutDigest();
    }

    private static Outcome apply(DataTree tree, long zxid, Command command) {
        return tree.apply(zxid, tree.lastTimeMs(), new Txn(new Origin(9, 1, 1), 1, Caller.ENSEMBLE, command));
    }

    @Test
    void onlyItsOwnPasswordResumesAnImportedSession() {
        DataTree tree = withImportedSession(FeatureLevel.TWO);
        long id = tree.lastZxid() + ZXIDS_AHEAD;
        assertThat(tree.isWrongPassword(id, new Bytes(new byte[16]))).isTrue();
        assertThat(apply(tree, tree.lastZxid() + 1, new Command.AttachSession(id, PASSWORD)))
                .isEqualTo(new Outcome.SessionAttached(id, 5_000, PASSWORD));
        assertThat(tree.session(id)).isEqualTo(new Session(id, 5_000, 9, PASSWORD));
    }

    @Test
    void newSessionDoesNotTakeTheIdOfAnImportedOne() {
        DataTree tree = withImportedSession(FeatureLevel.TWO);
        long id = tree.lastZxid() + ZXIDS_AHEAD;
        TestTree.assertFailed(apply(tree, id, new Command.CreateSession(9_000)), ErrorCode.NODE_EXISTS);
        assertThat(tree.session(id)).isEqualTo(new Session(id, 5_000, 0, PASSWORD));
    }

    @Test
    void importedSessionNeedsFeatureLevelTwo() {
        assertThatThrownBy(() -> withImportedSession(FeatureLevel.ONE)).hasMessageContaining("higher feature level");
    }
}
