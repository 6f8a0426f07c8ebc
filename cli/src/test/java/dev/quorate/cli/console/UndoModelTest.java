package dev.quorate.cli.console;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quorate.cli.console.Accident.Course;
import dev.quorate.cli.console.ModelTree.Node;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.testkit.SeededTest;
import dev.quorate.testkit.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * Draws histories, undoes a row of each through the console's calls, and compares the tree with a {@link ModelTree}.
 */
@Tag("integration")
class UndoModelTest {
    /** Each call replays the whole log, so an ensemble serves only a few seeds. */
    private static final int SEEDS_PER_ENSEMBLE = 30;

    private static final List<String> DELETES = List.of("DELETE", "DELETE_CHILDREN");
    private static final List<String> ALL = List.of("CREATE", "SET_DATA", "SET_ACL", "DELETE", "DELETE_CHILDREN");

    @SeededTest(fixed = 20, from = 1)
    void undoRestoresExactlyWhatWasLost(Seeds seeds, @TempDir Path folder) throws Exception {
        boolean hasMore = true;
        for (int round = 0; hasMore; round++) {
            try (var ensemble = new InProcessEnsemble(folder.resolve("round-" + round), 1);
                    var clock = new PausedHistory(ensemble);
                    var relay = new RacingRelay(ensemble.socketAddress(1));
                    var other = connect(ensemble);
                    var console = new RunningConsole(ensemble.cli()
                            .start("ui", "--allow-writes", "-s", relay.address(), "-e", clock.address()))) {
                for (int i = 0; hasMore && i < SEEDS_PER_ENSEMBLE; i++) {
                    hasMore = seeds.runNext(seed -> {
                        try (var culprit = connect(ensemble)) {
                            new Trial(seed, clock, relay, console, culprit, other).run();
                        }
                    });
                }
            }
        }
    }

    private static ZooKeeper connect(InProcessEnsemble ensemble) throws Exception {
        return new ZooKeeper(ensemble.clientAddress(1), 60_000, event -> {});
    }

    private static final class Trial {
        private final Random random;
        private final RacingRelay relay;
        private final RunningConsole console;
        private final ZooKeeper culprit;
        private final ZooKeeper other;
        private final Accident accident;
        private final ModelTree tree;
        private final String session;

        Trial(
                long seed,
                PausedHistory clock,
                RacingRelay relay,
                RunningConsole console,
                ZooKeeper culprit,
                ZooKeeper other)
                throws Exception {
            this.random = new Random(new Random(seed).nextLong());
            this.relay = relay;
            this.console = console;
            this.culprit = culprit;
            this.other = other;
            this.accident = new Accident("/seed-" + seed, random, clock, culprit, other);
            this.tree = accident.tree;
            culprit.sync("/");
            this.session = "0x" + Long.toHexString(culprit.getSessionId());
            clock.pause(accident.any(List.of(1, 120_000)));
        }

        void run() throws Exception {
            switch (random.nextInt(6)) {
                case 0 -> undoOneWrite();
                case 1 -> undoMassOverwrite();
                default -> undoRecursiveDelete();
            }
        }

        private List<JsonNode> rows(String path, long sinceMs, List<String> kinds, String author) throws Exception {
            var rows = new ArrayList<JsonNode>();
            for (String before = ""; before != null; ) {
                JsonNode page = console.call(
                        "history",
                        Map.of("path", path, "sinceMs", sinceMs, "before", before, "kinds", kinds, "session", author));
                page.get("changes").forEach(rows::add);
                before = page.get("older").textValue();
            }
            return rows;
        }

        /** Chooses the start of the replay as the page does. */
        private JsonNode preview(JsonNode row, boolean withEarlier) throws Exception {
            JsonNode start = withEarlier ? row.get("earlier") : row;
            long fromMs = start.get("cut").asBoolean()
                    ? 0
                    : start.get(withEarlier ? "timeMs" : "firstTimeMs").asLong();
            return console.call(
                    "preview-undo",
                    Map.of("id", row.get("id"), "session", session, "fromMs", fromMs, "withEarlier", withEarlier));
        }

