package dev.quorate.ensemble.member.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.session.QuorumContact;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.ZooKeeperPassword;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.ImportChange;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.wire.TxnCodec;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests how a member treats clients during a live migration. It refuses them during an import from ZooKeeper, does not
 * expire an imported session merely because it lags, and disconnects them gradually before an export.
 */
class MigrationClientsTest extends ClientRig {
    /** It is negative, like the ids of read-only sessions. */
    private static final long IMPORTED = 200L << 56 | 1;

    @Override
    int featureLevel() {
        return FeatureLevel.TWO;
    }

    @Override
    SettingValues adjust(SettingValues values) {
        return values.with(Settings.READ_ONLY_MODE, true);
    }

    private void step(Command.MigrationStep step) {
        commit(TxnCodec.encode(new Txn(new Origin(0, 0, 0), 0, Caller.ENSEMBLE, step)));
        clients.onMigrated();
    }

    private RecordedConnection open(long sessionId) {
        var connection = new RecordedConnection();
        connection.acceptsReadOnly = true;
        clients.onConnect(
                connection,
                0,
                TIMEOUT_MS,
                sessionId,
                ZooKeeperPassword.of(sessionId).toArray());
        return connection;
    }

    private void completeSync() {
        syncs.onLeaderReply(syncs.takeUnsent().getFirst(), lastZxid);
        syncs.releaseDue(lastZxid);
    }

    private void loseQuorum() {
        clients.onContactChanged(QuorumContact.State.CUT_OFF);
        clock.nowMs += 10_001;
        clients.tick();
    }

    private static void assertClosedWithoutAnswer(RecordedConnection connection) {
        assertThat(connection.closed).isTrue();
        assertThat(connection.timeoutMs).as("no connect response").isEqualTo(-1);
    }

    @Test
    void importingMemberAnswersNoClientEvenInReadOnlyMode() {
        RecordedConnection inFlight = open(0);
        step(new Command.BeginImport(1));

        assertClosedWithoutAnswer(inFlight);
        assertClosedWithoutAnswer(open(IMPORTED));
        assertThat(log.lines()).hasSize(2).allMatch(line -> line.contains("importing from ZooKeeper"));
        loseQuorum();
        assertClosedWithoutAnswer(open(0));
    }

    @Test
    void laggingMemberSyncsBeforeItJudgesAPasswordOfZooKeeper() {
        RecordedConnection imported = open(IMPORTED);
        assertThat(imported.closed).isFalse();
        for (Command step : List.of(
                new Command.BeginImport(1),
                new Command.ApplyImport(1, 1, 0, List.of(new ImportChange.PutSession(IMPORTED, TIMEOUT_MS))),
                new Command.AdoptImport(1, 1, 0))) {
            commit(TxnCodec.encode(new Txn(new Origin(0, 0, 0), 0, Caller.ENSEMBLE, step)));
        }
        completeSync();
        commitNext();
        assertThat(imported.sessionId).isEqualTo(IMPORTED);

        RecordedConnection unknown = open(IMPORTED + 1);
        completeSync();
        assertThat(unknown.timeoutMs).as("expired").isZero();
    }

    @Test
    void laggingReadOnlyMemberDoesNotExpireASessionOfZooKeeper() {
        loseQuorum();

        assertClosedWithoutAnswer(open(IMPORTED));
    }

    @Test
    void exportDisconnectsEachClientOnceAndNotAllAtOnce() {
        List<RecordedConnection> before =
                Stream.generate(this::connect).limit(60).toList();
        step(new Command.PrepareExport());

        clock.nowMs += 100;
        clients.tick();
        List<RecordedConnection> resumed = before.stream()
                .filter(connection -> connection.closed)
                .map(connection -> connect(connection.sessionId, connection.password))
                .toList();
        clock.nowMs += 100;
        clients.tick();

        assertThat(before).allMatch(connection -> connection.closed);
        assertThat(resumed).hasSize(50).allSatisfy(connection -> {
            assertThat(connection.closed).isFalse();
            assertThat(connection.password)
                    .isEqualTo(ZooKeeperPassword.of(connection.sessionId).toArray());
        });
        step(new Command.Fence());
        assertThat(resumed).allMatch(connection -> connection.closed);
    }
}
