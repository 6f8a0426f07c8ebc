package dev.quorate.e2e.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.testkit.ChildProcess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;

/** Prepares the class path of a JVM that runs another project's jars, which are no dependencies of this build. */
public final class ForeignJars {
    private static final String LIST_JARS = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath";

    private ForeignJars() {}

    /**
     * Returns the class path of a pom's dependencies. Maven runs only if the pom has changed.
     *
     * @param root the checkout
     * @param folder keeps the class path and Maven's log
     */
    public static String fetch(Path root, Path pom, Path folder, Duration limit) throws IOException {
        var jars = folder.resolve("jars");
        if (jars.toFile().lastModified() <= pom.toFile().lastModified()) {
            var maven = root.resolve("bin/maven").toString();
            var command =
                    new ProcessBuilder(maven, "-B", "-q", "-f", pom.toString(), LIST_JARS, "-Dmdep.outputFile=" + jars);
            Files.deleteIfExists(jars);
            new ChildProcess(command, folder.resolve("maven.log")).awaitSuccess("Maven", limit);
        }
        return Files.readString(jars).strip();
    }

    /** Compiles the Java files in and below a folder, which may have none. */
    public static void compile(Path sources, String classPath, Path classes) throws IOException {
        List<String> files;
        try (var all = Files.walk(sources)) {
            files = all.map(Path::toString)
                    .filter(file -> file.endsWith(".java"))
                    .toList();
        }
        Files.createDirectories(classes);
        if (files.isEmpty()) {
            return;
        }
        var arguments = new ArrayList<>(List.of("-proc:none", "-cp", classPath, "-d", classes.toString()));
        arguments.addAll(files);
        var errors = new ByteArrayOutputStream();
        if (ToolProvider.getSystemJavaCompiler().run(null, null, errors, arguments.toArray(String[]::new)) != 0) {
            throw new IOException("Cannot compile " + sources + ":\n" + errors.toString(UTF_8));
        }
    }

    /** Returns the jar or the folder from which this JVM has loaded a class. */
    public static Path locationOf(Class<?> type) {
        try {
            return Path.of(
                    type.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
