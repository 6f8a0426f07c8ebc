package dev.quorate.bench.server;

import dev.quorate.testkit.Folders;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists the snapshots in the data directory of a Quorate or ZooKeeper member, and erases the directory. */
public record DataDirectory(Path path) {
    /** Returns the names of the snapshots. Both products keep them one directory down, with a zxid in the name. */
    public Set<String> snapshots() {
        return children(path.toFile())
                .flatMap(DataDirectory::children)
                .map(File::getName)
                .filter(name -> name.matches("snapshot[.-]\\p{XDigit}+"))
                .collect(Collectors.toSet());
    }

    /** Tolerates that the running member deletes files. */
    private static Stream<File> children(File directory) {
        return Stream.ofNullable(directory.listFiles()).flatMap(Arrays::stream);
    }

    /** Deletes everything except {@code myid}. The member must be stopped. */
    public void erase() throws IOException {
        Folders.wipeData(path);
    }
}
