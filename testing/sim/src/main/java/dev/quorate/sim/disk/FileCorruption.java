package dev.quorate.sim.disk;

import dev.quorate.ensemble.storage.io.DiskFile;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.sim.kernel.SimRandom;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Corrupts files at rest. The methods return a description for the trace, and do nothing on an empty disk. */
public final class FileCorruption {
    /** Bytes of a log record that precede its zxid. */
    private static final int RECORD_START_BYTES = 16;

    private FileCorruption() {}

    /** Flips a bit in a random file. */
    public static String flip(SimDisk disk, SimRandom random) {
        List<String> paths = List.copyOf(disk.files().keySet());
        if (paths.isEmpty()) {
            return "nothing to flip";
        }
        String path = random.pick(paths);
        Inode inode = inode(disk, path);
        // Favor the tail, where recovery may mistake corruption for a torn write.
        long position = random.chance(0.3)
                ? Math.max(0, inode.writtenSize() - 1 - random.below(512))
                : random.between(0, inode.durableSize() - 1);
        byte[] bytes = inode.durableBytes(position, 1);
        bytes[0] ^= (byte) (1 << random.below(8));
        return damage(disk, path, bytes, position, "bit flip");
    }

    /** The location of a log record. */
    public record RecordLocation(String path, int at, int bytes) {}

    /** Finds the log records of these entries, by zxid. A record that was copied has several locations. */
    public static Map<Long, List<RecordLocation>> locate(SimDisk disk, List<Entry> entries) {
        Map<Long, byte[]> records = new HashMap<>();
        for (Entry entry : entries) {
            byte[] payload = entry.payload().bytes();
            records.put(
                    entry.zxid(),
                    ByteBuffer.allocate(2 * Long.BYTES + payload.length)
                            .putLong(entry.zxid())
                            .putLong(entry.timeMs())
                            .put(payload)
                            .array());
        }
        Map<Long, List<RecordLocation>> places = new HashMap<>();
        disk.files().forEach((path, inode) -> {
            if (path.contains("/log-")) {
                find(path, inode.durableBytes(0, (int) inode.durableSize()), records, places);
            }
        });
        return places;
    }

    private static void find(
            String path, byte[] bytes, Map<Long, byte[]> records, Map<Long, List<RecordLocation>> places) {
        long lowestZxid =
                records.keySet().stream().mapToLong(zxid -> zxid).min().orElse(Long.MAX_VALUE);
        ByteBuffer content = ByteBuffer.wrap(bytes);
        for (int at = 0; at <= bytes.length - Long.BYTES; at++) {
            long zxid = content.getLong(at);
            byte[] record = zxid < lowestZxid ? null : records.get(zxid);
            if (record != null
                    && at + record.length <= bytes.length
                    && Arrays.equals(bytes, at, at + record.length, record, 0, record.length)) {
                places.computeIfAbsent(zxid, unused -> new ArrayList<>())
                        .add(new RecordLocation(path, at - RECORD_START_BYTES, RECORD_START_BYTES + record.length));
            }
        }
    }

    /** Flips a bit in a log record. */
    public static String flip(SimDisk disk, RecordLocation record, SimRandom random) {
        int at = record.at() + random.below(record.bytes());
        byte[] flipped = inode(disk, record.path()).durableBytes(at, 1);
        flipped[0] ^= 1;
        return damage(disk, record.path(), flipped, at, "bit flip");
    }

    /** Flips a bit in a record, or before it in its sector, where the header of a small batch is. */
    public static String flipInBatch(SimDisk disk, RecordLocation record, SimRandom random) {
        int before = record.at() % Inode.SECTOR_BYTES;
        return flip(disk, new RecordLocation(record.path(), record.at() - before, before + record.bytes()), random);
    }

    /** Overwrites a random sector with a sector from the same or another file. */
    public static String misdirect(SimDisk disk, SimRandom random) {
        List<String> paths = List.copyOf(disk.files().keySet());
        if (paths.isEmpty()) {
            return "nothing to overwrite";
        }
        String path = random.pick(paths);
        byte[] meant = sector(inode(disk, random.pick(paths)), random);
        long sectors = (inode(disk, path).durableSize() - 1) / Inode.SECTOR_BYTES;
        long position = random.between(0, sectors) * Inode.SECTOR_BYTES;
        return damage(disk, path, meant, position, "misdirected sector");
    }

    private static String damage(SimDisk disk, String path, byte[] bytes, long position, String what) {
        inode(disk, path).damage(bytes, position);
        disk.faults().markFaulty();
        return what + " in " + path + " at byte " + position;
    }

    /** Zeroes the tail of the newest log segment. */
    public static String zeroLogTail(SimDisk disk, SimRandom random) {
        String path = disk.files().keySet().stream()
                .filter(each -> each.contains("/log-"))
                .max(Comparator.naturalOrder())
                .orElse("");
        if (path.isEmpty() || inode(disk, path).writtenSize() <= Inode.SECTOR_BYTES) {
            return "no log to cut";
        }
        Inode inode = inode(disk, path);
        long position = random.between(Inode.SECTOR_BYTES, inode.writtenSize() - 1);
        disk.faults().loseFiles();
        return damage(disk, path, new byte[(int) (inode.durableSize() - position)], position, "zeroed tail");
    }

    /**
     * Makes one page of a file unreadable. It skips the newest log segment, because a member cannot tell what that page
     * held and refuses to start. It also leaves one page readable, because a wholly unreadable file looks like a
     * transient disk failure.
     */
    public static String makePageUnreadable(SimDisk disk, SimRandom random) {
        List<String> paths = new ArrayList<>(disk.files().keySet());
        paths.removeIf(path -> inode(disk, path).size() <= Inode.PAGE_BYTES);
        paths.stream()
                .filter(path -> path.contains("/log-"))
                .max(Comparator.naturalOrder())
                .ifPresent(paths::remove);
        if (paths.isEmpty()) {
            return "no file to damage";
        }
        String path = random.pick(paths);
        int page = random.below((int) (inode(disk, path).size() / Inode.PAGE_BYTES));
        if (!inode(disk, path).hasOtherReadablePage(page)) {
            return "no page to damage";
        }
        inode(disk, path).makeUnreadable(page);
        disk.faults().markFaulty();
        return path + " can't be read at byte " + page * Inode.PAGE_BYTES;
    }

    private static byte[] sector(Inode inode, SimRandom random) {
        long position = random.between(0, (inode.durableSize() - 1) / Inode.SECTOR_BYTES) * Inode.SECTOR_BYTES;
        return inode.durableBytes(position, Inode.SECTOR_BYTES);
    }

    /** Deletes a random file. */
    public static String lose(SimDisk disk, SimRandom random) {
        List<String> paths = List.copyOf(disk.files().keySet());
        if (paths.isEmpty()) {
            return "nothing to lose";
        }
        String path = random.pick(paths);
        disk.lose(path);
        disk.faults().loseFiles();
        return path + " is gone";
    }

    /** Replaces the content of a file, or deletes the file if the content is null. */
    public static void replace(SimDisk disk, String path, byte @Nullable [] content) throws IOException {
        disk.lose(path);
        disk.faults().loseFiles();
        if (content == null) {
            return;
        }
        try (DiskFile file = disk.create(path)) {
            file.write(ByteBuffer.wrap(content), 0);
        }
        disk.takeBusyNs();
    }

    private static Inode inode(SimDisk disk, String path) {
        Inode inode = disk.files().get(path);
        if (inode == null) {
            throw new IllegalStateException("No file " + path);
        }
        return inode;
    }
}
