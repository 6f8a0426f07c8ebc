package dev.quorate.cli.backup.changes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.backup.changes.ZnodeChange.Kind;
import dev.quorate.ensemble.offline.LoggedTxn;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Txn;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which deletes are shown as one change. The console's {@code UndoModelTest} draws whole histories. */
class DeleteGrouperTest {
    private static final long A = 0xa;
    private static final long B = 0xb;

    private final List<String> rows = new ArrayList<>();
    private ChangeReader reader = reader(0);
    private long zxid;
    private long timeMs = 1_000_000;

    private ChangeReader reader(long sinceMs) {
        return new ChangeReader(
                "/",
                sinceMs,
                Set.of(Kind.DELETE, Kind.DELETE_CHILDREN),
                row -> rows.add(row.path()
                        + (row.kind() == Kind.DELETE ? " " : "/* ")
                        + row.znodes()
                        + (row.cut() ? ", cut" : "")
                        + (row.earlier() == null
                                ? ""
                                : ", " + row.earlier().znodes() + " earlier in "
                                        + row.earlier().path())
                        + (row.otherSession() == null ? "" : ", beside " + row.otherSession())));
    }

    private void add(long session, Command command) {
        var txn = new Txn(new Origin(1, 1, 1), zxid, new Caller(session, List.of()), command, 0);
        reader.onTxn(new LoggedTxn(zxid, ++zxid, ++timeMs, txn, null));
    }

    private void delete(long session, String... paths) {
        for (String path : paths) {
            add(session, new Command.Delete(path, -1));
        }
    }

    private void create(String path) {
        add(B, new Command.Create(path, null, Acl.OPEN, CreateMode.PERSISTENT));
    }

    private List<String> finish() {
        reader.finish();
        return rows;
    }

    @Test
    void largeDeleteThatStoppedMidwayIsOneChange() {
        for (int i = 0; i < 130; i++) {
            delete(A, "/app/old/" + i / 40 + "/" + i);
        }
        delete(A, "/other/lock");
        assertThat(finish()).containsExactlyInAnyOrder("/app/old/* 130", "/other/lock 1");
    }

    @Test
    void smallDeleteThatStoppedMidwayNamesItsStart() {
        delete(A, "/app/a/1", "/app/a", "/app/b/1");
        assertThat(finish()).containsExactlyInAnyOrder("/app/a 2", "/app/b/1 1, 2 earlier in /app");
    }

    @Test
    void neitherAPauseNorAWriteSplitsADelete() {
        delete(A, "/app/old/1");
        add(B, new Command.SetData("/app/old/2", null, -1));
        timeMs += 50_000;
        delete(A, "/app/old/2", "/app/old/3", "/app/old");
        assertThat(finish()).containsExactly("/app/old 4");
    }

    @Test
    void deleteAfterALongPauseNamesItsStart() {
        delete(A, "/app/1");
        timeMs += 3_600_000;
        delete(A, "/app/2", "/app");
        assertThat(finish()).containsExactly("/app/1 1", "/app 2, 1 earlier in /app");
    }

    @Test
    void consumerDoesNotKeepAnOldDeleteOpen() {
        delete(A, "/app/config/obsolete");
        for (int i = 0; i < 3; i++) {
            timeMs += 40_000;
            delete(A, "/app/jobs/" + i);
            create("/app/jobs/" + (i + 1));
        }
        delete(A, "/app/jobs/3", "/app/jobs", "/app/config", "/app");
        assertThat(finish()).endsWith("/app 4, 4 earlier in /app");
    }

    @Test
    void drainedJobsAreNotPartOfTheDeleteThatFollows() {
        for (int i = 0; i < 30; i++) {
            delete(A, "/q/" + i);
            timeMs += 200;
        }
        delete(A, "/q/30", "/q/31", "/q");
        assertThat(finish()).containsExactly("/q/* 30", "/q 3, 30 earlier in /q");
    }

    private void deleteJobs(int from, int count, long pauseAfterEachMs) {
        for (int i = from; i < from + count; i++) {
            delete(A, "/q/jobs/job-%010d".formatted(i));
            timeMs += pauseAfterEachMs;
        }
    }

    @ParameterizedTest
    @CsvSource({"8, 300, 0, 1", "15, 40, 0, 5", "12, 0, 8000, 8", "25, 300, 0, 0", "12, 0, 8000, 0", "1, 0, 1000, 2"})
    void finishedJobsAreNotPartOfTheDeleteOfTheirQueue(int finished, long workMs, long idleMs, int pending) {
        deleteJobs(0, finished, workMs);
        timeMs += idleMs;
        deleteJobs(finished, pending, 0);
        delete(A, "/q/jobs", "/q");
        assertThat(finish()).endsWith("/q " + (pending + 2) + ", " + finished + " earlier in /q");
    }

    @Test
    void queueThatIsDeletedOverASlowLinkIsOneChange() {
        deleteJobs(0, 20, 40);
        delete(A, "/q/jobs", "/q");
        assertThat(finish()).containsExactly("/q 22");
    }

    @Test
    void queueStaysInADeleteThatIsBusyElsewhere() {
        deleteJobs(0, 5, 0);
        for (int i = 0; i < 30; i++) {
            timeMs += 50;
            delete(A, "/q/config/" + i);
        }
        delete(A, "/q/config", "/q/jobs", "/q");
        assertThat(finish()).containsExactly("/q 38");
    }

    @Test
    void throttledDeleteIsOneChange() {
        for (int i = 0; i < 30; i++) {
            timeMs += 200;
            delete(A, "/q/" + i);
        }
        delete(A, "/q");
        assertThat(finish()).containsExactly("/q 31");
    }

    @Test
    void containerThatTheEnsembleDeletesMeanwhileSplitsNothing() {
        delete(A, "/app/container/1");
        add(0, new Command.DeleteContainer("/app/container"));
        delete(A, "/app");
        assertThat(finish()).containsExactlyInAnyOrder("/app 2", "/app/container 1, beside 0xa");
    }

    @Test
    void deleteThatAnotherSessionFinishesNamesTheFirst() {
        delete(A, "/app/db/1");
        delete(B, "/app/db/2", "/app/db", "/app");
        assertThat(finish()).contains("/app 3, beside 0xa");
    }

    @Test
    void deleteAtTheStartOfTheLogIsMarkedUnlessItsSessionIsNewer() {
        zxid = 100;
        reader.onStart(zxid, timeMs);
        delete(A, "/old/2", "/old");
        add(0, new Command.CreateSession(30_000));
        delete(zxid, "/new");
        timeMs += 61_000;
        delete(A, "/later");
        assertThat(finish()).containsExactlyInAnyOrder("/old 2, cut", "/new 1", "/later 1");
    }

    @Test
    void deleteAtTheStartOfThePeriodIsMarked() {
        reader = reader(timeMs + 100_000);
        for (int i = 0; i < 4; i++) {
            delete(A, "/app/" + i);
            timeMs += 30_000;
        }
        delete(A, "/app", "/inside");
        assertThat(finish()).containsExactly("/app 3, cut", "/inside 1");
    }
}
