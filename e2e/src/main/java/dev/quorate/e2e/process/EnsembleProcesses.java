package dev.quorate.e2e.process;

import dev.quorate.localcluster.process.ServerClasses;
import dev.quorate.testkit.Jvm;
import dev.quorate.testkit.MemberPorts;
import dev.quorate.testkit.ServerProcess;
import dev.quorate.testkit.Tether;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An ensemble of real server processes on 127.0.0.1, each with its own zoo.cfg and directory. It needs neither
 * Kubernetes nor the operator.
 */
public final class EnsembleProcesses implements AutoCloseable {
    private final Options options;
    private final @Nullable PeerNetwork network;
    private final List<MemberProcess> members;

    private EnsembleProcesses(Options options, @Nullable PeerNetwork network, List<MemberProcess> members) {
        this.options = options;
        this.network = network;
        this.members = new CopyOnWriteArrayList<>(members);
    }

    /**
     * What to run.
     *
     * @param kind Quorate or Apache ZooKeeper
     * @param folder empty, or written by an earlier run; member N uses {@code folder/N}
     * @param size number of voters; a single voter runs without a {@code server.N} line
     * @param settings extra lines of every zoo.cfg, which override the generated ones
     * @param jvmFlags flags of every member's JVM
     * @param classPath the server's class path; {@link #ownClassPath()} runs this build
     */
    public record Options(
            ServerKind kind,
            Path folder,
            int size,
            Map<String, String> settings,
            List<String> jvmFlags,
            String classPath) {
        /** Runs this build, with JVM flags for a fast start and a small heap. */
        public Options(ServerKind kind, Path folder, int size) {
            this(
                    kind,
                    folder,
                    size,
                    Map.of(),
                    List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx256m"),
                    ownClassPath());
        }

        /** Returns a copy that adds these lines to every zoo.cfg. */
        public Options with(Map<String, String> lines) {
            var all = new LinkedHashMap<>(settings);
            all.putAll(lines);
            return new Options(kind, folder, size, all, jvmFlags, classPath);
        }

        /** Returns a copy whose members have this admin token. It writes the token's file. */
        public Options withAdminToken(String token) throws IOException {
            Path file = Files.writeString(Files.createDirectories(folder).resolve("admin.token"), token);
            return with(Map.of("quorate.adminTokenFile", file.toString()));
        }

        /** Returns a copy that runs the server on this class path. */
        public Options runFrom(String serverClassPath) {
            return new Options(kind, folder, size, settings, jvmFlags, serverClassPath);
        }
    }

    /** The class path of this process. */
    public static String ownClassPath() {
        return ServerClasses.path();
    }

    /** Writes the members' directories, with fresh ports, and starts no process. */
    public static EnsembleProcesses prepare(Options options) throws IOException {
        return prepare(options, null);
    }

    /** @param network carries the traffic between the members, or null for direct links; the caller closes it */
    public static EnsembleProcesses prepare(Options options, @Nullable PeerNetwork network) throws IOException {
        var ports = Stream.generate(MemberPorts::allocate).limit(options.size()).toList();
        var servers = new ArrayList<String>();
        for (int id = 1; id <= options.size(); id++) {
            servers.add(serverLine(id, ports.get(id - 1), network));
        }
        var members = new ArrayList<MemberProcess>();
        for (int id = 1; id <= options.size(); id++) {
            List<String> listed = options.size() > 1 ? servers : List.of();
            members.add(member(options, id, ports.get(id - 1), servers.get(id - 1), listed));
        }
        return new EnsembleProcesses(options, network, members);
    }

    private static String serverLine(int id, MemberPorts ports, @Nullable PeerNetwork network) {
        return network == null ? ports.serverLine(id) : network.add(id, ports);
    }

    /**
     * Starts another server with the next id. Its zoo.cfg lists the running members and itself. It is a non-member
     * learner until a reconfig adds its {@link MemberProcess#serverLine()}.
     */
    public MemberProcess join() throws IOException {
        int id = members.getLast().id() + 1;
        var ports = MemberPorts.allocate();
        var own = serverLine(id, ports, network);
        var servers = new ArrayList<>(members.stream()
                .filter(MemberProcess::isAlive)
                .map(MemberProcess::serverLine)
                .toList());
        // ZooKeeper needs its own line to start. Quorate lists itself as an observer, so that it cannot bootstrap an
        // ensemble but still listens for peers.
        servers.add(options.kind() == ServerKind.ZOOKEEPER ? own : own.replace(":participant", ":observer"));
        var member = member(options, id, ports, own, servers);
        members.add(member);
        member.start();
        return member;
    }

    /** Prepares and starts all members, and waits until they serve. */
    public static EnsembleProcesses start(Options options) throws IOException, InterruptedException {
        return start(options, null);
    }

