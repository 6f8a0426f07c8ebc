package dev.quorate.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.TlsSpec;
import dev.quorate.e2e.Clusters;
import dev.quorate.e2e.Conditions;
import dev.quorate.localcluster.Cluster;
import dev.quorate.testkit.Credential;
import dev.quorate.testkit.TestCa;
import io.fabric8.certmanager.api.model.v1.Certificate;
import io.fabric8.crdv2.generator.CRDGenerator;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.NonDeletingOperation;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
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
    /** It expires before the certificates that it signs. */
    private final TestCa root =
            TestCa.root("corporate", Instant.EPOCH, Instant.now().plus(Duration.ofDays(30)));

    @Test
    void membersUseTheIssuedCertificate(@TempDir Path folder) throws Exception {
        try (var cluster = Clusters.open(folder);
                var ensemble = new LoadedEnsemble(cluster, "zk")) {
            var tls = new EnsembleTls(cluster, ensemble);
            cluster.startOperator();
            createEnsemble(cluster, "issuerRef: {name: corporate}\ncaOverlapSeconds: 0");
            tls.awaitStatus(status -> status.conditions().stream()
                    .anyMatch(condition -> condition.message().contains("needs cert-manager")));

            var definition = cluster.client().resource(definition(folder));
            definition.create();
            try {
                var request = request(cluster);
                Credential issued = issue(
                        cluster,
                        await().atMost(LoadedEnsemble.LIMIT).until(request::get, Objects::nonNull),
                        root,
                        root);
                tls.awaitSettled(2);
                assertThat(tls.awaitOtherThan(Set.of())).containsExactly(issued.certificate());
                assertThat(tls.publishedCas()).containsExactly(issued.issuer().certificate());

                String caExpiry = root.certificate().getNotAfter().toInstant().toString();
                tls.awaitStatus(status ->
                        status.tls() != null && caExpiry.equals(status.tls().notAfter()));
                List<String> pods = ensemble.uids();
                ensemble.change("{\"tls\":{\"issuerRef\":null}}");
                tls.awaitOtherThan(Set.of(issued.certificate()));
                tls.awaitSettled(2);
                assertThat(tls.publishedCas()).doesNotContain(issued.issuer().certificate());
                assertThat(ensemble.uids()).isEqualTo(pods);
                assertThat(request.get()).isNull();
            } finally {
                definition.withTimeoutInMillis(LoadedEnsemble.LIMIT.toMillis()).delete();
            }
        }
    }

    @Test
    @Tag("full")
    void validCertificateRepairsAnEnsembleWhoseCaHasExpired(@TempDir Path folder) throws Exception {
        try (var cluster = Clusters.open(folder);
                var ensemble = new LoadedEnsemble(cluster, "zk")) {
            var tls = new EnsembleTls(cluster, ensemble);
            var definition = cluster.client().resource(definition(folder));
            definition.create();
            try {
                cluster.startOperator();
                createEnsemble(cluster, "issuerRef: {name: corporate}");
                Certificate request =
                        await().atMost(LoadedEnsemble.LIMIT).until(request(cluster)::get, Objects::nonNull);
                Credential first = issue(cluster, request, root, root);
                tls.awaitSettled(2);

                // The operator reads the Secret every 30 s, and the kubelet takes up to 90 s to pass it on.
                TestCa expiring = root.request("CN=expiring")
                        .valid(Instant.EPOCH, Instant.now().plusSeconds(150))
                        .issueAuthority();
                issue(cluster, request, expiring, root);
                tls.awaitStatus(status -> Conditions.is(status, "Ready", Condition.Status.True, "CaExpiring"));
                var expired = tls.awaitOtherThan(Set.of(first.certificate()));
                tls.awaitProblem("CertificateUnusable");
                // The only voter restarts, and then can neither report nor accept its observer.
                cluster.pod("zk-1").delete();
                await().atMost(LoadedEnsemble.LIMIT)
                        .pollInterval(Duration.ofSeconds(1))
                        .ignoreException(KubernetesClientException.class)
                        .until(
                                () -> cluster.pod("zk-1")
                                        .withReadyWaitTimeout(0)
                                        .getLog(),
                                log -> log != null && log.contains("TLS handshakes for"));
                tls.awaitStatus(status -> Conditions.get(status, "Available").status() != Condition.Status.True);

                var next = new TestCa("next");
                Credential valid = issue(cluster, request, next, next);

                tls.awaitStatus(Conditions::isReady);
                assertThat(tls.awaitOtherThan(expired)).containsExactly(valid.certificate());
            } finally {
                definition.withTimeoutInMillis(LoadedEnsemble.LIMIT.toMillis()).delete();
            }
        }
    }

    private static void createEnsemble(Cluster cluster, String tls) {
        Ensemble resource = Clusters.ensemble(cluster, "zk", 2);
        resource.setSpec(resource.getSpec().toBuilder()
                .tls(Serialization.unmarshal(tls, TlsSpec.class))
                .build());
        cluster.client().resource(resource).create();
    }

    private static Resource<Certificate> request(Cluster cluster) {
        return cluster.client()
                .resources(Certificate.class)
                .inNamespace(cluster.namespace())
                .withName("zk-issued-cert");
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

    /** Does what cert-manager does for a Certificate, with its default key format. Its CA issuer ignores when the CA expires. */
    private static Credential issue(Cluster cluster, Certificate request, TestCa signer, TestCa root) {
        assertThat(request.getSpec().getIssuerRef().getName()).isEqualTo("corporate");
        assertThat(request.getSpec().getUsages()).contains("server auth", "client auth");
        Credential issued = signer.request("O=quorate")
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
                                "tls.crt", issued.certificatePem() + (signer.equals(root) ? "" : signer.pem()),
                                "tls.key", issued.traditionalKeyPem(),
                                "ca.crt", root.pem()))
                        .build())
                .createOr(NonDeletingOperation::update);
        return issued;
    }
}
