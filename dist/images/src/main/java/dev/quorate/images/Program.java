package dev.quorate.images;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A Java program that the build runs.
 *
 * @param directory the working directory. The class path is relative to it, which keeps it out of archives and caches.
 * @param flags JVM flags
 */
record Program(Path java, Path directory, List<String> flags, String classPath, String mainClass) {
    /** Returns a copy with more flags, which override the others. */
    Program with(String... more) {
        var all = Stream.concat(flags.stream(), Stream.of(more)).toList();
        return new Program(java, directory, all, classPath, mainClass);
    }

    /** Returns the command. It inherits no variable, so that it cannot reach the user's servers or clusters. */
    ProcessBuilder command(String... arguments) {
        var command = new ArrayList<>(List.of(java.toString()));
        command.addAll(flags);
        command.addAll(List.of("-cp", classPath, mainClass));
        command.addAll(List.of(arguments));
        var builder = new ProcessBuilder(command).directory(directory.toFile());
        builder.environment().clear();
        builder.environment().put("LANG", "C.UTF-8");
        return builder;
    }
}
