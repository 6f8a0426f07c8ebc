package dev.quorate.cli.znode;

import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.command.Positive;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import org.apache.zookeeper.KeeperException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate tree}: prints a subtree. */
@Command(name = "tree", description = "Print a subtree.")
@Connects(Connects.Port.CLIENT)
@Examples({"quorate tree /app", "quorate tree / --depth 2"})
public final class TreeCommand extends CliCommand {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "PATH",
            converter = ZnodePath.class,
            description = "The top of the subtree. Default: /.")
    private String path = ZnodePath.ROOT;

    @Option(
            names = {"-d", "--depth"},
            paramLabel = "N",
            converter = Positive.class,
            description = "Print only N levels below PATH.")
    private int depth = TreeWalk.ALL_LEVELS;

    @Mixin
    private OutputOption output = new OutputOption();

    /** A znode that is still to be printed. Siblings share the text of their indent. */
    private record Line(LinkedPath znode, String indent, boolean isLast) {}

    @Override
    protected void run() throws KeeperException, InterruptedException {
        var children = new IdentityHashMap<LinkedPath, List<LinkedPath>>();
        var unprinted = new ArrayDeque<Line>();
        var walk = new TreeWalk(target().zooKeeper(), terminal());
        walk.run(path, depth, visit -> {
            LinkedPath parent = visit.znode().parent();
            if (parent == null) {
                unprinted.push(new Line(visit.znode(), "", true));
            } else {
                children.computeIfAbsent(parent, _ -> new ArrayList<>()).add(visit.znode());
            }
        });
        var paths = new ArrayList<LinkedPath>();
        while (!unprinted.isEmpty()) {
            Line line = unprinted.pop();
            boolean isTop = line.znode().parent() == null;
            if (output.isJson()) {
                paths.add(line.znode());
            } else {
                terminal()
                        .println(
                                isTop
                                        ? path
                                        : line.indent()
                                                + (line.isLast() ? "└── " : "├── ")
                                                + line.znode().name());
            }
            String indent = isTop ? "" : line.indent() + (line.isLast() ? "    " : "│   ");
            pushChildren(children.getOrDefault(line.znode(), List.of()), indent, unprinted);
        }
        if (output.isJson()) {
            terminal().printJsonArray(paths.stream().map(LinkedPath::toString));
        }
        walk.requireComplete("the tree is incomplete");
    }

    private static void pushChildren(List<LinkedPath> children, String indent, Deque<Line> unprinted) {
        boolean isLast = true;
        for (LinkedPath child :
                children.stream().sorted(LinkedPath::compare).toList().reversed()) {
            unprinted.push(new Line(child, indent, isLast));
            isLast = false;
        }
    }
}
