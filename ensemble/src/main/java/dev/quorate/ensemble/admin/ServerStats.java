package dev.quorate.ensemble.admin;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.concurrent.TimeUnit;

/**
 * Computes the packet counts and latencies that {@code srvr}, {@code stat} and {@code mntr} report, since the last
 * reset by {@code srst}. A reset clears the minimums and maximums. For the totals it only moves a baseline, because
 * Prometheus counters must not decrease.
 */
final class ServerStats {
    private final ZooKeeperMetrics metrics;
    private volatile Totals baseline = new Totals(0, 0, 0, 0);

    private record Totals(long received, long sent, long replies, long latencyNs) {
        static Totals of(MemberView.Traffic traffic) {
            return new Totals(
                    traffic.received(),
                    traffic.sent(),
                    traffic.latencyNs().count(),
                    traffic.latencyNs().sum());
        }
    }

    /** The values since the last reset. Parsers expect integers for the minimum and the maximum. */
    record Values(long received, long sent, long minLatencyMs, BigDecimal avgLatencyMs, long maxLatencyMs) {}

    ServerStats(ZooKeeperMetrics metrics) {
        this.metrics = metrics;
    }

    Values read(MemberView view) {
        var start = baseline;
        var now = Totals.of(view.traffic());
        long replies = now.replies() - start.replies();
        double meanMs = replies <= 0 ? 0 : (now.latencyNs() - start.latencyNs()) / 1e6 / replies;
        var latencyNs = metrics.clients().latencyNs;
        // The view may be older than a concurrent reset.
        return new Values(
                Math.max(0, now.received() - start.received()),
                Math.max(0, now.sent() - start.sent()),
                TimeUnit.NANOSECONDS.toMillis(latencyNs.min()),
                BigDecimal.valueOf(meanMs).setScale(4, RoundingMode.HALF_UP),
                TimeUnit.NANOSECONDS.toMillis(latencyNs.max()));
    }

    void reset(MemberView view) {
        baseline = Totals.of(view.traffic());
        metrics.clients().latencyNs.reset();
        metrics.clients().replyBytes.reset();
        metrics.replication().proposalBytes.reset();
    }
}
