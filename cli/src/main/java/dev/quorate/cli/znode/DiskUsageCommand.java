package dev.quorate.cli.znode;

import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.command.Positive;
import dev.quorate.cli.terminal.Table;
import dev.quorate.cli.terminal.Terminal;
import dev.quorate.cli.terminal.Units;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.KeeperException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate du}: shows which subtrees hold the most znodes and bytes of data. */
@Command(name = "du", description = "Show which subtrees hold the most znodes and bytes of data.")
@Connects(Connects.Port.CLIENT)
@Examples({"quorate du /", "quorate du /app --depth 2 --sort znodes --limit 10"})
public final class DiskUsageCommand extends CliCommand {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "PATH",
            converter = ZnodePath.class,
            description = "The subtree to measure. Default: /.")
    private String path = ZnodePath.ROOT;

    @Option(
            names = {"-d", "--depth"},
            paramLabel = "N",
            converter = Positive.class,
            description = "List the subtrees down to N levels below PATH. Default: 1.")
    private int depth = 1;

    @Option(names = "--sort", paramLabel = "KEY", description = "Sort by bytes or by znodes. Default: bytes.")
    private SortKey sort = SortKey.BYTES;

    @Option(
            names = "--limit",
            paramLabel = "N",
            converter = Positive.class,
            description = "List PATH and its N largest subtrees. Default: 20.")
    private int limit = 20;

    @Mixin
    private OutputOption output = new OutputOption();

    enum SortKey {
        BYTES,
        ZNODES
    }

    @Override
    protected void run() throws KeeperException, InterruptedException {
        var walk = new TreeWalk(target().zooKeeper(), terminal());
        Map<String, Usage> subtrees = Usage.measure(walk, path, depth);
        // The size of an unread subtree is unknown, so it has no rank.
        List<String> unread =
                walk.denied().stream().filter(subtrees::containsKey).sorted().toList();
        unread.forEach(subtrees::remove);
        List<Usage> largest = subtrees.values().stream()
                .sorted(largestFirst())
                .limit(limit + 1L)
                .toList();
        if (output.isJson()) {
            terminal().printJson(largest);
        } else if (terminal().devices().out() == Terminal.Device.TERMINAL) {
            Table table = table(largest, walk.denied());
            unread.stream().limit(limit).forEach(each -> table.row("?", "?", each));
            terminal().print(table);
        } else {
            // Scripts get plain numbers, and learn from the exit code that some are too low.
            terminal().print(table(largest, List.of()));
        }
        if (subtrees.size() > largest.size()) {
            terminal().flush();
            terminal().note("Not listed: " + Units.count(subtrees.size() - largest.size(), "smaller subtree"));
        }
        walk.requireComplete("the totals are too low");
    }

    private Comparator<Usage> largestFirst() {
        Comparator<Usage> bytes = Comparator.comparingLong(Usage::bytes);
        Comparator<Usage> znodes = Comparator.comparingLong(Usage::znodes);
        return (sort == SortKey.BYTES ? bytes.thenComparing(znodes) : znodes.thenComparing(bytes))
                .reversed()
                .thenComparing(Usage::path);
    }

    private static Table table(List<Usage> subtrees, List<String> denied) {
        var table = new Table("ZNODES", "DATA", "PATH");
        for (Usage usage : subtrees) {
            String bound = usage.holdsAny(denied) ? ">= " : "";
            table.row(bound + usage.znodes(), bound + Units.bytes(usage.bytes()), usage.path());
        }
        return table;
    }
}
