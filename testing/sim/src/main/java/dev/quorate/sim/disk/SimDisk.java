package dev.quorate.sim.disk;

import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.DiskFile;
import dev.quorate.sim.kernel.Scheduler;
import dev.quorate.sim.kernel.SimRandom;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A member's simulated disk. Calls return immediately but consume virtual time: the disk adds up the busy time of the
 * running task, and later operations of that task take effect correspondingly later. A crash cuts the task off at that
 * point. A power loss drops part of the data that is not durable; see {@link DiskOptions}.
 *
 * <p>Tasks of two threads can overlap. A task holds each open file that it writes until it ends, and the other thread's
 * write waits for that. This stands for the lock of the epoch file.
 */
public final class SimDisk implements Disk {
    private static final long MAX_FORCE_NS = 500_000_000L;

    private final Scheduler scheduler;
    private final SimRandom random;
    private final DiskOptions options;
    private final TreeMap<String, SimDirectory> dirs = new TreeMap<>();
    /** Deleted directories that may reappear after a crash. */
    private final TreeMap<String, SimDirectory> deleted = new TreeMap<>();

    /** The moves of directories that a crash may undo, the latest first. */
    private final Deque<Move> moves = new ArrayDeque<>();

    private final Set<String> locked = new HashSet<>();
    /** Set while a background task runs. */
    private @Nullable SimRandom backgroundRandom;

    private final List<OpenFile> writtenByTask = new ArrayList<>();
    private long busyNs;
    private double slowdown = 1;
    private @Nullable Runnable atNextForce;
    private final DiskFaultState faults = new DiskFaultState();

    private static final class Move {
        final String from;
        final String to;
        final long startNs;
        long durableNs = Long.MAX_VALUE;

        Move(String from, String to, long startNs) {
            this.from = from;
            this.to = to;
            this.startNs = startNs;
        }
    }

    /** A point-in-time copy of a disk, like a volume snapshot. */
    public static final class Backup {
        private final TreeMap<String, SimDirectory> dirs = new TreeMap<>();

        private Backup() {}
    }

    public SimDisk(Scheduler scheduler, SimRandom random, DiskOptions options) {
        this.scheduler = scheduler;
        this.random = random;
        this.options = options;
    }

    /** The virtual time that the running task has reached, including its disk operations. */
    public long taskNowNs() {
        return scheduler.nowNs() + busyNs;
    }

    /** Ends a task and returns its duration. */
    public long takeBusyNs() {
        writtenByTask.forEach(file -> file.heldUntilNs = taskNowNs());
        writtenByTask.clear();
        long taken = busyNs;
        busyNs = 0;
        return taken;
    }

    public DiskFaultState faults() {
        return faults;
    }

    /** Whether no file is missing or corrupt. */
    public boolean isIntact() {
        return !faults.hasLostFiles()
                && dirs.values().stream()
                        .allMatch(directory ->
                                directory.entries().values().stream().allMatch(Inode::isIntact));
    }

    /** Returns all files with durable content, by path, except background files. */
    SortedMap<String, Inode> files() {
        SortedMap<String, Inode> files = new TreeMap<>();
        dirs.forEach((path, directory) -> directory.entries().forEach((name, inode) -> {
            if (!inode.isBackground() && inode.durableSize(scheduler.nowNs()) > 0) {
                files.put(path + "/" + name, inode);
            }
        }));
        return files;
    }

    void lose(String path) {
        SimDirectory directory = dirs.get(parent(path));
        if (directory != null) {
            directory.lose(nameOf(path));
        }
    }

    /** Replaces the disk with an empty one. */
    public void wipe() {
        dirs.clear();
        deleted.clear();
        moves.clear();
        faults.loseFiles();
    }

    /** Removes a directory with all that it contains, as an administrator does. */
    public void removeTree(String dir) {
        dirs.keySet().removeIf(path -> (path + "/").startsWith(dir + "/"));
        moves.removeIf(move -> move.to.startsWith(dir + "/"));
    }

    /** Returns a disk with the same files, and a random stream of its own. */
    public SimDisk copy() {
        SimDisk copy = new SimDisk(scheduler, new SimRandom(0), options);
        copy.rollBack(backUp());
        return copy;
    }

    public Backup backUp() {
        Backup backup = new Backup();
        dirs.forEach((path, directory) -> backup.dirs.put(path, directory.copy()));
        return backup;
    }

    /** Reverts the disk to a backup. No process may be using it. */
    public void rollBack(Backup backup) {
        wipe();
        backup.dirs.forEach((path, directory) -> dirs.put(path, directory.copy()));
    }

