package dev.quorate.ensemble.storage;

import dev.quorate.ensemble.storage.log.TxnLog;
import dev.quorate.ensemble.storage.snapshot.SnapshotStore;
import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** One history on disk: a transaction log and the snapshots that it continues from. */
public record StoredHistory(long number, TxnLog log, SnapshotStore snapshots) implements Closeable {
    /** Returns the zxid of the newest intact snapshot between the log's floor and {@code zxid}, or null. */
    @Nullable
    Long snapshotBefore(long zxid) throws IOException {
        return snapshots.newestIntact(log.floor().zxid(), zxid);
    }

    @Override
    public void close() throws IOException {
        log.close();
        snapshots.close();
    }
}