        private void undoRecursiveDelete() throws Exception {
            Node app = tree.get(accident.app);
            accident.deleteRecursively();
            Course course = accident.course;
            SortedMap<String, Node> lost = new TreeMap<>(accident.lost);
            if (lost.isEmpty()) {
                return; // it has stopped after a lock
            }
            String inside = accident.any(List.copyOf(lost.keySet()));
            String path = accident.any(
                    course == Course.STOPS_MIDWAY
                            ? List.of(accident.target, accident.root)
                            : List.of(inside, inside, ModelTree.parent(inside), accident.target, accident.root));
            long sinceMs = course.isOneChange() && random.nextBoolean() ? accident.any(accident.timesMs) : 0;
            JsonNode row =
                    rows(path, sinceMs, accident.any(List.of(DELETES, ALL)), accident.any(List.of("", session)))
                            .stream()
                            .filter(each -> DELETES.contains(each.get("kind").asText())
                                    && each.get("restorable").asBoolean())
                            .filter(each -> course == Course.STOPS_MIDWAY
                                    || each.get("path").asText().equals(accident.target))
                            .findFirst()
                            .orElseThrow(
                                    () -> new AssertionError("The history of " + path + " lacks " + accident.target));

            if (course != Course.STOPS_MIDWAY && !accident.target.equals(accident.app) && random.nextInt(4) == 0) {
                tree.setData(other, List.of(accident.app));
                deleteTheRestOfTheApplication();
            } else if (course != Course.STOPS_MIDWAY && random.nextInt(3) == 0) {
                tree.create(other, accident.target, CreateMode.PERSISTENT); // the application restarts
            }
            JsonNode preview = preview(row, false);
            if (!course.isOneChange() && !row.get("earlier").isNull()) {
                preview = preview(row, true);
            }
            if (!tree.znodes.containsKey(accident.app)) {
                lost.putIfAbsent(accident.app, app);
            }
            if (undo(preview, lost, random.nextBoolean()) && lost.containsKey(accident.queue)) {
                assertThat(tree.create(other, accident.queue + "/job-", CreateMode.PERSISTENT_SEQUENTIAL))
                        .isGreaterThan(accident.lastJob);
            }
            assertThat(rows(accident.root, 0, ALL, ""))
                    .noneMatch(each -> each.get("path").asText().contains("quorate"));
        }

        private void deleteTheRestOfTheApplication() throws Exception {
            tree.delete(
                    other,
                    tree.znodes.descendingKeySet().stream()
                            .filter(path -> ModelTree.isIn(accident.app, path))
                            .toList());
        }

        private void undoOneWrite() throws Exception {
            String path = accident.any(List.copyOf(tree.znodes.keySet()));
            boolean acl = random.nextInt(3) == 0;
            List<Node> before = List.of(tree.get(path));
            if (acl) {
                tree.setAcl(culprit, path);
            } else {
                before = tree.setData(culprit, random.nextBoolean() ? List.of(path) : List.of(path, path, path));
            }
            for (int i = random.nextInt(8); i > 0; i--) {
                accident.writeSomewhere();
            }
            int chosen = random.nextInt(before.size());
            JsonNode row = rows(accident.any(List.of(path, accident.root)), 0, ALL, session)
                    .reversed()
                    .get(chosen);
            Node now = tree.get(path);
            Node old = before.get(chosen);
            var wanted = acl ? new Node(now.data(), old.reader(), false) : new Node(old.data(), now.reader(), false);
            undo(preview(row, false), Map.of(path, wanted), true);
        }

        private void undoMassOverwrite() throws Exception {
            String top = accident.app + "/config";
            var before = new TreeMap<>(tree.znodes);
            before.keySet().removeIf(path -> !ModelTree.isIn(top, path));
            for (String path : before.keySet()) {
                tree.setData(culprit, List.of(path));
            }
            accident.writeSomewhere();
            JsonNode first = rows(top, 0, ALL, session).getLast();
            undo(
                    console.call(
                            "preview-subtree",
                            Map.of("path", top, "zxid", first.get("undoZxid"), "timeMs", first.get("timeMs"))),
                    before,
                    true);
        }

