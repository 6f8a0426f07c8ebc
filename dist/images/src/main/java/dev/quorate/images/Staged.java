package dev.quorate.images;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files of an image, laid out in a staging directory as they will be under {@code /}. The class archive identifies
 * jars by path, size and modification time, so these must be the same as in the image.
 *
 * @param root the directory that represents {@code /}
 * @param jars the class path in order, all in {@code /opt/quorate/lib}
 */
record Staged(Path root, List<Path> jars) {
    static final String JAVA = "opt/java";
    static final String QUORATE = "opt/quorate";
    static final String NATIVE_JAR = ".*-(linux|osx|windows)-(x86_64|aarch_64)\\.jar";

    /**
     * Copies the jars, and unpacks the native libraries for the architecture. Netty could not unpack them at run time
     * on a read-only file system.
     */
    static Staged of(Path root, List<Path> classPath, Architecture architecture, Instant time) throws IOException {
        var lib = Files.createDirectories(root.resolve(QUORATE).resolve("lib"));
        var natives = Files.createDirectories(root.resolve(QUORATE).resolve("native"));
        var jars = new ArrayList<Path>();
        for (var jar : classPath) {
            if (jar.toString().matches(NATIVE_JAR)) {
                unpackNatives(jar, natives, architecture);
            } else {
                jars.add(copy(jar, lib, time));
            }
        }
        Files.createDirectories(root.resolve("data"));
        return new Staged(root, List.copyOf(jars));
    }

    private static Path copy(Path jar, Path folder, Instant time) throws IOException {
        var copy = Files.copy(jar, folder.resolve(name(jar)));
        Files.setLastModifiedTime(copy, FileTime.from(time));
        return copy;
    }

    private static void unpackNatives(Path jar, Path folder, Architecture architecture) throws IOException {
        try (var contents = new JarFile(jar.toFile())) {
            for (var entry : contents.stream()
                    .filter(candidate -> candidate.getName().endsWith(architecture.nettyName() + ".so"))
                    .toList()) {
                try (var bytes = contents.getInputStream(entry)) {
                    Files.copy(
                            bytes,
                            folder.resolve(
                                    entry.getName().substring(entry.getName().lastIndexOf('/') + 1)));
                }
            }
        }
    }

    Path javaHome() {
        return root.resolve(JAVA);
    }

    Path archive() {
        return JavaRuntime.defaultArchive(javaHome());
    }

    /** The cache that the server's launcher passes to the member's JVM. */
    Path memberCache() {
        return root.resolve(QUORATE).resolve("member.aot");
    }

    /** Returns a main class of the image as a program that runs in the staging directory. */
    Program program(String mainClass) {
        var flags = List.of("-Djava.library.path=" + QUORATE + "/native");
        return new Program(javaHome().resolve("bin/java"), root, flags, classPathHere(), mainClass);
    }

    /** Returns the class path relative to {@link #root}, which keeps the staging location out of the archive. */
    String classPathHere() {
        return jars.stream().map(jar -> root.relativize(jar).toString()).collect(Collectors.joining(":"));
    }

    /** Returns the class path with the absolute paths in the image. */
    String classPathThere() {
        return jars.stream().map(jar -> "/" + root.relativize(jar)).collect(Collectors.joining(":"));
    }

    List<String> entryPoint(Product product) {
        return List.of("/" + JAVA + "/bin/java", "-cp", classPathThere(), product.mainClass());
    }

    static List<Path> sorted(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList();
        }
    }

    static void delete(Path folder) throws IOException {
        if (Files.exists(folder)) {
            try (Stream<Path> files = Files.walk(folder)) {
                files.sorted(Comparator.reverseOrder()).forEach(Staged::deleteOne);
            }
        }
    }

    private static void deleteOne(Path file) {
        try {
            Files.delete(file);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static String name(Path file) {
        return Objects.requireNonNull(file.getFileName()).toString();
    }
}
