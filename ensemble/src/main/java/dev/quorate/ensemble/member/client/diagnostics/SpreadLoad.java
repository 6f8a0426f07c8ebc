package dev.quorate.ensemble.member.client.diagnostics;

import dev.quorate.ensemble.member.client.diagnostics.RequestSample.Counts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds load that is spread over many children, such as those with unique names, and counts it for their parent too. No
 * single child would be among the busiest paths.
 */
final class SpreadLoad {
    /** A child is minor with at most one in this many operations below its parent. This many minor ones are a spread. */
    private static final int MANY = 10;

    /** Each subtree is one range of this list, which starts with its top. */
    private final List<Map.Entry<String, Counts>> sorted;

    private final Map<String, Counts> result;

    private SpreadLoad(Map<String, Counts> paths) {
        result = new HashMap<>(paths);
        sorted = paths.entrySet().stream()
                .filter(path -> path.getKey().startsWith("/") && path.getKey().length() > 1)
                .sorted(Map.Entry.comparingByKey(SpreadLoad::compareBySegment))
                .toList();
    }

    /** Returns a copy, in which each parent of a spread also has the counts of its minor children's subtrees. */
    static Map<String, Counts> addToParents(Map<String, Counts> paths) {
        var spread = new SpreadLoad(paths);
        spread.visit(0, spread.sorted.size(), 0);
        return spread.result;
    }

    private static int compareBySegment(String a, String b) {
        for (int i = 0; i < Math.min(a.length(), b.length()); i++) {
            if (a.charAt(i) != b.charAt(i)) {
                return a.charAt(i) == '/' ? -1 : b.charAt(i) == '/' ? 1 : a.charAt(i) - b.charAt(i);
            }
        }
        return a.length() - b.length();
    }

    /** Returns the total of a subtree, whose top has a path of {@code topChars}. The root has 0. */
    private Counts visit(int from, int to, int topChars) {
        var total = new Counts();
        var children = new ArrayList<Counts>();
        for (int start = from, end; start < to; start = end) {
            String path = path(start);
            end = start + 1;
            if (path.length() == topChars) {
                total.add(sorted.get(start).getValue());
                continue;
            }
            int slash = path.indexOf('/', topChars + 1);
            int childChars = slash < 0 ? path.length() : slash;
            while (end < to
                    && path(end).startsWith("/", childChars)
                    && path(end).regionMatches(topChars, path, topChars, childChars - topChars)) {
                end++;
            }
            children.add(visit(start, end, childChars));
        }
        long below = children.stream().mapToLong(Counts::sum).sum();
        List<Counts> minor =
                children.stream().filter(child -> child.sum() * MANY <= below).toList();
        if (minor.size() >= MANY) {
            String top = path(from).substring(0, Math.max(1, topChars));
            var counts = new Counts();
            counts.add(result.getOrDefault(top, new Counts()));
            minor.forEach(counts::add);
            result.put(top, counts);
        }
        children.forEach(total::add);
        return total;
    }

    private String path(int index) {
        return sorted.get(index).getKey();
    }
}
