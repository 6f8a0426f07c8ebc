package dev.quorate.e2e.release.behavior;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorate.testkit.Jvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** A build's command-line tool: a {@link CliDriver} in a child JVM that has only the given environment. */
final class Cli implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern WORD = Pattern.compile("'([^']*)'|\\S+");

    private final Process process;
    private final Path log;

    Cli(Build build, Path folder, Map<String, String> environment) throws IOException {
        log = folder.resolve("cli.log");
        var builder = new ProcessBuilder(Jvm.command(
                        "-Duser.home=" + folder,
                        "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
                        "-cp",
                        build.cli(),
                        CliDriver.class.getName()))
                .directory(folder.toFile())
                .redirectError(log.toFile());
        builder.environment().clear();
        builder.environment().put("QUORATE_TIMEOUT", "60s");
        builder.environment().putAll(environment);
        process = builder.start();
    }

    /** Runs a command line, in which single quotes group words. Standard error is for people, so it is only a remark. */
    Outcome run(String line) throws IOException {
        List<String> words = WORD.matcher(line)
                .results()
                .map(word -> word.group(1) == null ? word.group() : word.group(1))
                .toList();
        process.outputWriter(UTF_8)
                .append(JSON.writeValueAsString(words))
                .append('\n')
                .flush();
        String answer = process.inputReader(UTF_8).readLine();
        if (answer == null) {
            throw new IOException("The tool exited during '" + line + "':\n" + Files.readString(log));
        }
        var result = JSON.readValue(answer, CliDriver.Result.class);
        var outcome = new Outcome().field("exit", result.exitCode()).remark(result.err());
        return line.contains("--help") || line.contains("generate-completion")
                ? outcome.field("prints", !result.out().isEmpty())
                : outcome.output(result.out());
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
