package dev.quorate.cli.console;

import dev.quorate.cli.connect.MultiReadClient.Kind;
import dev.quorate.cli.terminal.Feedback;
import dev.quorate.cli.znode.BatchedReads;
import dev.quorate.cli.znode.LinkedPath;
import dev.quorate.cli.znode.Pipeline;
import dev.quorate.cli.znode.SubtreeSize;
import dev.quorate.cli.znode.TreeWalk;
import dev.quorate.cli.znode.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/** The calls that walk a whole subtree: the search, and the sizes for the picture of the space. */
final class SubtreeScans {
    static final int MAX_MATCHES = 200;
    static final int MAX_PARTS = 60;
    private static final int EXCERPT_MARGIN_CHARS = 50;

    private final Connections connections;

    record Subtree(String path) {}

    /** Finds the text, in any case, in the names and, if {@code inData}, in the data. */
    record Search(String path, String text, boolean inData) {}

    /** @param excerpt the data around the text, or null if the name matches */
    record Match(String path, @Nullable String excerpt) {}

    /**
     * @param complete false if the search stopped at {@link #MAX_MATCHES}
     * @param denied why subtrees were not searched
     */
    record Matches(List<Match> matches, long searched, boolean complete, List<String> denied) {}

    /**
     * @param partial whether a part of the subtree could not be read, so that the totals are too low
     * @param parts the largest subtrees by bytes and by znodes; the totals include the others
     */
    record Space(String path, long znodes, long bytes, boolean partial, List<Space> parts) {}

    /** @param denied why subtrees were not measured */
    record Measured(Space top, List<String> denied) {}

    private static final class EnoughMatches extends RuntimeException {}

    SubtreeScans(Connections connections) {
        this.connections = connections;
    }

    Matches search(Search search, Feedback feedback) throws KeeperException, InterruptedException {
        ZooKeeper zooKeeper = connections.zooKeeper();
        Pattern text =
                Pattern.compile(search.text(), Pattern.LITERAL | Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE);
        var matches = new ArrayList<Match>();
        var searched = new AtomicLong();
        var reads = new BatchedReads(zooKeeper);
        var walk = new TreeWalk(zooKeeper, feedback);
        boolean complete = true;
        try {
            walk.run(Api.path(search.path()), TreeWalk.ALL_LEVELS, visit -> {
                searched.incrementAndGet();
                String path = visit.path();
                if (text.matcher(ZnodePath.name(path)).find()) {
                    add(matches, new Match(path, null));
                } else if (search.inData()
                        && visit.stat() != null
                        && visit.stat().getDataLength() > 0) {
                    reads.add(
                            Kind.DATA,
                            path,
                            visit.stat().getDataLength(),
                            result -> searchData(path, result.code(), result.data(), text, matches));
                }
            });
            reads.finish();
        } catch (EnoughMatches enough) {
            complete = false;
        }
        matches.sort(Comparator.comparing(Match::path));
        return new Matches(
                matches, searched.get(), complete, connections.denials().reasons(walk.denied()));
    }

    private static void searchData(String path, int code, byte @Nullable [] data, Pattern text, List<Match> matches)
            throws KeeperException {
        if (!Pipeline.isGone(code) && !Pipeline.isDenied(code)) {
            Pipeline.check(code, path);
        }
        Value value = Value.of(data);
        String content = value == null ? "" : new String(value.content(), StandardCharsets.UTF_8);
        Matcher found = text.matcher(content);
        if (found.find()) {
            int from = Math.max(0, found.start() - EXCERPT_MARGIN_CHARS);
            int to = Math.min(content.length(), found.end() + EXCERPT_MARGIN_CHARS);
            add(
                    matches,
                    new Match(
                            path,
                            (from > 0 ? "…" : "") + content.substring(from, to) + (to < content.length() ? "…" : "")));
        }
    }

    private static void add(List<Match> matches, Match match) {
        if (matches.size() == MAX_MATCHES) {
            throw new EnoughMatches();
        }
        matches.add(match);
    }

    /** Measures two levels below the path. */
    Measured usage(Subtree subtree, Feedback feedback) throws KeeperException, InterruptedException {
        String top = Api.path(subtree.path());
        var walk = new TreeWalk(connections.zooKeeper(), feedback);
        List<SubtreeSize> sizes = SubtreeSize.measure(walk, top, 2);
        Map<LinkedPath, List<SubtreeSize>> byParent = sizes.stream()
                .skip(1)
                .collect(Collectors.groupingBy(
                        size -> Objects.requireNonNull(size.top().parent())));
        return new Measured(
                space(sizes.getFirst(), byParent), connections.denials().reasons(walk.denied()));
    }

    private static Space space(SubtreeSize size, Map<LinkedPath, List<SubtreeSize>> byParent) {
        List<SubtreeSize> children = byParent.getOrDefault(size.top(), List.of());
        List<Space> parts = Stream.of(
                        Comparator.comparingLong(SubtreeSize::bytes), Comparator.comparingLong(SubtreeSize::znodes))
                .flatMap(order -> children.stream().sorted(order.reversed()).limit(MAX_PARTS))
                .distinct()
                .map(child -> space(child, byParent))
                .toList();
        return new Space(size.top().toString(), size.znodes(), size.bytes(), size.isIncomplete(), parts);
    }
}
