package dev.quorate.ensemble.storage.log;

import dev.quorate.ensemble.storage.io.BadSectorReader;
import dev.quorate.ensemble.storage.io.Checksum;
import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.DiskFile;
import dev.quorate.ensemble.storage.io.ReadWindow;
import dev.quorate.ensemble.zab.Zxid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Scans and verifies a whole log at startup, and finds the readable runs on both sides of any damage.
 *
 * <p>After damage, the checksum chain resumes at a point that is proven to have been durable: the base of a segment, or
 * the mark in a batch header. Only invalid data after the last proven point can be a torn write, which was never
 * acknowledged. {@link DamagedBatch} decides whether it may be damage instead.
 */
public final class LogRecovery {
    private final Disk disk;
    private final String dir;
    private final ReadWindow window;
    private final Checksum checksum = new Checksum();

    private final LogFormat.@Nullable SegmentHeader newest;
    private final LogPoint durableMark;
    private final long provenZxid;
    private final long currentEpoch;
    /** Numbers of segment files whose content belongs to another log. */
    private final Set<Long> foreign = new HashSet<>();

    private List<LogRun> runs = new ArrayList<>();
    private boolean newestIsUnused;
    private boolean newestHeaderIsCorrupt;
    private boolean endsBlank;
    private boolean hasTornTail;
    private @Nullable DamagedBatch damagedBatch;
    private boolean contradicted;
    private @Nullable LogPoint lastBatch;

    /**
     * @param newest the header of the newest segment according to the epoch file; null if the log is empty
     * @param durableMark a point up to which the log is known to have been durable
     * @param snapshotZxid the highest snapshot zxid, which also proves that the log reached that far
     * @param currentEpoch the epoch of this history according to the epoch file
     */
    public LogRecovery(
            Disk disk,
            String dir,
            ReadWindow window,
            LogFormat.@Nullable SegmentHeader newest,
            LogPoint durableMark,
            long snapshotZxid,
            long currentEpoch) {
        this.currentEpoch = currentEpoch;
        this.disk = disk;
        this.dir = dir;
        this.window = window;
        this.newest = newest;
        this.durableMark = durableMark;
        provenZxid = Math.max(durableMark.zxid(), snapshotZxid);
    }

    /**
     * The result of the scan.
     *
     * @param runs the readable runs in log order; records are missing between any two of them
     * @param newestIsUnused true if the newest segment has only a header, so that appends can continue in it
     * @param newestHeaderIsCorrupt true if the newest segment was readable only through the epoch file's copy of its
     *     header
     * @param lastBatch the start of the last batch in the newest segment, if no later batch proves it durable
     * @param hasTornTail true if an incomplete batch, which was never acknowledged, follows the last run
     * @param damagedBatch an invalid batch that follows the last run instead, and may have been acknowledged
     * @param endIsLost true if the log is known to have been longer and no trace of its tail is left, so the last
     *     acknowledged zxid is unknown
     */
    public record Result(
            List<LogRun> runs,
            boolean newestIsUnused,
            boolean newestHeaderIsCorrupt,
            @Nullable LogPoint lastBatch,
            boolean hasTornTail,
            @Nullable DamagedBatch damagedBatch,
            boolean endIsLost) {}

    public Result run() throws IOException {
        LogFormat.SegmentHeader header = newest;
        if (header == null) {
            return new Result(List.of(), false, false, null, false, null, provenZxid > Zxid.NONE);
        }
        boolean again = true;
        while (again) {
            runs = new ArrayList<>();
            lastBatch = null;
            damagedBatch = null;
            again = false;
            for (Link link : findChain(header)) {
                again = again || !scan(link.segment, link.nextBase);
            }
        }
        boolean lost = runs.stream()
                .flatMap(run -> run.segments().stream())
                .noneMatch(segment -> segment.header.number() == header.number());
        return new Result(
                joined(),
                newestIsUnused && !newestHeaderIsCorrupt,
                newestHeaderIsCorrupt,
                lastBatch,
                hasTornTail,
                damagedBatch,
                lost || endsBlank);
    }

    /**
     * A readable segment in the chain.
     *
     * @param nextBase the base of the next segment, readable or not; null for the newest segment
     */
    private record Link(Segment segment, @Nullable LogPoint nextBase) {}

    /** Returns the readable segments, newest first, skipping unreadable ones. */
    private List<Link> findChain(LogFormat.SegmentHeader newestHeader) throws IOException {
        List<String> names = disk.list(dir);
        List<Link> chain = new ArrayList<>();
        LogFormat.SegmentHeader copy = newestHeader;
        long number = copy.number();
        LogPoint nextBase = null;
        while (number != 0) {
            LogFormat.FirstSector first = names.contains(Segment.name(number)) ? firstSector(number, copy) : null;
            LogFormat.SegmentHeader header = first == null ? null : first.own();
            if (header != null
                    && !foreign.contains(number)
                    && (nextBase == null || header.base().zxid() <= nextBase.zxid())) {
                chain.add(new Link(new Segment(dir, header), nextBase));
            } else {
                header = copy;
            }
            if (header != null) {
                nextBase = header.base();
            }
            number = header == null ? highestBelow(names, number) : header.previous();
            copy = first == null || header == null ? null : first.before();
        }
        return chain;
    }

