package dev.quorate.ensemble.storage;

import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory disk that loses unsynced writes on power loss, and can crash or fail at any mutating step.
 *
 * <p>It counts steps, so that a test can try every crash point. The simulator's disk instead cuts tasks off in virtual
 * time, and needs its scheduler.
 */
final class FakeDisk implements Disk {
    private static final int SECTOR_BYTES = 512;
    private static final int PAGE_BYTES = 4096;

    private TreeMap<String, Content> names = new TreeMap<>();
    private TreeMap<String, Content> durableNames = new TreeMap<>();
    private final Set<String> locks = new HashSet<>();
    private final Set<String> busy = new HashSet<>();
    private long stepsLeft = Long.MAX_VALUE;
    private boolean failing;
    private long steps;
    private long forces;
    private long usableBytes = Long.MAX_VALUE;
    private String fullDir = "";

    /** Thrown at the step at which the process or machine crashes. */
    static final class Crash extends Error {
        private static final long serialVersionUID = 1;
    }

    private static final class Content {
        byte[] cached = {};
        byte[] durable = {};
        /** As in ext4: after a failed fsync, the next one succeeds without writing the dirty data. */
        boolean failed;
        /** Sectors written since the last fsync. They can be torn even if their content did not change. */
        BitSet written = new BitSet();
        /** Unreadable pages. A partial write to one fails too, because it must read the rest of the page. */
        final BitSet bad = new BitSet();
    }

    /** Crashes after {@code count} more mutating steps. */
    void crashAfter(long count) {
        stepsLeft = count;
        failing = false;
    }

    /** Fails every mutating step with an I/O error after {@code count} more. */
    void failAfter(long count) {
        stepsLeft = count;
        failing = true;
    }

    /** Reports this much free space from now on, regardless of writes. */
    void usableBytes(long bytes) {
        usableBytes = bytes;
    }

    /** Reports no free space for this directory, as if it were on a separate, full disk. */
    void fill(String dir) {
        fullDir = dir;
    }

    /** Returns the number of mutating steps so far. */
    long steps() {
        return steps;
    }

    /** Returns the number of fsyncs of files so far. */
    long forces() {
        return forces;
    }

    private void step() throws IOException {
        steps++;
        if (stepsLeft-- > 0) {
            return;
        }
        if (failing) {
            throw new IOException("the disk fails");
        }
        throw new Crash();
    }

    /** Simulates a power loss: each unsynced change is randomly lost, kept, zeroed or garbled. */
    void loseVolatile(Random random) {
        restart();
        TreeMap<String, Content> kept = new TreeMap<>(durableNames);
        Set<String> changed = new TreeSet<>(names.keySet());
        changed.addAll(durableNames.keySet());
        for (String name : changed) {
            if (names.get(name) == durableNames.get(name) || !random.nextBoolean()) {
                continue;
            }
            Content content = names.get(name);
            if (content == null) {
                kept.remove(name);
            } else {
                kept.put(name, content);
            }
        }
        names = kept;
        durableNames = new TreeMap<>(kept);
        for (Content each : new HashSet<>(names.values())) {
            each.cached = torn(each, random);
            each.durable = each.cached.clone();
            each.written.clear();
        }
    }

    private static byte[] torn(Content content, Random random) {
        int length = random.nextBoolean() ? content.cached.length : content.durable.length;
        byte[] result = Arrays.copyOf(content.durable, length);
        for (int at = 0; at < length; at += SECTOR_BYTES) {
            int end = Math.min(length, at + SECTOR_BYTES);
            byte[] old = Arrays.copyOfRange(Arrays.copyOf(content.durable, end), at, end);
            byte[] written = Arrays.copyOfRange(Arrays.copyOf(content.cached, end), at, end);
            if (Arrays.equals(old, written) && !content.written.get(at / SECTOR_BYTES)) {
                continue;
            }
            switch (random.nextInt(4)) {
                case 0 -> {}
                case 1 -> System.arraycopy(written, 0, result, at, end - at);
                case 2 -> Arrays.fill(result, at, end, (byte) 0);
                default -> {
                    byte[] garbage = new byte[end - at];
                    random.nextBytes(garbage);
                    System.arraycopy(garbage, 0, result, at, end - at);
                }
            }
        }
        return result;
    }

    /** Simulates a process restart without a reboot: all writes survive, and the locks are released. */
    void restart() {
        locks.clear();
        stepsLeft = Long.MAX_VALUE;
    }

    /** Returns an independent disk with the same content. */
    FakeDisk copy() {
        FakeDisk copy = new FakeDisk();
        Map<Content, Content> copies = new HashMap<>();
        names.forEach((name, content) -> copy.names.put(name, copies.computeIfAbsent(content, FakeDisk::copy)));
        durableNames.forEach(
                (name, content) -> copy.durableNames.put(name, copies.computeIfAbsent(content, FakeDisk::copy)));
        return copy;
    }

    private static Content copy(Content content) {
        Content copy = new Content();
        copy.cached = content.cached.clone();
        copy.durable = content.durable.clone();
        copy.written = (BitSet) content.written.clone();
        return copy;
    }

    /** Returns the sorted paths of all files. */
    List<String> files() {
        return new ArrayList<>(names.keySet());
    }

