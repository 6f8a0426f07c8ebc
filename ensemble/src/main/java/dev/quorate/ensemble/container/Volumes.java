package dev.quorate.ensemble.container;

import dev.quorate.ensemble.storage.UnusableDataDirException;
import dev.quorate.ensemble.tree.model.ServerLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides where a member keeps its data. It only reads. Existing data takes precedence over mounts, and mounts over
 * defaults, so that no data is left unnoticed. Each refusal is an {@link UnusableDataDirException} with the remedy.
 */
public final class Volumes {
    private static final Path THIS_PROCESS = Path.of("/proc/self");

    private final Mounts mounts;
    private final boolean dropIn;
    private final Consumer<String> warnings;

    public Volumes(Mounts mounts, boolean dropIn, Consumer<String> warnings) {
        this.mounts = mounts;
        this.dropIn = dropIn;
        this.warnings = warnings;
    }

    /** @param layouts the directories of ZooKeeper's images, the most likely first */
    public DataFolders choose(List<DataFolders> layouts) {
        var mounted = Stream.concat(
                        layouts.stream().filter(layout -> dropIn && isKept(layout.data())),
                        layouts.stream().filter(layout -> layout.both().stream().anyMatch(this::isKept)))
                .toList();
        // In the drop-in image, a volume that the user has mounted replaces the anonymous one.
        var used = layouts.stream()
                .filter(layout -> layout.hasAnyData() || logHoldsAll(layout))
                .filter(layout -> !dropIn || mounted.isEmpty() || mounted.contains(layout))
                .toList();
        if (used.size() > 1) {
            throw new UnusableDataDirException("Both " + used.get(0).data() + " and "
                    + used.get(1).data() + " hold data. Unmount one of them, or choose one with ZOO_DATA_DIR.");
        }
        var anonymous = layouts.stream().filter(layout -> mounts.isOnVolume(layout.data()));
        return Stream.concat(Stream.concat(used.stream(), mounted.stream()), anonymous)
                .findFirst()
                .orElse(layouts.getFirst());
    }

    /** The drop-in image uses the log's folder for everything if only that is mounted. */
    public DataFolders withKeptData(DataFolders chosen) {
        boolean onlyLogIsKept = isKept(chosen.log()) && !isKept(chosen.data()) && !chosen.hasAnyData();
        return logHoldsAll(chosen) || (dropIn && onlyLogIsKept) ? new DataFolders(chosen.log(), chosen.log()) : chosen;
    }

    private boolean logHoldsAll(DataFolders layout) {
        return dropIn && !layout.hasMemberData() && new DataFolders(layout.log(), layout.log()).hasMemberData();
    }

    /** Warns of a volume that was meant for the data, if the data goes elsewhere and is not kept. */
    public void warnOfUnusedVolumes(DataFolders chosen, List<DataFolders> layouts) {
        if (!isKept(chosen.data())) {
            layouts.stream()
                    .map(DataFolders::data)
                    .filter(this::isKept)
                    .forEach(unused -> warnings.accept("THE VOLUME AT " + unused + " IS NOT USED: the data goes to "
                            + chosen.data() + ". Mount the volume there, or change dataDir"));
        }
    }

    /** Returns whether the user has given the directory a volume. The drop-in image declares anonymous ones. */
    public boolean isKept(Path directory) {
        return dropIn ? mounts.isDurable(directory) : mounts.isOnVolume(directory);
    }

