package dev.quorate.images;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.jspecify.annotations.Nullable;

/**
 * Builds {@code quorate-VERSION-linux-ARCH.tar.gz}: the files of the plain tarball, and a {@link HostRuntime}.
 *
 * @param plain the file {@code quorate-VERSION.tar.gz}
 * @param output the folder for the new tarballs, and for the logs of their builds
 * @param time the timestamp of all files, which the jars of the plain tarball have too
 * @param reproducible whether to do without training runs, whose results differ each time
 */
public record RuntimeTarball(Path plain, Path output, Instant time, boolean reproducible) {
    private static final String SUFFIX = ".tar.gz";

    /** Takes the record's four components, and {@code --other-jmods=} as {@link Main} does. */
    public static void main(String[] args) throws Exception {
        ServerTraining.silenceClients();
        var tarball = new RuntimeTarball(
                Path.of(args[0]),
                Path.of(args[1]).toAbsolutePath(),
                Instant.parse(args[2]),
                Boolean.parseBoolean(args[3]));
        Staged.delete(tarball.output);
        System.out.println(tarball.build(Architecture.ofThisMachine(), null));
        String jmods = args[4].substring("--other-jmods=".length());
        if (!jmods.isEmpty()) {
            System.out.println(tarball.build(Architecture.ofThisMachine().other(), Path.of(jmods)));
        }
    }

    /** @param jmods the JDK's modules for the architecture, or null if it is this machine's */
    Path build(Architecture architecture, @Nullable Path jmods) throws Exception {
        String name = String.valueOf(plain.getFileName()).replace(SUFFIX, "");
        Path work = Files.createDirectories(output.resolve(architecture.ociName()));
        var unpack = new ProcessBuilder("tar", "-xzf", plain.toString(), "-C", work.toString());
        new TrainingProcess(unpack, work.resolve("unpack.log")).awaitSuccess();
        Path root = work.resolve(name);
        var runtime = new HostRuntime(root, work);
        runtime.link(architecture, jmods);
        if (jmods == null && !reproducible) {
            runtime.trainServer();
            runtime.trainTool();
        }
        Files.writeString(root.resolve("licenses/java.txt"), JavaRuntime.notice(HostRuntime.FOLDER));
        Path tarball = output.resolve(name + "-linux-" + architecture.ociName() + SUFFIX);
        pack(work, root, tarball);
        return tarball;
    }

    /** Nothing in the archive depends on the user, the umask or the time of the build. */
    private void pack(Path base, Path root, Path tarball) throws IOException {
        try (var files = Files.walk(root);
                var tar = new TarArchiveOutputStream(
                        new GZIPOutputStream(new BufferedOutputStream(Files.newOutputStream(tarball))))) {
            tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
            for (Path file : files.sorted().toList()) {
                TarArchiveEntry entry = entry(file, base.relativize(file).toString());
                entry.setLastModifiedTime(FileTime.from(time));
                entry.setNames("root", "root");
                tar.putArchiveEntry(entry);
                if (entry.getSize() > 0) {
                    Files.copy(file, tar);
                }
                tar.closeArchiveEntry();
            }
        }
    }

    private static TarArchiveEntry entry(Path file, String name) throws IOException {
        if (Files.isSymbolicLink(file)) {
            var link = new TarArchiveEntry(name, TarConstants.LF_SYMLINK);
            link.setLinkName(Files.readSymbolicLink(file).toString());
            return link;
        } else if (Files.isDirectory(file)) {
            return new TarArchiveEntry(name + "/");
        }
        var entry = new TarArchiveEntry(name);
        entry.setSize(Files.size(file));
        entry.setMode(Files.isExecutable(file) ? 0755 : 0644);
        return entry;
    }
}
