package dev.quorate.cli.console;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.cli.console.ModelTree.Node;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;

/** Draws an application's tree and its ordinary work, and a recursive delete in their midst. It knows what was lost. */
final class Accident {
    final ModelTree tree = new ModelTree();
    final String root;
    final String app;
    final String queue;

    /** The persistent znodes of the recursive delete, each as it was just before its own delete. */
    final SortedMap<String, Node> lost = new TreeMap<>();

    /** A time before each request of the recursive delete. */
    final List<Long> timesMs = new ArrayList<>();

    String lastJob = "";
    String target = "";
    Course course = Course.STEADY;

    private final Random random;
    private final PausedHistory clock;
    private final ZooKeeper culprit;
    private final ZooKeeper other;

    /** How a recursive delete goes. */
    enum Course {
        STEADY,
        SHORT_PAUSES,
        /** Steady, after the same session has finished jobs. */
        DRAINED_QUEUE,
        /** The log cannot show that the parts of these belong together. */
        LONG_PAUSE,
        RACING_PRODUCER,
        STOPS_MIDWAY;

        boolean isOneChange() {
            return this == STEADY || this == SHORT_PAUSES || this == DRAINED_QUEUE;
        }
    }

    private enum Tool {
        QUORATE,
        KAZOO,
        CURATOR,
        ZK_CLI
    }

    Accident(String root, Random random, PausedHistory clock, ZooKeeper culprit, ZooKeeper other) throws Exception {
        this.root = root;
        this.app = root + "/app";
        this.queue = app + "/q/jobs";
        this.random = random;
        this.clock = clock;
        this.culprit = culprit;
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

    private void consume(long workMs) throws Exception {
        tree.delete(culprit, List.of(tree.children(queue).getFirst()));
        clock.pause(workMs);
    }

    /** Finishes some or all of the jobs, without a producer. */
    private void drain() throws Exception {
        int workMs = any(List.of(1, 40, 300));
        int jobs = tree.children(queue).size();
        for (int i = jobs - random.nextInt(jobs - 2); i > 0; i--) {
            consume(workMs);
        }
        if (workMs == 1 || (workMs == 40 && tree.children(queue).isEmpty())) {
            clock.pause(8_000); // the pace alone does not tell these from a recursive delete
        }
    }

    /** Another session writes somewhere, perhaps to a znode that is about to be deleted. It spares the common ancestor. */
    void writeSomewhere() throws Exception {
        List<String> paths =
                tree.znodes.keySet().stream().filter(path -> !path.equals(app)).toList();
        switch (random.nextInt(3)) {
            case 0 -> tree.setAcl(other, any(paths));
            case 1 -> tree.setData(other, List.of(any(paths)));
            default -> tree.setData(other, List.of(any(paths), any(paths), any(paths)));
        }
    }

    /** Ends the culprit's session. */
    void deleteRecursively() throws Exception {
        course = any(List.of(Course.values()));
        target = course == Course.RACING_PRODUCER || course == Course.DRAINED_QUEUE
                ? any(List.of(app, app + "/q"))
                : any(List.of(app, app + "/q", app + "/config"));
        boolean drains = course == Course.DRAINED_QUEUE;
        if (drains) {
            drain();
        } else if (course.isOneChange()) {
            for (int i = random.nextInt(15); i > 0; i--) {
                consume(200);
                produce();
            }
        }
        String lock = drains || random.nextBoolean()
                ? null
                : tree.create(culprit, app + "/locks/lock-", CreateMode.EPHEMERAL_SEQUENTIAL);
        deleteTarget(any(List.of(Tool.values())));
        if (lock != null && tree.znodes.containsKey(lock) && random.nextBoolean()) {
            tree.delete(culprit, List.of(lock));
        }
        culprit.close();
        tree.znodes.values().removeIf(Node::ephemeral);
    }

    private void deleteTarget(Tool tool) throws Exception {
        List<String> remaining = order(tool);
        int batch = tool == Tool.QUORATE || tool == Tool.ZK_CLI ? any(List.of(1, 3, 100)) : 1;
        int turn = 1 + random.nextInt(remaining.size() - 1);
        if (tool == Tool.CURATOR) { // it tries the parent first
            assertThatThrownBy(() -> culprit.delete(target, -1)).isInstanceOf(KeeperException.NotEmptyException.class);
        }
        for (int done = 0; !remaining.isEmpty(); ) {
            List<String> next = remaining.subList(0, Math.min(batch, done < turn ? turn - done : remaining.size()));
            timesMs.add(clock.nowMs());
            lost.putAll(tree.delete(culprit, List.copyOf(next)));
            done += next.size();
            next.clear();
            if (random.nextInt(4) == 0) {
                writeSomewhere();
            }
            if (course == Course.RACING_PRODUCER && remaining.contains(queue) && random.nextInt(3) == 0) {
                remaining.add(remaining.indexOf(queue), produce());
            } else if (course == Course.SHORT_PAUSES && (done == turn || (done > turn && random.nextInt(8) == 0))) {
                // A pause between the deletes of a job and of its queue splits the row, as a long one does.
                boolean inQueue = remaining.contains(queue)
                        && lost.keySet().stream().anyMatch(path -> ModelTree.isIn(queue, path));
                clock.pause(inQueue ? 1 : any(List.of(500, 4_000, 55_000)));
            } else if (course == Course.LONG_PAUSE && done == turn) {
                clock.pause(any(List.of(4_000, 90_000)));
            } else if (course == Course.STOPS_MIDWAY && done == turn) {
                return;
            }
        }
    }

    private List<String> order(Tool tool) {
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
