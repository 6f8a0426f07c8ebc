package dev.quorate.cli;

import dev.quorate.cli.terminal.Terminal;
import java.util.List;

/** Runs several commands in one JVM, which the build records for a start cache. */
final class Training {
    private Training() {}

    /** Each argument is the expected exit code, then "quorate" or "kubectl-quorate", then its words, all on separate lines. */
    public static void main(String[] commands) {
        Terminal terminal = Main.setUpProcess();
        for (String command : commands) {
            List<String> words = command.lines().toList();
            String[] args = words.subList(2, words.size()).toArray(String[]::new);
            int exitCode = Main.run(terminal, words.get(1).equals("kubectl-quorate"), args);
            if (exitCode != Integer.parseInt(words.getFirst())) {
                terminal.note("Unexpected exit code " + exitCode + " of " + words);
                System.exit(1);
            }
        }
        System.exit(0);
    }
}
