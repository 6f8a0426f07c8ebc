package dev.quorate.cli.backup.restore;

import dev.quorate.cli.znode.ZnodePath;
import java.util.ArrayList;
import java.util.function.Consumer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * Advances the counter from which a parent numbers its sequential children. A recreated parent counts from 0, so it
 * would later choose the name of a restored child, and every sequential create would fail from then on.
 */
final class SequenceCounter {
    private static final int DIGITS = 10;
    private static final int MAX_STEPS = 10_000_000;
    private static final int MAX_STEPS_PER_REQUEST = 1000;
    private static final int MAX_PATH_CHARS_PER_REQUEST = 50_000;
    private static final String SCRATCH_NAME = ".quorate-restore";

    private SequenceCounter() {}

    /** Returns whether a parent whose counter has reached {@code counter} may have numbered this name. */
    static boolean isSequential(String name, int counter) {
        String suffix = name.substring(Math.max(0, name.length() - DIGITS));
        return suffix.length() == DIGITS
                && suffix.chars().allMatch(c -> c >= '0' && c <= '9')
                && Long.parseLong(suffix) < Integer.toUnsignedLong(counter);
    }

    private static long counter(Stat parent) {
        return (Integer.toUnsignedLong(parent.getCversion()) + parent.getNumChildren()) / 2;
    }

    /** Returns about how many steps {@link #advance} will take once the parent has its restored children. */
    static long estimateSteps(ZooKeeper client, String path, int wanted, long restoredChildren)
            throws KeeperException, InterruptedException {
        long steps = Integer.toUnsignedLong(wanted) - restoredChildren;
        try {
            Stat stat = steps > 0 ? client.exists(path, false) : null;
            steps -= stat == null ? 0 : counter(stat) - Math.min(stat.getNumChildren(), restoredChildren);
        } catch (KeeperException.NoAuthException unreadable) {
            return 0; // and advance cannot read it either
        }
        return steps > MAX_STEPS ? 0 : Math.max(0, steps);
    }

    /** No request sets the counter, so this creates and deletes a child in a multi, where no client can read it. */
    static void advance(ZooKeeper client, String path, int wanted, Consumer<String> warnings)
            throws KeeperException, InterruptedException {
        Stat stat = client.exists(path, false);
        if (stat == null) {
            return;
        }
        long counter = counter(stat);
        long steps = Integer.toUnsignedLong(wanted) - counter;
        if (steps > MAX_STEPS) {
            warnings.accept("Warning: " + path + " numbers its next sequential child " + counter + " instead of "
                    + Integer.toUnsignedString(wanted) + ". New children sort before the restored ones, and a create"
                    + " fails once it reaches a restored name");
            return;
        }
        String scratch = ZnodePath.child(path, SCRATCH_NAME);
        int stepsPerRequest = Math.clamp(MAX_PATH_CHARS_PER_REQUEST / scratch.length(), 1, MAX_STEPS_PER_REQUEST);
        for (; steps > 0; steps -= stepsPerRequest) {
            var ops = new ArrayList<Op>();
            for (int i = 0; i < Math.min(steps, stepsPerRequest); i++) {
                ops.add(Op.create(scratch, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
                ops.add(Op.delete(scratch, -1));
            }
            client.multi(ops);
        }
    }
}
