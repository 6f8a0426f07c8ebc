package dev.quorate.ensemble.offline;

import dev.quorate.ensemble.storage.io.ReadOnlyDisk;
import dev.quorate.ensemble.storage.log.LogPoint;
import dev.quorate.ensemble.storage.log.SegmentFile;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.wire.MalformedPacketException;
import dev.quorate.ensemble.wire.TxnCodec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One log segment, read without the rest of its log. It may hold transactions that were later truncated from the log.
 *
 * @param afterZxid the zxid that the first transaction follows
 * @param invalidAt the position of the first invalid byte, or -1. It may be damage or a harmless torn write
 */
public record OfflineSegment(long afterZxid, long lastZxid, long lastTimeMs, long transactions, long invalidAt) {
    /** @param onTxn receives the valid transactions; null verifies only the checksums */
    public static OfflineSegment read(Path file, @Nullable Consumer<LoggedTxn> onTxn)
            throws IOException, DataConflictException {
        try {
            SegmentFile.Summary found = SegmentFile.read(new ReadOnlyDisk(), file.toString(), (previousZxid, entry) -> {
                if (onTxn != null) {
                    Txn txn = TxnCodec.decode(entry.payload());
                    onTxn.accept(new LoggedTxn(previousZxid, entry.zxid(), entry.timeMs(), txn, null));
                }
            });
            LogPoint end = found.end();
            return new OfflineSegment(
                    found.base().zxid(), end.zxid(), end.timeMs(), found.entries(), found.invalidAt());
        } catch (MalformedPacketException e) {
            throw DataConflictException.tooNew(file.toString()); // its checksum is correct
        }
    }
}
