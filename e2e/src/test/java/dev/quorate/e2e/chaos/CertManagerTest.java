package dev.quorate.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.TlsSpec;
import dev.quorate.e2e.Clusters;
import dev.quorate.localcluster.Cluster;
import dev.quorate.testkit.Credential;
import dev.quorate.testkit.TestCa;
import io.fabric8.certmanager.api.model.v1.Certificate;
import io.fabric8.crdv2.generator.CRDGenerator;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * A new ensemble gets its certificate through {@code spec.tls.issuerRef}, and then moves to the operator's CA.
 * cert-manager does not run: its CRD is generated from the Java model of its API, and the test writes the Secret.
 */
@Tag("cluster")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
class CertManagerTest {
    @Test
    void membersUseTheIssuedCertificate(@TempDir Path folder) throws Exception {
        try (var cluster = Clusters.open(folder);
                var ensemble = new LoadedEnsemble(cluster, "zk")) {
            var tls = new EnsembleTls(cluster, ensemble);
            cluster.startOperator();
            Ensemble resource = Clusters.ensemble(cluster, "zk", 2);
            resource.setSpec(resource.getSpec().toBuilder()
                    .tls(Serialization.unmarshal("issuerRef: {name: corporate}\ncaOverlapSeconds: 0", TlsSpec.class))
                    .build());
            cluster.client().resource(resource).create();
            tls.awaitStatus(status -> status.conditions().stream()
                    .anyMatch(condition -> condition.message().contains("needs cert-manager")));

            var definition = cluster.client().resource(definition(folder));
            definition.create();
            try {
                var request = cluster.client()
                        .resources(Certificate.class)
                        .inNamespace(cluster.namespace())
                        .withName("zk-issued-cert");
                Credential issued =
                        issue(cluster, await().atMost(LoadedEnsemble.LIMIT).until(request::get, Objects::nonNull));
                tls.awaitSettled(2);
                assertThat(tls.awaitOtherThan(Set.of())).containsExactly(issued.certificate());
                assertThat(tls.publishedCas()).containsExactly(issued.issuer().certificate());

                List<String> pods = ensemble.uids();
                ensemble.change("{\"tls\":{\"issuerRef\":null}}");
                tls.awaitOtherThan(Set.of(issued.certificate()));
                tls.awaitSettled(2);
                assertThat(tls.publishedCas()).doesNotContain(issued.issuer().certificate());
                assertThat(ensemble.uids()).isEqualTo(pods);
                assertThat(request.get()).isNull();
            } finally {
                definition.delete();
            }
        }
    }

    private static CustomResourceDefinition definition(Path folder) throws IOException {
        new CRDGenerator()
                .customResourceClasses(Certificate.class)
                .inOutputDir(folder.toFile())
                .generate();
        return Serialization.unmarshal(
                Files.readString(folder.resolve("certificates.cert-manager.io-v1.yml")),
                CustomResourceDefinition.class);
    }

    /** Does what cert-manager does for a Certificate, with its default key format. */
    private static Credential issue(Cluster cluster, Certificate request) {
        assertThat(request.getSpec().getIssuerRef().getName()).isEqualTo("corporate");
        assertThat(request.getSpec().getUsages()).contains("server auth", "client auth");
        Credential issued = new TestCa("corporate")
                .request("O=quorate")
                .hosts(request.getSpec().getDnsNames().toArray(String[]::new))
                .key("RSA")
                .issue();
        cluster.client()
                .resource(new SecretBuilder()
                        .withNewMetadata()
                        .withName(request.getSpec().getSecretName())
                        .withNamespace(cluster.namespace())
                        .endMetadata()
                        .withType("kubernetes.io/tls")
                        .withStringData(Map.of(
                                "tls.crt", issued.certificatePem(),
                                "tls.key", issued.traditionalKeyPem(),
                                "ca.crt", issued.issuer().pem()))
                        .build())
                .create();
        return issued;
    }
}
