package dev.quorate.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooKeeper;

/** A standalone server of a release of Apache ZooKeeper, in a process of its own. */
final class ZooKeeperProcess implements AutoCloseable {
    /** Stands for the release on the class path. The build copies the others to {@link #RELEASES}. */
    static final String CURRENT = "3.9";

    private static final Path RELEASES = Path.of("target", "zookeeper-releases");

    private final Process process;
    private final Path output;
    private final String address;

    ZooKeeperProcess(String release, Path dataDir, Path logDir, String address, String compression) throws IOException {
        this.address = address;
        Files.createDirectories(dataDir);
        Path config = Files.writeString(dataDir.resolveSibling("zookeeper.cfg"), """
                dataDir=%s
                dataLogDir=%s
                clientPortAddress=127.0.0.1
                clientPort=%s
                tickTime=2000
                maxSessionTimeout=600000
                """.formatted(
                        dataDir, logDir, address.substring(address.indexOf(':') + 1)));
        output = dataDir.resolveSibling("zookeeper.out");
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Xmx256m",
                        "-Dzookeeper.snapCount=300",
                        "-Dzookeeper.preAllocSize=64",
                        "-Dzookeeper.forceSync=no",
                        "-Dzookeeper.admin.enableServer=false",
                        "-Dzookeeper.jmx.log4j.disable=true",
                        "-Dzookeeper.extendedTypesEnabled=true",
                        "-Dzookeeper.snapshot.compression.method=" + compression,
                        "-Dznode.container.checkIntervalMs=3600000",
                        "-cp",
                        classPath(release),
                        "org.apache.zookeeper.server.ZooKeeperServerMain",
                        config.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    /** Connects a client, and fails with the server's output if the server exits first. */
    ZooKeeper connect() throws Exception {
        var client = new ZooKeeper(address, Trees.SESSION_TIMEOUT_MS, event -> {});
        await().atMost(Trees.LIMIT).until(() -> client.getState().isConnected() || !process.isAlive());
        if (!process.isAlive()) {
            client.close();
            throw new AssertionError("ZooKeeper has exited:\n" + Files.readString(output));
        }
        return client;
    }

    private static String classPath(String release) {
        String own = System.getProperty("java.class.path");
        if (release.equals(CURRENT)) {
            return own;
        }
        Path server = RELEASES.resolve("zookeeper-" + release + ".jar");
        assertThat(server).exists();
        var entries = new ArrayList<>(List.of(
                server.toString(),
                RELEASES.resolve("zookeeper-jute-" + release + ".jar").toString()));
        Stream.of(own.split(File.pathSeparator))
                .filter(entry -> !new File(entry).getName().startsWith("zookeeper-"))
                .forEach(entries::add);
        return String.join(File.pathSeparator, entries);
    }

    /** Sends SIGKILL, and waits for the exit. */
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
