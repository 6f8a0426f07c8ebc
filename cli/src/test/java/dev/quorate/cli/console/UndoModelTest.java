package dev.quorate.cli.console;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quorate.cli.backup.restore.UndoOutcome;
import dev.quorate.cli.console.HistoryCalls.Boundary;
import dev.quorate.cli.console.HistoryCalls.UndoSelection;
import dev.quorate.cli.console.ModelTree.Change;
import dev.quorate.cli.console.ModelTree.Node;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.testkit.SeededTest;
import dev.quorate.testkit.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * Draws accidents, undoes a selection of each through the console's calls, and compares with an {@link UndoModel}.
 */
@Tag("integration")
class UndoModelTest {
    /** Each call replays the whole log, so an ensemble serves only a few seeds. */
    private static final int SEEDS_PER_ENSEMBLE = 30;

    private static final List<String> ALL = List.of("CREATE", "SET_DATA", "SET_ACL", "DELETE", "DELETE_CHILDREN");

    @SeededTest(fixed = 20, from = 1)
    void undoRestoresTheSelectionAndAccountsForEachZnode(Seeds seeds, @TempDir Path folder) throws Exception {
        boolean hasMore = true;
        for (int round = 0; hasMore; round++) {
            try (var ensemble = new InProcessEnsemble(folder.resolve("round-" + round), 1, PausedHistory.NO_SNAPSHOTS);
                    var clock = new PausedHistory(ensemble);
                    var relay = new RacingRelay(ensemble.socketAddress(1));
                    var other = connect(ensemble);
                    var console = new RunningConsole(ensemble.cli()
                            .start("ui", "--allow-writes", "-s", relay.address(), "-e", clock.address()))) {
                for (int i = 0; hasMore && i < SEEDS_PER_ENSEMBLE; i++) {
                    hasMore = seeds.runNext(seed -> {
                        var sessions = new ArrayList<ZooKeeper>();
                        Callable<ZooKeeper> newSession = () -> {
                            sessions.add(connect(ensemble));
                            sessions.getLast().sync("/");
                            return sessions.getLast();
                        };
                        try {
                            new Trial(seed, clock, relay, console, newSession, other).run();
                        } finally {
                            closeAll(sessions);
                        }
                    });
                }
            }
        }
    }

    private static ZooKeeper connect(InProcessEnsemble ensemble) throws Exception {
        return new ZooKeeper(ensemble.clientAddress(1), 60_000, event -> {});
    }

    /** Each close waits for 100 ms. */
    private static void closeAll(List<ZooKeeper> sessions) {
        try (var threads = Executors.newCachedThreadPool()) {
            for (ZooKeeper session : sessions) {
                var unused = threads.submit(() -> session.close(60_000));
            }
        }
    }

    private static final class Trial {
        private final Random random;
        private final RacingRelay relay;
        private final RunningConsole console;
        private final ZooKeeper other;
        private final Accident accident;
        private final ModelTree tree;

        Trial(
                long seed,
                PausedHistory clock,
                RacingRelay relay,
                RunningConsole console,
                Callable<ZooKeeper> newSession,
                ZooKeeper other)
                throws Exception {
            this.random = new Random(new Random(seed).nextLong());
            this.relay = relay;
            this.console = console;
            this.other = other;
            other.sync("/");
            clock.pause(200_000); // the changes of the previous seed are not nearby
            this.accident = new Accident("/seed-" + seed, random, clock, newSession, other);
            this.tree = accident.tree;
            accident.happen();
            clock.pause(10); // no boundary includes the undo itself
        }

        void run() throws Exception {
            UndoSelection selection = proposalOfARow();
            switch (random.nextInt(3)) {
                case 0 -> selection = covering();
                case 1 -> {
                    for (int i = 1 + random.nextInt(3); i > 0; i--) {
                        selection = moved(selection);
                    }
                }
                default -> {}
            }
            JsonNode preview = preview(selection);
            checkNearby(preview.get("nearby"), selection);
            JsonNode result = undo(selection, preview, true);
            checkAccident(selection, result);
            if (random.nextBoolean()) {
                undo(selection, preview(selection), false);
            }
            assertThat(rows(accident.root))
                    .noneMatch(each -> each.get("path").asText().contains("quorate"));
        }