    /**
     * Runs a task of a thread other than the log thread. Its writes take no virtual time, and it must not fsync. A file
     * that it creates suffers from power loss and failing operations, but uses no space and is not corrupted at rest.
     * Such a file draws from the given random stream, so it does not change what happens to the other files.
     */
    public void runInBackground(SimRandom ownRandom, Runnable task) {
        long logBusyNs = busyNs;
        busyNs = 0;
        backgroundRandom = ownRandom;
        try {
            task.run();
        } finally {
            backgroundRandom = null;
            busyNs = logBusyNs;
        }
    }

    /** Limits the free space to {@code leftBytes} until the given time. */
    public void fill(long leftBytes, long untilNs) {
        faults.boundedUntil(untilNs, usedBytes() + leftBytes);
    }

    private long usedBytes() {
        return dirs.values().stream()
                .flatMap(directory -> directory.entries().values().stream())
                .filter(inode -> !inode.isBackground())
                .mapToLong(Inode::size)
                .sum();
    }

    private long usableBytes() {
        long capacityBytes = faults.capacityBytes(taskNowNs());
        return capacityBytes == Long.MAX_VALUE ? capacityBytes : Math.max(0, capacityBytes - usedBytes());
    }

    private void checkSpace(long moreBytes) throws IOException {
        faults.checkSpace(taskNowNs());
        if (moreBytes > usableBytes()) {
            throw new IOException("No space left on device");
        }
    }

    /** Makes every operation slower by this factor; 1 is normal. */
    public void slowDown(double factor) {
        slowdown = factor;
    }

    /** Runs the action during the next fsync, when a crash has the most to lose. */
    public void atNextForce(Runnable trap) {
        atNextForce = trap;
    }

    /** Handles a killed process. The page cache survives. */
    public void onProcessExit() {
        busyNs = 0;
        atNextForce = null;
        locked.clear();
        cutDirs(false);
        for (SimDirectory directory : dirs.values()) {
            directory.cutAt(scheduler.nowNs());
            for (Inode inode : directory.entries().values()) {
                inode.cutAt(scheduler.nowNs());
            }
        }
    }

    /**
     * Undoes the creations, moves and deletions of directories that lie after the crash. A power loss may also undo a move
     * or a deletion.
     */
    private void cutDirs(boolean power) {
        long nowNs = scheduler.nowNs();
        for (Move move : moves) {
            if (move.startNs > nowNs || (power && move.durableNs > nowNs && random.chance(0.5))) {
                dirs.put(move.from, dirs.remove(move.to));
            }
        }
        moves.clear();
        dirs.values().removeIf(directory -> directory.createdNs() > nowNs);
        deleted.forEach((path, directory) -> {
            if (directory.survivesCrash(nowNs, power && random.chance(0.5))) {
                dirs.putIfAbsent(path, directory);
            }
        });
        deleted.clear();
    }

    public void losePower() {
        busyNs = 0;
        atNextForce = null;
        locked.clear();
        cutDirs(true);
        for (SimDirectory directory : dirs.values()) {
            directory.losePower(scheduler.nowNs(), random, options);
            directory.entries().forEach((name, inode) -> {
                if (inode.losePower(scheduler.nowNs(), inode.randomOr(random), options) && name.startsWith("log-")) {
                    faults.setGarbageInLog(true);
                }
            });
        }
    }

    @Override
    public List<String> list(String dir) {
        TreeSet<String> found = new TreeSet<>();
        for (String path : dirs.keySet()) {
            if (parent(path).equals(dir)) {
                found.add(nameOf(path));
            }
        }
        SimDirectory directory = dirs.get(dir);
        if (directory != null) {
            found.addAll(directory.entries().keySet());
        }
        return List.copyOf(found);
    }

    @Override
    public void createDirs(String dir) {
        if (!dirs.containsKey(dir)) {
            spendForce();
            dirs.put(dir, new SimDirectory(taskNowNs()));
        }
    }

    @Override
    public DiskFile create(String path) throws IOException {
        spend(options.writeNs());
        checkSpace(0);
        SimDirectory directory = dirOf(path);
        if (directory.entries().containsKey(nameOf(path))) {
            throw new IOException("File exists: " + path);
        }
        Inode inode = new Inode(backgroundRandom);
        directory.change(taskNowNs(), null, nameOf(path), inode);
        return new OpenFile(inode);
    }

    @Override
    public DiskFile open(String path) throws IOException {
        return new OpenFile(inodeAt(path));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        spend(options.writeNs());
        if (dirs.containsKey(from)) {
            dirOf(to);
            dirs.put(to, dirs.remove(from));
            moves.push(new Move(from, to, taskNowNs()));
            return;
        }
        if (!parent(from).equals(parent(to))) {
            throw new IOException("Cannot rename across directories: " + from + " to " + to);
        }
        Inode inode = inodeAt(from);
        dirOf(from).change(taskNowNs(), nameOf(from), nameOf(to), inode);
    }