    private static long highestBelow(List<String> names, long limit) {
        long highest = 0;
        for (String name : names) {
            Long number = Segment.number(name);
            if (number != null && number < limit) {
                highest = Math.max(highest, number);
            }
        }
        return highest;
    }

    /**
     * Reads the first sector of a segment, or returns null if the segment is unusable. A known {@code copy} of the
     * header replaces an invalid header, but a valid header must equal it.
     */
    private LogFormat.@Nullable FirstSector firstSector(long number, LogFormat.@Nullable SegmentHeader copy)
            throws IOException {
        try (DiskFile file = disk.open(Segment.path(dir, number))) {
            ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(file.size(), 512));
            new BadSectorReader().read(file, buffer, 0);
            LogFormat.FirstSector first = LogFormat.decode(buffer.flip(), checksum);
            if (newest != null && newest.number() == number) {
                newestHeaderIsCorrupt = first == null;
            }
            if (copy == null) {
                return first != null && first.own().number() == number ? first : null;
            }
            // The header was durable before anything referred to it, so a shorter file has been truncated.
            if (file.size() < copy.sectorBytes()) {
                return null;
            }
            return first == null
                    ? new LogFormat.FirstSector(copy, null)
                    : first.own().equals(copy) ? first : null;
        }
    }

    /**
     * Adds the readable parts of a segment to the runs.
     *
     * @param nextBase the base of the next segment; null for the newest segment
     * @return false if the content belongs to another log; the segment is then recorded as foreign
     */
    private boolean scan(Segment segment, @Nullable LogPoint nextBase) throws IOException {
        long limit = nextBase == null ? Long.MAX_VALUE : nextBase.zxid();
        List<LogRun> found = new ArrayList<>();
        contradicted = false;
        try (SegmentReader reader = new SegmentReader(disk, segment, window)) {
            Part part = new Part(segment);
            while (reader.point().zxid() < limit) {
                if (part.readBatch(reader, limit)) {
                    continue;
                }
                LogPoint good = reader.lastValid();
                if (!reader.resume(limit, nextBase == null ? durableMark : nextBase)) {
                    break;
                }
                found.add(part.end(good));
                part = new Part(segment.from(reader.start(), reader.point()));
            }
            boolean proven = nextBase != null || provenZxid > reader.point().zxid();
            if (nextBase == null && durableMark.zxid() <= reader.point().zxid()) {
                damagedBatch = reader.examineLastBatch(currentEpoch);
            }
            boolean isDamage = proven || damagedBatch != null;
            found.add(part.end(isDamage ? reader.lastValid() : reader.point()));
            if (nextBase == null) {
                hasTornTail = !isDamage && !reader.nothingFollows();
                if (isDamage || hasTornTail) {
                    // an unreadable sector here could hide acknowledged entries
                    window.checkReadable(reader.position());
                }
                lastBatch = part.lastBatch;
                newestIsUnused = reader.fileBytes() <= segment.header.sectorBytes();
                endsBlank = proven && reader.isBlank();
            }
            if (contradicted
                    || (nextBase != null && differs(nextBase, found.getLast().end()))) {
                foreign.add(segment.header.number());
                return false;
            }
        }
        runs.addAll(0, found);
        return true;
    }

    /** Returns true if two points have the same zxid but belong to different histories. */
    private static boolean differs(LogPoint one, LogPoint other) {
        return one.zxid() == other.zxid() && !one.equals(other);
    }

    /** Collects one contiguous readable part of a segment. */
    private final class Part {
        private final Segment segment;
        private final List<Long> epochEnds = new ArrayList<>();
        /** Zxids of the valid records in a batch that is only partly readable. */
        private final List<Long> partial = new ArrayList<>();

        private @Nullable LogPoint lastBatch;

        Part(Segment segment) {
            this.segment = segment;
            if (segment.base().zxid() != Zxid.NONE) {
                epochEnds.add(segment.base().zxid());
            }
        }

        boolean readBatch(SegmentReader reader, long limitZxid) throws IOException {
            long position = reader.position();
            LogPoint before = reader.point();
            long zxid = before.zxid();
            boolean good = reader.nextBatch(limitZxid);
            if (good || reader.lastValid().zxid() > zxid) {
                segment.indexBatch(zxid, position);
            }
            // A later batch is written only after the earlier ones are durable.
            lastBatch = good ? null : lastBatch;
            while (reader.nextRecord()) {
                lastBatch = before;
                if (good) {
                    LogRun.addEpochEnd(epochEnds, reader.zxid());
                } else {
                    partial.add(reader.zxid());
                }
                contradicted |= differs(durableMark, reader.recordPoint());
            }
            segment.endPosition = reader.position();
            return good;
        }

        LogRun end(LogPoint end) {
            for (long zxid : partial) {
                if (zxid <= end.zxid()) {
                    LogRun.addEpochEnd(epochEnds, zxid);
                }
            }
            return new LogRun(List.of(segment), end, epochEnds);
        }
    }

    /** Merges adjacent runs. */
    private List<LogRun> joined() {
        List<LogRun> joined = new ArrayList<>();
        for (LogRun run : runs) {
            LogRun before = joined.isEmpty() ? null : joined.getLast();
            if (before != null && before.end().equals(run.base())) {
                joined.set(joined.size() - 1, before.joinedWith(run));
            } else {
                joined.add(run);
            }
        }
        return joined;
    }
}
