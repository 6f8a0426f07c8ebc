package dev.quorate.bench.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.quorate.testkit.Folders;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/** Provides the servers' class paths and the C programs from the build of this checkout. */
public final class Build {
    /** The build directory of this module. */
    public static final Path TARGET = Path.of(System.getProperty("quorate.bench.target", "target"));

    /** The root of this checkout. */
    public static final Path SOURCES =
            TARGET.toAbsolutePath().resolve("../../..").normalize();

    private Build() {}

    /**
     * Returns Quorate's class path. The classes are packed into a jar, because class archives need jars and because a
     * compilation during the run must not change them.
     */
    public static String quorateClassPath() throws IOException {
        var entries = new ArrayList<String>();
        for (String module : List.of("ensemble", "admin-api")) {
            String classes = SOURCES.resolve(module + "/target/classes").toString();
            String jar = temporaryFile(module, ".jar").toString();
            ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
            if (tool.run(System.err, System.err, "-c", "-0", "-f", jar, "-C", classes, ".") != 0) {
                throw new IOException("Cannot pack " + classes + ".");
            }
            entries.add(jar);
        }
        entries.add(Files.readString(TARGET.resolve("quorate.classpath")).strip());
        return String.join(File.pathSeparator, entries);
    }

    /** Returns the argument files that a checkout's {@code bin/quorate-server} chooses on this machine. */
    public static List<Path> compilerOptions(Path checkout) {
        Path folder = checkout.resolve("bin/lib");
        return Stream.of("compiler.options", "quiet.options", "eager-compiler.options")
                .filter(name ->
                        !name.startsWith("eager") || Runtime.getRuntime().availableProcessors() > 1)
                .map(folder::resolve)
                .filter(Files::exists)
                .toList();
    }

    /** Builds the releases unless they are cached, and returns the folder that has a subfolder for each version. */
    public static Path releases() throws IOException, InterruptedException {
        Process script = new ProcessBuilder(
                        SOURCES.resolve(".ci/build-releases").toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String folder = new String(script.getInputStream().readAllBytes(), UTF_8).strip();
        if (script.waitFor() != 0) {
            throw new IOException(".ci/build-releases has failed.");
        }
        return Path.of(folder);
    }

    public static String zooKeeperClassPath() throws IOException {
        return Files.readString(TARGET.resolve("zookeeper.classpath")).strip();
    }

    /** Compiles the resource {@code name.c} with {@code cc}, and returns the executable. */
    public static Path compile(String name) throws IOException, InterruptedException {
        Path executable = temporaryFile(name, "");
        Process cc = new ProcessBuilder("cc", "-O2", "-x", "c", "-", "-o", executable.toString())
                .redirectErrorStream(true)
                .start();
        try (InputStream source = requireNonNull(Build.class.getResourceAsStream("/" + name + ".c"));
                OutputStream input = cc.getOutputStream()) {
            source.transferTo(input);
        }
        String messages = new String(cc.getInputStream().readAllBytes(), UTF_8);
        if (cc.waitFor() != 0) {
            throw new IOException("cc cannot compile " + name + ".c, which needs Linux and its headers:\n" + messages);
        }
        return executable;
    }

    /** Returns a new directory, which is deleted with its contents when this JVM exits. */
    static Path temporaryDirectory(String prefix) throws IOException {
        return temporaryDirectory(TARGET, prefix);
    }

    /** Like {@link #temporaryDirectory(String)}, in this parent. */
    public static Path temporaryDirectory(Path parent, String prefix) throws IOException {
        Path directory = Files.createTempDirectory(Files.createDirectories(parent), prefix + "-");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            try {
                Folders.delete(directory);
            } catch (IOException e) {
                System.err.println("Cannot remove " + directory + ": " + e);
            }
        }));
        return directory.toAbsolutePath();
    }

    /** Returns an unused path. The file is deleted when this JVM exits. */
    static Path temporaryFile(String prefix, String suffix) throws IOException {
        Path file = Files.createTempFile(Files.createDirectories(TARGET), prefix + "-", suffix);
        Files.delete(file);
        file.toFile().deleteOnExit();
        return file.toAbsolutePath();
    }
}
