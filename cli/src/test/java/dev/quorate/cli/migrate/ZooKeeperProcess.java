package dev.quorate.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testkit.Jvm;
import dev.quorate.testkit.ServerProcess;
import dev.quorate.testkit.Tether;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooKeeper;

/** A server of a release of Apache ZooKeeper, in a process of its own. */
final class ZooKeeperProcess extends ServerProcess {
    /** Stands for the release on the class path. The build copies the others to {@link #RELEASES}. */
    static final String CURRENT = "3.9";

    private static final Path RELEASES = Path.of("target", "zookeeper-releases");

    private final List<String> command;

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
        super(
                "ZooKeeper",
                Integer.parseInt(address.substring(address.indexOf(':') + 1)),
                dataDir.resolveSibling("zookeeper.out"));
        Files.createDirectories(dataDir);
        Path config = Files.writeString(
                dataDir.resolveSibling("zookeeper.cfg"),
                """
                dataDir=%s
                dataLogDir=%s
                clientPortAddress=127.0.0.1
                clientPort=%s
                tickTime=2000
                maxSessionTimeout=600000
                """.formatted(dataDir, logDir, clientSocket().getPort()) + voters);
        command = Jvm.command(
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
        start();
    }

    @Override
    protected ProcessBuilder command() {
        return new ProcessBuilder(command);
    }

    void awaitServing() {
        try {
            awaitServing(List.of(this), Trees.LIMIT);
        } catch (IllegalStateException | InterruptedException notServing) {
            close();
            throw new AssertionError(notServing);
        }
    }

    ZooKeeper connect() throws IOException {
        return Trees.connect(clientAddress());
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
}
