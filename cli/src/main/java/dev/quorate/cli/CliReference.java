package dev.quorate.cli;

import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.InPlugin;
import dev.quorate.cli.connect.DirectTarget;
import dev.quorate.cli.kube.KubeTarget;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Generates the reference of the CLI's commands, options and exit codes from its picocli model: as Markdown for the
 * manual, and as lines of {@code public-surface.txt}.
 */
public final class CliReference {
    private static final String OUTPUT = "--output";
    private static final List<String> COMMON_OPTIONS = List.of(OUTPUT, "--yes", "--result-file", "--key-file");

    private final Terminal terminal = Terminal.system();
    private final CommandLine standalone = CommandTree.build(terminal, false);
    private final CommandLine plugin = CommandTree.build(terminal, true);

    /** Returns the commands, options, environment variables and exit codes. */
    public SortedSet<String> publicNames() {
        var names = new TreeSet<String>();
        for (CommandLine root : List.of(standalone, plugin)) {
            root.getCommandSpec()
                    .options()
                    .forEach(option -> names.add("cli-flag " + root.getCommandName() + " " + flags(option)));
            for (CommandSpec command : commands(root)) {
                names.add("cli-command " + command.qualifiedName());
                for (OptionSpec option : own(command)) {
                    names.add("cli-flag " + command.qualifiedName() + " " + flags(option));
                }
            }
        }
        for (OptionSpec option : connectionOptions()) {
            names.add("cli-connection-flag " + flags(option));
            names.add("cli-environment " + CommandTree.variable(option));
        }
        clusterOptions().forEach(option -> names.add("cli-connection-flag " + flags(option)));
        for (ExitCode code : ExitCode.values()) {
            names.add("cli-exit-code " + code + "(" + code.code() + ")");
        }
        return names;
    }

    /** Returns the generated part of docs/reference/cli.md. */
    String markdown() {
        var text = new StringBuilder("## Exit codes\n\n| Code | Meaning |\n|---|---|\n");
        for (ExitCode code : ExitCode.values()) {
            text.append("| " + code.code() + " | " + code.meaning() + " |\n");
        }
        text.append("\n## Connection options\n\n| Option | Variable | Meaning |\n|---|---|---|\n");
        for (OptionSpec option : connectionOptions()) {
            text.append(
                    "| " + label(option) + " | `" + CommandTree.variable(option) + "` | " + meaning(option) + " |\n");
        }
        text.append("\nThe plugin has these instead of `--server`, `--endpoints` and `--token-file`:\n");
        // The heading above each row so far. Later commands link there instead of repeating the row.
        var shown = new HashMap<String, String>();
        text.append(arguments("Connection options", clusterOptions(), shown));
        List<OptionSpec> ofRestore =
                own(Objects.requireNonNull(standalone.getSubcommands().get("restore"))
                        .getCommandSpec());
        var common = ofRestore.stream().filter(option -> COMMON_OPTIONS.contains(option.longestName()));
        text.append("\n## Common options\n").append(arguments("Common options", common.toList(), shown));
        text.append(Stream.of(standalone, plugin)
                .flatMap(root -> commands(root).stream())
                .filter(command -> command.findOption(OUTPUT) == null)
                .map(command -> "`" + command.name() + "`")
                .distinct()
                .collect(Collectors.joining(", ", "\nAll commands take `" + OUTPUT + "`, except ", ".\n")));
        var forS3 = ofRestore.stream().filter(option -> option.longestName().startsWith("--s3-"));
        text.append("\n## S3 options\n").append(arguments("S3 options", forS3.toList(), shown));
        text.append("\n## Commands\n\nEach command's `--help` has more examples.\n");
        commands(standalone).forEach(command -> text.append(section(command, shown)));
        text.append("\n## Commands of the plugin\n\nA command for one Ensemble takes its name first.");
        text.append(" These are otherwise as above:");
        var same = commands(plugin).stream().collect(Collectors.partitioningBy(this::isAlsoStandalone));
        text.append(Objects.requireNonNull(same.get(true)).stream()
                .map(command -> "`" + command.name() + "`")
                .collect(Collectors.joining(", ", "\n", ".\n")));
        Objects.requireNonNull(same.get(false)).forEach(command -> text.append(section(command, shown)));
        return text.toString();
    }

