package dev.quorate.cli.znode;

import dev.quorate.cli.command.CliCommand;
import dev.quorate.cli.command.ConfirmOption;
import dev.quorate.cli.command.Connects;
import dev.quorate.cli.command.Examples;
import dev.quorate.cli.command.OutputOption;
import dev.quorate.cli.connect.ZooKeeperErrors;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Quotas;
import org.apache.zookeeper.StatsTrack;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code quorate quota}: shows, sets or deletes the quota of a subtree. A quota is a pair of znodes below
 * {@code /zookeeper/quota}, as zkCli writes them.
 */
@Command(
        name = "quota",
        description = {
            "Show, set or delete the quota of a subtree.",
            "A hard limit takes effect only with enforceQuota. Use a connect string without a chroot."
        })
@Connects(Connects.Port.CLIENT)
@Examples({"quorate quota /app", "quorate quota /app --znodes 8000 --hard-znodes 10000", "quorate quota /app --delete"})
public final class QuotaCommand extends CliCommand {
    private static final long UNLIMITED = -1;

    @Parameters(index = "0", paramLabel = "PATH", converter = ZnodePath.class, description = "The subtree.")
    private String path = "";

    @Option(names = "--znodes", paramLabel = "N", description = "Set the soft limit of znodes, or -1 for none.")
    private @Nullable Long znodes;

    @Option(names = "--bytes", paramLabel = "N", description = "Set the soft limit of data bytes, or -1 for none.")
    private @Nullable Long bytes;

    @Option(names = "--hard-znodes", paramLabel = "N", description = "Set the hard limit of znodes, or -1 for none.")
    private @Nullable Long hardZnodes;

    @Option(names = "--hard-bytes", paramLabel = "N", description = "Set the hard limit of data bytes, or -1 for none.")
    private @Nullable Long hardBytes;

    @Option(names = "--delete", description = "Delete the quota. The subtree stays.")
    private boolean delete;

    @Mixin
    private ConfirmOption confirm = new ConfirmOption();

    @Mixin
    private OutputOption output = new OutputOption();

    /** The usage of one resource. A limit that is not set is null. */
    record Usage(
            long used, @Nullable Long softLimit, @Nullable Long hardLimit) {
        static Usage of(long used, long softLimit, long hardLimit) {
            return new Usage(used, softLimit < 0 ? null : softLimit, hardLimit < 0 ? null : hardLimit);
        }
    }

    record Quota(String path, Usage znodes, Usage bytes) {}

    @Override
    protected void run() throws KeeperException, InterruptedException {
        List<Long> limits = Stream.of(znodes, bytes, hardZnodes, hardBytes)
                .filter(Objects::nonNull)
                .toList();
        if (limits.stream().anyMatch(limit -> limit < UNLIMITED)) {
            throw CliException.usage("A limit must be at least 0, or -1 for none");
        }
        if (delete && !limits.isEmpty()) {
            throw CliException.usage("--delete cannot be combined with a limit");
        }
        if (path.equals(ZnodePath.ROOT) || (path + "/").startsWith(Quotas.procZookeeper + "/")) {
            throw CliException.usage(path + " cannot have a quota");
        }
        ZooKeeper zooKeeper = target().zooKeeper();
        if (zooKeeper.exists(Quotas.quotaZookeeper, false) == null) {
            throw CliException.usage(Quotas.quotaZookeeper + " is not visible: connect without a chroot");
        }
        boolean exists = zooKeeper.exists(Quotas.limitPath(path), false) != null;
        if (!exists && limits.isEmpty()) {
            throw new CliException(ExitCode.NOT_FOUND, path + " has no quota");
        }
        try {
            if (delete) {
                delete(zooKeeper);
                return;
            } else if (!exists) {
                create(zooKeeper);
            } else if (!limits.isEmpty()) {
                var stat = new Stat();
                StatsTrack current = read(zooKeeper, Quotas.limitPath(path), stat);
                zooKeeper.setData(Quotas.limitPath(path), withNewLimits(current), stat.getVersion());
            }
        } catch (KeeperException e) {
            throw ZooKeeperErrors.explainWrite(e);
        }
        show(zooKeeper);
    }

