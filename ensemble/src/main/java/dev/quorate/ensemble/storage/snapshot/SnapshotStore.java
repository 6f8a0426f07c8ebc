package dev.quorate.ensemble.storage.snapshot;

import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.zab.Zxid;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** The finished snapshots of one history, and who reads them. */
public final class SnapshotStore implements Closeable {
    private final Disk disk;
    private final String dir;
    private final List<Long> zxids = new ArrayList<>();
    /** Those that were found intact, with the time of the entry at which each is exact. */
    private final Map<Long, Long> intact = new HashMap<>();
    private final Set<Long> damaged = new HashSet<>();
    private final Map<Long, OpenRead> openReads = new HashMap<>();

    /** A snapshot that was read to its end, and the time of the entry at which it is exact. */
    public record Intact(long zxid, long timeMs) {}

    /** What a token reads. */
    public record OpenRead(long zxid, SnapshotReader reader) {}

    public SnapshotStore(Disk disk, String dir) throws IOException {
        this.disk = disk;
        this.dir = dir;
        for (String name : disk.list(dir)) {
            Long zxid = SnapshotFormat.zxid(name);
            if (zxid != null) {
                zxids.add(zxid);
            }
        }
    }

    /** Their zxids, ascending; damaged ones are among them until they are read. */
    List<Long> zxids() {
        return zxids;
    }

    public SnapshotReader open(long zxid) throws IOException {
        return new SnapshotReader(disk, path(zxid), zxid);
    }

    /** The newest intact one; null when there is none. */
    public @Nullable
    Intact newestIntact() throws IOException {
        Long newest = newestIntact(Zxid.NONE, Long.MAX_VALUE);
        Long timeMs = newest == null ? null : intact.get(newest);
        return newest == null || timeMs == null ? null : new Intact(newest, timeMs);
    }

    /** The highest zxid of any, {@code Zxid.NONE} when there is none. */
    public long highestZxid() {
        return zxids.isEmpty() ? Zxid.NONE : zxids.getLast();
    }

    /**
     * The newest intact one that is not beyond {@code atMost} nor below {@code atLeast}; null when there is none.
     *
     * @throws IOException when one of them can't be read at all, and no other shows that the disk is not to blame
     */
    public @Nullable
    Long newestIntact(long atLeast, long atMost) throws IOException {
        List<Long> unreadable = new ArrayList<>();
        IOException failure = null;
        for (Long zxid : List.copyOf(zxids).reversed()) {
            try {
                if (zxid >= atLeast && zxid <= atMost && isIntact(zxid)) {
                    unreadable.forEach(this::ignore);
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
            damaged.add(zxid);
            return false;
        }
    }

    /** A new one is finished, exact at an entry of this time. */
    public void add(long zxid, long timeMs) {
        zxids.remove((Object) zxid);
        zxids.add(zxid);
        damaged.remove(zxid);
        intact.put(zxid, timeMs);
    }

    /** It cannot be read: it is not offered any more. Its file stays for whoever wants to look at it. */
    public void ignore(long zxid) {
        zxids.remove((Object) zxid);
    }

    /** What this token reads: the newest one not below {@code atLeast} at its first call; null when there is none. */
    public @Nullable
    OpenRead openRead(long token, long atLeast) throws IOException {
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
     * Deletes all but the newest {@code kept} and those that are being read; gives the oldest that is left, null when
     * there is none. One that was found damaged does not count, and goes: nothing can be loaded from it.
     */
    public @Nullable
    Long purge(int kept) throws IOException {
        List<Long> good = zxids.stream().filter(zxid -> !damaged.contains(zxid)).toList();
        List<Long> newest = good.subList(Math.max(0, good.size() - kept), good.size());
        delete(zxid -> !newest.contains(zxid));
        return good.isEmpty() ? null : zxids.getFirst();
    }

    /**
     * Deletes those that are older than the newest intact one and are not being read; gives that one, null when there is
     * none.
     */
    public @Nullable
    Long purgeOlder() throws IOException {
        Long newest = newestIntact(Zxid.NONE, Long.MAX_VALUE);
        if (newest != null) {
            delete(zxid -> zxid < newest);
        }
        return newest;
    }

    private void delete(LongPredicate unneeded) throws IOException {
        boolean deleted = false;
        for (long zxid : List.copyOf(zxids)) {
            if (!unneeded.test(zxid) || openReads.values().stream().anyMatch(each -> each.zxid == zxid)) {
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

    /** Deletes those beyond {@code zxid}. */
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
