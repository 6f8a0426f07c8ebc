package dev.quorate.cli.migrate;

import dev.quorate.cli.migrate.files.History;
import dev.quorate.ensemble.offline.DataConflictException;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.offline.ZooKeeperTreeWriter;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * A temporary file that holds the converted tree, so that it and ZooKeeper's are never in the heap together. On Linux
 * and macOS the file loses its name when it is opened, so a killed command leaves nothing behind.
 */
final class TreeSpool implements Closeable {
    private final FileChannel file;

    TreeSpool(Path directory) throws IOException {
        file = FileChannel.open(
                Files.createTempFile(directory, "import", ".tmp"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    /** Replaces the content with the tree of this history. */
    TreeConversion.Result write(History history) throws IOException {
        try {
            return TreeConversion.convert(
                    history.state(), history.lastZxid(), List.of(), Channels.newOutputStream(file.truncate(0)));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Builds the tree, and frees the file's disk space. */
    OfflineTree read(ZooKeeperTreeWriter.Summary written) throws IOException, DataConflictException {
        OfflineTree tree = ZooKeeperTreeWriter.read(Channels.newInputStream(file.position(0)), written);
        file.truncate(0);
        return tree;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