    private void create(ZooKeeper zooKeeper) throws KeeperException, InterruptedException {
        if (zooKeeper.exists(path, false) == null) {
            throw new KeeperException.NoNodeException(path);
        }
        requireNoOverlap(zooKeeper);
        var unused = new StatsTrack();
        unused.setCount(0);
        unused.setBytes(0);
        List<ACL> open = ZooDefs.Ids.OPEN_ACL_UNSAFE;
        CreateCommand.createParents(zooKeeper, Quotas.limitPath(path), open);
        zooKeeper.multi(List.of(
                Op.create(Quotas.limitPath(path), withNewLimits(new StatsTrack()), open, CreateMode.PERSISTENT),
                Op.create(Quotas.statPath(path), unused.getStatsBytes(), open, CreateMode.PERSISTENT)));
    }

    /** A server counts a znode toward one quota only, so quotas must not be nested. */
    private void requireNoOverlap(ZooKeeper zooKeeper) throws KeeperException, InterruptedException {
        var others = new ArrayList<String>();
        for (String ancestor : ZnodePath.ancestors(path)) {
            if (zooKeeper.exists(Quotas.limitPath(ancestor), false) != null) {
                others.add(ancestor);
            }
        }
        if (zooKeeper.exists(Quotas.quotaPath(path), false) != null) {
            new TreeWalk(zooKeeper, terminal()).run(Quotas.quotaPath(path), TreeWalk.ALL_LEVELS, visit -> {
                if (ZnodePath.name(visit.path()).equals(Quotas.limitNode)) {
                    others.add(Quotas.trimQuotaPath(ZnodePath.parent(visit.path())));
                }
            });
        }
        if (!others.isEmpty()) {
            throw new CliException(ExitCode.CONFLICT, "Quotas cannot be nested, and " + others.getFirst() + " has one");
        }
    }

    private byte[] withNewLimits(StatsTrack limits) {
        limits.setCount(Objects.requireNonNullElse(znodes, limits.getCount()));
        limits.setBytes(Objects.requireNonNullElse(bytes, limits.getBytes()));
        limits.setCountHardLimit(Objects.requireNonNullElse(hardZnodes, limits.getCountHardLimit()));
        limits.setByteHardLimit(Objects.requireNonNullElse(hardBytes, limits.getByteHardLimit()));
        return limits.getStatsBytes();
    }

    private void delete(ZooKeeper zooKeeper) throws KeeperException, InterruptedException {
        confirm.require(terminal(), "Delete the quota of " + path + "?");
        zooKeeper.delete(Quotas.limitPath(path), -1);
        if (zooKeeper.exists(Quotas.statPath(path), false) != null) {
            zooKeeper.delete(Quotas.statPath(path), -1);
        }
        for (String above = path; !above.equals(ZnodePath.ROOT); above = ZnodePath.parent(above)) {
            try {
                zooKeeper.delete(Quotas.quotaPath(above), -1);
            } catch (KeeperException.NotEmptyException leadsToAnotherQuota) {
                break;
            }
        }
        output.print(terminal(), Map.of("path", path), "Deleted the quota of " + path);
    }

    private void show(ZooKeeper zooKeeper) throws KeeperException, InterruptedException {
        StatsTrack limits = read(zooKeeper, Quotas.limitPath(path), new Stat());
        StatsTrack used = read(zooKeeper, Quotas.statPath(path), new Stat());
        var count = Usage.of(used.getCount(), limits.getCount(), limits.getCountHardLimit());
        var size = Usage.of(used.getBytes(), limits.getBytes(), limits.getByteHardLimit());
        if (count.used() == 0 && zooKeeper.exists(path, false) != null) {
            terminal().note("The server does not count this quota. Quorate needs feature level 2 for quotas");
        }
        if (output.isJson()) {
            terminal().printJson(new Quota(path, count, size));
            return;
        }
        terminal()
                .print(new Table("RESOURCE", "USED", "SOFT LIMIT", "HARD LIMIT")
                        .row("znodes", count.used(), count.softLimit(), count.hardLimit())
                        .row("bytes", size.used(), size.softLimit(), size.hardLimit()));
    }

    private static StatsTrack read(ZooKeeper zooKeeper, String znode, Stat stat)
            throws KeeperException, InterruptedException {
        byte[] data = zooKeeper.getData(znode, false, stat);
        try {
            return data == null ? new StatsTrack() : new StatsTrack(data);
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new CliException(ExitCode.FAILED, znode + " is malformed: delete the quota and set it again", e);
        }
    }
}
