package dev.quorate.cli.znode;

import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.command.Positive;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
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

    /** A znode that is still to be printed, with the lines that lead to it and to its children. */
    private record Line(String path, String prefix, String childPrefix) {}

    @Override
    protected void run() throws KeeperException, InterruptedException {
        var children = new HashMap<String, List<String>>();
        var walk = new TreeWalk(target().zooKeeper(), terminal());
        walk.run(path, depth, visit -> {
            if (visit.depth() > 0) {
                children.computeIfAbsent(ZnodePath.parent(visit.path()), parent -> new ArrayList<>())
                        .add(visit.path());
            }
        });
        var paths = new ArrayList<String>();
        var unprinted = new ArrayDeque<>(List.of(new Line(path, "", "")));
        while (!unprinted.isEmpty()) {
            Line line = unprinted.pop();
            if (output.isJson()) {
                paths.add(line.path());
            } else {
                terminal().println(line.prefix().isEmpty() ? path : line.prefix() + ZnodePath.name(line.path()));
            }
            pushChildren(line, children.getOrDefault(line.path(), List.of()), unprinted);
        }
        if (output.isJson()) {
            terminal().printJson(paths);
        }
        walk.requireComplete("the tree is incomplete");
    }

    private static void pushChildren(Line parent, List<String> children, Deque<Line> unprinted) {
        boolean last = true;
        for (String child : children.stream().sorted(Comparator.reverseOrder()).toList()) {
            String indent = parent.childPrefix();
            unprinted.push(new Line(child, indent + (last ? "└── " : "├── "), indent + (last ? "    " : "│   ")));
            last = false;
        }
    }
}
