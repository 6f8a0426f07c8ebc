package dev.quorate.ensemble.net.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.metrics.ClientMetrics;
import dev.quorate.ensemble.metrics.ConnectionStats;
import dev.quorate.ensemble.metrics.Histogram;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectionMeterTest {
    private final Histogram latencies = new Histogram();
    private final ClientMetrics metrics = new ClientMetrics();
    private final ConnectionStats stats = new ConnectionStats(InetSocketAddress.createUnresolved("client", 1), 1_000);
    private final ConnectionMeter meter = new ConnectionMeter(new ClientPortCounters(latencies, metrics), stats);

    @Test
    void eachReplyOfAChunkCountsWithTheLatencyOfItsOwnRequest() {
        submitReads(3, 10);
        submitReads(2, 40);

        long nowNs = MILLISECONDS.toNanos(50);
        for (int xid = 1; xid <= 5; xid++) {
            meter.onReply(new Outgoing.Reply(xid, 100 + xid, Response.Done.DONE, 0), 20, nowNs);
        }
        meter.recordReplies(nowNs);

        assertThat(metrics.readLatencyNs.count()).isEqualTo(5);
        assertThat(latencies.sum()).isEqualTo(MILLISECONDS.toNanos(3 * 40 + 2 * 10));
        assertThat(metrics.totalReplyBytes.sum()).isEqualTo(100);
        assertThat(ConnectionStats.snapshots(List.of(stats)).getFirst())
                .returns(5L, ConnectionStats.Snapshot::sent)
                .returns(0L, ConnectionStats.Snapshot::outstanding)
                .returns(5L, ConnectionStats.Snapshot::lastXid)
                .returns(105L, ConnectionStats.Snapshot::lastZxid)
                .returns(28L, ConnectionStats.Snapshot::avgLatencyMs);
    }

    private void submitReads(int count, long arrivedMs) {
        for (int i = 0; i < count; i++) {
            meter.onDecoded(new Request.GetData("/a", false));
        }
        meter.onSubmitted(count, MILLISECONDS.toNanos(arrivedMs));
    }
}
