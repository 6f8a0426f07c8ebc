package dev.quorate.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.quorate.testkit.Programs;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A real file system in an image file, which can lose everything that it has not flushed. */
final class LoopVolume implements AutoCloseable {
    /** XFS needs 300 MiB. A small volume gives a member small log segments, which it purges early. */
    private static final long IMAGE_BYTES = 320 << 20;

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");
    private static final boolean USES_SUDO = !IS_ROOT && "true".equals(System.getenv("QUORATE_ALLOW_SUDO"));

    /** Unmounts when its standard input closes, which also happens if this JVM is killed. */
    private static final String UNMOUNTER =
            "trap '' HUP INT TERM; read -r _; ! mountpoint -q \"$0\" || umount --lazy \"$0\"";

    enum FileSystem {
        EXT4("mkfs.ext4"),
        XFS("mkfs.xfs");

        private final String mkfs;

        FileSystem(String mkfs) {
            this.mkfs = mkfs;
        }
    }

    /** What a cut does to the journal's open transaction. Unflushed file content is lost either way. */
    enum Journal {
        LOST("shutdown"),
        /** As if its timer had just fired: a name or a size can then be durable without the content. */
        COMMITTED("shutdown -f");

        private final String xfsIoCommand;

        Journal(String xfsIoCommand) {
            this.xfsIoCommand = xfsIoCommand;
        }
    }

    private final Path mountPoint;
    private final Path image;
    private final Process unmounter;

    private LoopVolume(Path mountPoint) throws IOException {
        this.mountPoint = mountPoint;
        image = mountPoint.resolveSibling(mountPoint.getFileName() + ".img");
        unmounter = asRoot("sh", "-c", UNMOUNTER, mountPoint.toString())
                .redirectErrorStream(true)
                .start();
    }

    /** Skips the calling test where it cannot mount both file systems. In CI, fails it instead. */
    static void assumeAvailable(Path folder) throws InterruptedException {
        try {
            if (!IS_ROOT && !USES_SUDO) {
                throw new IOException("The user is not root, and QUORATE_ALLOW_SUDO is not true");
            }
            Programs.succeed(asRoot("xfs_io", "-V"));
            for (FileSystem type : FileSystem.values()) {
                create(type, folder.resolve(type.name())).close();
            }
        } catch (IOException unavailable) {
            String reason = "Power cuts need root, loop devices, e2fsprogs and xfsprogs. " + unavailable.getMessage();
            if (Boolean.getBoolean("quorate.test.requireTools")) {
                throw new AssertionError(reason, unavailable);
            }
            abort(reason);
        }
    }

    /** Mounts a new file system, which belongs to this user. Its image lies beside the mount point. */
    static LoopVolume create(FileSystem type, Path mountPoint) throws IOException, InterruptedException {
        var volume = new LoopVolume(Files.createDirectories(mountPoint).toRealPath());
        try {
            try (var file = new RandomAccessFile(Files.createFile(volume.image).toFile(), "rw")) {
                file.setLength(IMAGE_BYTES);
            }
            Programs.succeed(asRoot(type.mkfs, "-q", volume.image.toString()));
            volume.mount();
            Programs.succeed(asRoot("chown", "--reference=" + volume.image, volume.mountPoint.toString()));
            return volume;
        } catch (IOException | InterruptedException | RuntimeException failed) {
            volume.close();
            throw failed;
        }
    }

    /** Makes everything durable. */
    void flush() throws IOException, InterruptedException {
        Programs.succeed(new ProcessBuilder("sync", "--file-system", mountPoint.toString()));
    }

    /** Shuts the file system down without a flush, and mounts it again. No process may be using it. */
    void cutPower(Journal journal) throws IOException, InterruptedException {
        // Without the mount, the shutdown would hit the file system that holds the mount point.
        Path device = Path.of(Files.getFileStore(mountPoint).name()).getFileName();
        assertThat(Path.of("/sys/block", device.toString(), "loop/backing_file"))
                .as("the image that is mounted on %s", mountPoint)
                .hasContent(image.toString());
        // Despite its name, xfs_io also shuts down ext4.
        Programs.succeed(asRoot("xfs_io", "-x", "-c", journal.xfsIoCommand, mountPoint.toString()));
        Programs.succeed(asRoot("umount", mountPoint.toString()));
        awaitDetached();
        mount();
    }

    private void mount() throws IOException, InterruptedException {
        Files.createDirectories(mountPoint);
        // The kernel detaches such a loop device with its last mount.
        Programs.succeed(asRoot("mount", "-o", "loop", image.toString(), mountPoint.toString()));
    }

    /** Deleting the mount point also removes the mount from the mount namespaces that were created meanwhile. */
    private void awaitDetached() throws IOException {
        Files.deleteIfExists(mountPoint);
        await().atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(Programs.succeed(asRoot("losetup", "--associated", image.toString())))
                        .isEmpty());
    }

    /** Unmounts the volume. The image stays, so that the data of a failed test can be inspected. */
    @Override
    public void close() throws IOException {
        unmounter.getOutputStream().close();
        if (unmounter.onExit().join().exitValue() != 0) {
            throw new IOException("Could not unmount " + mountPoint + ": "
                    + unmounter.inputReader().readLine());
        }
        awaitDetached();
    }

    private static ProcessBuilder asRoot(String... command) {
        var builder = new ProcessBuilder(command);
        if (USES_SUDO) {
            builder.command().addAll(0, List.of("sudo", "--non-interactive"));
        }
        return builder;
    }
}
