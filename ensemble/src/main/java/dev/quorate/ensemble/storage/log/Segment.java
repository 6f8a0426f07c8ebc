package dev.quorate.ensemble.storage.log;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The in-memory description of one log file: its header, its write position, and a sparse index of its batches. */
public final class Segment {
    private static final int INDEX_BYTES = 256 << 10;
    public static final String PREFIX = "log-";
    private static final Pattern NAME = Pattern.compile(PREFIX + "[0-9a-f]{16}");

    final String path;
    final LogFormat.SegmentHeader header;
    /** The file position of the next batch. */
    long endPosition;

    private Start start;
    private LogPoint base;

    private long[] indexZxids = new long[4];
    private long[] indexPositions = new long[4];
    private int indexed;

    public Segment(String dir, LogFormat.SegmentHeader header) {
        this(header, path(dir, header.number()));
    }

    Segment(LogFormat.SegmentHeader header, String path) {
        this.path = path;
        this.header = header;
        base = header.base();
        start = Start.atBatch(header.sectorBytes());
        endPosition = start.position;
    }

    /**
     * Where reading starts.
     *
     * @param position the file position of a batch
     * @param firstRecord the offset of the first record to read within the batch; 0 to read the whole batch
     * @param batchBytes an upper bound on the batch length, used when the batch header is skipped
     */
    record Start(long position, int firstRecord, int batchBytes) {
        static Start atBatch(long position) {
            return new Start(position, 0, 0);
        }
    }

    /** Returns a view of this damaged segment that starts at {@code from} and follows {@code point}. */
    Segment from(Start from, LogPoint point) {
        Segment part = new Segment(path.substring(0, path.lastIndexOf('/')), header);
        part.base = point;
        part.start = from;
        part.endPosition = from.position;
        return part;
    }

    Start start() {
        return start;
    }

    static String path(String dir, long number) {
        return dir + "/" + name(number);
    }

    public static String name(long number) {
        return PREFIX + HexFormat.of().toHexDigits(number);
    }

    /** Returns the highest segment number among the file names, or 0 if there is none. */
    static long highest(List<String> names) {
        long highest = 0;
        for (String name : names) {
            Long number = number(name);
            if (number != null) {
                highest = Math.max(highest, number);
            }
        }
        return highest;
    }

    /** Parses the segment number from a file name. Returns null for other files. */
    static @Nullable Long number(String name) {
        return NAME.matcher(name).matches() ? Long.parseLong(name, PREFIX.length(), name.length(), 16) : null;
    }

    /** Returns the log point that the first readable record follows. */
    public LogPoint base() {
        return base;
    }

    /** Returns the checksum seed for a file position. Different positions and segments collide only by chance. */
    int seed(long position) {
        long mixed = (header.salt() ^ Long.rotateLeft(header.number(), 32) ^ position) * 0x9E37_79B9_7F4A_7C15L;
        return (int) (mixed >>> 32);
    }

    /** Records that the batch after {@code zxid} starts at {@code position}. Calls must be in ascending order. */
    void indexBatch(long zxid, long position) {
        if (indexed > 0 && position - indexPositions[indexed - 1] < INDEX_BYTES) {
            return;
        }
        if (indexed == indexZxids.length) {
            indexZxids = Arrays.copyOf(indexZxids, 2 * indexed);
            indexPositions = Arrays.copyOf(indexPositions, 2 * indexed);
        }
        indexZxids[indexed] = zxid;
        indexPositions[indexed++] = position;
    }

    /** Returns the position of an indexed batch at or shortly before the record that follows {@code zxid}. */
    long positionBefore(long zxid) {
        int at = Arrays.binarySearch(indexZxids, 0, indexed, zxid);
        int before = at >= 0 ? at : -at - 2;
        return before < 0 ? start.position : indexPositions[before];
    }
}
