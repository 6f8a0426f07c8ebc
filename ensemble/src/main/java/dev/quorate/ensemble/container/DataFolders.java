package dev.quorate.ensemble.container;

import dev.quorate.ensemble.storage.DataDirImport;
import dev.quorate.ensemble.storage.DataDirLayout;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A {@code dataDir} with its {@code dataLogDir}, and what they hold. A directory that cannot be listed holds nothing.
 *
 * @param log may equal {@code data}
 */
public record DataFolders(Path data, Path log) {
    /** The subdirectory for an import, which leaves ZooKeeper's files on the same volume untouched. */
    private static final String IMPORTED = "quorate";

    List<Path> both() {
        return Stream.of(data, log).distinct().toList();
    }

    /** @param other null to keep the folder */
    DataFolders withLog(@Nullable Path other) {
        return other == null ? this : new DataFolders(data, other);
    }

    DataFolders withoutLog() {
        return new DataFolders(data, data);
    }

    DataFolders imported() {
        return new DataFolders(data.resolve(IMPORTED), log.resolve(IMPORTED));
    }

    /** Returns the directories of the member, which differ from these after an import. */
    DataFolders ofMember() {
        return imported().hasMemberData() ? imported() : this;
    }

    boolean hasAnyData() {
        return ofMember().hasMemberData() || hasZooKeeperData();
    }

    boolean hasMemberData() {
        return files(data, "epoch\\..*").findAny().isPresent();
    }

    /** Returns whether the member's log is outside {@code data}. */
    boolean hasSeparateLog() {
        return files(data, "history-.*")
                .anyMatch(history -> Files.exists(history.toPath().resolve(DataDirLayout.SEPARATE_LOG_MARKER)));
    }

    boolean hasZooKeeperData() {
        return zooKeeperFiles().findAny().isPresent();
    }

    /** An import that was interrupted may have written all files of a member, but it has not vouched for them. */
    boolean needsImport() {
        return hasZooKeeperData()
                && (!ofMember().hasMemberData() || Files.exists(imported().data.resolve(DataDirImport.MARKER)));
    }

    boolean hasZooKeeperLog() {
        return zooKeeperFiles().anyMatch(file -> file.getName().startsWith("log."));
    }

    /** Returns whether ZooKeeper has written since the member last started, or since the import. */
    boolean hasNewerZooKeeperData() {
        long memberMs = files(ofMember().data, "epoch\\..*")
                .mapToLong(File::lastModified)
                .reduce(0, Math::max);
        return zooKeeperFiles().anyMatch(file -> file.lastModified() > memberMs);
    }

    private Stream<File> zooKeeperFiles() {
        return both().stream().flatMap(folder -> files(folder.resolve("version-2"), "(snapshot|log)\\..*"));
    }

    private static Stream<File> files(Path folder, String namePattern) {
        File[] files = folder.toFile().listFiles((parent, name) -> name.matches(namePattern));
        return files == null ? Stream.empty() : Stream.of(files);
    }
}
