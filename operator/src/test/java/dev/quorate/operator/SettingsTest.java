package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests how the settings are read from the environment. */
class SettingsTest {
    @Test
    void operatorWatchesItsOwnNamespaceByDefault() {
        Settings settings = Settings.fromEnvironment(Map.of(), "own");
        assertThat(settings.namespaces()).containsExactly("own");
        assertThat(settings.lease()).isEmpty();
        assertThat(settings.http())
                .hasValueSatisfying(address -> assertThat(address.getPort()).isEqualTo(8081));
        assertThat(settings.busyPoll()).isEqualTo(Duration.ofMillis(200));
    }

    @Test
    void namespacesMayBeListedOrAll() {
        assertThat(Settings.fromEnvironment(Map.of("QUORATE_NAMESPACES", "a, b"), "own")
                        .namespaces())
                .containsExactlyInAnyOrder("a", "b");
        assertThat(Settings.fromEnvironment(Map.of("QUORATE_NAMESPACES", "*"), "own")
                        .namespaces())
                .isEmpty();
    }

    @Test
    void leaseIsInTheOperatorsNamespace() {
        assertThat(Settings.fromEnvironment(Map.of("QUORATE_LEASE", "operator"), "own")
                        .lease())
                .hasValueSatisfying(lease -> assertThat(lease.namespace()).isEqualTo("own"));
    }

    @Test
    void invalidValueIsRejectedWithTheExpectedFormat() {
        assertRejected("QUORATE_HTTP", "here");
        assertRejected("QUORATE_BUSY_POLL_MS", "often");
        assertRejected("QUORATE_BUSY_POLL_MS", "0");
        assertRejected("QUORATE_NAMESPACES", " ");
    }

    private static void assertRejected(String key, String value) {
        assertThatThrownBy(() -> Settings.fromEnvironment(Map.of(key, value), "own"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(key)
                .hasMessageContaining("write");
    }

    @Test
    void leaseTimesKeepAMargin() {
        var environment = new HashMap<>(Map.of("QUORATE_LEASE", "l", "QUORATE_LEASE_RENEW_DEADLINE_MS", "50000"));
        assertThatThrownBy(() -> Settings.fromEnvironment(environment, "ns"))
                .hasMessageContaining("QUORATE_LEASE_DURATION_MS");

        environment.put("QUORATE_LEASE_DURATION_MS", "60000");
        assertThat(Settings.fromEnvironment(environment, "ns")
                        .lease()
                        .orElseThrow()
                        .times()
                        .callDeadline())
                .hasSeconds(20);
    }
}
