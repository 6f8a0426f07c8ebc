package dev.quorate.cli.kube;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.testkit.StubHttpServer;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class KubernetesClientsTest {
    @Test
    @Timeout(30)
    void responseThatStallsIsReportedAsATimeout() throws IOException {
        StubHttpServer server = new StubHttpServer();
        server.on("/", exchange -> {
            exchange.sendResponseHeaders(200, 100);
            exchange.getResponseBody().write('{');
            exchange.getResponseBody().flush();
        });
        Config config = new ConfigBuilder(Config.empty())
                .withMasterUrl(server.url())
                .withNamespace("default")
                .build();
        try (server;
                KubernetesClient client = KubernetesClients.create(config, Duration.ofMillis(200))) {
            CliException explained = KubernetesErrors.explain(catchThrowableOfType(
                    KubernetesClientException.class,
                    () -> client.configMaps().withName("zk").get()));

            assertThat(explained.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
            assertThat(explained).hasMessageEndingWith("timed out");
        }
    }
}