        private List<JsonNode> rows(String path) throws Exception {
            var rows = new ArrayList<JsonNode>();
            for (String before = ""; before != null; ) {
                JsonNode page = console.call(
                        "history", Map.of("path", path, "sinceMs", 0, "before", before, "kinds", ALL, "session", ""));
                page.get("changes").forEach(rows::add);
                before = page.get("older").textValue();
            }
            return rows;
        }

        /** Takes a row that has a change of the accident, from the history of that change's znode. */
        private UndoSelection proposalOfARow() throws Exception {
            Change change = accident.any(accident.changes);
            for (JsonNode row : rows(change.path())) {
                UndoSelection selection = RunningConsole.proposal(row);
                List<Change> selected = new UndoModel(tree, selection, path -> false).selected;
                assertThat(selected)
                        .as("%s", row)
                        .hasSizeGreaterThanOrEqualTo(row.get("znodes").asInt());
                assertThat(selected.getFirst().boundary()).isEqualTo(selection.first());
                assertThat(selected.getLast().boundary()).isEqualTo(selection.last());
                if (selected.contains(change)) {
                    return selection;
                }
            }
            throw new AssertionError("No row covers " + change);
        }

        private UndoSelection covering() {
            Set<String> sessions =
                    accident.changes.stream().map(Change::session).collect(toSet());
            return new UndoSelection(
                    accident.any(List.of(accident.app, accident.root)),
                    accident.changes.getFirst().boundary(),
                    accident.changes.getLast().boundary(),
                    sessions.size() == 1 && random.nextBoolean()
                            ? sessions.iterator().next()
                            : "");
        }

        private UndoSelection moved(UndoSelection old) {
            Change change = accident.any(random.nextBoolean() ? tree.log : accident.changes);
            Boundary target = random.nextBoolean() ? change.boundary() : new Boundary("", change.timeMs());
            // Changes of one multi have the same time, so only their ids order them.
            boolean isBeforeLast = old.last().id().isEmpty()
                    ? change.timeMs() <= old.last().timeMs()
                    : tree.indexOf(change.id()) <= tree.indexOf(old.last().id());
            boolean isAfterFirst = old.first().id().isEmpty()
                    ? change.timeMs() >= old.first().timeMs()
                    : tree.indexOf(change.id()) >= tree.indexOf(old.first().id());
            String wider = old.path().equals(accident.root) ? old.path() : ModelTree.parent(old.path());
            return switch (random.nextInt(4)) {
                case 0 -> new UndoSelection(wider, old.first(), old.last(), old.session());
                case 1 -> new UndoSelection(old.path(), old.first(), old.last(), "");
                default ->
                    isBeforeLast && (!isAfterFirst || random.nextBoolean())
                            ? new UndoSelection(old.path(), target, old.last(), old.session())
                            : new UndoSelection(old.path(), old.first(), target, old.session());
            };
        }

        private JsonNode preview(UndoSelection selection) throws Exception {
            JsonNode preview = console.preview(selection);
            var model = new UndoModel(tree, selection, path -> false);
            checkAccount(preview.get("account"), model);
            List<String> listed = preview.get("writes").findValuesAsText("path");
            Set<String> changedSince = model.paths("CHANGED_SINCE");
            assertThat(listed).hasSize(changedSince.size() + model.writes.size());
            assertThat(listed.subList(0, changedSince.size())).hasSameElementsAs(changedSince);
            assertThat(listed.subList(changedSince.size(), listed.size())).hasSameElementsAs(model.writes.keySet());
            return preview;
        }

        private static void checkAccount(JsonNode account, UndoModel model) {
            for (UndoOutcome outcome : UndoOutcome.values()) {
                Set<String> paths = model.paths(outcome.name());
                assertThat(account.at("/counts/" + outcome).asInt(-1))
                        .as("%s %s in %s", outcome, paths, account)
                        .isEqualTo(paths.size());
                if (outcome.isLeft()) {
                    assertThat(account.at("/left/" + outcome))
                            .map(JsonNode::asText)
                            .containsExactlyInAnyOrderElementsOf(paths);
                }
            }
        }

