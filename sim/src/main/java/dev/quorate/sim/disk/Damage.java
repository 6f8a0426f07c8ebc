package dev.quorate.sim.disk;

import dev.quorate.ensemble.storage.io.DiskFile;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.sim.kernel.Dice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What happens to files at rest. Each gives what it did, for people; nothing happens to a disk without files. */
public final class Damage {
    /** Of a record in the log, before its zxid. */
    private static final int RECORD_START_BYTES = 16;

    private Damage() {}

    /** Another bit in any file. */
    public static String flip(SimDisk disk, Dice dice) {
        List<String> paths = List.copyOf(disk.files().keySet());
        if (paths.isEmpty()) {
            return "nothing to flip";
        }
        String path = dice.pick(paths);
        Inode inode = inode(disk, path);
        // The last of what was written is what recovery may take for torn.
        long position = dice.chance(0.3)
                ? Math.max(0, inode.writtenSize() - 1 - dice.below(512))
                : dice.between(0, inode.durableSize() - 1);
        byte[] bytes = inode.durableBytes(position, 1);
        bytes[0] ^= (byte) (1 << dice.below(8));
        return damage(disk, path, bytes, position, "a flip");
    }

    /** Where the log has a record. */
    public record Place(String path, int at, int bytes) {}

    /** Wherever the log has the records of these entries, by zxid: a record is there twice where it was copied. */
    public static Map<Long, List<Place>> places(SimDisk disk, List<Entry> entries) {
        Map<Long, byte[]> records = new HashMap<>();
        for (Entry entry : entries) {
            byte[] payload = entry.payload().bytes();
            records.put(entry.zxid(), ByteBuffer.allocate(2 * Long.BYTES + payload.length).putLong(entry.zxid())
                    .putLong(entry.timeMs()).put(payload).array());
        }
        Map<Long, List<Place>> places = new HashMap<>();
        disk.files().forEach((path, inode) -> {
            if (path.contains("/log-")) {
                find(path, inode.durableBytes(0, (int) inode.durableSize()), records, places);
            }
        });
        return places;
    }

    private static void find(String path, byte[] bytes, Map<Long, byte[]> records, Map<Long, List<Place>> places) {
        long least = records.keySet().stream().mapToLong(zxid -> zxid).min().orElse(Long.MAX_VALUE);
        ByteBuffer content = ByteBuffer.wrap(bytes);
        for (int at = 0; at <= bytes.length - Long.BYTES; at++) {
            long zxid = content.getLong(at);
            byte[] record = zxid < least ? null : records.get(zxid);
            if (record != null && at + record.length <= bytes.length
                    && Arrays.equals(bytes, at, at + record.length, record, 0, record.length)) {
                places.computeIfAbsent(zxid, unused -> new ArrayList<>())
                        .add(new Place(path, at - RECORD_START_BYTES, RECORD_START_BYTES + record.length));
            }
        }
    }

    /** Another bit in a record. */
    public static String flip(SimDisk disk, Place record, Dice dice) {
        int at = record.at() + dice.below(record.bytes());
        byte[] flipped = inode(disk, record.path()).durableBytes(at, 1);
        flipped[0] ^= 1;
        return damage(disk, record.path(), flipped, at, "a flip");
    }

    /** A sector of any file holds what another place of it, or of another file, holds. */
    public static String misdirect(SimDisk disk, Dice dice) {
        List<String> paths = List.copyOf(disk.files().keySet());
        if (paths.isEmpty()) {
            return "nothing to overwrite";
        }
        String path = dice.pick(paths);
        byte[] meant = sector(inode(disk, dice.pick(paths)), dice);
        long sectors = (inode(disk, path).durableSize() - 1) / Inode.SECTOR_BYTES;
        long position = dice.between(0, sectors) * Inode.SECTOR_BYTES;
        return damage(disk, path, meant, position, "another sector");
    }

    private static String damage(SimDisk disk, String path, byte[] bytes, long position, String what) {
        inode(disk, path).damage(bytes, position);
        disk.troubles().strike();
        return what + " in " + path + " at byte " + position;
    }

    /** The newest segment of the log ends earlier. */
    public static String cutEnd(SimDisk disk, Dice dice) {
        String path = disk.files().keySet().stream().filter(each -> each.contains("/log-"))
                .max(Comparator.naturalOrder()).orElse("");
        if (path.isEmpty() || inode(disk, path).writtenSize() <= Inode.SECTOR_BYTES) {
            return "no log to cut";
        }
        Inode inode = inode(disk, path);
        long position = dice.between(Inode.SECTOR_BYTES, inode.writtenSize() - 1);
        disk.troubles().loseFiles();
        return damage(disk, path, new byte[(int) (inode.durableSize() - position)], position, "zeros from here on");
    }

    /**
     * A page of a file can't be read any more. Not of the newest segment of the log, where nobody knows what it held: then
     * a member doesn't start. Nor is it all of a file: for that the disk may be to blame, and be well again later.
     */
    public static String spoil(SimDisk disk, Dice dice) {
        List<String> paths = new ArrayList<>(disk.files().keySet());
        paths.removeIf(path -> inode(disk, path).size() <= Inode.PAGE_BYTES);
        paths.stream().filter(path -> path.contains("/log-")).max(Comparator.naturalOrder()).ifPresent(paths::remove);
        if (paths.isEmpty()) {
            return "nothing to spoil";
        }
        String path = dice.pick(paths);
        int page = dice.below((int) (inode(disk, path).size() / Inode.PAGE_BYTES));
        if (!inode(disk, path).canSpare(page)) {
            return "nothing to spare";
        }
        inode(disk, path).spoil(page);
        disk.troubles().strike();
        return path + " can't be read at byte " + page * Inode.PAGE_BYTES;
    }

    private static byte[] sector(Inode inode, Dice dice) {
        long position = dice.between(0, (inode.durableSize() - 1) / Inode.SECTOR_BYTES) * Inode.SECTOR_BYTES;
        return inode.durableBytes(position, Inode.SECTOR_BYTES);
    }

    /** Any file is gone. */
    public static String lose(SimDisk disk, Dice dice) {
        List<String> paths = List.copyOf(disk.files().keySet());
        if (paths.isEmpty()) {
            return "nothing to lose";
        }
        String path = dice.pick(paths);
        disk.lose(path);
        disk.troubles().loseFiles();
        return path + " is gone";
    }

    /** A file holds this and nothing else, whatever was written to it; null: it is gone. */
    public static void replace(SimDisk disk, String path, byte @Nullable [] content) throws IOException {
        disk.lose(path);
        disk.troubles().loseFiles();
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
            throw new IllegalStateException("no file " + path);
        }
        return inode;
    }
}