    /**
     * Returns the directories that the member opens. A log directory without a volume of the user is not used, because
     * the log would be lost with the container.
     *
     * @param logIsConfigured whether the user has named the log directory
     * @param number the N of this member
     * @param servers the members that are configured
     */
    public DataFolders check(DataFolders chosen, boolean logIsConfigured, int number, List<ServerLine> servers)
            throws IOException {
        boolean dataIsKept = isKept(chosen.data());
        boolean logIsKept = isKept(chosen.log());
        boolean logIsMounted = mounts.isOnVolume(chosen.log());
        if (logIsKept && !dataIsKept && !(dropIn && chosen.hasZooKeeperData())) {
            throw new UnusableDataDirException(chosen.log() + " is on a volume, but " + chosen.data() + " is not."
                    + " The log is useless without the snapshots: mount a volume there too.");
        }
        if (!dataIsKept) {
            warnings.accept(chosen.data() + " is not on a " + (dropIn ? "named volume or a host folder" : "volume")
                    + ", so the data is lost when this container is removed");
        }
        var own = chosen.ofMember();
        if (chosen.needsImport() && dropIn) {
            throw new UnusableDataDirException(new ZooKeeperImport(mounts, chosen, number, servers).refusal());
        }
        if (chosen.needsImport()) {
            var source = logIsMounted ? chosen : chosen.withoutLog();
            var advice = new ImportAdvice(mounts, source, source.imported(), user(), false).text(number, servers);
            throw new UnusableDataDirException(
                    logIsMounted || chosen.both().size() == 1 || chosen.hasZooKeeperLog()
                            ? advice
                            : advice + "\n" + ImportAdvice.missingLog(chosen.log()));
        }
        if (chosen.hasNewerZooKeeperData()) {
            throw new UnusableDataDirException("ZooKeeper has written to "
                    + chosen.data().resolve("version-2")
                    + " since a member last used " + own.data() + ", so the two differ. To keep the member's data,"
                    + " move version-2 out of " + list(chosen.both(), " and ") + ". To keep ZooKeeper's, move "
                    + (own.equals(chosen)
                            ? "the member's files"
                            : list((own.hasSeparateLog() ? own : own.withoutLog()).both(), " and "))
                    + " away and import again.");
        }
        boolean separateLog = own.hasMemberData() ? own.hasSeparateLog() : logIsKept;
        if ((logIsKept || logIsConfigured) && !separateLog && chosen.both().size() > 1) {
            warnings.accept(chosen.log() + (logIsKept ? " was added later" : " is not on a volume")
                    + ", so the log stays in " + own.data());
        }
        var used = separateLog ? own : own.withoutLog();
        checkWritable(used);
        return used;
    }

    private void checkWritable(DataFolders folders) throws IOException {
        for (var folder : folders.both()) {
            Path existing = folder.toAbsolutePath();
            while (!Files.exists(existing) && existing.getParent() != null) {
                existing = existing.getParent();
            }
            if (!mounts.isOnVolume(folder) && !Files.isWritable(existing)) {
                throw new UnusableDataDirException(
                        "User " + user() + " cannot write " + folder + ", which is not on a volume: mount one there.");
            }
            for (var path : List.of(existing, folder.resolve("lock"))) {
                // The storage reports other causes, such as a read-only mount.
                if (Files.exists(path) && !Files.isWritable(path) && !uid(path).equals(uid(THIS_PROCESS))) {
                    throw wrongOwner(path, existing, folders);
                }
            }
        }
    }

    private UnusableDataDirException wrongOwner(Path path, Path existing, DataFolders folders) throws IOException {
        var owned = Stream.concat(Stream.of(existing), folders.both().stream().filter(Files::exists))
                .distinct()
                .toList();
        return new UnusableDataDirException(path + " belongs to user " + uid(path) + ", and this member runs as user "
                + uid(THIS_PROCESS) + ". Change the owner:\n  " + mounts.dockerRun(owned) + " busybox chown -R "
                + user() + " " + list(owned, " ") + "\nOn Kubernetes, set securityContext.fsGroup instead.");
    }

    private static String list(List<Path> folders, String separator) {
        return folders.stream().map(Mounts::shellWord).collect(Collectors.joining(separator));
    }

    private static Object uid(Path path) throws IOException {
        return Files.getAttribute(path, "unix:uid");
    }

    /** Returns {@code UID:GID} of this process. */
    static String user() throws IOException {
        return uid(THIS_PROCESS) + ":" + Files.getAttribute(THIS_PROCESS, "unix:gid");
    }
}
