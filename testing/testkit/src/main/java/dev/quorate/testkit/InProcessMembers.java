package dev.quorate.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Runs members in this JVM, on real sockets and files. A subclass starts and inspects the server, because the server's
 * own tests depend on this module. A member has either an id and generated settings, or a name and the test's settings.
 *
 * @param <M> a running member
 */
public abstract class InProcessMembers<M> implements AutoCloseable {
    public static final String TOKEN = "token";
    public static final Duration LIMIT = Duration.ofSeconds(60);

    /** Three times the default, so that a busy machine rarely causes an election. */
    public static final String PEER_TIMEOUT = "quorate.peerTimeoutMs=3000";

    private static final Duration POLL = Duration.ofMillis(10);

    private final Path folder;
    private final List<String> sharedLines = new ArrayList<>(List.of(PEER_TIMEOUT));
    private final Map<Integer, MemberPorts> ports = new ConcurrentHashMap<>();
    private final Map<Integer, M> byId = new ConcurrentSkipListMap<>();
    private final List<M> running = new CopyOnWriteArrayList<>();
    private final List<String> fatalFailures = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Boolean> closing = new CompletableFuture<>();
    private boolean fatalFailuresExpected;

    protected InProcessMembers(Path folder) {
        this.folder = folder;
    }

    /** Starts a server that listens on the loopback address and reports to {@link #onFatalFailure}. */
    protected abstract M launch(Path config, Map<String, String> environment) throws Exception;

    protected abstract void shutDown(M member);

    /**
     * Returns whether the member is in sync with a leader and has applied a transaction. A new ensemble is in sync
     * before it commits its first one, so a test that stopped a member then could leave the others with an empty tree.
     */
    public abstract boolean isInSync(int id);

    protected abstract boolean isLeader(int id);

    /**
     * Starts members 1 to {@code size}, and waits until they serve.
     *
     * @param listed false omits the server lines, as for a standalone server
     */
    protected final void bootstrap(int size, boolean listed, String... settings) throws Exception {
        configure(settings);
        for (int id = 1; listed && id <= size; id++) {
            configure(serverLine(id));
        }
        try {
            for (int id = 1; id <= size; id++) {
                start(id);
            }
            awaitServing();
        } catch (Exception | AssertionError failed) {
            close();
            throw failed;
        }
    }

    /** Adds lines to the zoo.cfg of every member that is later started by id. A later line overrides an earlier one. */
    public final void configure(String... lines) {
        sharedLines.addAll(List.of(lines));
    }

    /** Starts a member. One with a new id becomes a learner. */
    public final void start(int id) throws Exception {
        start(id, "volume-" + id);
    }

    /** Starts a member. With another volume id than before, it takes its data for a copy. */
    public final void start(int id, String volumeId) throws Exception {
        Path config = writeConfig(
                "zoo-" + id,
                "dataDir=" + dataDir(id),
                "clientPort=" + ports(id).client(),
                "admin.serverPort=" + ports(id).admin(),
                String.join("\n", sharedLines));
        byId.put(id, track(launch(config, Map.of("QUORATE_ID", Integer.toString(id), "QUORATE_CLAIM_UID", volumeId))));
    }

    /** Starts a member from {@link #writeConfig}. */
    public final M start(String name, String... lines) throws Exception {
        return track(launch(writeConfig(name, lines), Map.of()));
    }

    private M track(M member) {
        running.add(member);
        return member;
    }

    /** Writes {@code name.cfg}, with the data directory {@code name} and an admin port unless the lines set others. */
    public final Path writeConfig(String name, String... lines) throws IOException {
        Path token = Files.writeString(Files.createDirectories(folder).resolve("token"), TOKEN);
        return Files.writeString(
                folder.resolve(name + ".cfg"),
                "dataDir=%s\nadmin.serverPort=%d\nquorate.adminTokenFile=%s\nquorate.drainMs=0\n%s\n"
                        .formatted(folder.resolve(name), FreePorts.next(), token, String.join("\n", lines)));
    }

    /** Writes {@code myid} into the data directory of this name. */
    public final void writeMyId(String name, int id) throws IOException {
        Files.writeString(Files.createDirectories(folder.resolve(name)).resolve("myid"), id + "\n");
    }

    public final void stop(int id) {
        stop(member(id));
    }

    public final void stop(M member) {
        running.remove(member);
        byId.values().remove(member);
        shutDown(member);
    }

    public final M member(int id) {
        return Objects.requireNonNull(byId.get(id), () -> "Member " + id + " is not running");
    }

    /** Returns the ids of the running members, in ascending order. */
    public final List<Integer> ids() {
        return List.copyOf(byId.keySet());
    }

    private MemberPorts ports(int id) {
        return ports.computeIfAbsent(id, unused -> MemberPorts.allocate());
    }

    public final String serverLine(int id) {
        return ports(id).serverLine(id);
    }

    public final String clientAddress(int id) {
        return "127.0.0.1:" + ports(id).client();
    }

    public final InetSocketAddress socketAddress(int id) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), ports(id).client());
    }

    public final String adminAddress(int id) {
        return "127.0.0.1:" + ports(id).admin();
    }

    public final Path dataDir(int id) {
        return folder.resolve("data-" + id);
    }

    /** Waits until all of {@link #ids} are in sync. */
    public final void awaitServing() {
        await(
                "all members to serve",
                () -> Optional.of(ids()).filter(ids -> ids.stream().allMatch(this::isInSync)));
    }

    /** Waits for a leader, and returns its id. */
    public final int leader() {
        return await(
                "a leader",
                () -> ids().stream().filter(id -> isLeader(id) && isInSync(id)).findFirst());
    }

    /** Returns a member that is neither the leader nor {@code except}. */
    public final int follower(int except) {
        int leader = leader();
        return ids().stream()
                .filter(id -> id != leader && id != except)
                .findFirst()
                .orElseThrow();
    }

    private <T> T await(String what, Supplier<Optional<T>> poll) {
        Instant deadline = Instant.now().plus(LIMIT);
        RuntimeException lastFailure;
        do {
            try {
                return poll.get().orElseThrow();
            } catch (RuntimeException notYet) {
                lastFailure = notYet;
                LockSupport.parkNanos(POLL.toNanos());
            }
        } while (Instant.now().isBefore(deadline));
        throw new AssertionError("Timed out waiting for " + what + ". Fatal failures: " + fatalFailures, lastFailure);
    }

    /** Records the failure, and blocks the calling thread until {@link #close} in place of a process exit. */
    protected final void onFatalFailure(String description) {
        fatalFailures.add(description);
        closing.join();
    }

    /** Returns the fatal failures so far. Unless a test calls this, {@link #close} fails if there was one. */
    public final List<String> claimFatalFailures() {
        fatalFailuresExpected = true;
        return List.copyOf(fatalFailures);
    }

    @Override
    public void close() {
        closing.complete(true);
        running.forEach(this::stop);
        if (!fatalFailuresExpected && !fatalFailures.isEmpty()) {
            throw new AssertionError("Fatal failures: " + fatalFailures);
        }
    }
}
