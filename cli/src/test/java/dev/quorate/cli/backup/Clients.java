package dev.quorate.cli.backup;

import dev.quorate.testkit.ZooKeeperClients;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/** Helpers for the backup tests that use ZooKeeper's client and files. */
final class Clients {
    static final Duration LIMIT = Duration.ofSeconds(60);

    private Clients() {}

    static ZooKeeper connect(String address) throws IOException {
        return ZooKeeperClients.connect(address, 30_000, LIMIT);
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
