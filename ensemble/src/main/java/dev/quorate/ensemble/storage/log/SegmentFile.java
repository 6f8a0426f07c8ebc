package dev.quorate.ensemble.storage.log;

import dev.quorate.ensemble.storage.io.Checksum;
import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.DiskFile;
import dev.quorate.ensemble.storage.io.ReadWindow;
import dev.quorate.ensemble.zab.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * Reads and verifies one log segment file on its own, without the rest of its log. The file may therefore yield entries
 * that were later truncated from the log.
 */
public final class SegmentFile {
    private static final int SMALLEST_SECTOR_BYTES = 512;

    /**
     * @param base the point that the first entry follows
     * @param end the point after the last valid entry
     * @param invalidAt the position of the first invalid batch, or -1 if only zeros follow the last valid one
     */
    public record Summary(LogPoint base, LogPoint end, long entries, long invalidAt) {}

    private SegmentFile() {}

    /** Verifies the file, and passes each valid entry up to the first invalid one to {@code onEntry}. */
    public static Summary read(Disk disk, String path, Consumer<Entry> onEntry) throws IOException {
        ByteBuffer sector = ByteBuffer.allocate(SMALLEST_SECTOR_BYTES);
        try (DiskFile file = disk.open(path)) {
            file.read(sector, 0);
        }
        LogFormat.FirstSector first = LogFormat.decode(sector.flip(), new Checksum());
        if (first == null) {
            return new Summary(LogPoint.START, LogPoint.START, 0, 0);
        }
        try (var reader = new SegmentReader(disk, new Segment(first.own(), path), new ReadWindow())) {
            long entries = 0;
            for (boolean valid = true; valid; ) {
                valid = reader.nextBatch(Long.MAX_VALUE);
                for (; reader.nextRecord(); entries++) {
                    onEntry.accept(reader.entry());
                }
            }
            return new Summary(
                    first.own().base(), reader.lastValid(), entries, reader.isBlank() ? -1 : reader.position());
        }
    }
}