        /** The page shows the selection through these lists and counts. */
        private void checkNearby(JsonNode nearby, UndoSelection selection) {
            var model = new UndoModel(tree, selection, path -> false);
            boolean hasOneSession = !selection.session().isEmpty();
            var counts = new TreeMap<String, Long>();
            var listed = new ArrayList<String>();
            for (Change change : tree.log) {
                String place = model.place(change);
                boolean isListed = place.contains("PATH") || (hasOneSession && place.endsWith("SESSION"));
                if (!place.isEmpty()) {
                    counts.merge(place, 1L, Long::sum);
                }
                if (isListed && change.before() != null && !change.isEphemeral()) {
                    counts.merge(place + " losses", 1L, Long::sum);
                }
                if (isListed) {
                    listed.add(change.id() + " " + change.timeMs() + " " + change.session() + " " + place);
                }
            }
            var shownCounts = new TreeMap<String, Long>();
            for (JsonNode tally : nearby.get("tallies")) {
                String place =
                        tally.get("zone").asText() + " " + tally.get("scope").asText();
                shownCounts.put(place, tally.at("/all/changes").asLong());
                if (!tally.get("losses").isNull()) {
                    shownCounts.put(
                            place + " losses", tally.at("/losses/changes").asLong());
                }
            }
            assertThat(shownCounts).isEqualTo(counts);
            var shown = new ArrayList<String>();
            for (String list : List.of("before", "head", "tail", "after")) {
                String zone = list.equals("head") || list.equals("tail") ? "BETWEEN" : list.toUpperCase(Locale.ROOT);
                for (JsonNode entry : nearby.get(list)) {
                    shown.add(entry.get("id").asText() + " " + entry.get("timeMs") + " "
                            + entry.get("session").asText() + " " + zone + " "
                            + entry.get("scope").asText());
                }
            }
            assertThat(shown).isEqualTo(listed);
        }

        /** The first property: the tree afterward is the model's result, also beside a writer. */
        private JsonNode undo(UndoSelection selection, JsonNode preview, boolean mayInclude) throws Exception {
            boolean includeAll = mayInclude && random.nextInt(4) == 0;
            Set<String> include = new TreeSet<>(new UndoModel(tree, selection, path -> false).paths("CHANGED_SINCE"));
            include.removeIf(path -> !mayInclude || random.nextInt(3) > 0);
            var model = new UndoModel(tree, selection, path -> includeAll || include.contains(path));
            if (random.nextBoolean()) {
                race(model);
            }
            boolean recreatesQueue =
                    model.writes.containsKey(accident.queue) && !tree.znodes.containsKey(accident.queue);
            var statsBefore = new TreeMap<String, Stat>();
            ModelTree.read(other, accident.root, new TreeMap<>(), statsBefore);

            JsonNode result = console.call(
                    "undo",
                    Map.of("plan", preview.get("plan"), "include", include, "includeAll", includeAll, "job", ""));

            for (var write : model.writes.entrySet()) {
                Node old = tree.znodes.get(write.getKey());
                Node now = write.getValue();
                boolean data = old == null || !old.data().equals(now.data());
                tree.apply(
                        other, tree.log.size(), write.getKey(), data, old == null || old.reader() != now.reader(), now);
            }
            var live = new TreeMap<String, Node>();
            var stats = new TreeMap<String, Stat>();
            ModelTree.read(other, accident.root, live, stats);
            assertThat(live).as("the tree after the undo of %s", selection).isEqualTo(tree.znodes);
            assertThat(result.get("failure").textValue()).isNull();
            checkAccount(result.get("account"), model);
            statsBefore.keySet().removeAll(model.writes.keySet());
            statsBefore.keySet().removeAll(model.paths("CHANGED_AFTER_PREVIEW"));
            statsBefore.forEach((path, before) -> assertThat(stats.get(path))
                    .as(path)
                    .returns(before.getMzxid(), Stat::getMzxid)
                    .returns(before.getAversion(), Stat::getAversion));
            if (recreatesQueue
                    && model.selected.stream()
                            .anyMatch(change -> change.path().equals(accident.queue) && change.after() == null)) {
                checkCounter(model);
            }
            return result;
        }

