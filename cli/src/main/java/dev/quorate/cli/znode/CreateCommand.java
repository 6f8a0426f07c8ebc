package dev.quorate.cli.znode;

import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.connect.ZooKeeperErrors;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate create}: creates a znode, and prints its path. */
@Command(name = "create", description = "Create a znode, and print its path.")
@Connects(Connects.Port.CLIENT)
@Examples({
    "quorate create /app/config/mode active --parents",
    "quorate create /app/queue/job- --sequential --file job.bin",
    "quorate create /app/secret --acl auth::cdrwa --digest-user alice --password-file alice.password"
})
public final class CreateCommand extends CliCommand {
    private static final long MAX_TTL_MS = (1L << 40) - 1;

    @Parameters(index = "0", paramLabel = "PATH", description = "The new znode.")
    private String given = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "DATA", description = "The data, as UTF-8 text.")
    private @Nullable String text;

    @Mixin
    private DataInput data = new DataInput();

    @Option(
            names = {"-p", "--parents"},
            description = "Also create missing parents, with no data and the same ACL.")
    private boolean parents;

    @Option(names = "--sequential", description = "Append the parent's sequence number to the name.")
    private boolean sequential;

    @Option(names = "--container", description = "Have the server delete the znode after its last child.")
    private boolean container;

    @Option(
            names = "--ttl",
            paramLabel = "DURATION",
            description = "Have the server delete the znode once it is childless and unchanged for this long.")
    private @Nullable Duration ttl;

    @Option(
            names = "--acl",
            paramLabel = AclText.LABEL,
            converter = AclText.class,
            description = "An ACL entry. Repeat it for more. Default: world:anyone:cdrwa.")
    private List<ACL> acl = new ArrayList<>();

    @Mixin
    private OutputOption output = new OutputOption();

    @Override
    protected void run() throws InterruptedException {
        String path = path();
        CreateMode mode = mode();
        acl.forEach(entry -> AclIds.requireUsable(entry.getId()));
        byte[] bytes = data.read(text, terminal());
        List<ACL> entries = acl.isEmpty() ? ZooDefs.Ids.OPEN_ACL_UNSAFE : acl;
        ZooKeeper zooKeeper = target().zooKeeper();
        try {
            if (parents) {
                createParents(zooKeeper, path, entries);
            }
            var stat = new Stat();
            String created = zooKeeper.create(path, bytes, entries, mode, stat, ttl == null ? -1 : ttl.toMillis());
            output.print(terminal(), ZnodeStat.Entry.of(created, stat), created);
        } catch (KeeperException.NoNodeException e) {
            throw new CliException(
                    ExitCode.NOT_FOUND,
                    "The parent " + ZnodePath.parent(path) + " does not exist: use --parents to create it",
                    e);
        } catch (KeeperException e) {
            throw ZooKeeperErrors.explainWrite(e, entries.size());
        }
    }

    static void createParents(ZooKeeper zooKeeper, String path, List<ACL> acl)
            throws KeeperException, InterruptedException {
        for (String ancestor : ZnodePath.ancestors(path)) {
            try {
                zooKeeper.create(ancestor, new byte[0], acl, CreateMode.PERSISTENT);
            } catch (KeeperException.NodeExistsException | KeeperException.NoAuthException mayExist) {
                // The server checks the ACL first. If the ancestor is missing, creating its child fails.
                if (mayExist.code() == KeeperException.Code.NOAUTH && isMissing(zooKeeper, ancestor)) {
                    throw mayExist;
                }
            }
        }
    }

    private static boolean isMissing(ZooKeeper zooKeeper, String path) throws KeeperException, InterruptedException {
        try {
            return zooKeeper.exists(path, false) == null;
        } catch (KeeperException.NoAuthException unreadable) {
            return false;
        }
    }

    /** A sequential path may end with a slash: the name is then only the number. */
    private String path() {
        try {
            String checked = new ZnodePath().convert(sequential ? given + "0" : given);
            return sequential ? given : checked;
        } catch (CommandLine.TypeConversionException e) {
            throw new CliException(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
        }
    }

    private CreateMode mode() {
        if (container) {
            if (sequential || ttl != null) {
                throw CliException.usage("--container cannot be combined with --sequential or --ttl");
            }
            return CreateMode.CONTAINER;
        }
        if (ttl == null) {
            return sequential ? CreateMode.PERSISTENT_SEQUENTIAL : CreateMode.PERSISTENT;
        }
        if (ttl.toMillis() > MAX_TTL_MS) {
            throw CliException.usage(
                    "--ttl must be at most " + Duration.ofMillis(MAX_TTL_MS).toDays() + "d");
        }
        return sequential ? CreateMode.PERSISTENT_SEQUENTIAL_WITH_TTL : CreateMode.PERSISTENT_WITH_TTL;
    }
}
