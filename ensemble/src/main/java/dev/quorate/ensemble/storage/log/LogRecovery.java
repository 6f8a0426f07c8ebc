package dev.quorate.ensemble.storage.log;

import dev.quorate.ensemble.storage.io.ReadWindow;
import dev.quorate.ensemble.storage.io.DiskFile;
import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.Checksum;
import dev.quorate.ensemble.storage.io.BadSectorReader;
import dev.quorate.ensemble.zab.Zxid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads and checks all of a log after a start, on both sides of what is damaged. The chain of checksums is taken up
 * again at places that are proven: the base of a segment, and the mark in the header of a batch, which was written only
 * after all up to it was durable. Only what lies after the last proof may be the torn end of a batch that nobody was
 * promised.
 */
public final class LogRecovery {
    private final Disk disk;
    private final String dir;
    private final ReadWindow window;
    private final Checksum checksum = new Checksum();

    private final LogFormat.@Nullable SegmentHeader newest;
    private final LogPoint durableMark;
    private final long provenZxid;
    /** Segments whose content is not what was written under their numbers here. */
    private final Set<Long> foreign = new HashSet<>();
    private List<LogRun> runs = new ArrayList<>();
    private boolean newestIsUnused;
    private boolean newestHeaderIsCorrupt;
    private boolean endsBlank;
    private boolean contradicted;
    private @Nullable LogPoint lastBatch;

    /**
     * @param newest header of the segment that must be there; null: the log is empty
     * @param durableMark a point up to which the log was durable once
     * @param snapshotZxid the highest zxid of a snapshot, which shows that the log reached there
     */
    public LogRecovery(Disk disk, String dir, ReadWindow window, LogFormat.@Nullable SegmentHeader newest, LogPoint durableMark,
            long snapshotZxid) {
        this.disk = disk;
        this.dir = dir;
        this.window = window;
        this.newest = newest;
        this.durableMark = durableMark;
        provenZxid = Math.max(durableMark.zxid(), snapshotZxid);
    }

    /**
     * What is there.
     *
     * @param runs in the order of the log; between two of them records are missing
     * @param newestIsUnused whether nothing was ever written to the newest segment, so that the log can go on in it
     * @param newestHeaderIsCorrupt whether the newest segment could be read only because the epoch file has a copy of its
     *     header
     * @param lastBatch where the last batch of the newest segment begins, when nothing shows that it was durable
     * @param endIsLost whether the log certainly reached further and not even something damaged is left there: nobody
     *     knows how much was acknowledged
     */
    public record Result(List<LogRun> runs, boolean newestIsUnused, boolean newestHeaderIsCorrupt, @Nullable LogPoint lastBatch,
            boolean endIsLost) {}

    public Result run() throws IOException {
        LogFormat.SegmentHeader header = newest;
        if (header == null) {
            return new Result(List.of(), false, false, null, provenZxid > Zxid.NONE);
        }
        boolean again = true;
        while (again) {
            runs = new ArrayList<>();
            lastBatch = null;
            again = false;
            for (Link link : findChain(header)) {
                again = again || !scan(link.segment, link.nextBase);
            }
        }
        boolean lost = runs.stream().flatMap(run -> run.segments().stream())
                .noneMatch(segment -> segment.header.number() == header.number());
        return new Result(joined(), newestIsUnused && !newestHeaderIsCorrupt, newestHeaderIsCorrupt, lastBatch,
                lost || endsBlank);
    }

    /**
     * A segment that can be read.
     *
     * @param nextBase where the next one goes on, whether it can be read or not; null for the newest one
     */
    private record Link(Segment segment, @Nullable LogPoint nextBase) {}

    /** The segments that can be read, newest first; one that can't is passed over. */
    private List<Link> findChain(LogFormat.SegmentHeader newestHeader) throws IOException {
        List<String> names = disk.list(dir);
        List<Link> chain = new ArrayList<>();
        LogFormat.SegmentHeader copy = newestHeader;
        long number = copy.number();
        LogPoint nextBase = null;
        while (number != 0) {
            LogFormat.FirstSector first = names.contains(Segment.name(number)) ? firstSector(number, copy) : null;
            LogFormat.SegmentHeader header = first == null ? null : first.own();
            if (header != null && !foreign.contains(number)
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
     * Reads the first sector of a segment. If what it says of itself is known, that need not be good, but it may not be
     * another one.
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
            // The header was durable before anything named it: a file without one was cut.
            if (file.size() < copy.sectorBytes()) {
                return null;
            }
            return first == null ? new LogFormat.FirstSector(copy, null) : first.own().equals(copy) ? first : null;
        }
    }

    /**
     * Reads what is readable of a segment.
     *
     * @param nextBase where the next segment goes on; null for the newest one
     * @return false when its content is not what was written here: then it is noted as foreign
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
            found.add(part.end(proven ? reader.lastValid() : reader.point()));
            if (nextBase == null) {
                if (proven || !reader.nothingFollows()) {
                    window.checkReadable(reader.position()); // it may have been acknowledged, and nothing says so
                }
                lastBatch = part.lastBatch;
                newestIsUnused = reader.fileBytes() <= segment.header.sectorBytes();
                endsBlank = proven && reader.isBlank();
            }
            if (contradicted || (nextBase != null && differs(nextBase, found.getLast().end()))) {
                foreign.add(segment.header.number());
                return false;
            }
        }
        runs.addAll(0, found);
        return true;
    }

    /** Whether two points at the same zxid are of different histories. */
    private static boolean differs(LogPoint one, LogPoint other) {
        return one.zxid() == other.zxid() && !one.equals(other);
    }

    /** A part of a segment, as it is read. */
    private final class Part {
        private final Segment segment;
        private final List<Long> epochEnds = new ArrayList<>();
        /** Good records of the batch that could not be read as a whole. */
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
            // What a batch begins with was written when all before it was durable.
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

    /** Runs that follow each other directly are one. */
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
