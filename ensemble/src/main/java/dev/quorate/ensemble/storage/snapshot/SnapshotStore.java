package dev.quorate.ensemble.storage.snapshot;

import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.DiskFile;
import dev.quorate.ensemble.zab.Zxid;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The completed snapshot files of one history: finds the newest intact one, tracks open reads and deletes old ones. */
public final class SnapshotStore implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotStore.class);

    private final Disk disk;
    private final String dir;
    private final List<Long> zxids = new ArrayList<>();
    /** Maps the zxid of each verified snapshot to the time of its last transaction. */
    private final Map<Long, Long> intact = new HashMap<>();

    private final Set<Long> damaged = new TreeSet<>();
    private final Map<Long, OpenRead> openReads = new HashMap<>();
    /** At most one damaged snapshot is kept, and never instead of free space that the member needs. */
    private boolean hasQuarantined;

    /** A verified snapshot and the time of its last transaction. */
    public record Intact(long zxid, long timeMs) {}

    /** A snapshot that may not have been verified, and the time of its last transaction. */
    public record Dated(long zxid, long timeMs) {}

    /** The snapshot that one read token has open. */
    public record OpenRead(long zxid, SnapshotReader reader) {}

    public SnapshotStore(Disk disk, String dir) throws IOException {
        this.disk = disk;
        this.dir = dir;
        for (String name : disk.list(dir)) {
            hasQuarantined |= name.equals(SnapshotFormat.DAMAGED_FILE_NAME);
            Long zxid = SnapshotFormat.zxid(name);
            if (zxid != null) {
                zxids.add(zxid);
            }
        }
    }

    /** Returns the number of snapshots, which may include damaged ones. */
    public int count() {
        return zxids.size();
    }

    /** Returns the zxids of all snapshots, which may include damaged ones, ascending. */
    public List<Long> zxids() {
        return List.copyOf(zxids);
    }

    /** Returns the snapshots that are not known to be damaged, oldest first. Reads only their trailers. */
    public List<Dated> list() {
        List<Dated> dated = new ArrayList<>();
        for (long zxid : zxids) {
            try {
                if (!damaged.contains(zxid)) {
                    dated.add(new Dated(zxid, timeMs(zxid)));
                }
            } catch (IOException e) {
                damaged.add(zxid);
                LOG.warn("Skipping the snapshot at zxid {}: {}", Zxid.text(zxid), e.getMessage());
            }
        }
        return dated;
    }

    /** Returns the time of the last transaction in a snapshot, without verifying the file. */
    public long timeMs(long zxid) throws IOException {
        Long known = intact.get(zxid);
        if (known != null) {
            return known;
        }
        try (DiskFile file = disk.open(path(zxid))) {
            ByteBuffer trailer = ByteBuffer.allocate(SnapshotFormat.TRAILER_BYTES);
            long position = Math.max(0, file.size() - SnapshotFormat.TRAILER_BYTES);
            file.read(trailer, position);
            if (trailer.hasRemaining() || trailer.getInt(0) != SnapshotFormat.TRAILER_LENGTH) {
                throw new SnapshotReader.CorruptSnapshotException(path(zxid), position);
            }
            return trailer.getLong(SnapshotFormat.CHUNK_HEADER_BYTES);
        }
    }

    public SnapshotReader open(long zxid) throws IOException {
        return new SnapshotReader(disk, path(zxid), zxid);
    }

    /** Returns the newest intact snapshot, or null if there is none. */
    public @Nullable Intact newestIntact() throws IOException {
        Long newest = newestIntact(Zxid.NONE, Long.MAX_VALUE);
        Long timeMs = newest == null ? null : intact.get(newest);
        return newest == null || timeMs == null ? null : new Intact(newest, timeMs);
    }

    /** Returns the highest zxid of any snapshot, intact or not, or {@code Zxid.NONE}. */
    public long highestZxid() {
        return zxids.isEmpty() ? Zxid.NONE : zxids.getLast();
    }

    /**
     * Returns the zxid of the newest intact snapshot in the inclusive range, or null if there is none.
     *
     * @throws IOException if a snapshot is unreadable and no intact one shows that the disk itself works
     */
    public @Nullable Long newestIntact(long atLeast, long atMost) throws IOException {
        List<Long> unreadable = new ArrayList<>();
        IOException failure = null;
        for (Long zxid : List.copyOf(zxids).reversed()) {
            try {
                if (zxid >= atLeast && zxid <= atMost && isIntact(zxid)) {
                    unreadable.forEach(this::skip);
                    return zxid;
                }
            } catch (IOException e) {
                failure = e;
                unreadable.add(zxid);
            }
        }
        if (failure != null) {
            throw failure;
        }
        return null;
    }

    private boolean isIntact(long zxid) throws IOException {
        if (intact.containsKey(zxid)) {
            return true;
        }
        try (SnapshotReader reader = open(zxid)) {
            reader.verify();
            intact.put(zxid, reader.timeMs());
            return true;
        } catch (SnapshotReader.CorruptSnapshotException e) {
            if (damaged.add(zxid)) {
                LOG.warn("Skipping the snapshot at zxid {}: {}", Zxid.text(zxid), e.getMessage());
            }
            return false;
        }
    }

    /** Registers a snapshot that has just been written. */
    public void add(long zxid, long timeMs) {
        zxids.remove((Object) zxid);
        zxids.add(zxid);
        damaged.remove(zxid);
        intact.put(zxid, timeMs);
    }

    /** Stops using a snapshot in which a read has found damage. */
    public void ignore(long zxid) {
        skip(zxid);
        damaged.add(zxid);
    }

    /** Renames the damaged snapshots that are not being read, so that the newest outlasts purges and restarts. */
    public void quarantineDamaged() throws IOException {
        for (long zxid : List.copyOf(damaged)) {
            if (isBeingRead(zxid)) {
                continue;
            }
            // A truncation or the administrator may have removed the file.
            if (disk.list(dir).contains(SnapshotFormat.name(zxid))) {
                disk.rename(path(zxid), quarantinePath());
                disk.syncDir(dir);
                hasQuarantined = true;
                LOG.info(
                        "Keeping the damaged snapshot at zxid {} as {}, which you may delete",
                        Zxid.text(zxid),
                        quarantinePath());
            }
            zxids.remove((Object) zxid);
            damaged.remove(zxid);
        }
    }

    /** Frees the space of the damaged snapshot that was kept. */
    public void deleteQuarantined() throws IOException {
        if (hasQuarantined) {
            disk.delete(quarantinePath());
            disk.syncDir(dir);
            hasQuarantined = false;
            LOG.info("Deleted {} to free disk space", quarantinePath());
        }
    }

    private String quarantinePath() {
        return dir + "/" + SnapshotFormat.DAMAGED_FILE_NAME;
    }

    private boolean isBeingRead(long zxid) {
        return openReads.values().stream().anyMatch(each -> each.zxid == zxid);
    }

    /** Stops using a snapshot, and leaves its file in place. */
    private void skip(long zxid) {
        if (zxids.remove((Object) zxid) && !damaged.contains(zxid)) {
            LOG.warn("Skipping the snapshot at zxid {}: {} is damaged or unreadable", Zxid.text(zxid), path(zxid));
        }
    }

    /**
     * Returns the read that is open for {@code token}. The first call opens the newest snapshot at or above {@code
     * atLeast}, or returns null if there is none.
     */
    public @Nullable OpenRead openRead(long token, long atLeast) throws IOException {
        OpenRead reading = openReads.get(token);
        while (reading == null && !zxids.isEmpty() && zxids.getLast() >= atLeast) {
            long zxid = zxids.getLast();
            try {
                reading = new OpenRead(zxid, open(zxid));
                openReads.put(token, reading);
            } catch (SnapshotReader.CorruptSnapshotException e) {
                ignore(zxid);
            }
        }
        return reading;
    }

    public void closeRead(long token) throws IOException {
        OpenRead reading = openReads.remove(token);
        if (reading != null) {
            reading.reader.close();
        }
    }

    /**
     * Deletes all snapshots except the newest {@code kept}, {@code alsoKept} and those being read. Snapshots known to be
     * damaged do not count and are quarantined.
     *
     * @return the zxid of the oldest remaining snapshot, or null if no usable one remains
     */
    public @Nullable Long purge(int kept, List<Long> alsoKept) throws IOException {
        quarantineDamaged();
        List<Long> good = zxids.stream().filter(zxid -> !damaged.contains(zxid)).toList();
        List<Long> newest = good.subList(Math.max(0, good.size() - kept), good.size());
        delete(zxid -> !newest.contains(zxid) && !alsoKept.contains(zxid));
        return good.isEmpty() ? null : zxids.getFirst();
    }

    /**
     * Deletes the snapshots older than the newest intact one, unless they are being read.
     *
     * @return the zxid of the newest intact snapshot, or null if there is none
     */
    public @Nullable Long purgeOlder() throws IOException {
        Long newest = newestIntact(Zxid.NONE, Long.MAX_VALUE);
        if (newest != null) {
            delete(zxid -> zxid < newest);
        }
        return newest;
    }

    private void delete(LongPredicate unneeded) throws IOException {
        boolean deleted = false;
        for (long zxid : List.copyOf(zxids)) {
            if (!unneeded.test(zxid) || isBeingRead(zxid)) {
                continue;
            }
            disk.delete(path(zxid));
            zxids.remove((Object) zxid);
            deleted = true;
        }
        if (deleted) {
            disk.syncDir(dir);
        }
    }

    /** Deletes the snapshots with a zxid above {@code zxid}. */
    public void deleteAfter(long zxid) throws IOException {
        while (!zxids.isEmpty() && zxids.getLast() > zxid) {
            disk.delete(path(zxids.removeLast()));
            disk.syncDir(dir);
        }
    }

    private String path(long zxid) {
        return dir + "/" + SnapshotFormat.name(zxid);
    }

    @Override
    public void close() throws IOException {
        for (OpenRead each : openReads.values()) {
            each.reader.close();
        }
        openReads.clear();
    }
}
