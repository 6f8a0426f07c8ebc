package dev.quorate.cli;

import dev.quorate.admin.BuildInfo;
import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.DurationConverter;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.FileArgument;
import dev.quorate.cli.command.InPlugin;
import dev.quorate.cli.connect.DirectTarget;
import dev.quorate.cli.connect.Target;
import dev.quorate.cli.kube.EnsembleStatusCommand;
import dev.quorate.cli.kube.KubeTarget;
import dev.quorate.cli.terminal.Terminal;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.TypeConversionException;

/** Builds picocli's model of {@code quorate} or {@code kubectl quorate}: commands, connection options and help. */
public final class CommandTree {
    private static final int HELP_WIDTH = 100;
    private static final ITypeConverter<Long> LONGS = wholeNumbers(Long::valueOf);
    private static final ITypeConverter<Integer> INTEGERS = wholeNumbers(Integer::valueOf);

    private CommandTree() {}

    /** Returns a parser for one run, with the options of all commands. */
    public static CommandLine build(Terminal terminal, boolean plugin) {
        return build(terminal, plugin, name -> true);
    }

    /** Returns a parser for these arguments only. Reading the options of all commands would delay every start. */
    static CommandLine forArguments(Terminal terminal, boolean plugin, List<String> args) {
        return args.contains("generate-completion") ? build(terminal, plugin) : build(terminal, plugin, args::contains);
    }

