package dev.quorate.e2e.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;

/** Compiles one changed source file of the server, so that member processes can run with a bug. */
public final class PlantedBug {
    private static final Path SOURCES = Path.of("../ensemble/src/main/java/dev/quorate/ensemble");

    private PlantedBug() {}

    /**
     * Returns the class path of the server with the bug.
     *
     * @param file relative to the server's root package
     * @param correct text that occurs once in that file
     */
    public static String classPath(Path folder, String file, String correct, String wrong) throws IOException {
        Path original = SOURCES.resolve(file);
        String source = Files.readString(original);
        assertThat(source).as("The planted bug no longer applies to " + file).containsOnlyOnce(correct);
        Path changed = Files.writeString(
                Files.createDirectories(folder).resolve(original.getFileName()), source.replace(correct, wrong));
        var messages = new ByteArrayOutputStream();
        int exitCode = ToolProvider.getSystemJavaCompiler()
                .run(null, messages, messages, "-proc:none", "-implicit:none", changed.toString(), "-d", "" + folder);
        assertThat(exitCode).as(messages.toString(StandardCharsets.UTF_8)).isZero();
        return folder + File.pathSeparator + EnsembleProcesses.ownClassPath();
    }
}
