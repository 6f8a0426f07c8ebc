package dev.quorate.e2e.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.e2e.process.EnsembleProcesses;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.e2e.process.PeerNetwork;
import dev.quorate.e2e.process.PlantedBug;
import dev.quorate.e2e.process.ServerKind;
import dev.quorate.sim.history.Call;
import dev.quorate.sim.history.Errors;
import dev.quorate.sim.history.HistoryChecker;
import dev.quorate.sim.history.HistoryViolation;
import dev.quorate.sim.history.Op;
import dev.quorate.sim.history.Result;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which histories Porcupine accepts: those of a server with a planted bug, and written ones. */
class PorcupineTest {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final String PATH = "/znode";
    private static final int SESSION_EXPIRED = -112;

    @SuppressWarnings("NullAway.Init")
    private static Porcupine porcupine;

    @TempDir
    Path folder;

    /** Each operation starts after the previous one has returned. The first creates the znode with the data "a". */
    private final List<Op> history = new ArrayList<>();

    PorcupineTest() {
        add(1, new Call.Create(PATH, "a", false, false), Errors.OK, new Result.Created(PATH));
    }

    @BeforeAll
    static void build(@TempDir Path programs) throws Exception {
        porcupine = new Porcupine(Porcupine.SOURCES, programs);
    }

    @Test
    void staleReadOfAFollowerThatAnswersSyncItselfIsRejected() throws Exception {
        String server = PlantedBug.classPath(
                folder.resolve("bug"),
                "member/client/order/RequestPipeline.java",
                "Request.Sync && !next.syncReleased",
                "Request.Sync && false");
        // With this timeout, the isolated follower keeps serving.
        var options = new EnsembleProcesses.Options(ServerKind.QUORATE, folder, 3)
                .with(Map.of("quorate.peerTimeoutMs", "60000"))
                .runFrom(server);
        history.clear();
        try (var network = new PeerNetwork(Duration.ZERO);
                var ensemble = EnsembleProcesses.prepare(options, network)) {
            for (MemberProcess member : ensemble.members()) {
                member.start();
            }
            ensemble.awaitServing(LIMIT);
            MemberProcess leader = ensemble.awaitLeader(LIMIT);
            MemberProcess follower = ensemble.member(leader.id() % 3 + 1);
            var reader = new HistoryClient(0, () -> List.of(follower.clientSocket()), 1);
            var writer = new HistoryClient(1, () -> List.of(leader.clientSocket()), 1);
            // Both connect first, because the isolated follower keeps its clients for only ten seconds.
            writer.send(new Call.Create(PATH, "first", false, false));
            reader.send(new Call.SetData(PATH, "old", 0));
            network.isolate(follower);
            writer.send(new Call.SetData(PATH, "new", 1));
            reader.send(new Call.Sync(PATH));
            reader.send(new Call.GetData(PATH, false));
            history.addAll(reader.finish());
            history.addAll(writer.finish());
        }

        assertThat(history).allMatch(Op::succeeded);
        assertRejected();
        assertThat(folder.resolve("porcupine.html")).content().contains("syncedRead");
        assertThatThrownBy(() -> HistoryChecker.check(history, List.of())).hasMessageContaining("stale");
        history.removeIf(op -> op.call() instanceof Call.Sync);
        assertAccepted();
    }

    @Test
    void readAfterSyncMustShowTheLastWrite() throws Exception {
        set(1, "b", 0, 1);
        syncedRead(2, "b", 1);
        assertThat(porcupine.check(history, folder)).isEqualTo(3);
        syncedRead(2, "a", 0);
        assertRejected();
    }

    @Test
    void readAfterAFailedSyncMayBeStale() throws Exception {
        set(1, "b", 0, 1);
        add(2, new Call.Sync(PATH), null);
        add(2, new Call.GetData(PATH, false), Errors.OK, new Result.Data("a", stat(0)));
        assertAccepted();
    }

    @Test
    void twoWritesCannotWinWithTheSameVersion() throws Exception {
        set(1, "b", 0, 1);
        add(2, new Call.SetData(PATH, "c", 0), Errors.BAD_VERSION, Result.NONE);
        assertAccepted();
        set(2, "c", 0, 2);
        assertRejected();
    }

    @Test
    void conditionalWriteCannotFailWithTheCurrentVersion() {
        add(2, new Call.Delete(PATH, 0), Errors.BAD_VERSION, Result.NONE);
        assertRejected();
    }

    @Test
    void deletedZnodeCannotReturn() throws Exception {
        add(1, new Call.Delete(PATH, 0), Errors.OK, Result.NONE);
        add(2, new Call.SetData(PATH, "b", -1), Errors.NO_NODE, Result.NONE);
        assertAccepted();
        add(2, new Call.Create(PATH, "c", false, false), Errors.NODE_EXISTS, Result.NONE);
        assertRejected();
    }

    @Test
    void writeOfUnknownOutcomeMayTakeEffectLateOrNeverButStays() throws Exception {
        add(1, new Call.SetData(PATH, "b", -1), null);
        syncedRead(2, "a", 0);
        assertAccepted();
        syncedRead(2, "b", 1);
        assertAccepted();
        syncedRead(2, "a", 0);
        assertRejected();
    }

    @Test
    void writeOfUnknownOutcomeCannotTakeEffectTwice() {
        add(1, new Call.SetData(PATH, "b", -1), null);
        syncedRead(2, "b", 2);
        assertRejected();
    }

    @Test
    void writeOfUnknownOutcomeEndsWithTheNextWriteOfItsSession() throws Exception {
        add(1, new Call.SetData(PATH, "b", -1), null);
        set(1, "c", -1, 1);
        syncedRead(2, "c", 1);
        assertAccepted();
        syncedRead(2, "b", 2);
        assertRejected();
    }

    @Test
    void errorThatTheModelLacksIsAnUnknownOutcome() throws Exception {
        add(1, new Call.SetData(PATH, "b", -1), null);
        add(1, new Call.SetData(PATH, "c", -1), SESSION_EXPIRED, Result.NONE);
        syncedRead(2, "a", 0);
        syncedRead(2, "b", 1);
        assertAccepted();
    }

    private void set(long session, String data, int condition, int newVersion) {
        add(session, new Call.SetData(PATH, data, condition), Errors.OK, new Result.Stated(stat(newVersion)));
    }

    private void syncedRead(long session, String data, int version) {
        add(session, new Call.Sync(PATH), Errors.OK, Result.NONE);
        add(session, new Call.GetData(PATH, false), Errors.OK, new Result.Data(data, stat(version)));
    }

    private void add(long session, Call call, int error, Result result) {
        add(session, call, new Op.Done(history.size() * 10L + 5, 0, error, result));
    }

    private void add(long session, Call call, Op.@Nullable Done done) {
        history.add(new Op(session, history.size(), history.size() * 10L, call, done));
    }

    private static Result.NodeStat stat(int version) {
        return new Result.NodeStat(0, 0, version, 0, 0);
    }

    private void assertAccepted() throws Exception {
        assertThat(porcupine.check(history, folder)).isPositive();
    }

    private void assertRejected() {
        assertThatThrownBy(() -> porcupine.check(history, folder))
                .isInstanceOf(HistoryViolation.class)
                .hasMessageContaining(PATH + " are not linearizable");
    }
}
