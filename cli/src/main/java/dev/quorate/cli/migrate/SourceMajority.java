package dev.quorate.cli.migrate;

import dev.quorate.cli.migrate.files.ServerFiles;
import dev.quorate.cli.migrate.files.ZooKeeperState;
import dev.quorate.cli.terminal.Units;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Judges whether the files to import are those of a majority of ZooKeeper's voters. Fewer may lack acknowledged writes.
 *
 * @param configuration the lines of ZooKeeper's zoo.cfg or of {@code /zookeeper/config}; null if they are unknown
 */
record SourceMajority(@Nullable Map<String, String> configuration) {
    private static final String SERVER = "server.";
    private static final int USUAL_VOTERS = 3;

    /** Takes the configuration from the tree, which has none before ZooKeeper 3.5. */
    static SourceMajority ofTree(ZooKeeperState state) {
        byte[] data = state.tree().getNode(ZooKeeperState.CONFIG).getData();
        Map<String, String> lines = new String(data == null ? new byte[0] : data, StandardCharsets.UTF_8)
                .lines()
                .map(line -> line.split("=", 2))
                .filter(parts -> parts.length == 2)
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1], (first, last) -> last));
        return new SourceMajority(lines.keySet().stream().anyMatch(key -> key.startsWith(SERVER)) ? lines : null);
    }

    /**
     * Returns what is lacking, if anything.
     *
     * @param newVoters those of the new ensemble, which ZooKeeper is assumed to have had if nothing else tells
     */
    Optional<String> shortfall(List<ServerFiles> servers, long newVoters) throws IOException {
        if (servers.stream().noneMatch(ServerFiles::isOfEnsemble)) {
            return Optional.empty();
        }
        Set<String> voters = configuration == null ? Set.of() : voterIds(configuration);
        var given = new HashSet<String>();
        for (ServerFiles files : servers) {
            String id = files.readMyid();
            if (id == null || voters.isEmpty() || voters.contains(id)) {
                given.add(id != null ? id : files.dataDir().toRealPath().toString());
            }
        }
        String start = "The files are those of " + Units.count(given.size(), "voter");
        if (configuration == null) {
            return given.size() > Math.max(USUAL_VOTERS, newVoters) / 2
                    ? Optional.empty()
                    : Optional.of(start + " of an ensemble whose size only --zookeeper-config could tell");
        }
        boolean weighted = configuration.keySet().stream().anyMatch(key -> key.startsWith("group."));
        if (given.size() >= (weighted ? voters.size() : voters.size() / 2 + 1)) {
            return Optional.empty();
        }
        return Optional.of(
                start + " of " + voters.size() + (weighted ? ", whose weights make all of them needed" : ""));
    }

    private static Set<String> voterIds(Map<String, String> lines) {
        return lines.entrySet().stream()
                .filter(line -> line.getKey().startsWith(SERVER)
                        && !line.getValue().matches("(?i).*:\\s*observer\\s*([|;].*)?"))
                .map(line -> ServerFiles.canonicalId(line.getKey().substring(SERVER.length())))
                .collect(Collectors.toSet());
    }
}
