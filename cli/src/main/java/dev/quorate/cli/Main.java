package dev.quorate.cli;

import dev.quorate.admin.AdminJson;
import dev.quorate.cli.connect.ZooKeeperErrors;
import dev.quorate.cli.kube.KubernetesErrors;
import dev.quorate.cli.migrate.files.Transactions;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.ensemble.logging.Logging;
import dev.quorate.ensemble.system.ProcessText;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.zookeeper.KeeperException;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Runs {@code quorate}, or {@code kubectl quorate} if the system property {@code quorate.cli.plugin} is true. */
public final class Main {
    private Main() {}

    public static void main(String[] args) {
        if (args.length > 0 && args[0].equals("status") && !Boolean.getBoolean("quorate.cli.plugin")) {
            // Loading Jackson takes as long as all else before the first response.
            Thread.ofPlatform().daemon().start(AdminJson::prepareForStatus);
        }
        System.exit(run(setUpProcess(args), Boolean.getBoolean("quorate.cli.plugin"), args));
    }

    /** Configures the libraries and the logging, and returns the terminal of this process. */
    static Terminal setUpProcess(String... args) {
        // ZooKeeper's decoder, which its client uses too, reads this once. By default it refuses a field above 2 MB.
        System.setProperty("zookeeper.jute.maxbuffer.extrasize", Integer.toString(Transactions.MAX_RECORD_BYTES));
        // picocli looks up these converters for each command. No option uses them.
        System.setProperty("picocli.converters.excludes", "java[.]sql[.].*");
        // Each buffer of a response passes between threads, and a backup receives the whole tree. The default is 16
        // KiB.
        System.getProperties().putIfAbsent("jdk.httpclient.bufsize", "131072");
        if (List.of(args).contains(RootCommand.VERBOSE)) {
            Logging.configure(Logging.Level.INFO, Logging.Format.TEXT);
        } else {
            System.setProperty("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
            System.setProperty("slf4j.internal.verbosity", "WARN");
            // Without an SLF4J provider, Netty falls back to java.util.logging, which prints to standard error.
            // This configures no handler. A call to its LogManager would search all jars, also for --help.
            System.setProperty("java.util.logging.config.class", Object.class.getName());
        }
        Terminal terminal = Terminal.system();
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            if (isOutOfMemory(failure)) {
                report(terminal, failure);
            } else {
                printStackTrace(terminal, failure);
            }
        });
        return terminal;
    }

    /** Runs one command line, and returns its exit code. */
    public static int run(Terminal terminal, boolean plugin, String... args) {
        var undecoded = ProcessText.findUndecoded(List.of(args), terminal.environment());
        if (undecoded.isPresent()) {
            return report(terminal, CliException.usage(undecoded.get()));
        }
        CommandLine root = CommandTree.forArguments(terminal, plugin, List.of(args));
        root.setOut(new PrintWriter(terminal.rawOutput(), true, StandardCharsets.UTF_8))
                .setColorScheme(CommandLine.Help.defaultColorScheme(
                        terminal.devices().out() == Terminal.Device.TERMINAL
                                ? CommandLine.Help.Ansi.AUTO
                                : CommandLine.Help.Ansi.OFF))
                .setExecutionStrategy(parsed -> {
                    HelpRequests.check(parsed);
                    return new CommandLine.RunLast().execute(parsed);
                })
                .setParameterExceptionHandler((failure, unused) -> reportUsage(terminal, firstMistake(root, failure)))
                .setExecutionExceptionHandler((failure, command, parsed) -> {
                    if (root.<RootCommand>getCommand().verbose) {
                        printStackTrace(terminal, failure);
                    }
                    return report(terminal, failure);
                });
        int exitCode = root.execute(withHelpAsOption(root, args));
        root.getOut().flush();
        return exitCode;
    }

    /** Turns {@code help get} into {@code get --help}. An unknown command stays a mistake. */
    private static String[] withHelpAsOption(CommandLine root, String[] args) {
        if (args.length > 0 && !args[0].equals("help")) {
            return args;
        } else if (args.length < 2 || args[1].startsWith("-") || args[1].equals("help")) {
            return new String[] {"--help"};
        }
        return root.getSubcommands().containsKey(args[1]) ? new String[] {args[1], "--help"} : new String[] {args[1]};
    }

    /** picocli skips unknown words before a command, and checks that command's arguments first. */
    private static ParameterException firstMistake(CommandLine root, ParameterException failure) {
        List<String> skipped = root.getUnmatchedArguments();
        return skipped.isEmpty() ? failure : new UnmatchedArgumentException(root, skipped);
    }

    private static int reportUsage(Terminal terminal, ParameterException failure) {
        String message = failure instanceof UnmatchedArgumentException unmatched
                ? Suggestions.describe(unmatched)
                : String.valueOf(failure.getMessage())
                                .replaceFirst("^Error: ", "")
                                .replaceFirst("positional parameter at index \\S+ \\((.*?)\\)", "$1")
                        + ".";
        terminal.note("Error: " + message + " See '"
                + failure.getCommandLine().getCommandSpec().qualifiedName() + " --help'.");
        return ExitCode.USAGE.code();
    }

    private static int report(Terminal terminal, Throwable failure) {
        if (failure instanceof Terminal.OutputException && terminal.devices().out() == Terminal.Device.PIPE) {
            return ExitCode.FAILED.code(); // the reader has seen enough, as head does
        }
        CliException explained = switch (failure) {
            case CliException expected -> expected;
            case Throwable any when isOutOfMemory(any) -> CliException.outOfMemory();
            case KeeperException refused -> ZooKeeperErrors.explain(refused);
            case KubernetesClientException refused -> KubernetesErrors.explain(refused);
            case IOException io -> new CliException(ExitCode.FAILED, CliException.describe(io));
            case UncheckedIOException io -> new CliException(ExitCode.FAILED, CliException.describe(io));
            case InterruptedException stopped -> new CliException(ExitCode.FAILED, "Interrupted");
            default -> new CliException(ExitCode.FAILED, "Unexpected " + failure + ": use --verbose for details");
        };
        terminal.note("Error: " + explained.getMessage());
        return explained.exitCode().code();
    }

    private static boolean isOutOfMemory(Throwable failure) {
        return failure instanceof OutOfMemoryError || (failure.getCause() != null && isOutOfMemory(failure.getCause()));
    }

    private static void printStackTrace(Terminal terminal, Throwable failure) {
        var trace = new StringWriter();
        failure.printStackTrace(new PrintWriter(trace));
        trace.toString().lines().forEach(line -> terminal.note(line.replace("\t", "    ")));
    }
}
