package dev.quorate.ensemble.storage.log;

import dev.quorate.ensemble.storage.io.Checksum;
import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.DiskFile;
import dev.quorate.ensemble.storage.io.ReadWindow;
import dev.quorate.ensemble.zab.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;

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

    /** Receives each valid entry up to the first invalid one. */
    public interface Visitor<E extends Exception> {
        void visit(long previousZxid, Entry entry) throws E;
    }

    private SegmentFile() {}

    public static <E extends Exception> Summary read(Disk disk, String path, Visitor<E> visitor) throws IOException, E {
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
            long previousZxid = first.own().base().zxid();
            for (boolean valid = true; valid; ) {
                valid = reader.nextBatch(Long.MAX_VALUE);
                for (; reader.nextRecord(); entries++) {
                    Entry entry = reader.entry();
                    visitor.visit(previousZxid, entry);
                    previousZxid = entry.zxid();
                }
            }
            return new Summary(
                    first.own().base(), reader.lastValid(), entries, reader.isBlank() ? -1 : reader.position());
        }
    }
}
