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
import java.util.PriorityQueue;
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

    record Usage(String path, long znodes, long bytes) {}

    @Override
    protected void run() throws KeeperException, InterruptedException {
        var walk = new TreeWalk(target().zooKeeper(), terminal());
        List<SubtreeSize> all = SubtreeSize.measure(walk, path, depth);
        // The size of an unread subtree is unknown, so it has no rank.
        List<SubtreeSize> subtrees =
                all.stream().filter(size -> !size.isUnread()).toList();
        List<SubtreeSize> largest = largest(subtrees);
        if (output.isJson()) {
            terminal()
                    .printJsonArray(largest.stream()
                            .map(size -> new Usage(size.top().toString(), size.znodes(), size.bytes())));
        } else if (terminal().devices().out() == Terminal.Device.TERMINAL) {
            Table table = table(largest, ">= ");
            all.stream()
                    .filter(SubtreeSize::isUnread)
                    .map(SubtreeSize::top)
                    .sorted(LinkedPath::compare)
                    .limit(limit)
                    .forEach(each -> table.row("?", "?", each));
            terminal().print(table);
        } else {
            // Scripts get plain numbers, and learn from the exit code that some are too low.
            terminal().print(table(largest, ""));
        }
        if (subtrees.size() > largest.size()) {
            terminal().flush();
            terminal().note("Not listed: " + Units.count(subtrees.size() - largest.size(), "smaller subtree"));
        }
        walk.requireComplete("the totals are too low");
    }

    /** Returns the top and the listed subtrees, without sorting all others. */
    private List<SubtreeSize> largest(List<SubtreeSize> subtrees) {
        Comparator<SubtreeSize> order = largestFirst();
        var kept = new PriorityQueue<>(order.reversed());
        for (SubtreeSize size : subtrees) {
            if (kept.size() <= limit) {
                kept.add(size);
            } else if (order.compare(size, kept.element()) < 0) {
                kept.remove();
                kept.add(size);
            }
        }
        return kept.stream().sorted(order).toList();
    }

    private Comparator<SubtreeSize> largestFirst() {
        Comparator<SubtreeSize> bytes = Comparator.comparingLong(SubtreeSize::bytes);
        Comparator<SubtreeSize> znodes = Comparator.comparingLong(SubtreeSize::znodes);
        return (sort == SortKey.BYTES ? bytes.thenComparing(znodes) : znodes.thenComparing(bytes))
                .reversed()
                .thenComparing(SubtreeSize::top, LinkedPath::compare);
    }

    private static Table table(List<SubtreeSize> subtrees, String incompleteMark) {
        var table = new Table("ZNODES", "DATA", "PATH");
        for (SubtreeSize size : subtrees) {
            String bound = size.isIncomplete() ? incompleteMark : "";
            table.row(bound + size.znodes(), bound + Units.bytes(size.bytes()), size.top());
        }
        return table;
    }
}
