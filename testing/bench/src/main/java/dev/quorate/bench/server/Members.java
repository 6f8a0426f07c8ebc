package dev.quorate.bench.server;

import dev.quorate.testkit.Folders;
import dev.quorate.testkit.MemberPorts;
import dev.quorate.testkit.Relay;
import dev.quorate.testkit.ServerProcess;
import dev.quorate.testkit.TcpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An ensemble of processes on the loopback address, each with a new directory. Closing it stops the processes and
 * deletes the directories. A shutdown hook does the same when this JVM exits, including on Ctrl-C.
 */
public final class Members implements AutoCloseable {
    static final String HOST = "127.0.0.1";

    private static final Duration SERVING_LIMIT = Duration.ofSeconds(60);
    private static final int IDLE_CHECKS = 50;
    private static final int IDLE_CHECK_MS = 100;
    /** The CPU time that idle members use at most during one check. */
    private static final long IDLE_CPU_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** The open ensembles, which the shutdown hook must stop. */
    private static final Set<Members> LIVE = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(Members::cleanUpAtExit, "members-cleanup"));
    }

    private static volatile boolean exiting;

    private final Path root;
    private final @Nullable AllocationAgent agent;
    private final List<MemberProcess> processes = new CopyOnWriteArrayList<>();
    private final List<Cgroups.Group> groups = new CopyOnWriteArrayList<>();
    private final List<TcpServer> relays = new CopyOnWriteArrayList<>();

    private volatile @Nullable Monitoring monitoring;

    private Members(Path root, @Nullable AllocationAgent agent) {
        this.agent = agent;
        this.root = root;
        LIVE.add(this);
    }

    private static void cleanUpAtExit() {
        exiting = true;
        LIVE.forEach(Members::killAndDelete);
    }

    /** The main thread keeps running during the shutdown hook, and must not start a process that outlives it. */
    static void checkNotExiting() throws IOException {
        if (exiting) {
            throw new IOException("The benchmark is exiting.");
        }
    }

    /** Starts an ensemble of {@code count} members and returns when all of them serve. */
    public static Members start(Side side, int count, ProcessSettings settings)
            throws IOException, InterruptedException {
        Members members = launch(side, count, settings);
        try {
            members.awaitServing();
            if (settings.pod() != null) {
                var monitoring = new Monitoring();
                members.monitoring = monitoring;
                members.processes.forEach(member -> monitoring.add(side.product(), member, settings.hasPodTls()));
            }
            return members;
        } catch (IOException | InterruptedException | RuntimeException e) {
            members.close();
            throw e;
        }
    }

    /** Starts the processes and does not wait for them. */
    public static Members launch(Side side, int count, ProcessSettings settings) throws IOException {
        checkNotExiting();
        Files.createDirectories(settings.dataRoot());
        var members = new Members(
                Files.createTempDirectory(
                        settings.dataRoot(), side.product().name().toLowerCase(Locale.ROOT)),
                settings.agent());
        try {
            members.startAll(side, count, settings);
            return members;
        } catch (IOException | RuntimeException e) {
            members.close();
            throw e;
        }
    }

    private void startAll(Side side, int count, ProcessSettings settings) throws IOException {
        List<MemberPorts> ports =
                Stream.generate(MemberPorts::allocate).limit(count).toList();
        Duration peerDelay = settings.peerDelay();
        if (peerDelay != null) {
            for (MemberPorts member : ports) {
                relays.add(Relay.delaying(member.peer(), peerDelay, port -> false));
                relays.add(Relay.delaying(member.election(), peerDelay, port -> false));
            }
        }
        for (int id = 1; id <= count; id++) {
            Path folder = Files.createDirectories(root.resolve("member-" + id));
            List<String> command = side.product() == Product.ETCD
                    ? EtcdCommand.of(side, settings, folder, id, ports)
                    : JavaCommand.prepare(side, settings, folder, id, ports);
            Pod pod = settings.pod();
            if (pod != null) {
                groups.add(pod.cgroups().create(pod.memoryBytes(), pod.cpus()));
                command = groups.getLast().enter(command);
            }
            command = settings.launched(command, folder.resolve(MemberProcess.FSYNC_COUNT));
            processes.add(new MemberProcess(side, folder, id, ports.get(id - 1), command));
        }
    }

    /**
     * Waits until every member is serving.
     *
     * @throws IOException if a member exits, or if they are not all serving within 60 s
     */
    public void awaitServing() throws IOException, InterruptedException {
        try {
            ServerProcess.awaitServing(processes, SERVING_LIMIT);
        } catch (IllegalStateException notServing) {
            throw new IOException(notServing.getMessage(), notServing);
        }
    }

    public boolean areServing() {
        return processes.stream().allMatch(member -> member.role().isPresent());
    }

    /** The last lines of every member's log. */
    public String logTails() {
        return processes.stream()
                .map(member ->
                        "member " + member.id() + ":\n" + member.process().logTail() + "\n")
                .collect(Collectors.joining());
    }

    public List<MemberProcess> processes() {
        return List.copyOf(processes);
    }

    /** Client addresses of all members. */
    public List<InetSocketAddress> clients() {
        return processes.stream().map(MemberProcess::clientSocket).toList();
    }

    /** Returns the current leader. */
    public MemberProcess leader() throws IOException {
        return processes.stream()
                .filter(member -> member.role().filter("leader"::equals).isPresent())
                .findFirst()
                .orElseThrow(() -> new IOException("No member reports that it is the leader."));
    }

    /** CPU time that the running processes have used so far, ns. */
    public long cpuNanos() {
        return processes.stream().mapToLong(MemberProcess::cpuNanos).sum();
    }

    /** Returns the bytes that the members have allocated on their heaps so far, or NaN if they have no agent. */
    public double allocatedBytes() throws IOException {
        if (agent == null) {
            return Double.NaN;
        }
        long bytes = 0;
        for (MemberProcess member : processes) {
            bytes += agent.allocatedBytes(member.pid());
        }
        return (double) bytes;
    }

    /** Returns the members' fsyncs so far, or NaN without the slow fsync, which counts them. */
    public double fsyncs() throws IOException {
        double fsyncs = 0;
        for (MemberProcess member : processes) {
            fsyncs += member.fsyncs();
        }
        return fsyncs;
    }

    /** Waits at most 5 s for snapshots and compilations to finish, which would slow down the next measurement. */
    public void awaitIdle() throws InterruptedException {
        for (int i = 0; i < IDLE_CHECKS; i++) {
            long beforeNanos = cpuNanos();
            Thread.sleep(IDLE_CHECK_MS);
            if (cpuNanos() - beforeNanos <= IDLE_CPU_NANOS) {
                return;
            }
        }
    }

    /** Stops the members with SIGTERM, so that class archives are written, and deletes their directories. */
    @Override
    public void close() {
        Optional.ofNullable(monitoring).ifPresent(Monitoring::close);
        processes.forEach(MemberProcess::terminate);
        processes.forEach(MemberProcess::awaitExit);
        killAndDelete();
    }

    /** The main thread and the shutdown hook may both call this. The second waits for the first, and does nothing. */
    private synchronized void killAndDelete() {
        if (!LIVE.contains(this)) {
            return;
        }
        processes.forEach(MemberProcess::kill);
        try {
            Folders.delete(root);
            relays.forEach(TcpServer::close);
            for (Cgroups.Group group : groups) {
                group.delete();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot remove " + root + " or its control groups.", e);
        }
        LIVE.remove(this);
    }
}
