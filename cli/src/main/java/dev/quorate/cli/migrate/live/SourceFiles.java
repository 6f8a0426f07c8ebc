package dev.quorate.cli.migrate.live;

import dev.quorate.cli.migrate.files.ServerFiles;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds the snapshots and logs of the ZooKeeper server that is part of every quorum.
 *
 * @param roots the directories in or below which they are
 */
public record SourceFiles(SourceServer server, List<Path> roots) {
    private static final int MAX_DEPTH = 5;

    ServerFiles list() throws IOException {
        var directories = new TreeSet<Path>();
        for (Path root : roots) {
            search(root, MAX_DEPTH, directories);
        }
        return ServerFiles.list(only(directories, "snapshot.", "dataDir"), only(directories, "log.", "dataLogDir"));
    }

    /** Skips what it may not read, such as lost+found. */
    private static void search(Path directory, int depth, Set<Path> found) throws IOException {
        if (!Files.isDirectory(directory) || !Files.isReadable(directory)) {
            return;
        }
        if (directory.endsWith("version-2")) {
            found.add(directory);
        } else if (depth > 0) {
            for (Path entry : entries(directory)) {
                search(entry, depth - 1, found);
            }
        }
    }

    private Path only(Set<Path> directories, String prefix, String key) throws IOException {
        var found = new TreeSet<Path>();
        for (Path directory : directories) {
            if (entries(directory).stream()
                    .anyMatch(file -> file.getFileName().toString().startsWith(prefix))) {
                found.add(directory);
            }
        }
        if (found.isEmpty() && prefix.equals("snapshot.")) {
            return only(directories, "log.", key); // ZooKeeper 3.4 starts without a snapshot
        }
        if (found.size() != 1) {
            throw new CliException(
                    found.isEmpty() ? ExitCode.NOT_FOUND : ExitCode.CONFLICT,
                    "The " + key + " of " + server
                            + (found.isEmpty()
                                    ? " is not below " + roots + ", or is not readable"
                                    : " could be any of " + found)
                            + ". It must be on a PVC. Name its path in ZooKeeper's container with --zookeeper-setting "
                            + key + "=PATH");
        }
        return found.first();
    }

    private static List<Path> entries(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }
}
