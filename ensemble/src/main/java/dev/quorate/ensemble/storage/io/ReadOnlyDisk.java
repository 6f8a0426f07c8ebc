package dev.quorate.ensemble.storage.io;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** A {@link Disk} for tools that examine a data directory. It needs no write permission and refuses every change. */
public final class ReadOnlyDisk implements Disk {
    private final NioDisk files = new NioDisk();

    @Override
    public List<String> list(String dir) throws IOException {
        return files.list(dir);
    }

    @Override
    public DiskFile open(String path) throws IOException {
        return new NioDisk.NioFile(FileChannel.open(Path.of(path), StandardOpenOption.READ), unusedNs -> {});
    }

    @Override
    public long usableBytes(String dir) {
        return files.usableBytes(dir);
    }

    @Override
    public void createDirs(String dir) throws IOException {
        throw refusal(dir);
    }

    @Override
    public DiskFile create(String path) throws IOException {
        throw refusal(path);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        throw refusal(from);
    }

    @Override
    public void delete(String path) throws IOException {
        throw refusal(path);
    }

    @Override
    public void syncDir(String dir) throws IOException {
        throw refusal(dir);
    }

    @Override
    public Closeable lock(String path) throws IOException {
        throw refusal(path);
    }

    private static IOException refusal(String path) {
        return new IOException(path + " is open for reading only");
    }
}