        private void checkCounter(UndoModel model) throws Exception {
            // A selection that has only the delete of a recreated queue knows nothing of the jobs before.
            boolean hasOriginal = tree.log.stream()
                    .filter(change -> change.path().equals(accident.queue) && change.after() == null)
                    .limit(1)
                    .allMatch(model.selected::contains);
            if (hasOriginal) {
                assertThat(tree.create(other, accident.queue + "/job-", CreateMode.PERSISTENT_SEQUENTIAL))
                        .isGreaterThan(accident.lastJob);
            }
        }

        /** Another client writes a planned znode after the preview, at the latest just ahead of the undo's request. */
        private void race(UndoModel model) throws Exception {
            List<String> candidates = model.writes.keySet().stream()
                    .filter(path -> tree.znodes.containsKey(path)
                            ? !tree.get(path)
                                    .data()
                                    .equals(requireNonNull(model.writes.get(path))
                                            .data())
                            : tree.znodes.containsKey(ModelTree.parent(path)) && !path.equals(accident.queue))
                    .toList();
            if (candidates.isEmpty()) {
                return;
            }
            String path = accident.any(candidates);
            Node planned = requireNonNull(model.writes.remove(path));
            model.outcomes.put(path, "CHANGED_AFTER_PREVIEW");
            if (!tree.znodes.containsKey(path)) {
                tree.create(other, path, CreateMode.PERSISTENT);
            } else if (random.nextBoolean()) {
                relay.before(planned.data(), () -> {
                    tree.setData(other, List.of(path));
                    return path;
                });
            } else if (tree.children(path).isEmpty() && random.nextBoolean()) {
                // The new znode reaches the version that the preview has seen.
                int version = other.exists(path, false).getVersion();
                tree.delete(other, List.of(path));
                tree.create(other, path, CreateMode.PERSISTENT);
                for (int i = 0; i < version; i++) {
                    tree.setData(other, List.of(path));
                }
            } else {
                tree.setData(other, path, random.nextBoolean() ? tree.get(path).data() : "<newer>");
            }
        }

        /**
         * The second property: if the selection covers the accident, each znode that it changed is as before, or is named
         * with a reason. One that an earlier selected change has also changed goes further back.
         */
        private void checkAccident(UndoSelection selection, JsonNode result) {
            List<Change> selected = new UndoModel(tree, selection, path -> false).selected;
            if (!selected.containsAll(accident.changes)) {
                return;
            }
            var named = new HashSet<String>();
            result.at("/account/left").forEach(paths -> paths.forEach(path -> named.add(path.asText())));
            var seenData = new HashSet<String>();
            var seenAcl = new HashSet<String>();
            var created = new HashSet<String>();
            for (Change change : selected) {
                String path = change.path();
                boolean isFirst = !seenData.contains(path) && !seenAcl.contains(path);
                boolean firstOfData = change.affectsData() && seenData.add(path);
                boolean firstOfAcl = change.affectsAcl() && seenAcl.add(path);
                Node before = change.before();
                Node now = tree.znodes.get(path);
                if (isFirst && before == null) {
                    created.add(path);
                }
                if (!accident.changes.contains(change) || change.isEphemeral() || named.contains(path)) {
                    continue;
                }
                if (isFirst && before == null) {
                    assertThat(now == null || !tree.children(path).isEmpty())
                            .as("%s is gone, or an ancestor", path)
                            .isTrue();
                } else if (before != null && !created.contains(path)) {
                    assertThat(now).as(path).isNotNull();
                    assertThat(!firstOfData || tree.get(path).data().equals(before.data()))
                            .as("the data of %s", path)
                            .isTrue();
                    assertThat(!firstOfAcl || tree.get(path).reader() == before.reader())
                            .as("the ACL of %s", path)
                            .isTrue();
                }
            }
        }
    }
}