    /** @param network carries the traffic between the members, or null for direct links; the caller closes it */
    public static EnsembleProcesses start(Options options, @Nullable PeerNetwork network)
            throws IOException, InterruptedException {
        var ensemble = prepare(options, network);
        try {
            for (var member : ensemble.members) {
                member.start();
            }
            ensemble.awaitServing(Duration.ofSeconds(60));
            return ensemble;
        } catch (IOException | InterruptedException | RuntimeException failed) {
            ensemble.close();
            throw failed;
        }
    }

    /** All members in id order, including stopped and joined ones. */
    public List<MemberProcess> members() {
        return List.copyOf(members);
    }

    /** The member with this id, from 1. */
    public MemberProcess member(int id) {
        return members.get(id - 1);
    }

    /** All members but these, in id order. */
    public List<MemberProcess> others(MemberProcess... excluded) {
        return members.stream()
                .filter(member -> !List.of(excluded).contains(member))
                .toList();
    }

    /** A connect string that lists every member. */
    public String connectString() {
        return members.stream().map(MemberProcess::clientAddress).collect(Collectors.joining(","));
    }

    /** Returns the member that reports itself as leader or standalone, or throws if there is none. */
    public MemberProcess leader() {
        return members.stream()
                .filter(MemberProcess::isAlive)
                .filter(member -> member.role()
                        .filter(role -> role.equals("leader") || role.equals("standalone"))
                        .isPresent())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("No member reports itself as leader"));
    }

    /**
     * Waits for a leader. On a busy machine an election can start at any time.
     *
     * @throws IllegalStateException if there is no leader within the limit
     */
    public MemberProcess awaitLeader(Duration limit) throws InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        while (true) {
            try {
                return leader();
            } catch (IllegalStateException none) {
                if (System.nanoTime() > end) {
                    throw none;
                }
                Thread.sleep(20); // Polling interval: other processes cannot notify this one.
            }
        }
    }

    /**
     * Waits until every member serves clients.
     *
     * @throws IllegalStateException with a member's last log lines, if it exited or does not serve within the limit
     */
    public void awaitServing(Duration limit) throws InterruptedException {
        ServerProcess.awaitServing(members, limit);
    }

    /** Kills every process; the folders stay. */
    @Override
    public void close() {
        members.forEach(MemberProcess::close);
    }

    private static MemberProcess member(
            Options options, int id, MemberPorts ports, String serverLine, List<String> servers) throws IOException {
        var folder = Files.createDirectories(options.folder().resolve(Integer.toString(id)))
                .toAbsolutePath();
        var data = Files.createDirectories(folder.resolve("data"));
        Files.writeString(data.resolve("myid"), id + "\n");
        var config = folder.resolve("zoo.cfg");
        var lines = settings(options.kind(), data, ports.client(), ports.admin());
        servers.stream().map(line -> line.split("=", 2)).forEach(line -> lines.put(line[0], line[1]));
        lines.putAll(options.settings());
        Files.write(
                config,
                lines.entrySet().stream()
                        .map(line -> line.getKey() + "=" + line.getValue())
                        .toList());
        return new MemberProcess(
                id,
                folder,
                ports,
                serverLine,
                options.classPath(),
                classPath -> command(options.runFrom(classPath), config));
    }

    private static Map<String, String> settings(ServerKind kind, Path data, int clientPort, int adminPort) {
        var lines = new LinkedHashMap<String, String>();
        lines.put("dataDir", data.toString());
        lines.put("clientPort", Integer.toString(clientPort));
        lines.put("clientPortAddress", "127.0.0.1");
        lines.put("tickTime", "2000");
        lines.put("initLimit", "10");
        lines.put("syncLimit", "5");
        lines.put("minSessionTimeout", "1000");
        lines.put("maxClientCnxns", "0");
        lines.put("4lw.commands.whitelist", "*");
        // Apache ZooKeeper's admin server needs Jetty, which no test needs.
        lines.put("admin.enableServer", kind == ServerKind.QUORATE ? "true" : "false");
        lines.put("admin.serverAddress", "127.0.0.1");
        lines.put("admin.serverPort", Integer.toString(adminPort));
        return lines;
    }

    private static List<String> command(Options options, Path config) {
        var command = new ArrayList<String>();
        command.add(Jvm.JAVA);
        command.addAll(options.jvmFlags());
        command.addAll(List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
        if (options.classPath().equals(ownClassPath())) {
            command.addAll(ServerClasses.flags());
        }
        if (options.kind() == ServerKind.QUORATE) {
            command.add("-Dquorate.bind=127.0.0.1");
        }
        command.addAll(List.of(
                "-cp",
                options.classPath(),
                Tether.class.getName(),
                options.kind().mainClass(),
                config.toString()));
        return command;
    }
}