    @Override
    public void delete(String path) throws IOException {
        spend(options.writeNs());
        if (dirs.containsKey(path)) {
            if (!list(path).isEmpty()) {
                throw new IOException("The directory is not empty: " + path);
            }
            SimDirectory directory = dirs.remove(path);
            directory.delete(taskNowNs());
            deleted.put(path, directory);
            return;
        }
        Inode inode = dirOf(path).entries().get(nameOf(path));
        if (inode != null) {
            dirOf(path).change(taskNowNs(), nameOf(path), null, inode);
        }
    }

    @Override
    public long usableBytes(String dir) {
        return usableBytes();
    }

    @Override
    public void syncDir(String dir) throws IOException {
        SimDirectory directory = dirs.get(dir);
        if (directory == null) {
            throw new IOException("No such directory: " + dir);
        }
        spendForce();
        if (faults.forceFails(taskNowNs())) {
            throw new IOException("Input/output error");
        }
        directory.sync(scheduler.nowNs(), taskNowNs());
        for (Move move : moves) {
            if (parent(move.from).equals(dir)) {
                move.durableNs = Math.min(move.durableNs, taskNowNs());
            }
        }
        deleted.forEach((path, gone) -> {
            if (parent(path).equals(dir)) {
                gone.markDeletionDurable(taskNowNs());
            }
        });
    }

    @Override
    public @Nullable Closeable lock(String path) throws IOException {
        if (!locked.add(path)) {
            return null;
        }
        SimDirectory directory = dirOf(path);
        if (!directory.entries().containsKey(nameOf(path))) {
            directory.change(taskNowNs(), null, nameOf(path), new Inode());
        }
        return () -> locked.remove(path);
    }

    private void spend(long ns) {
        if (backgroundRandom == null) {
            busyNs += Math.round(ns * slowdown);
        }
    }

    private void spendForce() {
        long fromNs = taskNowNs();
        long ns = random.exponential(options.forceMeanNs()) + options.writeNs();
        long slow = random.chance(options.slowChance()) ? ns * random.between(2, 100) : ns;
        spend(Math.min(slow, Math.round(MAX_FORCE_NS / slowdown)));
        Runnable trap = atNextForce;
        if (trap != null) {
            atNextForce = null;
            scheduler.at(random.between(fromNs, taskNowNs()), trap);
        }
    }

    private SimDirectory dirOf(String path) throws IOException {
        SimDirectory directory = dirs.get(parent(path));
        if (directory == null) {
            throw new IOException("No such directory: " + parent(path));
        }
        return directory;
    }

    private Inode inodeAt(String path) throws IOException {
        Inode inode = dirOf(path).entries().get(nameOf(path));
        if (inode == null) {
            throw new IOException("No such file: " + path);
        }
        return inode;
    }

    private static String parent(String path) {
        int slash = path.lastIndexOf('/');
        return slash < 0 ? "" : path.substring(0, slash);
    }

    private static String nameOf(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** An open file, which stays usable after it is unlinked. */
    private final class OpenFile implements DiskFile {
        private final Inode inode;
        private boolean closed;
        private long heldUntilNs;

        OpenFile(Inode inode) {
            this.inode = inode;
        }

        @Override
        public long size() throws IOException {
            return checked().size();
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            if (backgroundRandom == null) {
                busyNs = Math.max(busyNs, heldUntilNs - scheduler.nowNs());
                writtenByTask.add(this);
            }
            spend(options.writeNs());
            long moreBytes = position + source.remaining() - checked().size();
            if (moreBytes > 0) {
                checkSpace(moreBytes);
            }
            checked().write(taskNowNs(), source, position);
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            faults.checkReadable(taskNowNs());
            return checked().read(target, position);
        }

        @Override
        public void preallocate(long size) throws IOException {
            spend(options.writeNs());
            checkSpace(size - checked().size());
            checked().grow(taskNowNs(), size);
        }

        @Override
        public void force() throws IOException {
            spendForce();
            if (faults.forceFails(taskNowNs())) {
                checked().forceFailed(scheduler.nowNs(), options.keepsFailed());
                throw new IOException("Input/output error");
            }
            checked().force(scheduler.nowNs(), taskNowNs());
        }

        @Override
        public void close() {
            closed = true;
        }

        private Inode checked() throws IOException {
            if (closed) {
                throw new IOException("The file is closed");
            }
            return inode;
        }
    }
}