    private static CommandLine build(Terminal terminal, boolean plugin, Predicate<String> needsOptions) {
        var root = new CommandLine(new RootCommand()).setCommandName(plugin ? "kubectl quorate" : "quorate");
        root.getCommandSpec().versionProvider(() ->
                new String[] {"quorate " + BuildInfo.load().text()});
        var groupByCommand = new HashMap<String, String>();
        for (Commands.Group group : plugin ? Commands.plugin() : Commands.standalone()) {
            for (CliCommand command : group.commands()) {
                CommandSpec spec = summary(command, plugin);
                if (needsOptions.test(spec.name())) {
                    spec = plugin ? forPlugin(command, terminal) : standalone(command, terminal);
                }
                root.addSubcommand(spec);
                groupByCommand.put(spec.name(), group.title());
            }
        }
        root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING, help -> "");
        root.getHelpSectionMap()
                .put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, help -> commandList(help, groupByCommand));
        if (!plugin) {
            root.addSubcommand(new AutoComplete.GenerateCompletion());
        }
        return root.registerConverter(Duration.class, new DurationConverter())
                .registerConverter(Path.class, new FileArgument())
                .registerConverter(URI.class, CommandTree::url)
                .registerConverter(Long.class, LONGS)
                .registerConverter(Long.TYPE, LONGS)
                .registerConverter(Integer.class, INTEGERS)
                .registerConverter(Integer.TYPE, INTEGERS)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExpandAtFiles(false) // znode data may start with @
                .setUsageHelpWidth(HELP_WIDTH)
                .setUsageHelpLongOptionsMaxWidth(30);
    }

    /** picocli's own messages name Java's types. */
    private static <T> ITypeConverter<T> wholeNumbers(Function<String, T> parser) {
        return text -> {
            try {
                return parser.apply(text);
            } catch (NumberFormatException e) {
                throw new TypeConversionException(
                        "'" + text + (text.matches("[-+]?[0-9]+") ? "' is out of range" : "' is not a whole number"));
            }
        };
    }

    /** The message does not quote the text, which may hold a password. */
    private static URI url(String text) {
        try {
            return new URI(text);
        } catch (URISyntaxException e) {
            throw new TypeConversionException("expected a URL such as https://HOST:PORT");
        }
    }

    private static String commandList(CommandLine.Help help, Map<String, String> groupByCommand) {
        var groups = new LinkedHashMap<String, Map<String, CommandLine.Help>>();
        help.subcommands()
                .forEach((name, command) -> groups.computeIfAbsent(
                                groupByCommand.getOrDefault(name, "Shell"), title -> new LinkedHashMap<>())
                        .put(name, command));
        var text = new StringBuilder();
        groups.forEach((title, commands) ->
                text.append(help.createHeading("%n" + title + ":%n")).append(help.commandList(commands)));
        return text.toString();
    }

    /** Returns what the list of commands shows. */
    private static CommandSpec summary(CliCommand command, boolean plugin) {
        Command declared = command.getClass().getAnnotation(Command.class);
        InPlugin form = plugin ? command.getClass().getAnnotation(InPlugin.class) : null;
        CommandSpec spec = CommandSpec.create().name(declared.name());
        if (form == null) {
            spec.usageMessage().header(declared.header()).description(declared.description());
        } else {
            spec.usageMessage().description(form.description());
        }
        return spec;
    }

    private static CommandSpec standalone(CliCommand command, Terminal terminal) {
        var target = new DirectTarget(terminal);
        command.bind(terminal, target);
        CommandSpec spec = CommandSpec.forAnnotatedObject(command);
        addConnectionOptions(spec, command, target, terminal);
        return withHelp(spec, examples(command));
    }

    private static CommandSpec forPlugin(CliCommand command, Terminal terminal) {
        var target = new KubeTarget(terminal);
        command.bind(terminal, target);
        CommandSpec spec = CommandSpec.forAnnotatedObject(command);
        if (!command.getClass().isAnnotationPresent(Connects.class)) {
            return withHelp(spec, pluginExamples(command, spec, ""));
        }
        InPlugin form = command.getClass().getAnnotation(InPlugin.class);
        if (form != null) {
            narrow(spec, form);
        }
        // The Ensemble's name comes first, so the command's own parameters move one place to the right.
        List<PositionalParamSpec> own = List.copyOf(spec.positionalParameters());
        own.forEach(spec::remove);
        for (Object mixin : target.ensembleOptions()) {
            spec.addMixin(mixin.getClass().getSimpleName(), CommandSpec.forAnnotatedObject(mixin));
        }
        if (command instanceof EnsembleStatusCommand) {
            PositionalParamSpec name = spec.positionalParameters().getFirst();
            makeOptional(spec, name);
        }
        for (PositionalParamSpec parameter : own) {
            spec.addPositional(parameter.toBuilder()
                    .index(Integer.toString(parameter.index().min() + 1))
                    .build());
        }
        addConnectionOptions(spec, command, target, terminal);
        return withHelp(spec, form == null ? pluginExamples(command, spec, " zk") : List.of(form.examples()));
    }

    private static void narrow(CommandSpec spec, InPlugin form) {
        spec.usageMessage().header(new String[0]).description(form.description());
        for (ArgSpec argument : List.copyOf(spec.args())) {
            String name = argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
            if (List.of(form.without()).contains(name)) {
                spec.remove(argument);
            }
        }
        for (PositionalParamSpec parameter : List.copyOf(spec.positionalParameters())) {
            if (List.of(form.optional()).contains(parameter.paramLabel())) {
                makeOptional(spec, parameter);
            }
        }
    }

    /** With {@code toBuilder()}, picocli would keep the old arity for the help. */
    private static void makeOptional(CommandSpec spec, PositionalParamSpec parameter) {
        spec.remove(parameter)
                .addPositional(PositionalParamSpec.builder()
                        .paramLabel(parameter.paramLabel())
                        .description(parameter.description())
                        .type(parameter.type())
                        .converters(parameter.converters())
                        .getter(parameter.getter())
                        .setter(parameter.setter())
                        .initialValue(parameter.initialValue())
                        .index(parameter.index())
                        .arity("0..1")
                        .build());
    }

    private static List<String> pluginExamples(CliCommand command, CommandSpec spec, String ensemble) {
        String start = "quorate " + spec.name();
        return examples(command).stream()
                .filter(example -> Arrays.stream(example.split(" "))
                        .allMatch(word -> !word.matches("--?[a-z].*") || spec.findOption(word) != null))
                .map(example -> example.startsWith(start)
                        ? "kubectl " + start + ensemble + example.substring(start.length())
                        : example)
                .toList();
    }

    /** A connection option that is not given takes its value from the environment, as QUORATE_SERVER for --server. */
    private static void addConnectionOptions(CommandSpec spec, CliCommand command, Target target, Terminal terminal) {
        Connects connects = command.getClass().getAnnotation(Connects.class);
        if (connects == null) {
            return;
        }
        var ports = List.of(connects.value());
        var variables = new HashMap<String, String>();
        for (Object mixin : target.options(ports.contains(Connects.Port.CLIENT), ports.contains(Connects.Port.ADMIN))) {
            CommandSpec options = CommandSpec.forAnnotatedObject(mixin);
            spec.addMixin(mixin.getClass().getSimpleName(), options);
            options.options().forEach(option -> variables.put(option.longestName(), variable(option)));
        }
        spec.defaultValueProvider(argument -> {
            String variable = argument instanceof OptionSpec option ? variables.get(option.longestName()) : null;
            String value = variable == null ? null : terminal.environment().get(variable);
            return value == null || value.isEmpty() ? null : value;
        });
    }

    /** Returns the environment variable of a connection option. */
    static String variable(OptionSpec option) {
        return "QUORATE_" + option.longestName().substring(2).replace('-', '_').toUpperCase(Locale.ROOT);
    }

    private static List<String> examples(CliCommand command) {
        Examples examples = command.getClass().getAnnotation(Examples.class);
        return examples == null ? List.of() : List.of(examples.value());
    }

    private static CommandSpec withHelp(CommandSpec spec, List<String> examples) {
        spec.addOption(OptionSpec.builder("-h", "--help")
                .usageHelp(true)
                .description("Show this help.")
                .build());
        spec.usageMessage()
                .abbreviateSynopsis(true)
                .sortOptions(false)
                .descriptionHeading("%n")
                .parameterListHeading("%nParameters:%n")
                .optionListHeading("%nOptions:%n")
                .footerHeading("%nExamples:%n")
                .footer(examples.stream()
                        .map(example -> "  " + example.replace("%", "%%"))
                        .toArray(String[]::new));
        return spec;
    }
}
