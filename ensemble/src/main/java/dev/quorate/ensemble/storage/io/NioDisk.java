package dev.quorate.ensemble.storage.io;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The production {@link Disk}, implemented with {@code java.nio}. */
public final class NioDisk implements Disk {
    private static final Logger LOG = LoggerFactory.getLogger(NioDisk.class);
    private static final int ZEROS_BYTES = 256 << 10;
    private static final long LARGE_FILE_BYTES = 8 << 20;

    /** A member's group keeps what the umask allows, for backup agents and for a Pod's {@code fsGroup}. */
    private static final String MEMBER_DIR_MODE = "rwxrwx---";

    /** Outlasts the shutdown of a member with the default settings. */
    private static final int LOCK_WAIT_MS = 10_000;

    private static final int LOCK_POLL_MS = 20;

    private final LongConsumer fsyncListener;
    private final int lockWaitMs;
    private final FileAttribute<?> dirMode;
    private final FileAttribute<?> fileMode;

    public NioDisk() {
        this(ns -> {});
    }

    /**
     * @param fsyncListener receives the duration of each {@link DiskFile#force} in nanoseconds, on the calling thread
     */
    public NioDisk(LongConsumer fsyncListener) {
        this(fsyncListener, MEMBER_DIR_MODE, 0);
    }

    private NioDisk(LongConsumer fsyncListener, String dirMode, int lockWaitMs) {
        this.fsyncListener = fsyncListener;
        this.lockWaitMs = lockWaitMs;
        this.dirMode = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(dirMode));
        this.fileMode =
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(dirMode.replace('x', '-')));
    }

    /** Returns a disk whose new files and directories only their owner can use. */
    public static NioDisk ownerOnly() {
        return new NioDisk(ns -> {}, "rwx------", 0);
    }

    /** Returns a disk whose {@link #lock} gives another process the time to shut down. */
    public static NioDisk waitingForLocks(LongConsumer fsyncListener) {
        return new NioDisk(fsyncListener, MEMBER_DIR_MODE, LOCK_WAIT_MS);
    }

    @Override
    public List<String> list(String dir) throws IOException {
        try (Stream<Path> files = Files.list(Path.of(dir))) {
            return files.map(Path::getFileName).map(Path::toString).sorted().toList();
        } catch (NoSuchFileException e) {
            return List.of(); // only for a missing directory: other errors must not look like lost data
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    @Override
    public void createDirs(String dir) throws IOException {
        createDirs(Path.of(dir).toAbsolutePath(), dirMode);
    }

    /** Missing parents hold no data of their own, so they get the usual mode. */
    private void createDirs(Path path, FileAttribute<?>... mode) throws IOException {
        if (Files.isDirectory(path)) {
            return;
        }
        Path parent = path.getParent();
        if (parent != null) {
            createDirs(parent);
        }
        try {
            Files.createDirectory(path, mode);
        } catch (FileAlreadyExistsException exists) {
            // A path that ends in "." or ".." exists as soon as its parent does.
            if (!Files.isDirectory(path)) {
                throw new NotDirectoryException(path.toString());
            }
        }
        if (parent != null) {
            syncDir(parent.toString());
        }
    }

    @Override
    public DiskFile create(String path) throws IOException {
        return new NioFile(
                FileChannel.open(
                        Path.of(path),
                        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE),
                        fileMode),
                fsyncListener);
    }

    @Override
    public DiskFile open(String path) throws IOException {
        return new NioFile(
                FileChannel.open(Path.of(path), StandardOpenOption.READ, StandardOpenOption.WRITE), fsyncListener);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Files.move(Path.of(from), Path.of(to), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Unlinks the file at once. Another thread releases the space of a large file, because that can take a second. */
    @Override
    public void delete(String path) throws IOException {
        File file = new File(path);
        if (file.length() < LARGE_FILE_BYTES) {
            Files.deleteIfExists(file.toPath());
            return;
        }
        FileChannel content = FileChannel.open(file.toPath(), StandardOpenOption.READ);
        Thread releaser = Thread.ofPlatform().name("free-space").daemon().unstarted(() -> closeQuietly(content));
        try {
            Files.delete(file.toPath());
        } finally {
            releaser.start();
        }
    }

    private static void closeQuietly(FileChannel content) {
        try {
            content.close();
        } catch (IOException e) {
            LOG.warn("Could not close a deleted file; its disk space may stay in use until the process exits", e);
        }
    }

    @Override
    public long usableBytes(String dir) {
        return new File(dir).getUsableSpace(); // unlike FileStore, this does not read the mount table on each call
    }

    @Override
    public void syncDir(String dir) throws IOException {
        try (FileChannel channel = FileChannel.open(Path.of(dir), StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    @Override
    public @Nullable Closeable lock(String path) throws IOException {
        FileChannel channel =
                FileChannel.open(Path.of(path), Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE), fileMode);
        try {
            if (channel.tryLock() != null || awaitLock(channel, path)) {
                return channel;
            }
        } catch (OverlappingFileLockException e) {
            // This process already holds the lock.
        }
        channel.close();
        return null;
    }

    private boolean awaitLock(FileChannel channel, String path) throws IOException {
        if (lockWaitMs > 0) {
            LOG.info("Waiting up to {} ms for another process to release {}", lockWaitMs, path);
        }
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(lockWaitMs);
        while (System.nanoTime() - endNs < 0) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LOCK_POLL_MS));
            if (channel.tryLock() != null) {
                return true;
            }
        }
        return false;
    }

    record NioFile(FileChannel channel, LongConsumer fsyncListener) implements DiskFile {
        private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(ZEROS_BYTES);

        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            long at = position;
            while (source.hasRemaining()) {
                at += channel.write(source, at);
            }
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            int total = 0;
            while (target.hasRemaining()) {
                int read = channel.read(target, position + total);
                if (read < 0) {
                    break;
                }
                total += read;
            }
            return total;
        }

        @Override
        public void preallocate(long size) throws IOException {
            // Write real zeros: overwriting allocated blocks changes no metadata, so fdatasync flushes only data.
            for (long at = channel.size(); at < size; ) {
                ByteBuffer zeros = ZEROS.duplicate().limit((int) Math.min(ZEROS_BYTES, size - at));
                at += channel.write(zeros, at);
            }
        }

        @Override
        public void force() throws IOException {
            long startNs = System.nanoTime();
            channel.force(false);
            fsyncListener.accept(System.nanoTime() - startNs);
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
