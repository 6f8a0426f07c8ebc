package dev.quorate.bench.features;

import dev.quorate.bench.client.PacedWriters;
import dev.quorate.bench.features.Feature.Baseline;
import dev.quorate.bench.features.Feature.Group;
import dev.quorate.bench.features.Feature.Sizes;
import dev.quorate.bench.server.Members;
import dev.quorate.testkit.Relay;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The rows in which the tool and the console work through a subtree. */
final class SubtreeRows {
    /** In each direction. */
    private static final Duration FAR_DELAY = Duration.ofMillis(10);

    private static final int BYSTANDER_WRITES_PER_SECOND = 200;

    private final String prefix;
    private final Shape shape;
    private final Sizes sizes;
    private final boolean far;

    /** The state of the subtree before a restore. */
    private enum Damage {
        NONE,
        DELETED,
        CHANGED
    }

    /** Gets the subtree, and the address at which to reach its server. */
    private interface Step {
        Cost run(Lab lab, Subtree tree, String address, int size) throws Exception;
    }

    private SubtreeRows(String prefix, Shape shape, int small, int large) {
        this.prefix = prefix;
        this.shape = shape;
        this.sizes = new Sizes(small, large, "znodes");
        this.far = prefix.equals("far-");
    }

    static List<Group> groups() {
        var wide = new SubtreeRows("", Shape.WIDE, 10_000, 300_000);
        var flat = new SubtreeRows("", Shape.FLAT, 3_000, 100_000);
        return Stream.of(
                        List.of(
                                wide.tree(),
                                wide.du(),
                                wide.search(),
                                wide.restore("restore-intact", Damage.NONE),
                                wide.delete(),
                                wide.restore("restore-path", Damage.DELETED),
                                wide.besideDelete()),
                        new SubtreeRows("", Shape.WIDE, 1_000, 30_000).overwrite(),
                        List.of(flat.list("ls"), flat.list("ls-long", "--long")),
                        new SubtreeRows("flat-", Shape.FLAT, 3_000, 100_000).basics(),
                        new SubtreeRows("deep-", Shape.DEEP, 1_000, 30_000).basics(),
                        new SubtreeRows("long-", Shape.LONG, 1_000, 30_000).basics(),
                        new SubtreeRows("values-", Shape.VALUES, 10, 100).basics(),
                        new SubtreeRows("far-", Shape.WIDE, 1_000, 30_000).basics(),
                        new SubtreeRows("far-", Shape.WIDE, 20, 200).overwrite())
                .map(rows -> new Group("subtrees", false, rows))
                .toList();
    }

    private List<Feature> basics() {
        return List.of(tree(), du(), delete(), restore("restore-path", Damage.DELETED));
    }

    private List<Feature> overwrite() {
        return List.of(restore("restore-overwrite", Damage.CHANGED));
    }

    private Feature list(String name, String... options) {
        Object[] words =
                Stream.concat(Stream.of("ls", Shape.ROOT), Stream.of(options)).toArray();
        return row(
                name,
                (lab, tree, address, size) ->
                        tool(lab, tree.filled(), address, words).printingLines(size),
                (_, tree, address, size) ->
                        tree.filled().baseline(name, address).printingLines(size));
    }

    private Feature tree() {
        return row(
                "tree",
                (lab, tree, address, size) ->
                        tool(lab, tree.filled(), address, "tree", Shape.ROOT).printingLines(size),
                (_, tree, address, size) ->
                        tree.filled().baseline("tree", address).printingLines(size));
    }

    private Feature du() {
        return row(
                "du",
                (lab, tree, address, size) -> tool(lab, tree.filled(), address, "du", Shape.ROOT, "-o", "json")
                        .printing("\"znodes\":" + (size + 1) + "\\b"),
                (_, tree, address, size) ->
                        tree.filled().baseline("du", address).printing((size + 1) + " znodes"));
    }

    /** Only the last znode has the text. */
    private Feature search() {
        return row(
                "console-search",
                (lab, tree, _, size) -> {
                    try (var console = new Console(lab, tree.filled().server())) {
                        return console.time(
                                "search",
                                Map.of("path", Shape.ROOT, "text", (size - 1) + "v", "inData", true),
                                found -> found.path("searched").asInt() == size + 1
                                        && found.path("matches").size() == 1);
                    }
                },
                (_, tree, address, size) ->
                        tree.filled().baseline("search", address).printing(shape.path(size - 1)));
    }

