package dev.quorate.ensemble.storage.io;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Disk} that lasts as long as the process. The names are in memory, and the content is in temporary files that
 * are unlinked when they are opened. So the log takes no heap, and the kernel frees all space even after SIGKILL.
 */
public final class ThrowawayDisk implements Disk {
    private final Path temporaryDir;
    private final Set<Path> directories = new HashSet<>();
    private final Map<Path, Content> files = new HashMap<>();

    /** @param temporaryDir its file system holds the content */
    public ThrowawayDisk(Path temporaryDir) {
        this.temporaryDir = temporaryDir;
    }

    @Override
    public synchronized List<String> list(String dir) {
        return Stream.concat(directories.stream(), files.keySet().stream())
                .filter(path -> Path.of(dir).equals(path.getParent()))
                .map(path -> path.getFileName().toString())
                .sorted()
                .toList();
    }

    @Override
    public synchronized void createDirs(String dir) {
        for (Path path = Path.of(dir); path != null; path = path.getParent()) {
            directories.add(path);
        }
    }

    @Override
    public synchronized DiskFile create(String path) throws IOException {
        if (files.containsKey(Path.of(path))) {
            throw new FileAlreadyExistsException(path);
        }
        var channel = FileChannel.open(
                Files.createTempFile(temporaryDir, "quorate-", ".tmp"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
        files.put(Path.of(path), new Content(new NioDisk.NioFile(channel, unusedNs -> {})));
        return open(path);
    }

    @Override
    public synchronized DiskFile open(String path) throws IOException {
        return new OpenFile(existing(path).retain());
    }

    @Override
    public synchronized void rename(String from, String to) throws IOException {
        Content content = existing(from);
        files.remove(Path.of(from));
        release(files.put(Path.of(to), content));
    }

    @Override
    public synchronized void delete(String path) throws IOException {
        if (!list(path).isEmpty()) {
            throw new DirectoryNotEmptyException(path);
        }
        directories.remove(Path.of(path));
        release(files.remove(Path.of(path)));
    }

    @Override
    public long usableBytes(String dir) {
        return temporaryDir.toFile().getUsableSpace();
    }

    @Override
    public void syncDir(String dir) {}

    /** No other process can reach these files. */
    @Override
    public Closeable lock(String path) {
        return () -> {};
    }

    private Content existing(String path) throws NoSuchFileException {
        Content content = files.get(Path.of(path));
        if (content == null) {
            throw new NoSuchFileException(path);
        }
        return content;
    }

    private static void release(@Nullable Content content) throws IOException {
        if (content != null) {
            content.release();
        }
    }

    /** Stays open while it has a name or an {@link OpenFile}, because a reader may outlast a deletion. */
    private static final class Content {
        private final DiskFile file;
        private int references = 1;

        Content(DiskFile file) {
            this.file = file;
        }

        synchronized Content retain() {
            references++;
            return this;
        }

        synchronized void release() throws IOException {
            if (--references == 0) {
                file.close();
            }
        }
    }

    private static final class OpenFile implements DiskFile {
        private final Content content;
        private final AtomicBoolean closed = new AtomicBoolean();

        OpenFile(Content content) {
            this.content = content;
        }

        @Override
        public long size() throws IOException {
            return content.file.size();
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            content.file.write(source, position);
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return content.file.read(target, position);
        }

        @Override
        public void preallocate(long size) throws IOException {
            content.file.preallocate(size);
        }

        @Override
        public void force() {}

        @Override
        public void close() throws IOException {
            if (!closed.getAndSet(true)) {
                content.release();
            }
        }
    }
}
