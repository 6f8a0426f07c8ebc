package dev.quorate.bench.server;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorate.images.ImageFiles;
import dev.quorate.testkit.Programs;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The files of Quorate's server image in a directory. They run as a plain process, with the image's runtime, flags and
 * class archives.
 *
 * @param root the directory that represents {@code /}
 * @param entryPoint the image's command, with the paths of the image
 */
public record Image(Path root, List<String> entryPoint) {
    /** Stages the image of this checkout, with or without its ahead-of-time cache. */
    public static Image build(String classPath, boolean cache) throws IOException {
        Path work = Build.temporaryDirectory("image");
        List<Path> jars =
                Stream.of(classPath.split(File.pathSeparator)).map(Path::of).toList();
        try {
            return new Image(work.resolve("root"), ImageFiles.stageServer(Build.SOURCES, jars, !cache, work));
        } catch (Exception e) {
            throw new IOException("Cannot stage the server's image: " + e.getMessage(), e);
        }
    }

    /** Unpacks the image in a tar file of any release. */
    public static Image unpack(Path tar) throws IOException, InterruptedException {
        Path work = Build.temporaryDirectory("image");
        extract(tar, work);
        var json = new ObjectMapper();
        JsonNode manifest =
                json.readTree(work.resolve("manifest.json").toFile()).path(0);
        Path root = Files.createDirectory(work.resolve("root"));
        JsonNode layers = manifest.path("Layers");
        // The Java runtime is the lowest of Quorate's layers, which share no file. The base is not needed.
        for (int i = layers.size() - 1; i >= 0 && !Files.exists(root.resolve("opt/java/bin/java")); i--) {
            extract(work.resolve(layers.get(i).asText()), root);
        }
        var entryPoint = new ArrayList<String>();
        json.readTree(work.resolve(manifest.path("Config").asText()).toFile())
                .at("/config/Entrypoint")
                .forEach(word -> entryPoint.add(word.asText()));
        if (entryPoint.isEmpty() || !entryPoint.getLast().startsWith("dev.quorate.ensemble.")) {
            throw new IOException("It does not start Quorate's server.");
        }
        return new Image(root, entryPoint);
    }

    private static void extract(Path tar, Path directory) throws IOException, InterruptedException {
        Programs.succeed(new ProcessBuilder("tar", "-xf", tar.toAbsolutePath().toString(), "-C", directory.toString()));
    }

    /** Returns the command without its arguments. The flags go where a Pod has them, in the environment. */
    List<String> command(List<String> jvmFlags) {
        var flags = new ArrayList<>(List.of("-Djava.library.path=" + root.resolve("opt/quorate/native")));
        // Releases 0.1.0 and 0.2.0 name their archive by its absolute path.
        Path archive = root.resolve("opt/quorate/classes.jsa");
        if (Files.exists(archive)) {
            flags.add("-XX:SharedArchiveFile=" + archive);
        }
        flags.addAll(jvmFlags);
        var command = new ArrayList<>(List.of("env", "JAVA_TOOL_OPTIONS='" + String.join("' '", flags) + "'"));
        entryPoint.forEach(word -> command.add(word.replace("/opt/", root + "/opt/")));
        return command;
    }
}
