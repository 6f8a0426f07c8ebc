package dev.quorate.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.e2e.Clusters;
import dev.quorate.localcluster.Cluster;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.dsl.PodResource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Checks {@code spec.networkPolicy} and the default policy from Pods, on a cluster that enforces policies. */
@Tag("cluster")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
class NetworkPolicyTest {
    private static final String CLASS_FILE = "PortProbe.class";

    @Test
    void eachSourceReachesOnlyItsPort(@TempDir Path folder) throws Exception {
        try (var cluster = Clusters.open(folder);
                var ensemble = new LoadedEnsemble(cluster, "zk")) {
            cluster.startOperator();
            ensemble.create(1);
            ensemble.change("{\"networkPolicy\":{\"clients\":[{\"podSelector\":{\"matchLabels\":{\"app\":\"a\"}}}]}}");
            ensemble.awaitSettled(1);
            // The second member joins only if the operator reaches the admin ports, and the members each other.
            ensemble.scale(2);

            upload(cluster, cluster.namespace());
            String member = ensemble.pods().getFirst().getStatus().getPodIP();
            assertSucceed(List.of(
                    probe(cluster, cluster.namespace(), "client", Map.of("app", "a"), member, "2181", "2888", "8080"),
                    probe(
                            cluster,
                            cluster.namespace(),
                            "backup",
                            Map.of("app.kubernetes.io/component", "backup"),
                            member,
                            "8080",
                            "2181")));

            ensemble.change("{\"networkPolicy\":null}");
            assertSucceed(List.of(probe(cluster, cluster.namespace(), "other", Map.of(), member, "2181")));
        }
    }

    @Test
    void onlyTheNamespacesOfTenantsReachTheClientPort(@TempDir Path folder) throws Exception {
        try (var cluster = Clusters.open(folder);
                var ensemble = new LoadedEnsemble(cluster, "zk")) {
            String tenant = cluster.createNamespace("tenant");
            String other = cluster.createNamespace("other");
            cluster.startOperator();
            ensemble.create(1);
            // The admin port shows the other namespace's probe when the policy is in effect for it.
            ensemble.change("""
                    {"tenants": {"namespaces": ["%s"]},
                     "networkPolicy": {"admin": [{"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "%s"}}}]}}
                    """.formatted(tenant, other));
            ensemble.awaitSettled(1);

            upload(cluster, tenant);
            upload(cluster, other);
            String member = ensemble.pods().getFirst().getStatus().getPodIP();
            assertSucceed(List.of(
                    probe(cluster, tenant, "client", Map.of(), member, "2181", "2888", "8080"),
                    probe(cluster, other, "client", Map.of(), member, "8080", "2181")));
        }
    }

    @Test
    void defaultPolicyAdmitsTheOwnNamespaceAndTenantsAndAllScrapers(@TempDir Path folder) throws Exception {
        try (var cluster = Clusters.open(folder);
                var ensemble = new LoadedEnsemble(cluster, "zk")) {
            String tenant = cluster.createNamespace("tenant");
            String other = cluster.createNamespace("other");
            cluster.startOperator();
            ensemble.create(1);
            ensemble.change("{\"tenants\": {\"namespaces\": [\"" + tenant + "\"]}}");
            ensemble.awaitSettled(1);
            for (String namespace : List.of(cluster.namespace(), tenant, other)) {
                upload(cluster, namespace);
            }
            String member = ensemble.pods().getFirst().getStatus().getPodIP();
            assertSucceed(List.of(
                    probe(cluster, cluster.namespace(), "client", Map.of(), member, "2181", "2888"),
                    probe(cluster, tenant, "client", Map.of(), member, "2181", "2888"),
                    probe(cluster, other, "client", Map.of(), member, "8080", "2181", "2888")));
        }
    }

    private static void assertSucceed(List<PodResource> probes) {
        for (PodResource probe : probes) {
            String phase = await().atMost(LoadedEnsemble.LIMIT)
                    .until(() -> probe.require().getStatus().getPhase(), Set.of("Succeeded", "Failed")::contains);
            assertThat(phase).as(probe::getLog).isEqualTo("Succeeded");
        }
    }

    private static void upload(Cluster cluster, String namespace) throws IOException {
        try (InputStream in = Objects.requireNonNull(PortProbe.class.getResourceAsStream(CLASS_FILE))) {
            cluster.client()
                    .resource(new ConfigMapBuilder()
                            .withNewMetadata()
                            .withName("probe")
                            .withNamespace(namespace)
                            .endMetadata()
                            .addToBinaryData(CLASS_FILE, Base64.getEncoder().encodeToString(in.readAllBytes()))
                            .build())
                    .create();
        }
    }

    /** Runs {@link PortProbe} on the JVM of the server's image. */
    private static PodResource probe(
            Cluster cluster, String namespace, String name, Map<String, String> labels, String... arguments) {
        var pod = new PodBuilder()
                .withNewMetadata()
                .withName(name)
                .withLabels(labels)
                .endMetadata()
                .withNewSpec()
                .withRestartPolicy("Never")
                .withTerminationGracePeriodSeconds(0L)
                .withNewSecurityContext()
                .withRunAsNonRoot(true)
                .withRunAsUser(10001L)
                .withNewSeccompProfile()
                .withType("RuntimeDefault")
                .endSeccompProfile()
                .endSecurityContext()
                .addNewVolume()
                .withName("probe")
                .withNewConfigMap()
                .withName("probe")
                .endConfigMap()
                .endVolume()
                .addNewContainer()
                .withName("probe")
                .withImage(cluster.image())
                .withCommand("/opt/java/bin/java", "-cp", "/probe", PortProbe.class.getName())
                .withArgs(arguments)
                .addNewVolumeMount()
                .withName("probe")
                .withMountPath("/probe/" + PortProbe.class.getPackageName().replace('.', '/'))
                .endVolumeMount()
                .withNewSecurityContext()
                .withAllowPrivilegeEscalation(false)
                .withNewCapabilities()
                .withDrop("ALL")
                .endCapabilities()
                .endSecurityContext()
                .endContainer()
                .endSpec()
                .build();
        var pods = cluster.client().pods().inNamespace(namespace);
        pods.resource(pod).create();
        return pods.withName(name);
    }
}
