package dev.quorate.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.Jvm;
import dev.quorate.testkit.RawClient;
import dev.quorate.testkit.Tether;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooKeeper;
import org.awaitility.core.ConditionTimeoutException;

/** A server of a release of Apache ZooKeeper, in a process of its own. */
final class ZooKeeperProcess implements AutoCloseable {
    /** Stands for the release on the class path. The build copies the others to {@link #RELEASES}. */
    static final String CURRENT = "3.9";

    private static final Path RELEASES = Path.of("target", "zookeeper-releases");
    private static final int PROBE_TIMEOUT_MS = 2_000;

    private final ChildProcess process;
    private final String address;
    private final int port;

    /**
     * Starts a standalone server, and waits until it serves. No client may connect earlier: a starting standalone server can
     * leave a connection unanswered and open, and the client then waits for up to its session timeout.
     */
    ZooKeeperProcess(String release, Path dataDir, Path logDir, String address, String compression) throws IOException {
        this(release, dataDir, logDir, address, compression, "");
        awaitServing();
    }

    /** Starts a server without waiting. The voters are further lines of its zoo.cfg, or empty for a standalone server. */
    static ZooKeeperProcess starting(Path dataDir, String address, String voters) throws IOException {
        return new ZooKeeperProcess(CURRENT, dataDir, dataDir, address, "", voters);
    }

    private ZooKeeperProcess(
            String release, Path dataDir, Path logDir, String address, String compression, String voters)
            throws IOException {
        this.address = address;
        port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
        Files.createDirectories(dataDir);
        Path config = Files.writeString(
                dataDir.resolveSibling("zookeeper.cfg"), """
                dataDir=%s
                dataLogDir=%s
                clientPortAddress=127.0.0.1
                clientPort=%s
                tickTime=2000
                maxSessionTimeout=600000
                """.formatted(dataDir, logDir, port) + voters);
        var command = Jvm.command(
                "-Xmx256m",
                "-Dzookeeper.snapCount=300",
                "-Dzookeeper.preAllocSize=64",
                "-Dzookeeper.forceSync=no",
                "-Dzookeeper.admin.enableServer=false",
                "-Dzookeeper.4lw.commands.whitelist=srvr,cons",
                "-Dzookeeper.jmx.log4j.disable=true",
                "-Dzookeeper.extendedTypesEnabled=true",
                "-Dzookeeper.snapshot.compression.method=" + compression,
                "-Dznode.container.checkIntervalMs=3600000",
                "-cp",
                classPath(release),
                Tether.class.getName(),
                "org.apache.zookeeper.server." + (voters.isEmpty() ? "ZooKeeperServerMain" : "quorum.QuorumPeerMain"),
                config.toString());
        process = new ChildProcess(new ProcessBuilder(command), dataDir.resolveSibling("zookeeper.out"));
    }

    void awaitServing() {
        var socket = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        try {
            await().atMost(Trees.LIMIT)
                    .failFast(() -> process.checkAlive("ZooKeeper"))
                    .until(() -> RawClient.mode(socket, PROBE_TIMEOUT_MS).isPresent());
        } catch (ConditionTimeoutException notServing) {
            close();
            throw new AssertionError("ZooKeeper does not serve:\n" + process.logTail(), notServing);
        }
    }

    ZooKeeper connect() throws IOException {
        return Trees.connect(address);
    }

    static String classPath(String release) {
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
        process.kill();
    }
}
