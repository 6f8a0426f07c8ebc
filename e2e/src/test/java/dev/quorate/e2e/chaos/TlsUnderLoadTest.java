package dev.quorate.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.TlsSpec;
import dev.quorate.crds.TlsStatus;
import dev.quorate.e2e.Clusters;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that no write is lost and no session expires while TLS is switched on, the certificate is renewed, the CA is
 * rotated and TLS is switched off. Renewal and rotation must restart no member.
 *
 * <p>The clients follow the manual: they change to TLS and back while the members accept both, in the same sessions.
 * The operator is killed while TLS is being switched on.
 */
@Tag("cluster")
@Tag("full")
@Tag("timed")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
class TlsUnderLoadTest {
    private static final int MEMBERS = 3;
    private static final int CLIENTS = 2;

    @Test
    void noWriteIsLostAndNoSessionExpires(@TempDir Path folder) throws Exception {
        try (var cluster = Clusters.open(folder);
                var ensemble = new LoadedEnsemble(cluster, "zk")) {
            var tls = new EnsembleTls(cluster, ensemble);
            cluster.startOperator();
            ensemble.createWithoutSleep(MEMBERS, Serialization.unmarshal(modes("Disabled"), TlsSpec.class));
            ensemble.start(MEMBERS, CLIENTS);

            ensemble.scenario("TLS switched on", () -> {
                ensemble.change("{\"tls\":" + modes("Required") + "}");
                tls.awaitStatus(
                        status -> status.tls() != null && status.tls().peers().equals("Preferred"));
                cluster.replaceOperator();
                tls.awaitProblem("WaitingForClients");
                ensemble.useTls(tls.context());
                tls.awaitSettled(MEMBERS);
                assertThat(tls.binding().getData()).containsKey("secure-port");
            });

            List<String> pods = ensemble.uids();
            ensemble.scenario("the certificate renewed", () -> {
                var before = tls.presented();
                annotate(ensemble, "quorate.dev/renew-certificate");
                tls.awaitOtherThan(before);
            });

            ensemble.scenario("the CA rotated", () -> {
                var before = tls.presented();
                var oldCas = tls.publishedCas();
                annotate(ensemble, "quorate.dev/rotate-ca");
                tls.awaitStatus(status -> status.conditions().stream()
                        .anyMatch(condition -> condition.reason().equals("CaOverlap")));
                assertThat(tls.presented()).isEqualTo(before);
                assertThat(tls.publishedCas()).hasSize(2);
                ensemble.useTls(tls.context());
                ensemble.change("{\"tls\":{\"caOverlapSeconds\":0}}");
                tls.awaitOtherThan(before);
                tls.awaitSettled(MEMBERS);
                assertThat(tls.publishedCas()).hasSize(1).doesNotContainAnyElementsOf(oldCas);
                ensemble.useTls(tls.context());
            });
            assertThat(ensemble.uids()).as("no member was restarted").isEqualTo(pods);

            ensemble.scenario("TLS switched off", () -> {
                ensemble.change("{\"tls\":" + modes("Disabled") + "}");
                tls.awaitStatus(
                        status -> status.tls() != null && status.tls().peers().equals("Optional"));
                ensemble.useTls(null);
                tls.awaitSettled(MEMBERS);
            });
            assertThat(ensemble.status().tls())
                    .extracting(TlsStatus::peers, TlsStatus::admin, TlsStatus::clients)
                    .containsOnly("Disabled");
            assertThat(tls.binding().getData()).doesNotContainKeys("ca.crt", "secure-port");
            ensemble.finish();
        }
    }

    private static String modes(String mode) {
        return "{\"peers\":\"%1$s\",\"admin\":\"%1$s\",\"clients\":\"%1$s\"}".formatted(mode);
    }

    private static void annotate(LoadedEnsemble ensemble, String annotation) {
        ensemble.resource()
                .patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        "{\"metadata\":{\"annotations\":{\"" + annotation + "\":\"now\"}}}");
    }
}
