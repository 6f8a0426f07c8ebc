package dev.quorate.cli.backup.store;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/** Creates directories and files that hold a whole tree, and makes changes to directories durable. */
public final class Directories {
    private Directories() {}

    /** Creates a directory with mode 700, and its missing parents with the usual mode. An existing one keeps its mode. */
    public static Path create(Path directory) throws IOException {
        return createDurably(directory, mode("rwx------"));
    }

    private static Path createDurably(Path directory, FileAttribute<?>... mode) throws IOException {
        Path parent = directory.toAbsolutePath().getParent();
        if (parent != null && !Files.isDirectory(directory)) {
            createDurably(parent);
            Files.createDirectories(directory, mode);
            sync(parent);
        }
        return directory;
    }

    /** Creates a file with mode 600. */
    public static Path createFile(Path file) throws IOException {
        return Files.createFile(file, mode("rw-------"));
    }

    private static FileAttribute<?> mode(String permissions) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
    }

    public static void sync(Path directory) throws IOException {
        try (var channel = FileChannel.open(directory)) {
            channel.force(true);
        }
    }
}
