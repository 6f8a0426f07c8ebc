package dev.quorate.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.cli.Main;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.terminal.Terminal.Device;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A finished run of the command-line tool in this JVM, without input.
 *
 * @param output standard output and standard error
 */
public record CliRun(int exitCode, String output) {
    private static final Terminal.Devices PIPES = new Terminal.Devices(Device.PIPE, Device.PIPE, Device.PIPE);

    /** Runs {@code quorate}. */
    public static CliRun of(Map<String, String> environment, Object... arguments) {
        return run(false, environment, arguments);
    }

    /** Runs {@code kubectl quorate}. */
    public static CliRun ofPlugin(Object... arguments) {
        return run(true, Map.of(), arguments);
    }

    private static CliRun run(boolean plugin, Map<String, String> environment, Object... arguments) {
        var output = new ByteArrayOutputStream();
        var terminal = new Terminal(InputStream.nullInputStream(), output, output, PIPES, environment);
        String[] words = Stream.of(arguments).map(String::valueOf).toArray(String[]::new);
        return new CliRun(Main.run(terminal, plugin, words), output.toString(UTF_8));
    }

    /** Checks the exit code, and returns the output. */
    public String assertExit(ExitCode expected) {
        assertThat(exitCode).as(output).isEqualTo(expected.code());
        return output;
    }
}
