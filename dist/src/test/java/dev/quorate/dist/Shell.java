package dev.quorate.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Runs scripts in a folder, with further variables. {@code CHECKOUT} is the project's root. */
record Shell(Path folder, Map<String, String> variables) {
    /** @param output standard output and standard error */
    record Result(int exitCode, String output) {}

    /** Returns the output, and fails unless every command succeeds. */
    String run(String script) throws IOException, InterruptedException {
        Result result = attempt(script);
        assertThat(result.exitCode()).as("%s%n%s", script, result.output()).isZero();
        return result.output().strip();
    }

    Result attempt(String script) throws IOException, InterruptedException {
        Path file = Files.writeString(folder.resolve("script"), script);
        var builder = new ProcessBuilder("sh", "-e", file.toString())
                .directory(folder.toFile())
                .redirectErrorStream(true);
        builder.environment().put("CHECKOUT", Path.of("..").toRealPath().toString());
        builder.environment().putAll(variables);
        Process process = builder.start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        System.out.println(output);
        return new Result(process.waitFor(), output);
    }
}
