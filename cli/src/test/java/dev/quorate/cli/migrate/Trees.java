package dev.quorate.cli.migrate;

import dev.quorate.testkit.ZooKeeperClients;
import dev.quorate.testkit.ZooKeeperClients.Seen;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooKeeper;

/** Reads whole trees through ZooKeeper's client. */
final class Trees {
    static final Duration LIMIT = Duration.ofMinutes(2);
    static final int SESSION_TIMEOUT_MS = 600_000;

    private Trees() {}

    static ZooKeeper connect(String address) throws IOException {
        return ZooKeeperClients.connect(address, SESSION_TIMEOUT_MS, LIMIT);
    }

    /** Returns all znodes by path, except the configuration and its parent, and closes the client. */
    static SortedMap<String, Seen> read(ZooKeeper client) throws Exception {
        try (client) {
            var znodes = ZooKeeperClients.read(client, "/");
            znodes.keySet().removeAll(List.of("/zookeeper", "/zookeeper/config"));
            return znodes;
        }
    }

    /** Returns a hash of each file below a directory. */
    static Map<Path, Integer> fingerprint(Path directory) throws IOException {
        var hashes = new TreeMap<Path, Integer>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                hashes.put(file, Files.isDirectory(file) ? 0 : Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return hashes;
    }

    static String[] line(Object... words) {
        return Stream.of(words).map(String::valueOf).toArray(String[]::new);
    }
}
