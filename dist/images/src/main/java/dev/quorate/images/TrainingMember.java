package dev.quorate.images;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.admin.Routes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A member on the loopback address, for a training run. Its peers use TLS, as in a Pod. Its admin port accepts both. */
final class TrainingMember implements AutoCloseable {
    static final String TOKEN = "training";
    private static final String HOST = "127.0.0.1";
    private static final int PROBE_TIMEOUT_MS = 2_000;

    private final Path folder;
    private final TrainingPorts ports;
    private @Nullable TrainingProcess process;

    /** @param all the ports of all members, in the order of their ids */
    TrainingMember(Path work, int id, List<TrainingPorts> all, TrainingCertificate certificate) throws IOException {
        folder = work.resolve("member-" + id);
        ports = all.get(id - 1);
        var data = Files.createDirectories(folder.resolve("data"));
        Files.writeString(data.resolve("myid"), id + "\n");
        var config = new ArrayList<>(List.of(
                "dataDir=" + data,
                "maxClientCnxns=0",
                "admin.serverPort=" + ports.admin(),
                "quorate.adminTokenFile=" + Files.writeString(folder.resolve("admin.token"), TOKEN),
                "quorate.peerKeyFile=" + Files.writeString(folder.resolve("peer.key"), TOKEN.repeat(8)),
                "sslQuorum=true",
                "admin.portUnification=true",
                "quorate.ssl.quorum.certFile=" + certificate.certificateFile(),
                "quorate.ssl.quorum.keyFile=" + certificate.keyFile(),
                "quorate.ssl.quorum.caFile=" + certificate.certificateFile(),
                "quorate.drainMs=0"));
        for (int other = 1; other <= all.size(); other++) {
            config.add(all.get(other - 1).serverLine(other));
        }
        Files.write(folder.resolve("zoo.cfg"), config);
    }

    void start(Program server) throws IOException {
        var command = server.with("-Dquorate.bind=" + HOST)
                .command(folder.resolve("zoo.cfg").toString());
        process = new TrainingProcess(command, folder.resolve("log"));
    }

    void stop() throws IOException, InterruptedException {
        running().stop();
    }

    boolean leads() {
        return srvr().contains("Mode: leader");
    }

    void awaitServing() throws Exception {
        running().await("a member to serve", () -> srvr().contains("Mode: "));
    }

    /** Asks the leader to hand over until this member leads. It must be the only other running member. */
    void takeOverFrom(TrainingMember leader) throws Exception {
        running().await("a member to lead", () -> {
            if (leader.leads()) {
                leader.request("POST", Routes.HAND_OVER);
            }
            return leads();
        });
    }

    private String srvr() {
        try {
            return ask(ports.client(), "srvr", PROBE_TIMEOUT_MS);
        } catch (IOException notListening) {
            return "";
        }
    }

    private static String ask(int port, String request, int timeoutMs) throws IOException {
        try (var socket = new Socket(InetAddress.ofLiteral(HOST), port)) {
            socket.setSoTimeout(timeoutMs);
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    String clientAddress() {
        return HOST + ":" + ports.client();
    }

    String adminAddress() {
        return HOST + ":" + ports.admin();
    }

    /** Sends a request to the admin port, and discards the response. */
    void request(String method, String route) throws IOException {
        ask(
                ports.admin(),
                "%s %s HTTP/1.1\r\nConnection: close\r\nAuthorization: Bearer %s\r\nContent-Length: 0\r\n\r\n"
                        .formatted(method, route, TOKEN),
                (int) TrainingProcess.STEP_LIMIT.toMillis());
    }

    private TrainingProcess running() {
        if (process == null) {
            throw new IllegalStateException("The member has not been started");
        }
        return process;
    }

    @Override
    public void close() {
        if (process != null) {
            process.kill();
        }
    }
}
