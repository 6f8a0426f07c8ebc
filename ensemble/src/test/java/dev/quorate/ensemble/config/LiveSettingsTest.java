package dev.quorate.ensemble.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.ensemble.TestClients;
import dev.quorate.ensemble.TestEnsemble;
import dev.quorate.ensemble.settings.SettingValues;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.testkit.RawClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests changes of settings at run time. */
@Tag("integration")
class LiveSettingsTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    @TempDir
    Path folder;

    @Test
    void changesTakeEffectWithoutDisconnectingClients() throws Exception {
        try (var ensemble = new TestEnsemble(folder, 1, "snapCount=100000", "4lw.commands.whitelist=ruok, conf");
                var clients = new TestClients()) {
            var settings = ensemble.server(1).settings();
            assertThat(settings.overrides()).containsOnlyKeys("snapCount", "4lw.commands.whitelist");
            var client = clients.connect(ensemble.clientAddress(1));
            assertThat(word(ensemble.socketAddress(1), "isro")).contains("not in the whitelist");

            assertThat(settings.replace(Map.of("4lw.commands.whitelist", "isro, conf", "snapCount", "100")))
                    .isEmpty();
            assertThat(word(ensemble.socketAddress(1), "isro")).isEqualTo("rw");
            assertThat(word(ensemble.socketAddress(1), "ruok")).contains("not in the whitelist");
            assertThat(word(ensemble.socketAddress(1), "conf")).contains("snapCount=100\n", "maxClientCnxns=60\n");
            for (int i = 0; i < 150; i++) {
                client.create("/n" + i, new byte[1], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
            await().atMost(LIMIT)
                    .until(() -> ensemble.observe(1).status().work().snapshots() > 0);

            assertThat(settings.replace(Map.of("maxClientCnxns", "1"))).isEmpty();
            assertThat(word(ensemble.socketAddress(1), "ruok"))
                    .as("the client holds the only allowed connection")
                    .isEmpty();
            assertThat(settings.replace(Map.of())).isEmpty();
            assertThat(settings.overrides()).isEmpty();
            assertThat(word(ensemble.socketAddress(1), "ruok")).isEqualTo("imok");
            assertThat(clients.losses()).isZero();
        }
    }

    @Test
    void invalidValuesAreRejectedAndChangeNothing() {
        var start = new Config.Live(
                SettingValues.DEFAULTS.with(Settings.SNAP_COUNT, 500), new TreeMap<>(Map.of("snapCount", "500")));
        var settings = new LiveSettings(start, now -> {
            throw new IllegalStateException("changed");
        });
        assertThat(settings.replace(Map.of("snapCount", "1", "4lw.commands.whitelist", "all")))
                .contains("snapCount=1: expected 2 to")
                .contains("=all: expected four-letter words")
                .doesNotContain("\n");
        assertThat(settings.values()).isSameAs(start.effective());
        assertThat(settings.overrides()).isEqualTo(start.given());
    }

    /** Sends a four-letter word and returns the response, which is empty if the connection is refused. */
    private static String word(InetSocketAddress address, String word) throws IOException {
        try {
            return RawClient.ask(address, word);
        } catch (java.net.SocketException reset) {
            return "";
        }
    }
}