    byte[] bytes(String path) {
        return content(path).cached;
    }

    /** Durably replaces the content of a file, bypassing the storage code. */
    void damage(String path, byte[] bytes) {
        Content content = content(path);
        content.cached = bytes.clone();
        content.durable = bytes.clone();
    }

    /** Makes the page at {@code position} unreadable. */
    void makeUnreadable(String path, long position) {
        content(path).bad.set((int) position / PAGE_BYTES);
    }

    void lose(String path) {
        names.remove(path);
        durableNames.remove(path);
    }

    private Content content(String path) {
        Content content = names.get(path);
        if (content == null) {
            throw new IllegalArgumentException("no file " + path);
        }
        return content;
    }

    @Override
    public List<String> list(String dir) {
        Set<String> found = new TreeSet<>();
        for (String name : names.keySet()) {
            if (name.startsWith(dir + "/")) {
                found.add(name.substring(dir.length() + 1).split("/", 2)[0]);
            }
        }
        return List.copyOf(new TreeSet<>(found));
    }

    @Override
    public void createDirs(String dir) {
        if (dir.contains("/")) {
            names.putIfAbsent(dir, new Content());
        }
    }

    @Override
    public DiskFile create(String path) throws IOException {
        step();
        if (names.containsKey(path)) {
            throw new IOException(path + " exists");
        }
        Content content = new Content();
        names.put(path, content);
        return new OpenFile(content);
    }

    @Override
    public DiskFile open(String path) throws IOException {
        Content content = names.get(path);
        if (content == null) {
            throw new IOException("no file " + path);
        }
        return new OpenFile(content);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        step();
        if (!list(from).isEmpty()) {
            moveDirectory(names, from, to);
            moveDirectory(durableNames, from, to);
            return;
        }
        names.put(to, content(from));
        names.remove(from);
    }

    private static void moveDirectory(Map<String, Content> among, String from, String to) {
        for (String name : List.copyOf(among.keySet())) {
            if (name.equals(from) || isIn(from, name)) {
                among.put(to + name.substring(from.length()), among.remove(name));
            }
        }
    }

    @Override
    public void delete(String path) throws IOException {
        step();
        if (!busy.isEmpty() && !list(path).isEmpty()) {
            throw new DirectoryNotEmptyException(path);
        } else if (busy.contains(path)) {
            throw new FileSystemException(path, null, "Device or resource busy");
        }
        names.remove(path);
    }

    /** Adds the hidden name under which NFS keeps a file of this directory that was deleted while it was open. */
    void keepOpenFile(String dir) {
        String path = dir + "/.nfs0000000000000001";
        names.put(path, new Content());
        busy.add(path);
    }

    /** Lets the hidden names be deleted. */
    void closeOpenFiles() {
        busy.clear();
    }

    @Override
    public long usableBytes(String dir) {
        return dir.equals(fullDir) ? 0 : usableBytes;
    }

    @Override
    public void syncDir(String dir) throws IOException {
        step();
        durableNames.keySet().removeIf(name -> isIn(dir, name) && !names.containsKey(name));
        names.forEach((name, content) -> {
            if (isIn(dir, name)) {
                durableNames.put(name, content);
            }
        });
    }

    private static boolean isIn(String dir, String name) {
        return name.startsWith(dir + "/") && name.indexOf('/', dir.length() + 1) < 0;
    }

    @Override
    public @Nullable Closeable lock(String path) {
        return locks.add(path) ? () -> locks.remove(path) : null;
    }

    private final class OpenFile implements DiskFile {
        private final Content content;

        OpenFile(Content content) {
            this.content = content;
        }

        @Override
        public long size() {
            return content.cached.length;
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            step();
            int end = (int) position + source.remaining();
            content.bad.clear(
                    ((int) position + PAGE_BYTES - 1) / PAGE_BYTES,
                    Math.max(((int) position + PAGE_BYTES - 1) / PAGE_BYTES, end / PAGE_BYTES));
            checkReadable(position, end);
            grow(end);
            content.written.set((int) position / SECTOR_BYTES, (end + SECTOR_BYTES - 1) / SECTOR_BYTES);
            source.get(content.cached, (int) position, source.remaining());
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            int length = (int) Math.max(0, Math.min(target.remaining(), content.cached.length - position));
            checkReadable(position, position + length);
            if (length > 0) {
                target.put(content.cached, (int) position, length);
            }
            return length;
        }

        private void checkReadable(long from, long to) throws IOException {
            int bad = content.bad.nextSetBit((int) from / PAGE_BYTES);
            if (bad >= 0 && (long) bad * PAGE_BYTES < to) {
                throw new IOException("Input/output error");
            }
        }

        @Override
        public void preallocate(long size) throws IOException {
            step();
            grow((int) size);
        }

        private void grow(int size) {
            if (size > content.cached.length) {
                content.cached = Arrays.copyOf(content.cached, size);
            }
        }

        @Override
        public void force() throws IOException {
            forces++;
            try {
                step();
            } catch (IOException failed) {
                content.failed = true;
                throw failed;
            }
            if (!content.failed) {
                content.durable = content.cached.clone();
                content.written.clear();
            }
        }

        @Override
        public void close() {}
    }
}
