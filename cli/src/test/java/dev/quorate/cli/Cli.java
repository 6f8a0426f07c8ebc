package dev.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.security.auth.login.Configuration;

/** Runs the tool in this process. Each method that configures it returns a new instance. */
public final class Cli {
    private static final Terminal.Devices PIPES =
            new Terminal.Devices(Terminal.Device.PIPE, Terminal.Device.PIPE, Terminal.Device.PIPE);

    private final Map<String, String> environment;
    private final Terminal.Devices devices;
    private final byte[] input;
    private final boolean plugin;

    /** A command that is running or has finished. */
    public static final class Run {
        private final ByteArrayOutputStream out = new ByteArrayOutputStream();
        private final ByteArrayOutputStream err = new ByteArrayOutputStream();
        private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();

        private final CompletableFuture<Thread> thread = new CompletableFuture<>();

        /** Stops a command that runs until it is interrupted, and waits for it. */
        public void interrupt() {
            thread.join().interrupt();
            exitCode();
        }

        public byte[] bytes() {
            return out.toByteArray();
        }

        public String out() {
            return out.toString(StandardCharsets.UTF_8);
        }

        public String err() {
            return err.toString(StandardCharsets.UTF_8);
        }

        public JsonNode json() {
            try {
                return new ObjectMapper().readTree(bytes());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Waits for the command to finish. */
        public int exitCode() {
            try {
                return exitCode.orTimeout(5, TimeUnit.MINUTES).join();
            } finally {
                // A SASL login sets this for the whole JVM, and would make the clients of later tests log in too.
                Configuration.setConfiguration(null);
            }
        }

        /** Waits for the command to finish, and checks its exit code. */
        public Run exits(ExitCode expected) {
            int actual = exitCode();
            assertThat(actual).as("exit code after%n%s%s", out(), err()).isEqualTo(expected.code());
            return this;
        }
    }

    public Cli() {
        this(Map.of(), PIPES, new byte[0], false);
    }

    private Cli(Map<String, String> environment, Terminal.Devices devices, byte[] input, boolean plugin) {
        this.environment = environment;
        this.devices = devices;
        this.input = input;
        this.plugin = plugin;
    }

    public Cli env(String name, String value) {
        var changed = new HashMap<>(environment);
        changed.put(name, value);
        return new Cli(changed, devices, input, plugin);
    }

    public Cli input(byte[] bytes) {
        return new Cli(environment, devices, bytes, plugin);
    }

    /** Connects all streams to a terminal on which the user types this text. */
    public Cli onTerminal(String typed) {
        var terminal = Terminal.Device.TERMINAL;
        return new Cli(
                environment,
                new Terminal.Devices(terminal, terminal, terminal),
                typed.getBytes(StandardCharsets.UTF_8),
                plugin);
    }

    public Cli redirectedToFile() {
        return new Cli(
                environment, new Terminal.Devices(devices.in(), Terminal.Device.FILE, devices.err()), input, plugin);
    }

    public Cli asPlugin() {
        return new Cli(environment, devices, input, true);
    }

    /** Returns a terminal without input, for tests of single classes. Both its output streams go to this one. */
    public static Terminal pipedTo(OutputStream output) {
        return new Terminal(InputStream.nullInputStream(), output, output, PIPES, Map.of());
    }

    /** Starts a command in the background. */
    public Run start(String... args) {
        var run = new Run();
        var terminal = new Terminal(new ByteArrayInputStream(input), run.out, run.err, devices, environment);
        run.thread.complete(Thread.ofPlatform()
                .daemon()
                .uncaughtExceptionHandler((thread, failure) -> run.exitCode.completeExceptionally(failure))
                .start(() -> run.exitCode.complete(Main.run(terminal, plugin, args))));
        return run;
    }

    /** Runs a command that must succeed. */
    public Run ok(String... args) {
        return start(args).exits(ExitCode.OK);
    }

    /** Runs a command that must fail with this code, and returns its standard error. */
    public String fails(ExitCode expected, String... args) {
        return start(args).exits(expected).err();
    }
}
