package dev.quorate.bench.features;

import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.Jvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs the tool, the plugin and the baselines as processes, which know only the suite's own servers. */
final class Commands {
    static final Duration LIMIT = Duration.ofMinutes(5);

    private static final Set<String> INHERITED = Set.of("PATH", "LANG", "LC_ALL");
    private static final int POLL_MS = 50;

    /** @param output standard output and standard error */
    record Outcome(Cost cost, String output) {
        /** Returns the cost if the output has a match of the regular expression. */
        Cost printing(String expected) throws IOException {
            Feature.check(Pattern.compile(expected).matcher(output).find(), "no " + expected + " in " + output);
            return cost;
        }

        Cost printingLines(int atLeast) throws IOException {
            long lines = output.lines().count();
            Feature.check(lines >= atLeast, "only " + lines + " lines in " + output);
            return cost;
        }
    }

    private Commands() {}

    /** Runs {@code quorate} against the server. */
    static Outcome tool(Lab lab, Server server, Object... arguments) throws Exception {
        return tool(lab, server, Map.of(), arguments);
    }

    static Outcome tool(Lab lab, Server server, Map<String, String> variables, Object... arguments) throws Exception {
        ProcessBuilder command = script(lab, "quorate", server.environment(), arguments);
        command.environment().putAll(variables);
        server.members().awaitIdle();
        return run(lab, server.processes(), command);
    }

    /** Runs {@link Baselines} in a new JVM with the tool's collector. */
    static Outcome baseline(Lab lab, List<ProcessHandle> servers, Object... arguments) throws Exception {
        List<String> java = List.of(
                Jvm.JAVA,
                "-XX:+UseSerialGC",
                "-XX:+UseCompactObjectHeaders",
                "-Djute.maxbuffer=" + (64 << 20),
                "-Dslf4j.internal.verbosity=ERROR",
                "-cp",
                System.getProperty("java.class.path"),
                Baselines.class.getName());
        return run(lab, servers, command(lab, java, Map.of(), arguments));
    }

    static ProcessBuilder script(Lab lab, String name, Map<String, String> variables, Object... arguments)
            throws Exception {
        return command(lab, List.of(lab.checkout().script(name)), variables, arguments);
    }

    /** The process gets a new home directory, so it finds neither the user's kubeconfig nor any cloud credentials. */
    static ProcessBuilder command(Lab lab, List<String> program, Map<String, String> variables, Object... arguments)
            throws Exception {
        Path home = lab.shared("home", Path.class, () -> lab.newFolder("home"));
        var command = new ProcessBuilder(new ArrayList<>(program));
        Stream.of(arguments).map(Object::toString).forEach(command.command()::add);
        command.environment().keySet().retainAll(INHERITED);
        command.environment().put("HOME", home.toString());
        command.environment().put("JAVA_HOME", System.getProperty("java.home"));
        command.environment().put("AWS_EC2_METADATA_DISABLED", "true");
        command.environment().putAll(variables);
        return command;
    }

    /** Throws unless the command exits with 0. */
    static Outcome run(Lab lab, List<ProcessHandle> servers, ProcessBuilder command) throws Exception {
        Path log = lab.newPath("output");
        Cost cost = Stopwatch.once(servers, () -> new ChildProcess(command, log).awaitSuccess("The command", LIMIT));
        var outcome = new Outcome(cost, Files.readString(log));
        Files.delete(log);
        return outcome;
    }

    /** Waits until the log of a running process has a match of the regular expression. */
    static MatchResult awaitOutput(ChildProcess process, Path log, String expected) throws Exception {
        Matcher matcher = Pattern.compile(expected).matcher("");
        await(process, expected, () -> matcher.reset(Files.readString(log)).find());
        return matcher.toMatchResult();
    }

    static void await(ChildProcess process, String what, Callable<Boolean> isDone) throws Exception {
        await(process, what, LIMIT, isDone);
    }

    static void await(ChildProcess process, String what, Duration limit, Callable<Boolean> isDone) throws Exception {
        long startNanos = System.nanoTime();
        while (!isDone.call()) {
            if (!process.isAlive() || System.nanoTime() - startNanos > limit.toNanos()) {
                throw new IOException("Gave up waiting for '" + what + "':\n" + process.logTail());
            }
            Thread.sleep(POLL_MS);
        }
    }
}
