package dev.quorate.cli.znode;

import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.connect.ZooKeeperErrors;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Table;
import dev.quorate.cli.terminal.Units;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate ls}: lists the children of a znode. */
@Command(name = "ls", description = "List the children of a znode, sorted by name.")
@Connects(Connects.Port.CLIENT)
@Examples({"quorate ls /", "quorate ls /app --long", "quorate ls /app --server zk1:2181,zk2:2181 -o json"})
public final class ListCommand extends CliCommand {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "PATH",
            converter = ZnodePath.class,
            description = "The parent. Default: /.")
    private String path = ZnodePath.ROOT;

    @Option(
            names = {"-l", "--long"},
            description = "Also show each child's size, children, time of change and owner.")
    private boolean details;

    @Mixin
    private OutputOption output = new OutputOption();

    private record Child(String name, @Nullable Stat stat) {}

    @Override
    protected void run() throws KeeperException, InterruptedException {
        if (details) {
            listDetails();
            return;
        }
        List<String> names = sortedNames();
        if (output.isJson()) {
            terminal().printJson(names);
        } else {
            names.forEach(terminal()::println);
        }
    }

    private List<String> sortedNames() throws KeeperException, InterruptedException {
        try {
            return target().zooKeeper().getChildren(path, false).stream()
                    .sorted()
                    .toList();
        } catch (KeeperException.MarshallingErrorException tooLong) {
            throw ZooKeeperErrors.childListTooLong(ExitCode.FAILED, path);
        }
    }

    private void listDetails() throws KeeperException, InterruptedException {
        var children = new ArrayList<Child>();
        new TreeWalk(target().zooKeeper(), terminal()).run(path, 1, visit -> {
            if (visit.depth() == 1) {
                children.add(new Child(visit.znode().name(), visit.stat()));
            }
        });
        children.sort(Comparator.comparing(Child::name));
        if (output.isJson()) {
            terminal()
                    .printJsonArray(children.stream()
                            .map(child -> ZnodeStat.Entry.of(ZnodePath.child(path, child.name()), child.stat())));
            return;
        }
        var table = new Table("NAME", "SIZE", "CHILDREN", "MODIFIED", "EPHEMERAL OWNER");
        for (Child child : children) {
            Stat stat = child.stat();
            if (stat == null) {
                table.row(child.name(), "(denied)");
            } else {
                table.row(
                        child.name(),
                        Units.bytes(stat.getDataLength()),
                        stat.getNumChildren(),
                        Instant.ofEpochMilli(stat.getMtime()),
                        stat.getEphemeralOwner() == 0 ? null : Units.hex(stat.getEphemeralOwner()));
            }
        }
        terminal().print(table);
    }
}
