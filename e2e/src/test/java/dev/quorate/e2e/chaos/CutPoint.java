package dev.quorate.e2e.chaos;

/**
 * The moments at which the power fails. Each is just before a flush: a member has changed a file or a directory, and has
 * not made that durable.
 */
enum CutPoint {
    FIRST_EPOCH_FILE(Phase.BOOTSTRAP, "DataDirRecovery.initialize", 1),
    INITIAL_MEMBERS(Phase.BOOTSTRAP, "HistoryStore.saveInitialMembers", 1),
    FIRST_EPOCH(Phase.BOOTSTRAP, "HistoryStore.saveEpochs", 2),
    FIRST_TRANSACTION(Phase.BOOTSTRAP, "FileStorage.appendBatch", 1),

    APPEND(Phase.WRITES, "FileStorage.appendBatch", 20),
    /** The segment is durable, and the epoch file does not name it yet. */
    NEW_SEGMENT(Phase.WRITES, "HistoryStore.onSegmentCreated", 1),

    SNAPSHOT_WRITTEN(Phase.SNAPSHOT, "HistoryStore.writeSnapshot", 1),
    SNAPSHOT_RENAMED(Phase.SNAPSHOT, "SnapshotWriter.finish", 2),

    SNAPSHOT_DELETED(Phase.PURGE, "SnapshotStore.purge", 1),
    SEGMENT_DELETED(Phase.PURGE, "TxnLog.deletePurged", 1),

    /** The first append after a start holds what the member has missed. */
    MISSED_ENTRIES(Phase.CATCH_UP_BY_LOG, "FileStorage.appendBatch", 1),

    STAGED_SNAPSHOT_RENAMED(Phase.CATCH_UP_BY_SNAPSHOT, "HistoryStore.endStaging", 2),
    /** Only the first copy of the epoch file names the new history. */
    HISTORY_SWITCHED(Phase.CATCH_UP_BY_SNAPSHOT, "HistoryStore.commitStaged", 2),
    OLD_HISTORY_DELETED(Phase.CATCH_UP_BY_SNAPSHOT, "HistoryStore.commitStaged", 3);

    enum Phase {
        BOOTSTRAP,
        WRITES,
        SNAPSHOT,
        PURGE,
        CATCH_UP_BY_LOG,
        CATCH_UP_BY_SNAPSHOT
    }

    final Phase phase;
    /** The server's method that is on the stack of the flush. */
    final String method;
    /** Which of the flushes under that method, from 1. */
    final int flush;

    CutPoint(Phase phase, String method, int flush) {
        this.phase = phase;
        this.method = method;
        this.flush = flush;
    }

    boolean isCatchUp() {
        return phase == Phase.CATCH_UP_BY_LOG || phase == Phase.CATCH_UP_BY_SNAPSHOT;
    }
}
