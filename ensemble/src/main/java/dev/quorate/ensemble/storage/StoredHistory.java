package dev.quorate.ensemble.storage;

import dev.quorate.ensemble.storage.snapshot.SnapshotStore;
import dev.quorate.ensemble.storage.log.TxnLog;
import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A log and the snapshots from which it goes on. */
record StoredHistory(long number, TxnLog log, SnapshotStore snapshots) implements Closeable {
    /** The newest intact snapshot that the log reaches and that is not beyond {@code zxid}. */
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
