package dev.quorate.cli.backup.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.backup.changes.Change;
import dev.quorate.ensemble.offline.LoggedTxn;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Txn;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the zxids and the warnings that follow a list of deletes. */
class DeleteAdviceTest {
    private final List<LoggedTxn> log = new ArrayList<>();
    private long timeMs = 1_000_000;

    @Test
    void lastZxidLiesBeforeADeleteThatACreateHasSplit() {
        delete("/race/config/1", "/race/config", "/race/db/1", "/race/db");
        add(0xb, new Command.Create("/race/late", null, Acl.OPEN, CreateMode.PERSISTENT));
        delete("/race/svc/1", "/race/svc", "/race/late", "/race");

        assertThat(advice("/race/db"))
                .endsWith("To get the tree before the first of these deletes: backup before.qbk --at 0x0")
                .anyMatch(line -> line.endsWith("leave them out: backup before.qbk --at 0x2"))
                .noneMatch(line -> line.endsWith("--at 0x5"));
    }

    @Test
    void largestBurstIsNotWeightedByFinishedJobs() {
        delete("/routine");
        deleteChildren("/app", 0, 18, 0);
        delete("/app");
        deleteChildren("/q", 0, 8, 300);
        deleteChildren("/q", 8, 13, 0);
        delete("/q");

        assertThat(advice("/"))
                .contains("To get the tree before the largest burst, of 19 znodes in /app: backup before.qbk --at 0x1");
    }

    @Test
    void finishedJobsCanBeLeftOutAlthoughTheyAreTheLargestBurst() {
        deleteChildren("/q", 0, 15, 300);
        deleteChildren("/q", 15, 2, 0);
        delete("/q");

        assertThat(advice("/q")).anyMatch(line -> line.endsWith("leave them out: backup before.qbk --at 0xf"));
    }

    @Test
    void slowDeleteIsWarnedOf() {
        deleteChildren("/q", 0, 15, 40);
        delete("/q");

        assertThat(advice("/q")).anyMatch(line -> line.startsWith("Warning: the delete of 16 znodes in /q took"));
    }

    @Test
    void quickDeleteGetsOnlyItsZxid() {
        deleteChildren("/q", 0, 15, 0);
        delete("/q");

        assertThat(advice("/q")).hasSize(1);
    }

    private void deleteChildren(String parent, int from, int count, long pauseAfterEachMs) {
        for (int i = from; i < from + count; i++) {
            delete(parent + "/" + i);
            timeMs += pauseAfterEachMs;
        }
    }

    private void delete(String... paths) {
        for (String path : paths) {
            add(0xa, new Command.Delete(path, -1));
        }
    }

    private void add(long session, Command command) {
        long previous = log.size();
        var txn = new Txn(new Origin(1, 1, 1), previous, new Caller(session, List.of()), command, 0);
        log.add(new LoggedTxn(previous, previous + 1, ++timeMs, txn, null));
    }

    private List<String> advice(String path) {
        var advice = new DeleteAdvice(path, 0);
        log.forEach(advice.listener()::onTxn);
        Change firstListed = log.stream()
                .flatMap(logged -> Change.of(logged).stream())
                .filter(new LogPrinter.Filter(path, true, 0)::matches)
                .findFirst()
                .orElseThrow();
        return advice.finish(firstListed, "backup");
    }
}
