package dev.quorate.bench.server;

import dev.quorate.testca.Credential;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * An ensemble of processes on the loopback address, each with a new directory. Closing it stops the processes and
 * deletes the directories. A shutdown hook does the same when this JVM exits, including on Ctrl-C.
 */
public final class Members implements AutoCloseable {
    static final String HOST = "127.0.0.1";

    private static final long SERVING_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final int POLL_MS = 20;

    /** The open ensembles, which the shutdown hook must stop. */
    private static final Set<Members> LIVE = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> LIVE.forEach(Members::killAndDelete), "members-cleanup"));
    }

    private final Path root;
    private final List<MemberProcess> processes = new CopyOnWriteArrayList<>();

    private Members(Path root) {
        this.root = root;
        LIVE.add(this);
    }

    /** Starts an ensemble of {@code count} members and returns when all of them serve. */
    public static Members start(Product product, int count, ProcessSettings settings)
            throws IOException, InterruptedException {
        Members members = launch(product, count, settings);
        try {
            members.awaitServing();
            return members;
        } catch (IOException | InterruptedException | RuntimeException e) {
            members.close();
            throw e;
        }
    }

    /** Starts the processes and does not wait for them. */
    public static Members launch(Product product, int count, ProcessSettings settings) throws IOException {
        Files.createDirectories(settings.dataRoot());
        var members = new Members(
                Files.createTempDirectory(settings.dataRoot(), product.name().toLowerCase(Locale.ROOT)));
        try {
            members.startAll(product, count, settings);
            return members;
        } catch (IOException | RuntimeException e) {
            members.close();
            throw e;
        }
    }

    private void startAll(Product product, int count, ProcessSettings settings) throws IOException {
        List<Integer> ports = freePorts(4 * count);
        for (int id = 1; id <= count; id++) {
            Path folder = Files.createDirectories(root.resolve("member-" + id));
            Path data = Files.createDirectories(folder.resolve("data"));
            List<Integer> own = ports.subList(4 * (id - 1), 4 * id);
            var config = new ArrayList<>(List.of(
                    "tickTime=2000",
                    "initLimit=10",
                    "syncLimit=5",
                    "dataDir=" + data,
                    "clientPort=" + own.get(0),
                    "clientPortAddress=" + HOST,
                    "maxClientCnxns=0",
                    "autopurge.snapRetainCount=3",
                    "autopurge.purgeInterval=1",
                    "4lw.commands.whitelist=srvr,ruok"));
            config.addAll(product.ownConfig(own.get(1)));
            if (product == Product.QUORATE) {
                Path token = Files.writeString(folder.resolve("admin.token"), Product.ADMIN_TOKEN);
                config.add("quorate.adminTokenFile=" + token);
            }
            if (settings.certificate() != null) {
                config.addAll(tlsConfig(settings.certificate(), folder));
            }
            if (count > 1) {
                Files.writeString(data.resolve("myid"), id + "\n");
                for (int other = 1; other <= count; other++) {
                    config.add("server.%d=%s:%d:%d;%s:%d"
                            .formatted(
                                    other,
                                    HOST,
                                    ports.get(4 * other - 2),
                                    ports.get(4 * other - 1),
                                    HOST,
                                    ports.get(4 * other - 4)));
                }
            }
            Files.write(folder.resolve("zoo.cfg"), config);
            processes.add(MemberProcess.start(product, settings, folder, id, own.get(0), own.get(1)));
        }
    }

    /** Both products get the same lines. The client port also accepts plain text, for the set-up and for probes. */
    private static List<String> tlsConfig(Credential certificate, Path folder) throws IOException {
        Path keys = Files.writeString(folder.resolve("keys.pem"), certificate.keyPem() + certificate.certificatePem());
        Path trust =
                Files.writeString(folder.resolve("ca.pem"), certificate.issuer().pem());
        var config = new ArrayList<>(List.of(
                "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
                "client.portUnification=true",
                // Without a secureClientPort, ZooKeeper lacks this provider and closes every TLS connection.
                "authProvider.x509=org.apache.zookeeper.server.auth.X509AuthenticationProvider",
                "sslQuorum=true"));
        for (String prefix : List.of("ssl.", "ssl.quorum.")) {
            config.add(prefix + "keyStore.location=" + keys);
            config.add(prefix + "trustStore.location=" + trust);
            config.add(prefix + "enabledProtocols=TLSv1.3");
            config.add(prefix + "ciphersuites=TLS_AES_128_GCM_SHA256");
        }
        return config;
    }

    /** Returns free ports. It holds each until all are chosen, so that they are distinct. */
    private static List<Integer> freePorts(int count) throws IOException {
        var sockets = new ArrayList<ServerSocket>();
        try {
            for (int i = 0; i < count; i++) {
                sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
            }
            return sockets.stream().map(ServerSocket::getLocalPort).toList();
        } finally {
            for (ServerSocket socket : sockets) {
                socket.close();
            }
        }
    }

    /**
     * Waits until every member is serving.
     *
     * @throws IOException if a member exits, or if they are not all serving within 60 s
     */
    public void awaitServing() throws IOException, InterruptedException {
        long deadline = System.nanoTime() + SERVING_LIMIT_NANOS;
        for (MemberProcess member : processes) {
            while (member.mode().isEmpty()) {
                member.checkAlive();
                if (System.nanoTime() > deadline) {
                    throw new IOException("Member " + member.id() + " does not serve after 60 s; its log ends with:\n"
                            + LogTail.of(root.resolve("member-" + member.id()).resolve("server.log")));
                }
                Thread.sleep(POLL_MS);
            }
        }
    }

    /** The last lines of every member's log. */
    public String logTails() {
        var tails = new StringBuilder();
        for (MemberProcess member : processes) {
            tails.append("member ")
                    .append(member.id())
                    .append(":\n")
                    .append(LogTail.of(root.resolve("member-" + member.id()).resolve("server.log")))
                    .append("\n");
        }
        return tails.toString();
    }

    public List<MemberProcess> processes() {
        return List.copyOf(processes);
    }

    /** Client addresses of all members. */
    public List<InetSocketAddress> clients() {
        return processes.stream().map(MemberProcess::client).toList();
    }

    /** Returns the current leader. */
    public MemberProcess leader() throws IOException {
        return processes.stream()
                .filter(member -> member.mode().filter("leader"::equals).isPresent())
                .findFirst()
                .orElseThrow(() -> new IOException("No member reports that it is the leader."));
    }

    /** CPU time that the running processes have used so far, ns. */
    public long cpuNanos() {
        return processes.stream().mapToLong(MemberProcess::cpuNanos).sum();
    }

    /** Stops the members with SIGTERM, so that flight recordings are complete, and deletes their directories. */
    @Override
    public void close() {
        processes.forEach(MemberProcess::terminate);
        try {
            for (MemberProcess member : processes) {
                member.awaitExit();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        killAndDelete();
        LIVE.remove(this);
    }

    private void killAndDelete() {
        try {
            for (MemberProcess member : processes) {
                member.kill();
                member.awaitExit();
            }
            removeFolders();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void removeFolders() {
        try (Stream<Path> all = Files.walk(root)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot remove " + root + ".", e);
        }
    }
}
