package dev.quorate.ensemble.container;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The volumes of this container, and the options with which another container reaches them. */
public final class Mounts {
    private static final Pattern NAMED_VOLUME = Pattern.compile(".*/volumes/(\\w[\\w.-]*)/_data");
    /** The engine mounts {@code /etc/hosts} and similar files from a directory that is named after the container. */
    private static final Pattern CONTAINER_FILE = Pattern.compile(".*containers/([0-9a-f]{12})[0-9a-f]{52}/.*");

    /** As Docker, Podman and containerd name them. */
    private static final Pattern ANONYMOUS_VOLUME = Pattern.compile(".*/[0-9a-f]{64}/_data|.*/volumes/[0-9a-f]{64}");

    /** @param source the path within the mounted file system */
    private record Mount(String source, Path target) {}

    private final List<Mount> mounts = new ArrayList<>();

    /** @param mountInfo the text of {@code /proc/self/mountinfo} */
    public Mounts(String mountInfo) {
        mountInfo.lines().map(line -> line.split(" ", -1)).forEach(fields -> {
            if (!fields[4].equals("/")) {
                mounts.add(new Mount(fields[3], Path.of(fields[4].replace("\\040", " "))));
            }
        });
    }

    public static Mounts ofThisProcess() throws IOException {
        return new Mounts(new String(Files.readAllBytes(Path.of("/proc/self/mountinfo")), StandardCharsets.UTF_8));
    }

    /** Returns whether the directory, which need not exist, outlives the container. */
    boolean isOnVolume(Path directory) {
        return mountOf(directory).isPresent();
    }

    /** Returns whether the directory is on a volume that the next container gets too, unlike an anonymous one. */
    boolean isDurable(Path directory) {
        return mountOf(realPath(directory))
                .filter(mount -> !ANONYMOUS_VOLUME.matcher(mount.source()).matches())
                .isPresent();
    }

    /** Resolves the symbolic links in the part of the path that exists. */
    static Path realPath(Path path) {
        Path absolute = path.toAbsolutePath().normalize();
        try {
            return absolute.toRealPath();
        } catch (IOException missing) {
            Path parent = absolute.getParent();
            return parent == null ? absolute : realPath(parent).resolve(parent.relativize(absolute));
        }
    }

    List<Path> mountPoints() {
        return mounts.stream().map(Mount::target).toList();
    }

    private Optional<Mount> mountOf(Path directory) {
        return mounts.stream()
                .filter(mount -> directory.toAbsolutePath().startsWith(mount.target()))
                .max(Comparator.comparingInt(mount -> mount.target().getNameCount()));
    }

    /** Returns the start of a command that runs a container with these directories at the same paths. */
    String dockerRun(List<Path> directories) {
        var options = new LinkedHashSet<String>();
        for (var mount :
                directories.stream().flatMap(path -> mountOf(path).stream()).toList()) {
            var volume = NAMED_VOLUME.matcher(mount.source());
            if (!volume.matches()) {
                return "docker run --rm --volumes-from " + containerId(); // the path on the host is not known here
            }
            options.add("-v " + shellWord(volume.group(1) + ":" + mount.target()));
        }
        return "docker run --rm " + String.join(" ", options);
    }

    /** Returns a placeholder if the engine is not Docker or Podman. */
    String containerId() {
        for (var mount : mounts) {
            var file = CONTAINER_FILE.matcher(mount.source());
            if (file.matches()) {
                return file.group(1);
            }
        }
        return "CONTAINER";
    }

    static String shellWord(Object word) {
        var text = word.toString();
        return text.matches("[\\w./:=-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
