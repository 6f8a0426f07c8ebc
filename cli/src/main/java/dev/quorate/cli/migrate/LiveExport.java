package dev.quorate.cli.migrate;

import dev.quorate.admin.MigrationRequest;
import dev.quorate.admin.MigrationRequest.Action;
import dev.quorate.admin.MigrationStatus;
import dev.quorate.cli.backup.history.EnsembleHistory;
import dev.quorate.cli.backup.history.PointInTime;
import dev.quorate.cli.backup.history.TreeSource;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.terminal.Units;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.tree.model.Migration;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Exports a running ensemble for a move back to ZooKeeper. It gives all sessions passwords that ZooKeeper accepts,
 * fences the ensemble so that it refuses clients, and then reads the final tree.
 */
final class LiveExport {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final Admin admin;
    private final TreeSource source;
    private final Terminal terminal;
    private final String reopenCommand;

    /** Stores the final tree. */
    interface Writer<T> {
        T write(OfflineTree tree) throws IOException;
    }

    /** @param reopenCommand the command line that ends the fence, for messages */
    LiveExport(Admin admin, TreeSource source, Terminal terminal, String reopenCommand) {
        this.admin = admin;
        this.source = source;
        this.terminal = terminal;
        this.reopenCommand = reopenCommand;
    }

    /**
     * Leaves the ensemble fenced if it succeeds, and as it was if it fails.
     *
     * @param wait how long sessions may take to get their new password
     * @param allowSessionLoss whether to continue although some have not
     */
    <T> T run(Duration wait, boolean allowSessionLoss, Writer<T> writer) throws IOException, InterruptedException {
        source.select(admin.serving()); // fails before any client is disturbed
        MigrationStatus prepared = step(Action.PREPARE_EXPORT);
        if (prepared.phase() == MigrationStatus.Phase.FENCED) {
            // ZooKeeper may already serve an earlier export, so a failure must not reopen the ensemble.
            terminal.note("The ensemble is already fenced");
            return writer.write(readFencedTree());
        }
        try {
            awaitPasswords(prepared, wait, allowSessionLoss);
            terminal.note("Fencing the ensemble. If this command is interrupted, repeat it or run " + reopenCommand);
            step(Action.FENCE);
            return writer.write(readFencedTree());
        } catch (IOException | InterruptedException | RuntimeException | OutOfMemoryError failure) {
            reopenAfterFailure();
            throw failure;
        }
    }

    /** Reads the tree while clients are still served. On a fenced ensemble, that would only prolong their pause. */
    void preview(Consumer<OfflineTree> check) {
        MigrationStatus migration = admin.serving().getFirst().status().migration();
        if (migration.phase() != MigrationStatus.Phase.FENCED) {
            check.accept(EnsembleHistory.copy(admin, source, PointInTime.NOW.request(), terminal));
        }
    }

    MigrationStatus reopen() {
        return step(Action.REOPEN);
    }

    private void reopenAfterFailure() {
        try {
            reopen();
            terminal.note("The export has failed, and the ensemble serves clients as before");
        } catch (CliException e) {
            terminal.note("The ensemble may still be fenced: run " + reopenCommand + ". " + e.getMessage());
        }
    }

    private void awaitPasswords(MigrationStatus prepared, Duration wait, boolean allowSessionLoss)
            throws InterruptedException {
        long remaining = prepared.sessionsNotExportable();
        if (remaining > 0) {
            terminal.note("Waiting for " + Units.count(remaining, "session") + " to reconnect for a new password");
        }
        long deadlineNs = System.nanoTime() + wait.toNanos();
        while (remaining > 0 && System.nanoTime() - deadlineNs < 0) {
            Thread.sleep(POLL_INTERVAL);
            MigrationStatus status = admin.serving().getFirst().status().migration();
            remaining = status.sessionsNotExportable();
        }
        if (remaining > 0 && !allowSessionLoss) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "ZooKeeper would refuse " + Units.count(remaining, "session") + " that did not reconnect within "
                            + wait.toMillis() + " ms: use a longer --wait, or --allow-session-loss");
        }
    }

    private OfflineTree readFencedTree() {
        OfflineTree tree = EnsembleHistory.copy(admin, source, PointInTime.NOW.request(), terminal);
        if (tree.migrationPhase() != Migration.Phase.FENCED) {
            throw new CliException(ExitCode.CONFLICT, "Another command has reopened the ensemble during the export");
        }
        return tree;
    }

    /** A step may be repeated, so the next member is asked if one gives no result. */
    private MigrationStatus step(Action action) {
        String token = admin.token();
        var members = new ArrayDeque<>(admin.serving());
        while (true) {
            var endpoint = members.remove().endpoint();
            try {
                return Admin.change(
                        endpoint, admin.client().migrate(endpoint.uri(), token, MigrationRequest.of(action)));
            } catch (CliException e) {
                boolean noResult = e.exitCode() == ExitCode.UNREACHABLE || e.exitCode() == ExitCode.OUTCOME_UNKNOWN;
                if (members.isEmpty() || !noResult) {
                    throw e;
                }
            }
        }
    }
}
