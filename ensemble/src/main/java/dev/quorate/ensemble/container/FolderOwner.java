package dev.quorate.ensemble.container;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Chooses the user of a member whose container starts as root, and hands it the folders that belong to root. Nothing is
 * taken from another user, and ZooKeeper's files keep their owner, so that ZooKeeper's image still starts on them.
 */
public record FolderOwner(int uid, int gid) {
    /** The users of ZooKeeper's images, for which mounted certificates are readable. */
    public static final FolderOwner OFFICIAL = new FolderOwner(1000, 1000);

    public static final FolderOwner BITNAMI = new FolderOwner(1001, 0);

    private static final int ROOT = 0;
    private static final List<String> NOT_OF_MEMBER = List.of("version-2", "myid", "lost+found");
    private static final Pattern SYSTEM_FOLDER = Pattern.compile(
            "(/etc(?!/zoo|/kafka)|/root|/lib\\w*|/usr(/local)?/lib\\w*|/opt/(java|quorate)|.*/(s?bin|scripts))(/.*)?");

    /** Returns the owner of the existing data or of its folder, or {@code usual} if that is root. */
    public static FolderOwner of(DataFolders folders, FolderOwner usual) throws IOException {
        var existing = nearestExisting(folders.data());
        for (var path : List.of(lock(folders), folders.data().resolve("version-2"), existing)) {
            if (Files.exists(path) && uid(path) != ROOT) {
                return uid(path) == usual.uid
                        ? usual
                        : new FolderOwner(uid(path), (Integer) Files.getAttribute(path, "unix:gid"));
            }
        }
        return usual;
    }

    /** Must run as root. */
    public void take(DataFolders folders, Mounts mounts) throws IOException {
        boolean ranAsRoot = Files.isRegularFile(lock(folders), NOFOLLOW_LINKS) && uid(lock(folders)) == ROOT;
        var used = mounts.isOnVolume(folders.log()) ? folders : folders.withoutLog();
        for (var folder : used.both()) {
            if (isOffLimits(folder, mounts)) {
                continue;
            }
            Files.createDirectories(folder);
            takeUnlessOpen(folder, PosixFilePermission.OTHERS_WRITE);
            for (var above = folder.getParent(); above != null && mounts.isOnVolume(above); above = above.getParent()) {
                takeUnlessOpen(above, PosixFilePermission.OTHERS_EXECUTE);
            }
        }
        if (ranAsRoot) {
            for (var folder : used.ofMember().both()) {
                if (!isOffLimits(folder, mounts)) {
                    takeWithContent(folder);
                }
            }
        }
    }

    /** Hands over a volume for log files. Must run as root. */
    public void takeLogFolder(Path folder, Mounts mounts) throws IOException {
        if (Files.isDirectory(folder) && mounts.isOnVolume(folder) && !isOffLimits(folder, mounts)) {
            takeUnlessOpen(folder, PosixFilePermission.OTHERS_WRITE);
        }
    }

    /** The member's user can write the configuration, and must not gain what root runs by naming it there. */
    private static boolean isOffLimits(Path folder, Mounts mounts) throws IOException {
        return isBehindLink(folder)
                || !Files.isWritable(nearestExisting(folder)) // a failure here would make the member run as root
                || (mounts.isOnVolume(folder) ? holdsScriptsButNoData(folder) : mayHoldPrograms(folder));
    }

    private static boolean holdsScriptsButNoData(Path folder) throws IOException {
        if (!Files.isDirectory(folder)
                || Stream.of("version-2", "myid", "lock").anyMatch(name -> Files.exists(folder.resolve(name)))) {
            return false;
        }
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.anyMatch(entry -> entry.toString().endsWith(".sh"));
        }
    }

    static Path nearestExisting(Path folder) {
        var existing = folder.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        return existing;
    }

    private static boolean mayHoldPrograms(Path folder) {
        var path = folder.toAbsolutePath().normalize();
        if (SYSTEM_FOLDER.matcher(path.toString()).matches()) {
            return true;
        }
        return Stream.of("bin", "quorate/bin", "zookeeper/bin").anyMatch(name -> Files.isDirectory(path.resolve(name)));
    }

    /** A link on a volume can lead to any folder of the container, so root does not follow one. */
    private static boolean isBehindLink(Path folder) {
        return !Mounts.realPath(folder).equals(folder.toAbsolutePath().normalize());
    }

    private void takeUnlessOpen(Path folder, PosixFilePermission needed) throws IOException {
        if (uid(folder) == ROOT && !Files.getPosixFilePermissions(folder).contains(needed)) {
            Files.setAttribute(folder, "unix:uid", uid);
        }
    }

    private void takeWithContent(Path path) throws IOException {
        if (Files.isDirectory(path, NOFOLLOW_LINKS)) {
            try (Stream<Path> entries = Files.list(path)) {
                for (var entry : entries.toList()) {
                    if (!NOT_OF_MEMBER.contains(String.valueOf(entry.getFileName()))) {
                        takeWithContent(entry);
                    }
                }
            }
        }
        if (Files.exists(path, NOFOLLOW_LINKS)
                && Files.getAttribute(path, "unix:uid", NOFOLLOW_LINKS).equals(ROOT)) {
            Files.setAttribute(path, "unix:uid", uid, NOFOLLOW_LINKS);
        }
    }

    private static Path lock(DataFolders folders) {
        return folders.ofMember().data().resolve("lock");
    }

    private static int uid(Path path) throws IOException {
        return (Integer) Files.getAttribute(path, "unix:uid");
    }
}
