package dev.quorate.bench.server;

import dev.quorate.testkit.MemberPorts;
import dev.quorate.testkit.ServerProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** One member process, with its directory and its log. */
public final class MemberProcess extends ServerProcess {
    public static final String ADMIN_TOKEN = "benchmark";

    static final String CONFIG = "zoo.cfg";

    /** The file in which {@code slow-fsync.c} counts. */
    static final String FSYNC_COUNT = "fsyncs";

    private static final Duration STOP_LIMIT = Duration.ofSeconds(20);

    private final Side side;
    private final Path folder;
    private final int id;
    private final int adminPort;
    private final List<String> command;

    /** Starts the process. */
    MemberProcess(Side side, Path folder, int id, MemberPorts ports, List<String> command) throws IOException {
        super(side.title() + " member " + id, ports.client(), folder.resolve("server.log"));
        this.side = side;
        this.folder = folder;
        this.id = id;
        this.adminPort = ports.admin();
        this.command = command;
        start();
    }

    @Override
    protected ProcessBuilder command() throws IOException {
        Members.checkNotExiting();
        return new ProcessBuilder(command);
    }

    public int id() {
        return id;
    }

    @Override
    public Optional<String> role() {
        return role(ModeProbe.TIMEOUT_MS);
    }

    public Optional<String> role(int timeoutMs) {
        return ModeProbe.of(side.product(), clientSocket(), timeoutMs);
    }

    public String adminAddress() {
        return Members.HOST + ":" + adminPort;
    }

    InetSocketAddress adminSocket() {
        return new InetSocketAddress(clientSocket().getAddress(), adminPort);
    }

    public Path config() {
        return folder.resolve(CONFIG);
    }

    public DataDirectory data() {
        return new DataDirectory(folder.resolve("data"));
    }

    /** CPU time used so far, ns. */
    long cpuNanos() {
        return process()
                .handle()
                .info()
                .totalCpuDuration()
                .map(Duration::toNanos)
                .orElse(0L);
    }

    double fsyncs() throws IOException {
        Path file = folder.resolve(FSYNC_COUNT);
        return Files.exists(file)
                ? (double) ByteBuffer.wrap(Files.readAllBytes(file))
                        .order(ByteOrder.nativeOrder())
                        .getLong()
                : Double.NaN;
    }

    /** Returns the resident memory, including the pages of mapped files such as class archives. */
    public long residentBytes() throws IOException {
        String line = Files.readAllLines(Path.of("/proc/" + pid() + "/status")).stream()
                .filter(candidate -> candidate.startsWith("VmRSS:"))
                .findFirst()
                .orElseThrow(() -> new IOException("Member " + id + " has exited."));
        return Long.parseLong(line.replaceAll("\\D", "")) * 1024;
    }

    /** Sends SIGTERM. */
    public void terminate() {
        process().terminate();
    }

    /** Asks a Quorate leader to hand over. */
    public void handOver() throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://" + adminAddress() + "/v1/handover"))
                .header("Authorization", "Bearer " + ADMIN_TOKEN)
                .POST(HttpRequest.BodyPublishers.noBody());
        try (var http = HttpClient.newHttpClient()) {
            var answer = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            if (answer.statusCode() != 202) {
                throw new IOException("Member " + id + " refused to hand over: " + answer.body());
            }
        }
    }

    /** Waits for the process to exit, and starts it again on the same data. */
    public void restart() throws IOException {
        awaitExit();
        start();
    }

    /** Waits for the process to exit, and kills it after 20 s. */
    public void awaitExit() {
        process().awaitExit(STOP_LIMIT);
    }

    /** Like {@link #checkAlive}, with the exception that the benchmark reports as a failed measurement. */
    public void requireAlive() throws IOException {
        try {
            checkAlive();
        } catch (IllegalStateException exited) {
            throw new IOException(exited.getMessage(), exited);
        }
    }
}
