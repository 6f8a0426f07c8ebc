package dev.quorate.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Copies and deletes directory trees. */
public final class Folders {
    private Folders() {}

    /** Replaces {@code to} with a copy of {@code from}, which may be on another file system. */
    public static void copy(Path from, Path to) throws IOException {
        delete(to);
        for (Path file : tree(from)) {
            Files.copy(file, to.resolve(from.relativize(file).toString()));
        }
    }

    /** Deletes a folder with its contents, if it exists. */
    public static void delete(Path folder) throws IOException {
        if (Files.exists(folder)) {
            for (Path file : tree(folder).reversed()) {
                Files.deleteIfExists(file);
            }
        }
    }

    /** Deletes everything in the data directory of a stopped member, except {@code myid}. */
    public static void wipeData(Path dataDir) throws IOException {
        for (Path file : tree(dataDir).reversed()) {
            if (!file.equals(dataDir) && !file.endsWith("myid")) {
                Files.delete(file);
            }
        }
    }

    private static List<Path> tree(Path folder) throws IOException {
        try (var files = Files.walk(folder)) {
            return files.sorted().toList();
        }
    }
}
