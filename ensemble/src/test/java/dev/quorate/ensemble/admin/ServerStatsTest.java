package dev.quorate.ensemble.admin;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the format of the latency in {@code srvr} and {@code mntr}. */
class ServerStatsTest {
    @ParameterizedTest
    @CsvSource({"0, 0.0000", "7, 0.0007", "10000, 1.0000", "1234567890, 123456.7890"})
    void averageLatencyHasFourDecimals(long latency100Ns, String expectedMs) {
        var values = new ServerStats.Values(0, 0, 0, latency100Ns, 0);
        assertThat(values.avgLatencyMsText()).isEqualTo(expectedMs);
        assertThat(values.avgLatencyMs()).hasToString(expectedMs);
    }
}
