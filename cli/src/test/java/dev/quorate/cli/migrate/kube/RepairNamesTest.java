package dev.quorate.cli.migrate.kube;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.cli.Cli;
import dev.quorate.cli.migrate.live.SourceServer;
import dev.quorate.testkit.StubHttpServer;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that the old names follow the aliases of a restored namespace. */
class RepairNamesTest {
    private static final MigrationNames NAMES = new MigrationNames("drill", "zk");

    private final StubHttpServer api = new StubHttpServer();
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private volatile String state = "";
    private volatile String slice = "";
    private volatile String aliasAddress = "192.0.2.1";
    private volatile boolean readOnly;

    RepairNamesTest() throws IOException {
        api.on(
                "/api/v1/namespaces/drill/configmaps",
                exchange -> StubHttpServer.respond(exchange, 200, state.getBytes(UTF_8)));
        api.on(
                "/api/v1/namespaces/drill/services",
                exchange -> StubHttpServer.respond(
                        exchange, 200, """
                {"items": [{"metadata": {"name": "old"}, "spec": {"clusterIP": "None"}},
                           {"metadata": {"name": "zk-alias-0"}, "spec": {"clusterIP": "%s"}}]}""".formatted(aliasAddress).getBytes(UTF_8)));
        api.on("/apis/discovery.k8s.io/v1/namespaces/drill/endpointslices/old.quorate.zookeeper-0", exchange -> {
            if (exchange.getRequestMethod().equals("PATCH")) {
                if (readOnly) {
                    StubHttpServer.respond(exchange, 403, new byte[0]);
                    return;
                }
                slice = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            }
            StubHttpServer.respond(exchange, slice.isEmpty() ? 404 : 200, slice.getBytes(UTF_8));
        });
    }

    @AfterEach
    void close() {
        api.close();
    }

    @Test
    void missingOrOutdatedNameGetsTheAliasAddress() {
        assertThat(repair()).contains("Pointed the name zookeeper-0.old");
        assertThat(slice).contains("192.0.2.1", "velero.io/exclude-from-backup");
        assertThat(repair()).isEmpty();

        aliasAddress = "192.0.2.2";
        repair();
        assertThat(slice).contains("192.0.2.2");
    }

    @Test
    void missingPermissionFailsOnlyIfANameIsBroken() {
        repair();
        readOnly = true;
        assertThat(repair()).contains("Warning: Cannot label");

        aliasAddress = "192.0.2.2";
        assertThatThrownBy(this::repair).isInstanceOf(KubernetesClientException.class);
    }

    private String repair() {
        var server = new SourceServer(1, "zookeeper-0.old", 2888, 3888, 2181, true);
        var source =
                new SourceStatefulSet("zookeeper", "old", "zookeeper", List.of(server), 2181, 0, Map.of(), Map.of());
        var plan = new MigrationPlan(
                source,
                List.of(),
                List.of("old", "deleted"),
                List.of(),
                new BridgeSpec("tools", 1, null, null, null),
                0,
                false,
                null,
                null);
        Config config = Config.empty();
        config.setMasterUrl(api.url());
        config.setNamespace(NAMES.namespace());
        try (var client = new KubernetesClientBuilder().withConfig(config).build()) {
            state = client.getKubernetesSerialization()
                    .asJson(MigrationState.initial(client, NAMES, plan, List.of())
                            .edit()
                            .addToData("service.old", "{}")
                            .build());
            output.reset();
            new MigrationObjects(client, NAMES)
                    .repairNames(Objects.requireNonNull(MigrationState.read(client, NAMES)), Cli.pipedTo(output));
            return output.toString(UTF_8);
        }
    }
}
