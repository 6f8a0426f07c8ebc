package dev.quorate.cli.kube;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.sun.net.httpserver.HttpServer;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class KubernetesClientsTest {
    @Test
    @Timeout(30)
    void responseThatStallsIsReportedAsATimeout() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, 100);
            exchange.getResponseBody().write('{');
            exchange.getResponseBody().flush();
        });
        server.start();
        Config config = new ConfigBuilder(Config.empty())
                .withMasterUrl("http://127.0.0.1:" + server.getAddress().getPort())
                .withNamespace("default")
                .build();
        try (KubernetesClient client = KubernetesClients.create(config, Duration.ofMillis(200))) {
            CliException explained = KubernetesErrors.explain(catchThrowableOfType(
                    KubernetesClientException.class,
                    () -> client.configMaps().withName("zk").get()));

            assertThat(explained.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
            assertThat(explained).hasMessageEndingWith("timed out");
        } finally {
            server.stop(0);
        }
    }
}
