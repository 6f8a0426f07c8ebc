package dev.quorate.cli.backup.store;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Keeps backups in a directory. A backup has a hidden name until it is verified, and only its owner can read it. */
final class DirectoryStore implements BackupStore {
    private static final String PARTIAL_PREFIX = ".quorate-";
    private static final String PARTIAL_SUFFIX = ".partial";

    private final Path directory;

    DirectoryStore(Path directory) {
        this.directory = directory;
    }

    @Override
    public String locate(String name) {
        return directory.resolve(name).toString();
    }

    @Override
    public boolean exists(String name) {
        return Files.exists(directory.resolve(name), LinkOption.NOFOLLOW_LINKS);
    }

    @Override
    public Upload create(String name) throws IOException {
        Path absolute = directory.toAbsolutePath();
        Directories.create(absolute);
        Path partial = Files.createTempFile(absolute, PARTIAL_PREFIX, PARTIAL_SUFFIX);
        partial.toFile().deleteOnExit(); // Ctrl-C closes nothing
        return new PartialFile(partial, absolute, name);
    }

    private static final class PartialFile implements Upload {
        private final Path partial;
        private final Path directory;
        private final String name;
        private final FileChannel channel;
        private final OutputStream output;

        PartialFile(Path partial, Path directory, String name) throws IOException {
            this.partial = partial;
            this.directory = directory;
            this.name = name;
            channel = FileChannel.open(partial, StandardOpenOption.WRITE);
            output = new BufferedOutputStream(Channels.newOutputStream(channel));
        }

        @Override
        public OutputStream output() {
            return output;
        }

        @Override
        public InputStream readBack() throws IOException {
            output.flush();
            channel.force(true);
            channel.close();
            return SizedInput.of(partial);
        }

        @Override
        public void commit() throws IOException {
            Path target = directory.resolve(name);
            try {
                // A move checks the name and then renames over it, so it could replace a concurrent backup.
                Files.createLink(target, partial);
            } catch (UnsupportedOperationException | FileSystemException e) {
                // The file system has no hard links, or the name is taken, which the move reports too.
                Files.move(partial, target);
            }
            Files.deleteIfExists(partial);
            Directories.sync(directory);
        }

        @Override
        public void close() throws IOException {
            try (channel) {
                Files.deleteIfExists(partial);
            }
        }
    }

    @Override
    public InputStream open(String name) throws IOException {
        try {
            return SizedInput.of(directory.resolve(name));
        } catch (NoSuchFileException missing) {
            throw new CliException(ExitCode.NOT_FOUND, locate(name) + " does not exist", missing);
        }
    }

    @Override
    public byte[] read(String name, long offset, int maxBytes) throws IOException {
        try (InputStream in = open(name)) {
            in.skipNBytes(offset);
            return in.readNBytes(maxBytes);
        }
    }

    @Override
    public List<Item> list() throws IOException {
        var items = new ArrayList<Item>();
        for (Path file : files()) {
            String name = String.valueOf(file.getFileName());
            if (name.endsWith(SUFFIX)) {
                items.add(new Item(name, Files.size(file)));
            }
        }
        return items;
    }

    private List<Path> files() throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new CliException(ExitCode.NOT_FOUND, directory + " is not a directory");
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(directory.resolve(name));
    }

    @Override
    public void deleteUnfinished(Instant before) throws IOException {
        for (Path file : files()) {
            String name = String.valueOf(file.getFileName());
            if (name.startsWith(PARTIAL_PREFIX)
                    && name.endsWith(PARTIAL_SUFFIX)
                    && Files.getLastModifiedTime(file).toInstant().isBefore(before)) {
                Files.deleteIfExists(file);
            }
        }
    }

    @Override
    public void close() {
        // A directory holds nothing open.
    }
}
