package dev.quorate.cli.migrate;

import dev.quorate.testkit.Folders;
import dev.quorate.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Servers of Apache ZooKeeper that start on copies of an export, as in docs/get-started/back-to-zookeeper.md. */
final class ZooKeeperEnsemble implements AutoCloseable {
    private final List<ZooKeeperProcess> servers = new ArrayList<>();

    /** Waits until all serve. The first server listens at the address, and is standalone if it is the only one. */
    ZooKeeperEnsemble(Path exported, Path folder, int size, String address) throws IOException {
        String voters = size == 1 ? "" : voters(size);
        try {
            for (int id = 1; id <= size; id++) {
                Path data = folder.resolve(String.valueOf(id), "data");
                Folders.copy(exported.resolve("version-2"), Files.createDirectories(data.resolve("version-2")));
                Files.writeString(data.resolve("myid"), String.valueOf(id));
                String own = id == 1 ? address : "127.0.0.1:" + FreePorts.next();
                servers.add(ZooKeeperProcess.starting(data, own, voters));
            }
            servers.forEach(ZooKeeperProcess::awaitServing);
        } catch (IOException | RuntimeException | AssertionError failed) {
            close();
            throw failed;
        }
    }

    private static String voters(int size) {
        return IntStream.rangeClosed(1, size)
                .mapToObj(id -> "server.%d=127.0.0.1:%d:%d\n".formatted(id, FreePorts.next(), FreePorts.next()))
                .collect(Collectors.joining("", "initLimit=30\nsyncLimit=15\n", ""));
    }

    List<ZooKeeperProcess> servers() {
        return servers;
    }

    @Override
    public void close() {
        servers.forEach(ZooKeeperProcess::close);
    }
}
