package dev.quorate.cli.znode;

import dev.quorate.cli.connect.Denials;
import dev.quorate.cli.connect.MultiReadClient.Kind;
import dev.quorate.cli.connect.MultiReadClient.Result;
import dev.quorate.cli.connect.ZooKeeperErrors;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Feedback;
import dev.quorate.cli.terminal.Progress;
import dev.quorate.cli.terminal.Units;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** Visits a subtree, each znode after its parent. It is not a snapshot: concurrent changes may or may not be seen. */
public final class TreeWalk {
    public static final int ALL_LEVELS = Integer.MAX_VALUE;

    /** The heap that the name of a child takes, if it is short. */
    private static final int NAME_BYTES = 64;

    private final ZooKeeper zooKeeper;
    private final Feedback feedback;
    private final List<LinkedPath> denied = new ArrayList<>();

    /**
     * A visited znode.
     *
     * @param depth 0 for the top of the walk
     * @param stat null if the session may not read the znode
     */
    public record Visit(
            LinkedPath znode,
            String path,
            int depth,
            @Nullable Stat stat) {}

    /** Receives the znodes on the thread that runs the walk. */
    public interface Visitor {
        void accept(Visit visit) throws KeeperException, InterruptedException;
    }

    public TreeWalk(ZooKeeper zooKeeper, Feedback feedback) {
        this.zooKeeper = zooKeeper;
        this.feedback = feedback;
    }

    public void run(String top, int maxDepth, Visitor visitor) throws KeeperException, InterruptedException {
        try (var progress = feedback.progress("Reading znodes", Progress.UNKNOWN, Progress.Unit.ITEMS)) {
            new Run(maxDepth, visitor, progress).walk(top);
        }
    }

    /** The children of a visited znode that are still to be read. */
    private record Siblings(Visit parent, Iterator<String> names) {}

    /** The znodes at one depth. Those that were listed predict the children of the others. */
    private static final class Level {
        long listed;
        long children;
    }

    private final class Run {
        private final int maxDepth;
        private final Visitor visitor;
        private final Progress progress;
        private final BatchedReads reads = new BatchedReads(zooKeeper);
        private final List<Level> levels = new ArrayList<>();

        /** A stack holds only the siblings along some branches, where a queue would hold a whole level. */
        private final Deque<Siblings> unread = new ArrayDeque<>();

        Run(int maxDepth, Visitor visitor, Progress progress) {
            this.maxDepth = maxDepth;
            this.visitor = visitor;
            this.progress = progress;
        }

        void walk(String top) throws KeeperException, InterruptedException {
            read(LinkedPath.of(top), top, 0);
            while (!unread.isEmpty() || !reads.isIdle()) {
                Siblings next = unread.peek();
                if (next == null) {
                    reads.advance();
                    continue;
                }
                String name = next.names().next();
                if (!next.names().hasNext()) {
                    unread.pop();
                }
                Visit parent = next.parent();
                read(parent.znode().child(name), ZnodePath.child(parent.path(), name), parent.depth() + 1);
            }
        }

        private void read(LinkedPath znode, String path, int depth) throws KeeperException, InterruptedException {
            BatchedReads.Handler handler = result -> onResult(new Visit(znode, path, depth, result.stat()), result);
            if (depth < maxDepth) {
                reads.add(Kind.CHILDREN, path, expectedNameBytes(depth), handler);
            } else {
                reads.add(Kind.STAT, path, 0, handler);
            }
        }

        /** A new level is taken to be like the one above it. */
        private long expectedNameBytes(int depth) {
            if (levels.isEmpty()) {
                return 0;
            }
            Level level = levels.get(Math.min(depth, levels.size() - 1));
            return NAME_BYTES * level.children / level.listed;
        }

        private void onResult(Visit visit, Result result) throws KeeperException, InterruptedException {
            count(visit.depth(), result.children().size());
            if (result.code() == KeeperException.Code.MARSHALLINGERROR.intValue()) {
                throw ZooKeeperErrors.childListTooLong(ExitCode.FAILED, visit.path());
            } else if (visit.depth() > 0 && Pipeline.isDenied(result.code())) {
                denied.add(visit.znode());
                visitor.accept(visit);
            } else if (visit.depth() == 0 || !Pipeline.isGone(result.code())) {
                Pipeline.check(result.code(), visit.path());
                visitor.accept(visit);
                if (!result.children().isEmpty()) {
                    // Quorate lists the newest child first, and a walk that is cut short should show the oldest.
                    unread.push(new Siblings(visit, result.children().reversed().iterator()));
                }
            }
            progress.advance(1);
        }

        private void count(int depth, int children) {
            if (depth == levels.size()) {
                levels.add(new Level());
            }
            Level level = levels.get(depth);
            level.listed++;
            level.children += children;
        }
    }

    /** Returns the tops of the subtrees that the session may not read. */
    public List<String> denied() {
        return LinkedPath.texts(denied);
    }

    /** Fails if the session may not read a part of the subtree. */
    void requireComplete(String consequence) {
        if (!denied.isEmpty()) {
            throw new CliException(
                    ExitCode.DENIED,
                    Units.count(denied.size(), "subtree") + " could not be read, so " + consequence,
                    new Denials.Unread(denied()));
        }
    }
}
