package dev.quorate.cli.console;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.cli.console.ModelTree.Change;
import dev.quorate.cli.console.ModelTree.Node;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;

/**
 * Draws an application's tree and its ordinary work, and a recursive delete or a bad deploy in their midst. It knows which
 * changes were the accident. It takes no account of how History groups them.
 */
final class Accident {
    final ModelTree tree;
    final String root;
    final String app;
    final String queue;
    final List<Change> changes = new ArrayList<>();
    String lastJob = "";

    private final Random random;
    private final PausedHistory clock;
    private final Callable<ZooKeeper> newSession;
    private final ZooKeeper culprit;
    private final ZooKeeper other;

    private enum Tool {
        QUORATE,
        KAZOO,
        CURATOR,
        ZK_CLI
    }

    private interface Step {
        void run() throws Exception;
    }

    Accident(String root, Random random, PausedHistory clock, Callable<ZooKeeper> newSession, ZooKeeper other)
            throws Exception {
        this.tree = new ModelTree(clock);
        this.newSession = newSession;
        this.root = root;
        this.app = root + "/app";
        this.queue = app + "/q/jobs";
        this.random = random;
        this.clock = clock;
        this.culprit = newSession.call();
        this.other = other;
        for (String path : List.of(root, app, app + "/locks", app + "/q", queue, app + "/config")) {
            tree.create(other, path, CreateMode.PERSISTENT);
        }
        var config = new ArrayList<>(List.of(app + "/config"));
        for (int i = random.nextInt(8) == 0 ? 120 : 3 + random.nextInt(20); i > 0; i--) {
            String parent = config.get(random.nextInt(Math.min(config.size(), 5)));
            config.add(tree.create(other, parent + "/k" + i, CreateMode.PERSISTENT));
        }
        for (int i = 7 + random.nextInt(8); i > 0; i--) {
            produce();
        }
    }

    <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private String produce() throws Exception {
        lastJob = tree.create(other, queue + "/job-", CreateMode.PERSISTENT_SEQUENTIAL);
        return lastJob;
    }

    void happen() throws Exception {
        culprit.sync("/");
        clock.pause(any(List.of(1, 5_000, 120_000)));
        if (random.nextBoolean()) {
            deploy();
        } else {
            deleteRecursively();
        }
        clock.pause(any(List.of(1, 5_000, 120_000)));
        for (int i = random.nextInt(3) * random.nextInt(4); i > 0; i--) {
            goOn();
        }
    }

    private void byMistake(Step step) throws Exception {
        int start = tree.log.size();
        step.run();
        changes.addAll(tree.log.subList(start, tree.log.size()));
    }

    /** Another session writes somewhere, perhaps to a znode that the accident changes too. */
    private void writeSomewhere() throws Exception {
        List<String> paths = tree.subtree(root);
        switch (random.nextInt(3)) {
            case 0 -> tree.setAcl(other, any(paths));
            case 1 -> tree.setData(other, List.of(any(paths)));
            default -> tree.setData(other, List.of(any(paths), any(paths), any(paths)));
        }
    }

    /** The application goes on, and someone repairs a znode by hand or writes it again. */
    private void goOn() throws Exception {
        Change change = any(changes);
        String path = change.path();
        Node before = change.before();
        if (change.isEphemeral() || path.equals(root) || !tree.znodes.containsKey(ModelTree.parent(path))) {
            writeSomewhere();
        } else if (!tree.znodes.containsKey(path)) {
            tree.create(other, path, CreateMode.PERSISTENT);
        } else {
            switch (random.nextInt(4)) {
                case 0 -> tree.setData(other, path, (before == null ? tree.get(path) : before).data());
                case 1 -> tree.setData(other, path, tree.get(path).data());
                case 2 -> tree.delete(other, tree.subtree(any(List.of(path, path, app))));
                default -> writeSomewhere();
            }
        }
    }