        /** Checks the preview, runs it, perhaps beside a writer, and checks the tree. Returns whether it has finished. */
        private boolean undo(JsonNode preview, Map<String, Node> wanted, boolean overwrite) throws Exception {
            var missing = new TreeMap<>(wanted);
            missing.keySet().removeAll(tree.znodes.keySet());
            var changed = new TreeMap<>(wanted);
            changed.entrySet()
                    .removeIf(each -> missing.containsKey(each.getKey())
                            || each.getValue().equals(tree.get(each.getKey())));
            var writes = new TreeMap<>(missing);
            writes.putAll(changed);
            assertThat(preview.get("writes").findValuesAsText("path"))
                    .as("the previewed writes")
                    .containsExactlyInAnyOrderElementsOf(writes.keySet());
            assertThat(preview.at("/counts/missing").asInt()).isEqualTo(missing.size());
            assertThat(preview.at("/counts/changed").asInt()).isEqualTo(changed.size());
            if (!overwrite) {
                changed.keySet().forEach(writes::remove);
            }

            var statsBefore = new TreeMap<String, Stat>();
            ModelTree.read(other, accident.root, new TreeMap<>(), statsBefore);
            var request = Map.of("plan", preview.get("plan"), "overwrite", overwrite, "job", "");
            List<String> contested = changed.keySet().stream()
                    .filter(path -> !requireNonNull(wanted.get(path))
                            .data()
                            .equals(tree.get(path).data()))
                    .toList();
            if (overwrite && !contested.isEmpty() && random.nextBoolean()) {
                undoBesideAWriter(request, writes, accident.any(contested));
                return false;
            }
            JsonNode done = console.call("undo", request);
            assertThat(done.get("created").asInt() + done.get("overwritten").asInt())
                    .isEqualTo(writes.size());
            tree.znodes.putAll(writes);
            var live = new TreeMap<String, Node>();
            var stats = new TreeMap<String, Stat>();
            ModelTree.read(other, accident.root, live, stats);
            assertThat(live).isEqualTo(tree.znodes);
            statsBefore.keySet().removeAll(writes.keySet());
            statsBefore.forEach((path, before) -> assertThat(stats.get(path))
                    .as(path)
                    .returns(before.getMzxid(), Stat::getMzxid)
                    .returns(before.getAversion(), Stat::getAversion));
            return true;
        }

        private void undoBesideAWriter(Map<String, ?> request, SortedMap<String, Node> writes, String contested)
                throws Exception {
            if (random.nextBoolean()) {
                relay.before(
                        requireNonNull(writes.get(contested)).data(), () -> tree.setData(other, List.of(contested)));
            } else if (tree.children(contested).isEmpty() && random.nextBoolean()) {
                // The new znode reaches the version that the preview has seen.
                int version = other.exists(contested, false).getVersion();
                tree.delete(other, List.of(contested));
                tree.create(other, contested, CreateMode.PERSISTENT);
                for (int i = 0; i < version; i++) {
                    tree.setData(other, List.of(contested));
                }
            } else {
                tree.setData(other, List.of(contested));
            }
            String failure = console.failure("undo", request);
            assertThat(failure)
                    .startsWith("CONFLICT")
                    .contains(contested + " since the preview")
                    .doesNotContain(" 0 of 0 ");

            var live = new TreeMap<String, Node>();
            ModelTree.read(other, accident.root, live, new TreeMap<>());
            assertThat(live.get(contested)).as("the newer write").isEqualTo(tree.get(contested));
            writes.entrySet().removeIf(each -> !each.getValue().equals(live.get(each.getKey())));
            tree.znodes.putAll(writes);
            assertThat(live).isEqualTo(tree.znodes);
            assertThat(Pattern.compile("(?:after|and) (\\d+) of")
                            .matcher(failure)
                            .results()
                            .mapToInt(tally -> Integer.parseInt(tally.group(1)))
                            .sum())
                    .as(failure)
                    .isEqualTo(writes.size());
        }
    }
}