    private Feature delete() {
        return row("delete", deleting(SubtreeRows::toolDeletes), deleting(SubtreeRows::multisDelete));
    }

    private Feature besideDelete() {
        return row("delete-p99", deleting(p99(SubtreeRows::toolDeletes)), deleting(p99(SubtreeRows::multisDelete)));
    }

    private static Cost toolDeletes(Lab lab, Subtree tree, String address, int size) throws Exception {
        return tool(lab, tree, address, "delete", Shape.ROOT, "--recursive", "--yes")
                .cost();
    }

    private static Cost multisDelete(Lab lab, Subtree tree, String address, int size) throws Exception {
        return tree.baseline("delete", address).cost();
    }

    private static Step deleting(Step delete) {
        return (lab, tree, address, size) -> {
            Cost cost = delete.run(lab, tree.filled(), address, size);
            Feature.check(tree.with(Multis::count) == -1, "the subtree still exists");
            return cost;
        };
    }

    /** Replaces the time of a step with the p99 of other clients' writes during it. */
    private static Step p99(Step step) {
        return (lab, tree, address, size) -> {
            Members members = tree.server().members();
            members.awaitIdle();
            try (var writers = PacedWriters.start(members.clients(), Server.DATA_BYTES, BYSTANDER_WRITES_PER_SECOND)) {
                step.run(lab, tree, address, size);
                return new Cost((double) writers.finish().getValueAtPercentile(99) / Cost.NANOS_PER_MS, Double.NaN);
            }
        };
    }

    /** The baseline must also read and verify the backup, for which it runs {@code inspect}. */
    private Feature restore(String name, Damage damage) {
        Step ours = (lab, tree, address, _) -> {
            var words = new ArrayList<Object>(List.of("restore", tree.backup(), "--path", Shape.ROOT, "--yes"));
            if (damage == Damage.CHANGED) {
                words.add("--overwrite");
            }
            return tool(lab, tree, address, words.toArray()).cost();
        };
        Step theirs = (lab, tree, address, _) -> tool(lab, tree, address, "inspect", tree.backup())
                .cost()
                .plus(tree.baseline("restore", address).cost());
        return new Feature(
                prefix + name,
                sizes,
                job(restoring(damage, ours)),
                new Baseline("inspect + multis", job(restoring(damage, theirs))));
    }

    private static Step restoring(Damage damage, Step restore) {
        return (lab, tree, address, size) -> {
            tree.backup();
            switch (damage) {
                case NONE -> tree.filled();
                case DELETED -> tree.delete();
                case CHANGED ->
                    tree.filled().with(multis -> {
                        multis.change(size);
                        return true;
                    });
            }
            Cost cost = restore.run(lab, tree, address, size);
            int wrong = tree.with(multis -> multis.restore(size));
            Feature.check(wrong == 0, wrong + " znodes were not restored");
            return cost;
        };
    }

    private static Commands.Outcome tool(Lab lab, Subtree tree, String address, Object... words) throws Exception {
        return Commands.tool(lab, tree.server(), Map.of("QUORATE_SERVER", address), words);
    }

    private Feature row(String name, Step ours, Step multis) {
        return new Feature(prefix + name, sizes, job(ours), new Baseline("multis", job(multis)));
    }

    private Feature.Job job(Step step) {
        return (lab, size) -> {
            lab.shared("warm-up", Boolean.class, () -> warmUp(lab));
            Subtree tree = Subtree.of(lab, shape, size);
            if (!far) {
                return step.run(lab, tree, tree.server().address(), size);
            }
            int port = tree.server().socket().getPort();
            lab.shared("relay", AutoCloseable.class, () -> Relay.delaying(port, FAR_DELAY, _ -> false));
            return step.run(lab, tree, Relay.HOST + ":" + port, size);
        };
    }

    /** Otherwise the first row would pay for the server's compilation of multis and child lists. */
    private static boolean warmUp(Lab lab) throws Exception {
        if (!lab.isQuick()) {
            Subtree tree = Subtree.of(lab, Shape.WIDE, 30_000).filled();
            Commands.tool(lab, tree.server(), "du", Shape.ROOT);
            tree.delete();
        }
        return true;
    }
}
