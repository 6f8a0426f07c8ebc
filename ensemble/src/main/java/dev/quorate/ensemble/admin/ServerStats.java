package dev.quorate.ensemble.admin;

import java.math.BigDecimal;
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
    record Values(long received, long sent, long minLatencyMs, long avgLatency100Ns, long maxLatencyMs) {
        BigDecimal avgLatencyMs() {
            return BigDecimal.valueOf(avgLatency100Ns, 4);
        }

        /** Has the same digits. Start scripts poll {@code srvr}, and {@code BigDecimal} is slow to initialize. */
        String avgLatencyMsText() {
            return avgLatency100Ns / 10_000 + "."
                    + Long.toString(10_000 + avgLatency100Ns % 10_000).substring(1);
        }
    }

    ServerStats(ZooKeeperMetrics metrics) {
        this.metrics = metrics;
    }

    Values read(MemberView view) {
        var start = baseline;
        var now = Totals.of(view.traffic());
        long replies = now.replies() - start.replies();
        long mean100Ns = replies <= 0 ? 0 : Math.round((now.latencyNs() - start.latencyNs()) / 100.0 / replies);
        var latencyNs = metrics.clients().latencyNs;
        // The view may be older than a concurrent reset.
        return new Values(
                Math.max(0, now.received() - start.received()),
                Math.max(0, now.sent() - start.sent()),
                TimeUnit.NANOSECONDS.toMillis(latencyNs.min()),
                Math.max(0, mean100Ns),
                TimeUnit.NANOSECONDS.toMillis(latencyNs.max()));
    }

    void reset(MemberView view) {
        baseline = Totals.of(view.traffic());
        metrics.clients().latencyNs.reset();
        metrics.clients().replyBytes.reset();
        metrics.replication().proposalBytes.reset();
    }
}
