package dev.quorate.ensemble.rehearsal;

import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.DiskFile;
import java.io.Closeable;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Files in memory, without rights, limits and faults. Directories are what stands before a slash. */
final class MemoryDisk implements Disk {
    private final NavigableMap<String, File> files = new TreeMap<>();

    @Override
    public List<String> list(String dir) {
        String prefix = dir + "/";
        return files.keySet().stream().filter(path -> path.startsWith(prefix))
                .map(path -> path.substring(prefix.length())).filter(name -> name.indexOf('/') < 0).toList();
    }

    @Override
    public void createDirs(String dir) {}

    @Override
    public DiskFile create(String path) {
        var file = new File();
        files.put(path, file);
        return file;
    }

    @Override
    public DiskFile open(String path) throws IOException {
        File file = files.get(path);
        if (file == null) {
            throw new FileNotFoundException(path);
        }
        return file;
    }

    @Override
    public void rename(String from, String to) throws IOException {
        File file = files.remove(from);
        if (file == null) {
            throw new FileNotFoundException(from);
        }
        files.put(to, file);
    }

    @Override
    public void delete(String path) {
        files.remove(path);
    }

    @Override
    public long usableBytes(String dir) {
        return Long.MAX_VALUE;
    }

    @Override
    public void syncDir(String dir) {}

    @Override
    public Closeable lock(String path) {
        return () -> {};
    }

    private static final class File implements DiskFile {
        private byte[] bytes = new byte[0];

        @Override
        public long size() {
            return bytes.length;
        }

        @Override
        public void write(ByteBuffer source, long position) {
            int length = source.remaining();
            preallocate(position + length);
            source.get(bytes, (int) position, length);
        }

        @Override
        public int read(ByteBuffer target, long position) {
            int length = Math.clamp(bytes.length - position, 0, target.remaining());
            target.put(bytes, (int) Math.min(position, bytes.length), length);
            return length;
        }

        @Override
        public void preallocate(long size) {
            if (size > bytes.length) {
                bytes = Arrays.copyOf(bytes, (int) size);
            }
        }

        @Override
        public void force() {}

        @Override
        public void close() {}
    }
}
