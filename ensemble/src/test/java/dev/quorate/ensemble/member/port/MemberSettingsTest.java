package dev.quorate.ensemble.member.port;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberSettingsTest {
    /** In the last case, a follower with the default peer timeout would miss heartbeats of twice the interval. */
    @ParameterizedTest
    @CsvSource({"1000, 4000, 200", "1000, 2000, 100", "5000, 20000, 500"})
    void idleHeartbeatIsDoubledOnlyIfItIsShortAndSessionsAreLong(
            int peerTimeoutMs, int minSessionTimeoutMs, int idleHeartbeatMs) {
        SettingValues values = SettingValues.DEFAULTS
                .with(Settings.PEER_TIMEOUT_MS, peerTimeoutMs)
                .with(Settings.MIN_SESSION_TIMEOUT_MS, minSessionTimeoutMs);

        assertThat(MemberSettings.builder(1, "a:2181", () -> values).build().idleHeartbeatMs())
                .isEqualTo(idleHeartbeatMs);
    }
}
