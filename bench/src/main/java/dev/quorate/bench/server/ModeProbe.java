package dev.quorate.bench.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Optional;

/** Asks a member whether it is serving, and whether it is the leader. */
final class ModeProbe {
    private static final int TIMEOUT_MS = 2_000;
    private static final String MODE = "Mode: ";

    private ModeProbe() {}

    /**
     * Returns the mode that {@code srvr} reports (leader, follower, standalone), or empty if the member is not serving.
     */
    static Optional<String> bySrvr(InetSocketAddress member) {
        try {
            return ask(member, "srvr")
                    .lines()
                    .filter(line -> line.startsWith(MODE))
                    .map(line -> line.substring(MODE.length()).strip())
                    .findFirst();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Returns leader or follower, or empty if the etcd member knows no leader. */
    static Optional<String> ofEtcd(InetSocketAddress member) {
        try {
            String metrics = ask(member, "GET /metrics HTTP/1.0\r\n\r\n");
            return metrics.contains("\netcd_server_has_leader 1")
                    ? Optional.of(metrics.contains("\netcd_server_is_leader 1") ? "leader" : "follower")
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static String ask(InetSocketAddress member, String request) throws IOException {
        try (var socket = new Socket()) {
            socket.connect(member, TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            socket.getOutputStream().write(request.getBytes(US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), US_ASCII);
        }
    }
}
