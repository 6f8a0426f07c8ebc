package dev.quorate.cli.migrate.live;

import dev.quorate.cli.terminal.CliException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Decides which of ZooKeeper's servers form a quorum: more than half of the weight in more than half of the groups. An
 * ensemble without {@code group.N} lines is one group in which every voter has the weight 1.
 *
 * @param groups the weight of each voter by its id, for each group that has any weight
 */
public record Quorums(Set<Map<Long, Long>> groups) {
    /** @param lines of zoo.cfg, of which only {@code group.N} and {@code weight.N} count */
    public static Quorums of(List<SourceServer> servers, Map<String, String> lines) {
        var groups = new ArrayList<List<Long>>();
        lines.forEach((key, value) -> {
            if (key.startsWith("group.")) {
                groups.add(Stream.of(value.split(":", 0))
                        .map(id -> number(key, id))
                        .toList());
            }
        });
        if (groups.isEmpty()) {
            groups.add(servers.stream()
                    .filter(SourceServer::voter)
                    .map(SourceServer::id)
                    .toList());
        }
        var weighted = new ArrayList<Map<Long, Long>>();
        for (List<Long> group : groups) {
            var weights = new TreeMap<Long, Long>();
            group.forEach(id -> weights.put(id, number("weight." + id, lines.getOrDefault("weight." + id, "1"))));
            if (weights.values().stream().anyMatch(weight -> weight > 0)) {
                weighted.add(weights);
            }
        }
        return new Quorums(Set.copyOf(weighted));
    }

    private static long number(String key, String text) {
        if (!text.strip().matches("[0-9]{1,15}")) {
            throw CliException.usage("ZooKeeper's " + key + " has '" + text + "' where a number belongs");
        }
        return Long.parseLong(text.strip());
    }

    public boolean isQuorum(Collection<SourceServer> servers) {
        int won = 0;
        for (Map<Long, Long> weights : groups) {
            long total = weights.values().stream().mapToLong(Long::longValue).sum();
            long present = servers.stream()
                    .mapToLong(server -> weights.getOrDefault(server.id(), 0L))
                    .sum();
            won += present > total / 2 ? 1 : 0;
        }
        return won > groups.size() / 2;
    }

    /** Returns a server that is part of every quorum. Its log has every acknowledged write. */
    public Optional<SourceServer> indispensable(List<SourceServer> servers) {
        return servers.stream()
                .filter(server -> !isQuorum(without(servers, server)))
                .findFirst();
    }

    /** Returns whether some of the followers are a quorum together with the leader, but not without it. */
    boolean canDependOn(SourceServer leader, List<SourceServer> followers) {
        if (isQuorum(followers)) {
            return followers.stream().anyMatch(follower -> canDependOn(leader, without(followers, follower)));
        }
        var all = new ArrayList<>(followers);
        all.add(leader);
        return isQuorum(all);
    }

    /**
     * Returns the followers that can stop next. When there is none, the rest are a quorum with the leader, and each of
     * them is needed for it.
     */
    List<SourceServer> spare(SourceServer leader, List<SourceServer> followers) {
        return followers.stream()
                .filter(follower -> canDependOn(leader, without(followers, follower)))
                .toList();
    }

    static List<SourceServer> without(List<SourceServer> servers, SourceServer one) {
        return servers.stream().filter(server -> !server.equals(one)).toList();
    }
}
