package dev.quorate.cli.backup.history;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Units;
import dev.quorate.ensemble.offline.HistoryReplay;
import dev.quorate.ensemble.offline.LoggedTxn;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Outcome;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Looks for the transaction that committed a live migration from ZooKeeper. */
public final class MigrationCommit implements HistoryReplay.Listener {
    private @Nullable LoggedTxn commit;

    @Override
    public void onTxn(LoggedTxn logged) {
        if (commit == null
                && logged.txn().command() instanceof Command.AdoptImport
                && !(logged.outcome() instanceof Outcome.MigrationRefused
                        || logged.outcome() instanceof Outcome.Skipped)) {
            commit = logged;
        }
    }

    /** Refuses a point in time that precedes the replayed commit. */
    public void failIfSeen() {
        if (commit != null) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "This ensemble's history starts at zxid " + Units.hex(commit.zxid()) + " of "
                            + Instant.ofEpochMilli(commit.timeMs()) + ", when the migration from ZooKeeper committed."
                            + " Choose a later --at, or use ZooKeeper's files for an earlier state");
        }
    }
}
