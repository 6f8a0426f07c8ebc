package dev.quorate.ensemble.container;

import dev.quorate.ensemble.container.OwnImage.Trait;
import dev.quorate.ensemble.storage.UnusableDataDirException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides where a member keeps its data, as a pure function of what {@link Volumes} has observed. Every start decides
 * again, so a changed rule can hide the data of an existing container.
 */
record FolderChoice(Map<Path, Set<Fact>> observed) {
    /** What may be true of one folder. */
    enum Fact {
        /** It is on a volume, which may be the image's own. */
        MOUNTED,
        /** It is on a volume of the user. */
        KEPT,
        MEMBER_DATA,
        /** The member's data says that its log is in another folder. */
        SEPARATE_LOG,
        ZOOKEEPER_DATA
    }

    /**
     * @param candidates the most likely first
     * @param configuredLog replaces the log folder of the chosen candidate
     * @throws UnusableDataDirException if two candidates hold data
     */
    Volumes.Choice choose(OwnImage image, List<DataFolders> candidates, @Nullable Path configuredLog) {
        var chosen = image.has(Trait.DECLARES_VOLUMES)
                ? allInLogFolderIfNeeded(volumesFirst(candidates).withLog(configuredLog))
                : dataFirst(candidates).withLog(configuredLog);
        var own = is(chosen.imported().data(), Fact.MEMBER_DATA) ? chosen.imported() : chosen;
        // An existing log never moves. A new one gets its own folder only if that outlives the container.
        boolean separateLog =
                is(own.data(), Fact.MEMBER_DATA) ? is(own.data(), Fact.SEPARATE_LOG) : is(chosen.log(), Fact.KEPT);
        return new Volumes.Choice(chosen, separateLog ? own : own.withoutLog());
    }

    /** Existing data takes precedence over volumes, so that no data is left unnoticed. */
    private DataFolders dataFirst(List<DataFolders> candidates) {
        return onlyOne(candidates, this::hasData)
                .or(() -> first(candidates, folders -> either(folders, Fact.KEPT)))
                .orElse(candidates.getFirst());
    }

    /** A volume of the user replaces the image's own, even if that holds data. */
    private DataFolders volumesFirst(List<DataFolders> candidates) {
        var kept = candidates.stream()
                .filter(folders -> either(folders, Fact.KEPT))
                .toList();
        return onlyOne(kept.isEmpty() ? candidates : kept, folders -> hasData(folders) || logFolderHoldsAll(folders))
                .or(() -> first(candidates, folders -> is(folders.data(), Fact.KEPT)))
                .or(() -> first(candidates, folders -> is(folders.log(), Fact.KEPT)))
                .or(() -> first(candidates, folders -> is(folders.data(), Fact.MOUNTED)))
                .orElse(candidates.getFirst());
    }

    /** If only the log's folder is kept, everything goes there, and stays there when a volume is added. */
    private DataFolders allInLogFolderIfNeeded(DataFolders folders) {
        boolean onlyLogIsKept = is(folders.log(), Fact.KEPT) && !is(folders.data(), Fact.KEPT);
        return logFolderHoldsAll(folders) || (onlyLogIsKept && !hasData(folders))
                ? new DataFolders(folders.log(), folders.log())
                : folders;
    }

    private boolean logFolderHoldsAll(DataFolders folders) {
        return is(folders.log(), Fact.MEMBER_DATA) && !is(folders.data(), Fact.MEMBER_DATA);
    }

    /** Must agree with {@link DataFolders#hasAnyData}, which reads the disk. */
    private boolean hasData(DataFolders folders) {
        return is(folders.data(), Fact.MEMBER_DATA)
                || is(folders.imported().data(), Fact.MEMBER_DATA)
                || either(folders, Fact.ZOOKEEPER_DATA);
    }

    private boolean either(DataFolders folders, Fact fact) {
        return is(folders.data(), fact) || is(folders.log(), fact);
    }

    private boolean is(Path folder, Fact fact) {
        return observed.getOrDefault(folder, Set.of()).contains(fact);
    }

    private static Optional<DataFolders> first(List<DataFolders> candidates, Predicate<DataFolders> test) {
        return candidates.stream().filter(test).findFirst();
    }

    private static Optional<DataFolders> onlyOne(List<DataFolders> candidates, Predicate<DataFolders> holdsData) {
        var used = candidates.stream().filter(holdsData).toList();
        if (used.size() > 1) {
            throw new UnusableDataDirException("Both " + used.get(0).data() + " and "
                    + used.get(1).data() + " hold data. Unmount one of them, or choose one with ZOO_DATA_DIR.");
        }
        return used.stream().findFirst();
    }
}
