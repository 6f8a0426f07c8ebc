package dev.quorate.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.crds.EnsembleBackup;
import dev.quorate.e2e.Clusters;
import dev.quorate.localcluster.Cluster;
import io.fabric8.kubernetes.api.model.Pod;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the operator, an Ensemble with TLS, a backup and a client on a Kubernetes whose Pods and Services have only
 * IPv6. The tests' own cluster has only IPv4, so this needs {@code -Dkubeconfig=FILE -Dquorate.test.ipv6=true}.
 */
@Tag("cluster")
@Tag("full")
@EnabledIfSystemProperty(named = "quorate.test.ipv6", matches = "true")
class Ipv6ClusterTest {
    private static final int MEMBERS = 3;
    private static final int CLIENTS = 2;

    @Test
    void ensembleIsOperatedWithoutIpv4(@TempDir Path folder) throws Exception {
        try (var cluster = Clusters.open(folder);
                var ensemble = new LoadedEnsemble(cluster, "zk")) {
            cluster.startOperator();
            apply(cluster, """
                    apiVersion: quorate.dev/v1alpha1
                    kind: Ensemble
                    metadata: {name: zk}
                    spec: {replicas: %d, image: '%s', storage: {size: 1Gi}, tls: {clients: Optional}}
                    """.formatted(MEMBERS, cluster.image()));
            ensemble.start(MEMBERS, CLIENTS);
            assertThat(ensemble.pods())
                    .flatExtracting(pod -> pod.getStatus().getPodIPs())
                    .hasSize(MEMBERS)
                    .allMatch(address -> address.getIp().contains(":"));
            ensemble.useTls(new EnsembleTls(cluster, ensemble).context());

            ensemble.scenario("member 1 replaced", () -> {
                ensemble.requestReplacement(1);
                ensemble.awaitStatus(status -> status.members().stream()
                        .noneMatch(member -> member.pod().equals("zk-1")));
                ensemble.awaitSettled(MEMBERS);
            });
            backUp(cluster);
            readThroughTheService(cluster);
            ensemble.finish();
        }
    }

    private static void backUp(Cluster cluster) {
        apply(cluster, """
                apiVersion: v1
                kind: PersistentVolumeClaim
                metadata: {name: backups}
                spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
                ---
                apiVersion: quorate.dev/v1alpha1
                kind: EnsembleBackup
                metadata: {name: backup}
                spec: {ensemble: zk, destination: {pvc: {claimName: backups}}}
                """);
        var backup = cluster.client()
                .resources(EnsembleBackup.class)
                .inNamespace(cluster.namespace())
                .withName("backup");
        await().atMost(LoadedEnsemble.LIMIT)
                .until(() -> backup.require().getStatus(), status -> status != null && status.zxid() != null);
    }

    /** The clients of the load reach the Pods through the API server, so this one runs in the cluster. */
    private static void readThroughTheService(Cluster cluster) {
        apply(cluster, """
                apiVersion: v1
                kind: Pod
                metadata: {name: reader}
                spec:
                  restartPolicy: OnFailure
                  securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
                  containers:
                  - name: reader
                    image: '%s'
                    args: [ls, /, --server, 'zk-client:2181']
                    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
                """.formatted(System.getProperty("quorate.test.toolsImage")));
        var reader = cluster.pod("reader");
        await().atMost(LoadedEnsemble.LIMIT)
                .until(
                        reader::require,
                        (Pod pod) -> "Succeeded".equals(pod.getStatus().getPhase()));
        assertThat(reader.getLog().lines()).contains("r", "e", "zookeeper");
    }

    private static void apply(Cluster cluster, String yaml) {
        cluster.client().resourceList(yaml).inNamespace(cluster.namespace()).create();
    }
}
