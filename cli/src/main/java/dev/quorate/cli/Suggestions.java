package dev.quorate.cli;

import dev.quorate.admin.BuildInfo;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.UnmatchedArgumentException;

/** Explains an unknown command or option, and suggests what was meant by a typing error or by another tool's word. */
final class Suggestions {
    /** The words of zkCli, etcdctl and the shell, by the command that does their job. */
    private static final Map<String, List<String>> OTHER_NAMES = Map.ofEntries(
            Map.entry("ls", List.of("list", "dir", "ls2", "children")),
            Map.entry("tree", List.of("find", "lsr")),
            Map.entry("get", List.of("cat", "read", "show")),
            Map.entry("set", List.of("put", "write", "update", "edit")),
            Map.entry("create", List.of("mkdir", "touch", "add")),
            Map.entry("delete", List.of("rm", "rmr", "rmdir", "del", "deleteall", "remove")),
            Map.entry("acl", List.of("getacl", "setacl", "chmod")),
            Map.entry("quota", List.of("setquota", "listquota", "delquota")),
            Map.entry("watch", List.of("addwatch", "tail")),
            Map.entry("status", List.of("health", "endpoint", "alarm", "info", "ruok", "mntr", "srvr")),
            Map.entry("ui", List.of("console", "dashboard", "web")),
            Map.entry("report", List.of("debug", "diagnose", "bugreport", "logs")),
            Map.entry("members", List.of("reconfig", "config")),
            Map.entry("handover", List.of("move-leader", "transfer-leader", "failover")),
            Map.entry("backup", List.of("snapshot", "save", "dump")),
            Map.entry("generate-completion", List.of("completion")));

    /** Options of other tools, each with what does the job here if the command has that option. */
    private static final Map<String, String> OTHER_OPTIONS = Map.of(
            "--json", "-o json",
            "--format", "--output",
            "--write-out", "--output",
            "--force", "--yes",
            "-R", "--recursive",
            "-rf", "--recursive --yes",
            "--prefix", "--recursive",
            "--user", "--digest-user",
            "--password", "--password-file",
            "--token", "--token-file");

    private Suggestions() {}

    /** Returns the message, with its final punctuation. */
    static String describe(UnmatchedArgumentException failure) {
        CommandSpec command = failure.getCommandLine().getCommandSpec();
        List<String> words = failure.getUnmatched();
        String word = words.isEmpty() ? "" : words.getFirst();
        if (failure.isUnknownOption()) {
            String option = word.replaceFirst("=.*", ""); // the value may be a password
            return "Unknown option '" + option + "'." + question(forOption(command, option))
                    + (HelpRequests.takesData(command) ? " " + HelpRequests.DATA_ADVICE : "");
        } else if (command.parent() != null) {
            return "Unexpected argument '" + word + "'.";
        }
        return "Unknown command '" + word + "'." + question(forCommand(command, words));
    }

    private static String question(Optional<String> meant) {
        return meant.map(text -> " Did you mean " + text + "?").orElse("");
    }

    private static Optional<String> forCommand(CommandSpec root, List<String> words) {
        String word = words.getFirst().toLowerCase(Locale.ROOT);
        if (word.equals("version")) {
            return Optional.of("--version, which prints " + BuildInfo.load().text());
        } else if (word.equals("help")) {
            return Optional.of("--help");
        } else if (word.equals("snapshot") && words.contains("restore")) {
            return Optional.of("restore");
        }
        Set<String> commands = root.subcommands().keySet();
        return commands.stream()
                .filter(name -> OTHER_NAMES.getOrDefault(name, List.of()).contains(word))
                .findFirst()
                .or(() -> nearest(word, commands));
    }

    private static Optional<String> forOption(CommandSpec command, String option) {
        if (command.name().equals("ls") && List.of("-R", "-r", "--recursive").contains(option)) {
            return Optional.of("the command tree");
        } else if (option.equals("--server") && command.findOption("--endpoints") != null) {
            return Optional.of("--endpoints, which takes the admin port");
        } else if (option.equals("--endpoints") && command.findOption("--server") != null) {
            return Optional.of("--server, which takes the client port");
        }
        String other = OTHER_OPTIONS.get(option);
        if (command.parent() == null && other != null) {
            return Optional.of(other + ", after the command");
        } else if (other != null && command.findOption(other.replaceFirst(" .*", "")) != null) {
            return Optional.of(other);
        }
        for (CommandLine subcommand : command.subcommands().values()) {
            // zkCli takes -server before its command.
            for (String name : List.of(option, "-" + option)) {
                if (subcommand.getCommandSpec().optionsMap().containsKey(name) && command.findOption(name) == null) {
                    return Optional.of(name + ", after the command");
                }
            }
        }
        List<String> names = command.optionsMap().keySet().stream()
                .filter(name -> name.startsWith("--"))
                .map(name -> name.substring(2))
                .toList();
        String name = option.replaceFirst("^-+", "");
        return name.length() < 2 ? Optional.empty() : nearest(name, names).map(found -> "--" + found);
    }

    /**
     * Returns the name with the fewest typing errors, if they are few, or else one that starts with the word. picocli's own
     * guesses have no limit: for {@code defrag} it suggests {@code delete}.
     */
    private static Optional<String> nearest(String word, Collection<String> names) {
        int maxEdits = word.length() < 6 ? 1 : 2;
        return names.stream()
                .filter(name -> edits(word, name) <= maxEdits)
                .min(Comparator.comparingInt((String name) -> edits(word, name))
                        .thenComparingInt(name -> -name.length()))
                .or(() -> names.stream()
                        .filter(name -> word.length() > 2 && name.startsWith(word))
                        .findFirst());
    }

    /** Counts the insertions, deletions, replacements and swaps of neighbors that turn one text into the other. */
    private static int edits(String from, String to) {
        int[][] table = new int[from.length() + 1][to.length() + 1];
        for (int i = 0; i <= from.length(); i++) {
            for (int j = 0; j <= to.length(); j++) {
                if (i == 0 || j == 0) {
                    table[i][j] = i + j;
                    continue;
                }
                int replaced = table[i - 1][j - 1] + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
                table[i][j] = Math.min(replaced, 1 + Math.min(table[i - 1][j], table[i][j - 1]));
                if (i > 1
                        && j > 1
                        && from.charAt(i - 1) == to.charAt(j - 2)
                        && from.charAt(i - 2) == to.charAt(j - 1)) {
                    table[i][j] = Math.min(table[i][j], table[i - 2][j - 2] + 1);
                }
            }
        }
        return table[from.length()][to.length()];
    }
}