    /** Mixes all kinds of writes, from one session, a few, or a new one each. A service keeps writing one znode. */
    private void deploy() throws Exception {
        String config = app + "/config";
        String busy = tree.create(other, config + "/status", CreateMode.PERSISTENT);
        int writes = any(List.of(1, 4, 12, 30));
        int maxSessions = any(List.of(1, 1, 3, 12));
        var sessions = new ArrayList<>(List.of(culprit));
        for (int i = 0; i < writes; i++) {
            if (i > 0 && sessions.size() < maxSessions) {
                sessions.add(newSession.call());
            }
            ZooKeeper session = sessions.get(i % sessions.size());
            List<String> paths = tree.subtree(config);
            String path = any(paths);
            String name = path + "/new" + i;
            byMistake(() -> {
                switch (random.nextInt(8)) {
                    case 0 -> tree.setAcl(session, path);
                    case 1 -> tree.create(session, name, CreateMode.PERSISTENT);
                    case 2 -> tree.setData(session, List.of(path, any(paths), path));
                    case 3, 4 -> replace(session, path.equals(config) ? busy : path);
                    default -> tree.setData(session, List.of(path));
                }
            });
            if (random.nextInt(3) == 0 && tree.znodes.containsKey(busy)) {
                tree.setData(other, List.of(busy));
            } else if (random.nextInt(6) == 0) {
                writeSomewhere();
            }
            clock.pause(any(List.of(1, 1, 1, 300, 9_000)));
        }
    }

    /** Deletes a subtree, and may create its top again. */
    private void replace(ZooKeeper session, String path) throws Exception {
        boolean exists = tree.znodes.containsKey(path);
        if (exists) {
            tree.delete(session, tree.subtree(path));
        }
        if (!exists || random.nextInt(3) == 0) {
            tree.create(session, path, CreateMode.PERSISTENT);
        }
    }

    /** The same session may have finished jobs just before, at any pace. */
    private void deleteRecursively() throws Exception {
        int workMs = any(List.of(1, 40, 300));
        boolean produces = random.nextInt(3) == 0;
        for (int i = random.nextInt(tree.children(queue).size() + 1); i > 0; i--) {
            tree.delete(culprit, List.of(tree.children(queue).getFirst()));
            clock.pause(workMs);
            if (produces) {
                produce();
            }
        }
        clock.pause(any(List.of(1, 300, 8_000)));
        if (random.nextBoolean()) {
            tree.create(culprit, app + "/locks/lock-", CreateMode.EPHEMERAL_SEQUENTIAL);
        }
        deleteSubtree(any(List.of(app, app + "/q", app + "/config")), any(List.of(Tool.values())));
        culprit.close();
        for (String lock : tree.children(app + "/locks")) {
            tree.apply(culprit, 0, lock, true, true, null);
        }
    }

    /** It may pause anywhere, race with a producer, stop midway, or be finished by another session. */
    private void deleteSubtree(String target, Tool tool) throws Exception {
        List<String> remaining = order(target, tool);
        int batch = tool == Tool.QUORATE || tool == Tool.ZK_CLI ? any(List.of(1, 3, 100)) : 1;
        int turn = 1 + random.nextInt(remaining.size() - 1);
        int paceMs = any(List.of(1, 1, 50, 100));
        boolean races = random.nextInt(4) == 0;
        if (tool == Tool.CURATOR) { // it tries the parent first
            assertThatThrownBy(() -> culprit.delete(target, -1)).isInstanceOf(KeeperException.NotEmptyException.class);
        }
        ZooKeeper session = culprit;
        for (int done = 0; !remaining.isEmpty(); ) {
            List<String> next = remaining.subList(0, Math.min(batch, done < turn ? turn - done : remaining.size()));
            ZooKeeper deleter = session;
            byMistake(() -> tree.delete(deleter, List.copyOf(next)));
            done += next.size();
            next.clear();
            if (random.nextInt(4) == 0) {
                writeSomewhere();
            }
            if (races && remaining.contains(queue) && random.nextInt(3) == 0) {
                remaining.add(remaining.indexOf(queue), produce());
            }
            clock.pause(done == turn ? any(List.of(paceMs, 500, 4_000, 55_000, 90_000)) : paceMs);
            if (done == turn && random.nextInt(6) == 0) {
                return;
            } else if (done == turn && random.nextInt(6) == 0) {
                session = newSession.call();
            }
        }
    }

    private List<String> order(String target, Tool tool) {
        var paths = new ArrayList<String>();
        if (tool == Tool.ZK_CLI) {
            paths.add(target);
            for (int i = 0; i < paths.size(); i++) {
                paths.addAll(tree.children(paths.get(i)));
            }
        } else {
            addDepthFirst(target, paths, tool != Tool.QUORATE);
        }
        Collections.reverse(paths);
        return paths;
    }

    private void addDepthFirst(String path, List<String> paths, boolean inAnyOrder) {
        paths.add(path);
        var children = new ArrayList<>(tree.children(path));
        if (inAnyOrder) {
            Collections.shuffle(children, random);
        }
        children.forEach(child -> addDepthFirst(child, paths, inAnyOrder));
    }
}
