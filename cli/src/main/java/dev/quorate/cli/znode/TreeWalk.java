package dev.quorate.cli.znode;

import dev.quorate.cli.connect.Denials;
import dev.quorate.cli.connect.ZooKeeperErrors;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Feedback;
import dev.quorate.cli.terminal.Progress;
import dev.quorate.cli.terminal.Units;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** Visits a subtree, each znode after its parent. It is not a snapshot: concurrent changes may or may not be seen. */
public final class TreeWalk {
    public static final int ALL_LEVELS = Integer.MAX_VALUE;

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
            LinkedPath znode, int depth, @Nullable Stat stat) {
        public String path() {
            return znode.toString();
        }
    }

    /** Receives the znodes on the thread that runs the walk. */
    public interface Visitor {
        void accept(Visit visit) throws KeeperException, InterruptedException;
    }

    public TreeWalk(ZooKeeper zooKeeper, Feedback feedback) {
        this.zooKeeper = zooKeeper;
        this.feedback = feedback;
    }

    public void run(String top, int maxDepth, Visitor visitor) throws KeeperException, InterruptedException {
        // A stack holds only the siblings along a few branches, where a queue would hold a whole level.
        var unread = new ArrayDeque<>(List.of(new Visit(LinkedPath.of(top), 0, null)));
        var pipeline = new Pipeline();
        try (var progress = feedback.progress("Reading znodes", Progress.UNKNOWN, Progress.Unit.ITEMS)) {
            while (!unread.isEmpty() || !pipeline.isIdle()) {
                Visit next = unread.poll();
                if (next == null) {
                    pipeline.handleNext();
                    continue;
                }
                String path = next.path();
                Reply reply = (code, children, stat) -> {
                    if (code == KeeperException.Code.MARSHALLINGERROR.intValue()) {
                        throw ZooKeeperErrors.childListTooLong(ExitCode.FAILED, path);
                    } else if (next.depth() > 0 && Pipeline.isDenied(code)) {
                        denied.add(next.znode());
                        visitor.accept(next);
                    } else if (next.depth() == 0 || !Pipeline.isGone(code)) {
                        Pipeline.check(code, path);
                        visitor.accept(new Visit(next.znode(), next.depth(), stat));
                        for (String name : children) {
                            unread.push(new Visit(next.znode().child(name), next.depth() + 1, null));
                        }
                    }
                    progress.advance(1);
                };
                pipeline.send(done -> read(path, next.depth() < maxDepth, reply, done));
            }
        }
    }

    private interface Reply {
        void accept(int resultCode, List<String> children, Stat stat) throws KeeperException, InterruptedException;
    }

    private void read(String path, boolean withChildren, Reply reply, Consumer<Pipeline.Handler> done) {
        if (withChildren) {
            zooKeeper.getChildren(
                    path,
                    false,
                    (code, same, context, children, stat) -> done.accept(() -> reply.accept(code, children, stat)),
                    null);
        } else {
            zooKeeper.exists(
                    path,
                    false,
                    (code, same, context, stat) -> done.accept(() -> reply.accept(code, List.of(), stat)),
                    null);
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
