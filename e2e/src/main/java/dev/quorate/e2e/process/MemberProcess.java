package dev.quorate.e2e.process;

import dev.quorate.admin.AdminJson;
import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.Routes;
import dev.quorate.testkit.MemberPorts;
import dev.quorate.testkit.RawClient;
import dev.quorate.testkit.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** One member as a child process. A test can kill, pause and restart it on the same directory. */
public final class MemberProcess extends ServerProcess {
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    /** For a member that has to answer, also on a busy machine. */
    private static final int ANSWER_TIMEOUT_MS = 30_000;

    private final int id;
    private final Path folder;
    private final MemberPorts ports;
    private final String serverLine;
    private final Function<String, List<String>> commandForClassPath;
    private String classPath;
    private String pvcUid = "";

    MemberProcess(
            int id,
            Path folder,
            MemberPorts ports,
            String serverLine,
            String classPath,
            Function<String, List<String>> commandForClassPath) {
        super("Member " + id, ports.client(), folder.resolve("member.log"));
        this.id = id;
        this.folder = folder;
        this.ports = ports;
        this.serverLine = serverLine;
        this.classPath = classPath;
        this.commandForClassPath = commandForClassPath;
    }

    /** The number in {@code server.N}, from 1. */
    public int id() {
        return id;
    }

    /** Its line in a configuration: {@code server.N=host:peerPort:electionPort:role;clientHost:clientPort}. */
    public String serverLine() {
        return serverLine;
    }

    /** Sets the PVC UID that the process gets on its next start. */
    public void setPvcUid(String uid) {
        pvcUid = uid;
    }

    /** Sets the class path, and so the version of the server, for the next start. */
    public synchronized void runFrom(String serverClassPath) {
        classPath = serverClassPath;
    }

    /** Holds zoo.cfg, the data folder {@code data} and {@link #log()}. */
    public Path folder() {
        return folder;
    }

    /** The port in {@link #clientAddress}. */
    public int clientPort() {
        return ports.client();
    }

    /** The base URI of the admin API, without a trailing slash. */
    public URI adminAddress() {
        return URI.create("http://127.0.0.1:" + ports.admin());
    }

    @Override
    protected ProcessBuilder command() {
        var builder = new ProcessBuilder(commandForClassPath.apply(classPath)).directory(folder.toFile());
        builder.environment().put("QUORATE_CLAIM_UID", pvcUid);
        return builder;
    }

    /** The exit code of the process, which must have exited. */
    public int exitCode() {
        return process().exitCode();
    }

    /** SIGSTOP: the process keeps its sockets and does nothing. */
    public void pause() throws IOException {
        process().signal("STOP");
    }

    /** SIGCONT after {@link #pause()}. */
    public void resume() throws IOException {
        process().signal("CONT");
    }

    /**
     * The body of {@code GET /v1/status}, or empty if the member does not answer. Apache ZooKeeper has no such route.
     */
    public Optional<String> status() {
        return status(PROBE_TIMEOUT_MS);
    }

    private Optional<String> status(int timeoutMs) {
        var request = HttpRequest.newBuilder(adminAddress().resolve(Routes.STATUS))
                .timeout(Duration.ofMillis(timeoutMs))
                .build();
        try {
            var answer = HTTP.send(request, BodyHandlers.ofString());
            return answer.statusCode() == 200 ? Optional.of(answer.body()) : Optional.empty();
        } catch (IOException notThere) {
            return Optional.empty();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    /**
     * Returns the member's status. If it does not answer, this throws an {@link AssertionError}, so that a polled
     * assertion is retried. If it has exited, the exception ends the polling.
     */
    public MemberStatus assertStatus() {
        return AdminJson.readResponse(assertStatusJson(), MemberStatus.class);
    }

    /** The same as {@link #assertStatus}, as the member sent it. */
    public String assertStatusJson() {
        checkAlive();
        return status(ANSWER_TIMEOUT_MS).orElseThrow(() -> new AssertionError("Member " + id + " does not answer"));
    }

    /** The answer to a four-letter word. */
    public String fourLetterWord(String word) throws IOException {
        return RawClient.ask(clientSocket(), word, ANSWER_TIMEOUT_MS);
    }
}
