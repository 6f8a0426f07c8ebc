package dev.quorate.cli.migrate;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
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
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** Reads whole trees through ZooKeeper's client. */
final class Trees {
    static final Duration LIMIT = Duration.ofMinutes(2);
    static final int SESSION_TIMEOUT_MS = 600_000;

    /** Everything that a client can see of a znode. */
    record Seen(@Nullable String data, List<ACL> acl, Stat stat) {}

    private Trees() {}

    static ZooKeeper connect(String address) throws IOException {
        var client = new ZooKeeper(address, SESSION_TIMEOUT_MS, event -> {});
        await().atMost(LIMIT).until(() -> client.getState().isConnected());
        return client;
    }

    /** Returns all znodes by path, except the configuration and its parent, and closes the client. */
    static SortedMap<String, Seen> read(ZooKeeper client) throws Exception {
        try (client) {
            var znodes = new TreeMap<String, Seen>();
            read(client, "/", znodes);
            znodes.keySet().removeAll(List.of("/zookeeper", "/zookeeper/config"));
            return znodes;
        }
    }

    private static void read(ZooKeeper client, String path, Map<String, Seen> into) throws Exception {
        var stat = new Stat();
        byte[] data = client.getData(path, false, stat);
        String text = data == null ? null : new String(data, StandardCharsets.ISO_8859_1);
        into.put(path, new Seen(text, client.getACL(path, new Stat()), stat));
        if (stat.getNumChildren() > 0) {
            for (String child : client.getChildren(path, false)) {
                read(client, (path.equals("/") ? "" : path) + "/" + child, into);
            }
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
