package dev.quorate.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.client.CollectorRegistry;
import org.junit.jupiter.api.Test;

class OperatorMetricsTest {
    @Test
    void staleCacheIsStillCountedByTheOperatorThatReplacesItsOwner() {
        OperatorMetrics.onStaleCache("Example");

        var next = new CollectorRegistry();
        var unused = new OperatorMetrics(next);

        assertThat(next.getSampleValue(
                        "quorate_operator_stale_caches_total", new String[] {"kind"}, new String[] {"Example"}))
                .isEqualTo(1);
    }
}
