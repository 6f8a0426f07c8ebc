package dev.quorate.cli.znode;

import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.ConfirmOption;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.connect.ZooKeeperErrors;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.Progress;
import dev.quorate.cli.terminal.Table;
import dev.quorate.cli.terminal.Units;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate acl}: shows the ACL of a znode, or replaces it on a znode or a subtree. */
@Command(
        name = "acl",
        description = {
            "Show or replace the ACL of a znode.",
            "The permissions are c (create), d (delete), r (read), w (write) and a (admin)."
        })
@Connects(Connects.Port.CLIENT)
@Examples({"quorate acl /app", "quorate acl /app --set sasl:app:cdrwa --set world:anyone:r --recursive"})
public final class AclCommand extends CliCommand {
    @Parameters(index = "0", paramLabel = "PATH", converter = ZnodePath.class, description = "The znode.")
    private String path = "";

    @Option(
            names = "--set",
            paramLabel = AclText.LABEL,
            converter = AclText.class,
            description = "An entry of the new ACL. Repeat it for more.")
    private List<ACL> newAcl = new ArrayList<>();

    @Option(
            names = {"-r", "--recursive"},
            description = "Also set the ACL of everything below the znode.")
    private boolean recursive;

    @Mixin
    private ConfirmOption confirm = new ConfirmOption();

    @Mixin
    private OutputOption output = new OutputOption();

    record Entry(String scheme, String id, String permissions) {}

    record Changed(String path, int changed) {}

    @Override
    protected void run() throws KeeperException, InterruptedException {
        if (!newAcl.isEmpty()) {
            newAcl.forEach(entry -> AclIds.requireUsable(entry.getId()));
            replace(target().zooKeeper());
        } else if (recursive) {
            throw CliException.usage("--recursive needs --set");
        } else {
            show(target().zooKeeper());
        }
    }

    private void show(ZooKeeper zooKeeper) throws KeeperException, InterruptedException {
        List<Entry> entries = zooKeeper.getACL(path, new Stat()).stream()
                .map(acl -> new Entry(acl.getId().getScheme(), acl.getId().getId(), AclText.permissions(acl)))
                .toList();
        if (output.isJson()) {
            terminal().printJson(entries);
            return;
        }
        var table = new Table("SCHEME", "ID", "PERMISSIONS");
        entries.forEach(entry -> table.row(entry.scheme(), entry.id(), entry.permissions()));
        terminal().print(table);
    }

    private void replace(ZooKeeper zooKeeper) throws KeeperException, InterruptedException {
        var paths = new ArrayList<LinkedPath>();
        if (recursive) {
            var walk = new TreeWalk(zooKeeper, terminal());
            walk.run(path, TreeWalk.ALL_LEVELS, visit -> paths.add(visit.znode()));
            walk.requireComplete("no ACL was changed");
        } else {
            paths.add(LinkedPath.of(path));
        }
        String count = Units.count(paths.size(), "znode");
        confirm.require(terminal(), "Replace the ACL of " + count + " at " + path + "? It can lock clients out.");
        var pipeline = new Pipeline();
        try (var progress = terminal().progress("Setting ACLs", paths.size(), Progress.Unit.ITEMS)) {
            for (String next : LinkedPath.texts(paths)) {
                pipeline.send(done -> zooKeeper.setACL(
                        next, newAcl, -1, (code, same, context, stat) -> done.accept(() -> check(code, next)), null));
                progress.advance(1);
            }
            pipeline.finish();
        } catch (KeeperException e) {
            CliException cause = ZooKeeperErrors.explainWrite(e, newAcl.size());
            throw paths.size() == 1
                    ? cause
                    : new CliException(cause.exitCode(), cause.getMessage() + ". Other ACLs may have changed", e);
        }
        output.print(terminal(), new Changed(path, paths.size()), "Set the ACL of " + count);
    }

    private void check(int resultCode, String znode) throws KeeperException {
        if (znode.equals(path) || !Pipeline.isGone(resultCode)) {
            Pipeline.check(resultCode, znode);
        }
    }
}
