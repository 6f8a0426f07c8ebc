package dev.quorate.cli.kube;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.Ensemble;
import dev.quorate.testkit.StubHttpServer;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that a status without an active operator is recognized, against a stub API server. */
class OperatorLeaseTest {
    private static final Ensemble READY = new KubernetesSerialization().unmarshal("""
            metadata: {name: zk, generation: 1}
            status:
              observedGeneration: 1
              operatorLease: ops/operator
              conditions: [{type: Ready, status: "True", reason: AllMembersServe, message: M, lastTransitionTime: T}]
            """, Ensemble.class);

    private final Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);

    @Test
    void expiredLeaseComesFirstAndSaysSinceWhen() throws IOException {
        Instant last = now.minusSeconds(700);
        Verdict verdict = Verdict.of(List.of(), READY, absence(200, last));

        assertThat(verdict.title()).isEqualTo("No operator");
        assertThat(verdict.problems().getFirst().message()).contains("since " + last, "ops/operator");
    }

    @Test
    void deletedLeaseMeansNoOperator() throws IOException {
        assertThat(absence(404, now)).contains("No operator is active");
    }

    @Test
    void renewedOrUnreadableLeaseRaisesNoAlarm() throws IOException {
        assertThat(absence(200, now.minusSeconds(60))).isNull();
        assertThat(absence(403, now.minusSeconds(700))).isNull();
    }

    private static @Nullable String absence(int code, Instant renewed) throws IOException {
        var server = new StubHttpServer();
        server.on("/apis/coordination.k8s.io/v1/namespaces/ops/leases/operator", exchange -> {
            byte[] body =
                    """
                        {"apiVersion": "coordination.k8s.io/v1", "kind": "Lease",
                         "spec": {"leaseDurationSeconds": 600, "renewTime": "%s"}}""".formatted(renewed.toString().replace("Z", ".000000Z")).getBytes(UTF_8);
            StubHttpServer.respond(exchange, code, body);
        });
        try (server;
                var client = new KubernetesClientBuilder()
                        .withConfig(new ConfigBuilder()
                                .withAutoConfigure(false)
                                .withMasterUrl(server.url())
                                .build())
                        .build()) {
            return OperatorLease.absence(client, READY);
        }
    }
}
