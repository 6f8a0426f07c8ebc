package dev.quorate.bench.server;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.util.Objects.requireNonNull;

import dev.quorate.images.HostRuntime;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;

/** A side's jars and this checkout's scripts, laid out as in the tarball. Members start through its script. */
public final class Tarball {
    private static final Duration CACHE_LIMIT = Duration.ofSeconds(90);
    private static final Duration POLL = Duration.ofMillis(200);

    private Tarball() {}

    /** Returns the settings for the first start after an installation. ZooKeeper's stay as they are. */
    public static ProcessSettings unpacked(Side side, ProcessSettings settings) throws IOException {
        if (side.product() != Product.QUORATE) {
            return settings;
        }
        Path root = Build.temporaryDirectory("tarball");
        try (var scripts = Files.walk(Build.SOURCES.resolve("bin"))) {
            for (Path script : scripts.toList()) {
                Files.copy(script, root.resolve(Build.SOURCES.relativize(script)), COPY_ATTRIBUTES);
            }
        }
        Path lib = Files.createDirectories(root.resolve("lib/ensemble"));
        for (String entry : requireNonNull(side.code()).split(File.pathSeparator, -1)) {
            Files.copy(Path.of(entry), lib.resolve(Path.of(entry).getFileName()));
        }
        // Replaces a member's command, of which it keeps only the path of the zoo.cfg.
        Path launcher =
                Files.writeString(root.resolve("launch"), """
            #!/usr/bin/env bash
            export XDG_CACHE_HOME=${0%%/*} JAVA_HOME='%s' QUORATE_JVM_FLAGS=-Dquorate.bind=%s
            exec "${0%%/*}/bin/quorate-server" "${@: -1}"
            """.formatted(System.getProperty("java.home"), Members.HOST));
        return settings.withLauncher(
                Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------")));
    }

    /** Returns the settings for the tarball with a runtime. ZooKeeper's stay as they are. */
    public static ProcessSettings withRuntime(Side side, ProcessSettings settings) throws IOException {
        ProcessSettings unpacked = unpacked(side, settings);
        if (side.product() == Product.QUORATE) {
            Path root = requireNonNull(requireNonNull(unpacked.launcher()).getParent());
            try {
                new HostRuntime(root, root.resolve("work")).addForServer();
            } catch (Exception e) {
                throw new IOException("Cannot add the runtime to the tarball: " + e.getMessage(), e);
            }
        }
        return unpacked;
    }

    /** Returns the settings for later starts: a member has run until it wrote its cache. Releases before 0.4.0 write none. */
    public static ProcessSettings used(Side side, ProcessSettings settings) throws IOException, InterruptedException {
        ProcessSettings unpacked = unpacked(side, settings);
        if (side.product() != Product.QUORATE) {
            return unpacked;
        }
        Path caches = requireNonNull(unpacked.launcher()).resolveSibling("quorate");
        try (var unused = Members.start(side, 1, unpacked)) {
            long deadlineNanos = System.nanoTime() + CACHE_LIMIT.toNanos();
            while (!hasCache(caches)) {
                if (System.nanoTime() - deadlineNanos > 0) {
                    System.err.println("  " + side.title() + " has written no cache, and starts without one");
                    break;
                }
                Thread.sleep(POLL);
            }
        }
        return unpacked;
    }

    private static boolean hasCache(Path folder) {
        String[] caches = folder.toFile().list((parent, name) -> name.endsWith(".aot"));
        return caches != null && caches.length > 0;
    }
}
