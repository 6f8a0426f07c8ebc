package dev.quorate.ensemble.container;

import dev.quorate.ensemble.container.FolderChoice.Fact;
import dev.quorate.ensemble.container.OwnImage.Trait;
import dev.quorate.ensemble.storage.UnusableDataDirException;
import dev.quorate.ensemble.tree.model.ServerLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Observes a container's folders for the {@link FolderChoice}, and checks that a member may use the chosen ones. It only
 * reads. Each refusal is an {@link UnusableDataDirException} with the remedy.
 */
public final class Volumes {
    private static final Path THIS_PROCESS = Path.of("/proc/self");

    /**
     * @param chosen the folders as the replaced image names them, which may hold ZooKeeper's files
     * @param opened those that the member opens
     */
    public record Choice(DataFolders chosen, DataFolders opened) {}

    private final Mounts mounts;
    private final OwnImage image;
    private final Consumer<String> warnings;

    public Volumes(Mounts mounts, OwnImage image, Consumer<String> warnings) {
        this.mounts = mounts;
        this.image = image;
        this.warnings = warnings;
    }

    /** The parameters are those of {@link FolderChoice#choose}. */
    public Choice choose(List<DataFolders> candidates, @Nullable Path configuredLog) {
        var observed = candidates.stream()
                .flatMap(folders -> Stream.of(folders, folders.withLog(configuredLog)))
                .flatMap(folders -> Stream.concat(folders.both().stream(), folders.imported().both().stream()))
                .distinct()
                .collect(Collectors.toMap(folder -> folder, this::observe));
        return new FolderChoice(observed).choose(image, candidates, configuredLog);
    }

    private Set<Fact> observe(Path folder) {
        var content = new DataFolders(folder, folder);
        return Stream.of(Fact.values())
                .filter(fact -> switch (fact) {
                    case MOUNTED -> mounts.isOnVolume(folder);
                    case KEPT -> isKept(folder);
                    case MEMBER_DATA -> content.hasMemberData();
                    case SEPARATE_LOG -> content.hasSeparateLog();
                    case ZOOKEEPER_DATA -> content.hasZooKeeperData();
                })
                .collect(Collectors.toSet());
    }

    /** Warns of a volume that was meant for the data, if the data goes elsewhere and is not kept. */
    void warnOfUnusedVolumes(DataFolders chosen, List<DataFolders> layouts) {
        if (!isKept(chosen.data())) {
            layouts.stream()
                    .map(DataFolders::data)
                    .filter(this::isKept)
                    .forEach(unused -> warnings.accept("THE VOLUME AT " + unused + " IS NOT USED: the data goes to "
                            + chosen.data() + ". Mount the volume there, or change dataDir"));
        }
    }

    /**
     * ZooKeeper keeps all its data in {@code version-2}, so a volume there is enough for it. A member writes beside that
     * folder. This must precede an import, after which the container has a member's data.
     *
     * @param candidates the folders that a volume would select
     */
    void checkVolumesOnVersion2(DataFolders chosen, List<DataFolders> candidates) {
        if (isKept(chosen.data())) {
            return;
        }
        for (var volume : mounts.mountPoints()) {
            if (!volume.endsWith("version-2") || !isKept(volume)) {
                continue;
            }
            if (!chosen.ofMember().hasMemberData()) {
                var meant = candidates.stream()
                        .filter(folders -> folders.both().contains(volume.getParent()))
                        .findFirst()
                        .orElse(chosen);
                throw new UnusableDataDirException(volume + " is on a volume, but a member keeps no data in version-2,"
                        + " so its data would be lost with this container. Mount a volume on " + meant.data()
                        + ". Keep the mounts on version-2 if they hold ZooKeeper's data.");
            }
            warnings.accept("THE VOLUME AT " + volume + " IS NOT USED: the data goes to " + chosen.data()
                    + ". Stop this container, copy that folder to a volume, and mount the volume there");
        }
    }

    /** Returns whether the user has given the directory a volume. */
    boolean isKept(Path directory) {
        return image.has(Trait.DECLARES_VOLUMES) ? mounts.isDurable(directory) : mounts.isOnVolume(directory);
    }

    /**
     * Returns the directories that the member opens.
     *
     * @param logIsConfigured whether the user has named the log directory
     * @param number the N of this member
     * @param servers the members that are configured
     */
    public DataFolders check(Choice choice, boolean logIsConfigured, int number, List<ServerLine> servers)
            throws IOException {
        var chosen = choice.chosen();
        boolean dataIsKept = isKept(chosen.data());
        boolean logIsKept = isKept(chosen.log());
        if (logIsKept && !dataIsKept && !(image.has(Trait.HAS_TOOL) && chosen.hasZooKeeperData())) {
            throw new UnusableDataDirException(chosen.log() + " is on a volume, but " + chosen.data() + " is not."
                    + " The log is useless without the snapshots: mount a volume there too.");
        }
        if (!dataIsKept) {
            warnings.accept(chosen.data() + " is not on a "
                    + (image.has(Trait.DECLARES_VOLUMES) ? "named volume or a host folder" : "volume")
                    + ", so the data is lost when this container is removed");
        }
        var own = chosen.ofMember();
        if (chosen.needsImport()) {
            var conversion = new ZooKeeperImport(mounts, chosen, number, servers);
            throw new UnusableDataDirException(
                    image.has(Trait.HAS_TOOL) ? conversion.refusal() : conversion.refusalWithoutTool());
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
        var used = choice.opened();
        if ((logIsKept || logIsConfigured) && used.both().size() < chosen.both().size()) {
            warnings.accept(chosen.log() + (logIsKept ? " was added later" : " is not on a volume")
                    + ", so the log stays in " + own.data());
        }
        checkWritable(used);
        return used;
    }

    private void checkWritable(DataFolders folders) throws IOException {
        for (var folder : folders.both()) {
            Path existing = FolderOwner.nearestExisting(folder);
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