    private boolean isAlsoStandalone(CommandSpec command) {
        CommandLine other = standalone.getSubcommands().get(command.name());
        Class<?> type = command.userObject().getClass();
        return other != null && other.getCommand().getClass() == type && !type.isAnnotationPresent(InPlugin.class);
    }

    private String section(CommandSpec command, Map<String, String> shown) {
        var arguments = new ArrayList<ArgSpec>(command.positionalParameters());
        arguments.addAll(own(command));
        arguments.remove(command.findOption(OUTPUT));
        if (plugin.getCommandSpec().equals(command.parent())) {
            arguments.removeIf(argument -> argument.paramLabel().equals("ENSEMBLE"));
        }
        String example = Arrays.stream(command.usageMessage().footer())
                .limit(1)
                .map(line -> line.strip().replace("%%", "%") + "\n")
                .collect(Collectors.joining());
        String text = Stream.of(
                        command.usageMessage().header(), command.usageMessage().description())
                .flatMap(Arrays::stream)
                .collect(Collectors.joining("\n"));
        return "\n### " + command.qualifiedName() + "\n\n"
                + text.replace("%n", "\n") + "\n"
                + (example.isEmpty() ? "" : "\n```sh\n" + example + "```\n")
                + arguments(command.qualifiedName(), arguments, shown);
    }

    /** Returns a table of the arguments, and links for those options that an earlier section describes. */
    private static String arguments(String heading, List<? extends ArgSpec> arguments, Map<String, String> shown) {
        var rows = new StringBuilder();
        var links = new LinkedHashSet<String>();
        for (ArgSpec argument : arguments) {
            String row = "| " + label(argument) + " | " + meaning(argument) + " |\n";
            String earlier = shown.putIfAbsent(row, heading);
            if (earlier != null && argument instanceof OptionSpec option) {
                String anchor = earlier.toLowerCase(Locale.ROOT).replace(' ', '-');
                String name = option.longestName().replaceFirst("^--s3-.*", "--s3-*");
                links.add("[`" + name + "`](#" + anchor + ")");
            } else {
                rows.append(row);
            }
        }
        String table = rows.isEmpty() ? "" : "\n| Argument | Meaning |\n|---|---|\n" + rows;
        return links.isEmpty() ? table : table + "\nShared options: " + String.join(", ", links) + ".\n";
    }

    private static String label(ArgSpec argument) {
        String label = argument instanceof OptionSpec option
                ? String.join(", ", option.names()) + (option.arity().max() == 0 ? "" : " " + option.paramLabel())
                : argument.required() ? argument.paramLabel() : "[" + argument.paramLabel() + "]";
        return "`" + label.replace("|", "\\|") + "`";
    }

    private static String meaning(ArgSpec argument) {
        return String.join(" ", argument.description()).replace("|", "\\|");
    }

    private static String flags(OptionSpec option) {
        return String.join(" ", option.names());
    }

    private static List<CommandSpec> commands(CommandLine root) {
        return root.getSubcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .toList();
    }

    /** Returns the options that are not shared by all commands or by all connections. */
    private List<OptionSpec> own(CommandSpec command) {
        var shared = Stream.concat(connectionOptions().stream(), clusterOptions().stream())
                .map(OptionSpec::longestName)
                .toList();
        boolean connects = command.userObject().getClass().isAnnotationPresent(Connects.class);
        return command.options().stream()
                .filter(option -> !option.inherited() && !option.usageHelp() && !option.versionHelp())
                .filter(option -> !connects || !shared.contains(option.longestName()))
                .toList();
    }

    private List<OptionSpec> connectionOptions() {
        return options(new DirectTarget(terminal).options(true, true));
    }

    private List<OptionSpec> clusterOptions() {
        return options(new KubeTarget(terminal).ensembleOptions());
    }

    private static List<OptionSpec> options(List<Object> mixins) {
        return mixins.stream()
                .flatMap(mixin -> CommandSpec.forAnnotatedObject(mixin).options().stream())
                .toList();
    }
}
