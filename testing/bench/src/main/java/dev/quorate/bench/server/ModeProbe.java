package dev.quorate.bench.server;

import dev.quorate.testkit.RawClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;

/** Asks a member whether it is serving, and whether it is the leader. */
final class ModeProbe {
    static final int TIMEOUT_MS = 2_000;

    private ModeProbe() {}

    /** Returns leader, follower or standalone, or empty if the member is not serving. */
    static Optional<String> of(Product product, InetSocketAddress member, int timeoutMs) {
        return product == Product.ETCD ? ofEtcd(member, timeoutMs) : RawClient.mode(member, timeoutMs);
    }

    private static Optional<String> ofEtcd(InetSocketAddress member, int timeoutMs) {
        try {
            String metrics = RawClient.ask(member, "GET /metrics HTTP/1.0\r\n\r\n", timeoutMs);
            return metrics.contains("\netcd_server_has_leader 1")
                    ? Optional.of(metrics.contains("\netcd_server_is_leader 1") ? "leader" : "follower")
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
