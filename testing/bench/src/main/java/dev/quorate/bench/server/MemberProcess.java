package dev.quorate.bench.server;

import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.MemberPorts;
import java.io.IOException;
import java.net.InetAddress;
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
public final class MemberProcess {
    /** The file in which {@code slow-fsync.c} counts. */
    static final String FSYNC_COUNT = "fsyncs";

    private static final Duration STOP_LIMIT = Duration.ofSeconds(20);

    private final Side side;
    private final Path folder;
    private final int id;
    private final InetSocketAddress client;
    private final int adminPort;
    private final List<String> command;
    private ChildProcess process;

    /** Starts the process. */
    MemberProcess(Side side, Path folder, int id, MemberPorts ports, List<String> command) throws IOException {
        this.side = side;
        this.folder = folder;
        this.id = id;
        this.client = new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.client());
        this.adminPort = ports.admin();
        this.command = command;
        this.process = launch();
    }

    private ChildProcess launch() throws IOException {
        Members.checkNotExiting();
        return new ChildProcess(new ProcessBuilder(command), folder.resolve("server.log"));
    }

    public int id() {
        return id;
    }

    /** Returns the client address. */
    public InetSocketAddress client() {
        return client;
    }

    public long pid() {
        return process.handle().pid();
    }

    /** Returns leader, follower or standalone, or empty if the member is not serving. */
    public Optional<String> mode() {
        return mode(ModeProbe.TIMEOUT_MS);
    }

    public Optional<String> mode(int timeoutMs) {
        return ModeProbe.of(side.product(), client, timeoutMs);
    }

    public DataDirectory data() {
        return new DataDirectory(folder.resolve("data"));
    }

    /** CPU time used so far, ns. */
    long cpuNanos() {
        return process.handle().info().totalCpuDuration().map(Duration::toNanos).orElse(0L);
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

    /** Sends SIGKILL, and does not wait for the exit. */
    public void kill() {
        process.handle().destroyForcibly();
    }

    /** Sends SIGTERM. */
    public void terminate() {
        process.terminate();
    }

    /** Asks a Quorate leader to hand over. */
    public void handOver() throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://" + Members.HOST + ":" + adminPort + "/v1/handover"))
                .header("Authorization", "Bearer " + JavaCommand.ADMIN_TOKEN)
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
        process = launch();
    }

    /** Waits for the process to exit, and kills it after 20 s. */
    public void awaitExit() {
        process.awaitExit(STOP_LIMIT);
    }

    /** Throws an exception with the last log lines if the process has exited. */
    public void checkAlive() throws IOException {
        if (!process.isAlive()) {
            throw new IOException("%s member %d exited with code %d; its log ends with:%n%s"
                    .formatted(side.title(), id, process.exitCode(), logTail()));
        }
    }

    String logTail() {
        return process.logTail();
    }
}
