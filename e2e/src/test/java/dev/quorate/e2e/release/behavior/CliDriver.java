package dev.quorate.e2e.release.behavior;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.cli.CommandTree;
import dev.quorate.cli.Main;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.ensemble.settings.MemoryBudget;
import dev.quorate.ensemble.settings.Setting;
import dev.quorate.ensemble.settings.Settings;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Runs many command lines in one JVM, with pipes as their streams. It reads one JSON array of words a line, and answers
 * each with a {@link Result}. It also runs beside the last release's jars, so it may use only what both builds have.
 */
public final class CliDriver {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** What a command left behind. */
    public record Result(int exitCode, String out, String err) {}

    private CliDriver() {}

    public static void main(String[] args) throws IOException {
        var results = new PrintStream(System.out, true, UTF_8);
        System.setOut(System.err);
        var requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = requests.readLine(); line != null; line = requests.readLine()) {
            results.println(JSON.writeValueAsString(run(JSON.readValue(line, String[].class))));
        }
        System.exit(0);
    }

    private static Result run(String[] words) {
        if (words[0].equals("defaults")) {
            ObjectNode defaults = switch (words[1]) {
                case "settings" -> settings();
                case "memory" -> memory();
                case "flags" -> flags();
                default -> throw new IllegalArgumentException("No defaults of " + words[1]);
            };
            return new Result(0, defaults.toString(), "");
        }
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        boolean plugin = words[0].equals("kubectl");
        String[] arguments = Arrays.copyOfRange(words, plugin ? 2 : 1, words.length);
        int exitCode = Main.run(terminal(out, err, System.getenv()), plugin, arguments);
        return new Result(exitCode, out.toString(UTF_8), err.toString(UTF_8));
    }

    private static Terminal terminal(OutputStream out, OutputStream err, Map<String, String> environment) {
        var pipes = new Terminal.Devices(Terminal.Device.PIPE, Terminal.Device.PIPE, Terminal.Device.PIPE);
        return new Terminal(InputStream.nullInputStream(), out, err, pipes, environment);
    }

    private static ObjectNode settings() {
        ObjectNode all = JSON.createObjectNode();
        for (Setting<?> setting : Settings.all()) {
            ObjectNode node = all.putObject(setting.key())
                    .put("default", setting.defaultText())
                    .put("live", setting.is(Setting.Trait.LIVE))
                    .put("ignored", setting.is(Setting.Trait.IGNORED));
            Setting.Range range = setting.range();
            if (range != null) {
                node.put("min", range.min()).put("max", range.max());
            }
        }
        return all;
    }

    private static ObjectNode memory() {
        ObjectNode all = JSON.createObjectNode();
        for (long mebibytes : List.of(256L, 512L, 1024L, 4096L)) {
            var budget = MemoryBudget.ofContainer(mebibytes << 20);
            all.putObject(mebibytes + "Mi")
                    .put("heapBytes", budget.heapBytes())
                    .put("treeBytes", budget.treeBytes(3))
                    .put("watchBytes", budget.watchBytes())
                    .put("queueBytes", budget.queueBytes())
                    .put("bufferBytes", budget.bufferBytes());
        }
        return all;
    }

    private static ObjectNode flags() {
        ObjectNode all = JSON.createObjectNode();
        Terminal unused = terminal(OutputStream.nullOutputStream(), OutputStream.nullOutputStream(), Map.of());
        for (boolean plugin : List.of(false, true)) {
            for (CommandLine command :
                    CommandTree.build(unused, plugin).getSubcommands().values()) {
                ObjectNode node = all.putObject(command.getCommandSpec().qualifiedName());
                for (ArgSpec argument : command.getCommandSpec().args()) {
                    String name = argument instanceof OptionSpec option
                            ? option.longestName()
                            : "parameter " + ((PositionalParamSpec) argument).index();
                    Object value = argument.defaultValue() != null ? argument.defaultValue() : argument.initialValue();
                    node.put(
                            name,
                            "default " + value + ", arity " + argument.arity()
                                    + (argument.required() ? ", required" : ""));
                }
            }
        }
        return all;
    }
}
