package dev.quorate.e2e.conformance;

import dev.quorate.testkit.Jvm;
import dev.quorate.testkit.RawClient;
import dev.quorate.testkit.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * A server process in place of one that a Java test would run in its own JVM. This class is loaded in that JVM, so it
 * uses only the JDK and {@code testkit}.
 */
public final class SuiteServer extends ServerProcess {
    /** Names the file of {@link ServerArguments}. */
    static final String ARGUMENTS_PROPERTY = "conformance.server";

    /** Names a system property that the server does not get. */
    private static final String WITHHELD_PROPERTY = "conformance.withheld";

    /** The system properties that a server in the test's JVM would read. */
    private static final Pattern SERVER_PROPERTY =
            Pattern.compile("(zookeeper|jute|znode|readonlymode)\\..*|java\\.security\\.auth\\.login\\.config");

    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final List<String> command = new ArrayList<>(List.of(Jvm.JAVA));

    /**
     * Starts a server with this JVM's system properties. Its zoo.cfg and its log stay in the working directory.
     *
     * @param settings the lines of its zoo.cfg
     */
    public static SuiteServer start(Map<String, String> settings) throws IOException, InterruptedException {
        var flags = System.getProperties().stringPropertyNames().stream()
                .filter(SERVER_PROPERTY.asMatchPredicate())
                .filter(name -> !name.equals(System.getProperty(WITHHELD_PROPERTY)))
                .map(name -> "-D" + name + "=" + System.getProperty(name))
                .toList();
        var arguments = Path.of(Objects.requireNonNull(System.getProperty(ARGUMENTS_PROPERTY), ARGUMENTS_PROPERTY));
        return new SuiteServer(arguments, flags, settings, Path.of(""));
    }

    SuiteServer(Path arguments, List<String> flags, Map<String, String> settings, Path folder)
            throws IOException, InterruptedException {
        super("The server", clientPort(settings), folder.resolve("server-" + clientPort(settings) + ".log"));
        var name = "server-" + clientPort(settings);
        var lines = new ArrayList<>(List.of("clientPortAddress=127.0.0.1"));
        new TreeMap<>(settings).forEach((key, value) -> lines.add(key + "=" + value));
        var config = Files.write(folder.resolve(name + ".cfg").toAbsolutePath(), lines);

        command.addAll(flags);
        command.addAll(List.of("@" + arguments, config.toString()));
        start();
        try {
            awaitStart(members(settings));
        } catch (InterruptedException | RuntimeException failed) {
            kill();
            throw failed;
        }
    }

    private static int clientPort(Map<String, String> settings) {
        return Integer.parseInt(Objects.requireNonNull(settings.get("clientPort")));
    }

    @Override
    protected ProcessBuilder command() {
        return new ProcessBuilder(command);
    }

    /**
     * A test starts the members of an ensemble one by one, so a member may have no quorum yet. The last one waits for
     * all, because tests assume that every member has joined, as it soon does in their own JVM.
     */
    private void awaitStart(List<InetSocketAddress> members) throws InterruptedException {
        await(List.of(this), LIMIT, server -> members.isEmpty() ? serves(clientSocket()) : answers(clientSocket()));
        if (members.stream().allMatch(SuiteServer::answers)) {
            await(List.of(this), LIMIT, server -> members.stream().allMatch(SuiteServer::serves));
        }
    }

    /** Returns the client addresses of the {@code server.N} lines, which end with the client port. */
    private static List<InetSocketAddress> members(Map<String, String> settings) {
        return settings.entrySet().stream()
                .filter(setting -> setting.getKey().startsWith("server."))
                .map(Map.Entry::getValue)
                .map(line -> loopback(line.substring(line.lastIndexOf(':') + 1)))
                .toList();
    }

    private static InetSocketAddress loopback(String port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(port));
    }

    private static boolean serves(InetSocketAddress server) {
        return RawClient.mode(server, PROBE_TIMEOUT_MS).isPresent();
    }

    private static boolean answers(InetSocketAddress server) {
        try {
            return !RawClient.ask(server, "srvr", PROBE_TIMEOUT_MS).isEmpty();
        } catch (IOException notYet) {
            return false;
        }
    }

    /** Makes the server load the classes that serve a client. */
    void openSession() throws IOException {
        try (var client = new RawClient(clientSocket())) {
            client.handshake();
        }
    }

    /** Shuts the server down gracefully. Its data stays. */
    @Override
    public void close() {
        stop(LIMIT);
    }
}
