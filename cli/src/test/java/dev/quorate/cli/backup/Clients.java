package dev.quorate.cli.backup;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** Helpers for the backup tests that use ZooKeeper's client and files. */
final class Clients {
    static final Duration LIMIT = Duration.ofSeconds(60);

    /** Everything that a client can see of a znode. */
    record Seen(@Nullable String data, List<ACL> acl, Stat stat) {}

    private Clients() {}

    static ZooKeeper connect(String address) throws IOException {
        var client = new ZooKeeper(address, 30_000, event -> {});
        await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> client.getState().isConnected());
        return client;
    }

    static String createZnode(ZooKeeper client, String path, String data) throws KeeperException, InterruptedException {
        return createZnode(client, path, data, CreateMode.PERSISTENT);
    }

    static String createZnode(ZooKeeper client, String path, String data, CreateMode mode)
            throws KeeperException, InterruptedException {
        return client.create(path, bytes(data), ZooDefs.Ids.OPEN_ACL_UNSAFE, mode);
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the subtree by path. */
    static SortedMap<String, Seen> read(ZooKeeper client, String path) throws KeeperException, InterruptedException {
        var znodes = new TreeMap<String, Seen>();
        var stat = new Stat();
        byte[] data = client.getData(path, false, stat);
        String text = data == null ? null : new String(data, StandardCharsets.ISO_8859_1);
        znodes.put(path, new Seen(text, client.getACL(path, new Stat()), stat));
        for (String child : client.getChildren(path, false)) {
            znodes.putAll(read(client, path + "/" + child));
        }
        return znodes;
    }

    /** Returns the names of all files and directories below a directory, which need not exist. */
    static List<String> files(Path directory) throws IOException {
        if (Files.notExists(directory)) {
            return List.of();
        }
        try (Stream<Path> all = Files.walk(directory)) {
            return all.skip(1)
                    .map(file -> directory.relativize(file).toString())
                    .sorted()
                    .toList();
        }
    }

    static void deleteContent(Path directory) throws IOException {
        for (String name : files(directory).reversed()) {
            Files.delete(directory.resolve(name));
        }
    }

    static void flipBit(Path file, int position) throws IOException {
        byte[] content = Files.readAllBytes(file);
        content[position] ^= 1;
        Files.write(file, content);
    }

    static String[] args(List<String> common, Object... own) {
        return Stream.concat(Stream.of(own).map(String::valueOf), common.stream())
                .toArray(String[]::new);
    }

    static String[] line(Object... words) {
        return args(List.of(), words);
    }
}
