package dev.quorate.cli.console;

import static java.util.Objects.requireNonNull;

import dev.quorate.cli.console.HistoryCalls.Boundary;
import dev.quorate.cli.console.HistoryCalls.UndoSelection;
import dev.quorate.cli.console.ModelTree.Change;
import dev.quorate.cli.console.ModelTree.Node;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** What the manual says that the undo of a selection does, worked out from the whole log of a {@link ModelTree}. */
final class UndoModel {
    final List<Change> selected;

    /** By path, with the names of the console's outcomes. */
    final SortedMap<String, String> outcomes = new TreeMap<>();

    /** The znodes that the undo writes, as they are afterward. */
    final SortedMap<String, Node> writes = new TreeMap<>();

    private final ModelTree tree;
    private final UndoSelection selection;

    UndoModel(ModelTree tree, UndoSelection selection, Predicate<String> included) {
        this.tree = tree;
        this.selection = selection;
        this.selected = tree.log.stream()
                .filter(change -> place(change).equals("BETWEEN PATH_AND_SESSION"))
                .toList();
        selected.forEach(change -> outcomes.put(change.path(), "EPHEMERAL"));
        var byPath =
                selected.stream().filter(change -> !change.isEphemeral()).collect(Collectors.groupingBy(Change::path));
        var wanted = new TreeMap<String, Node>();
        byPath.forEach((path, changes) -> {
            Node live = tree.znodes.get(path);
            Node first = changes.getFirst().before();
            if (first == null) {
                outcomes.put(path, live == null ? "ALREADY_RIGHT" : "CREATED");
                return;
            }
            List<Change> ofData = changes.stream().filter(Change::affectsData).toList();
            List<Change> ofAcl = changes.stream().filter(Change::affectsAcl).toList();
            Node rest = live == null ? first : live;
            var past = new Node(
                    before(ofData, first, rest).data(),
                    before(ofAcl, first, rest).reader(),
                    false);
            wanted.put(path, past);
            boolean changedSince = live == null
                    ? changes.getLast().after() != null
                    : (!live.data().equals(past.data()) && isFollowed(ofData, Change::affectsData))
                            || (live.reader() != past.reader() && isFollowed(ofAcl, Change::affectsAcl));
            if (past.equals(live)) {
                outcomes.put(path, "ALREADY_RIGHT");
            } else if (changedSince && !included.test(path)) {
                outcomes.put(path, "CHANGED_SINCE");
            } else {
                writes.put(path, past);
            }
        });
        for (String path : Set.copyOf(writes.keySet())) {
            for (String up = ModelTree.parent(path);
                    !up.isEmpty() && !tree.znodes.containsKey(up);
                    up = ModelTree.parent(up)) {
                writes.put(up, wanted.containsKey(up) ? requireNonNull(wanted.get(up)) : asAncestor(up));
            }
        }
        writes.keySet().forEach(path -> outcomes.put(path, "RESTORED"));
    }

    /** Returns the state that has a part's earlier value. */
    private static Node before(List<Change> ofPart, Node first, Node unchanged) {
        if (ofPart.isEmpty()) {
            return unchanged;
        }
        Node before = ofPart.getFirst().before();
        return before == null ? first : before;
    }

    private boolean isFollowed(List<Change> ofPart, Predicate<Change> affects) {
        Change last = ofPart.getLast();
        return tree.log.stream()
                .skip(tree.log.indexOf(last) + 1L)
                .anyMatch(later -> later.path().equals(last.path()) && affects.test(later));
    }

    private Node asAncestor(String path) {
        Change lastBelow = selected.reversed().stream()
                .filter(change -> change.before() != null && !change.isEphemeral())
                .filter(change -> change.path().startsWith(path + "/"))
                .findFirst()
                .orElseThrow();
        return requireNonNull(tree.log.subList(0, tree.log.indexOf(lastBelow)).reversed().stream()
                .filter(change -> change.path().equals(path))
                .findFirst()
                .orElseThrow()
                .after());
    }

    /** Returns the zone and the scope of a change, or an empty string if it is over a minute beyond the boundaries. */
    String place(Change change) {
        String zone = "BETWEEN";
        if (compare(change, selection.first()) < 0) {
            zone = "BEFORE";
        } else if (compare(change, selection.last()) > 0) {
            zone = "AFTER";
        }
        if (change.timeMs() < selection.first().timeMs() - 60_000
                || change.timeMs() > selection.last().timeMs() + 60_000) {
            return "";
        }
        boolean hasSession =
                selection.session().isEmpty() || selection.session().equals(change.session());
        if (ModelTree.isIn(selection.path(), change.path())) {
            return zone + (hasSession ? " PATH_AND_SESSION" : " PATH");
        }
        return zone + (hasSession ? " SESSION" : " NEITHER");
    }

    private int compare(Change change, Boundary boundary) {
        return boundary.id().isEmpty()
                ? Long.compare(change.timeMs(), boundary.timeMs())
                : Integer.compare(tree.indexOf(change.id()), tree.indexOf(boundary.id()));
    }

    Set<String> paths(String outcome) {
        var paths = new HashSet<>(outcomes.keySet());
        paths.removeIf(path -> !outcome.equals(outcomes.get(path)));
        return paths;
    }
}
