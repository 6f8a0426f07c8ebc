package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.SoftAssertions.assertSoftly;
import static org.awaitility.Awaitility.await;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.StorageSpec;
import dev.quorate.crds.StorageSpec.ClaimPolicy;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.DeletionPropagation;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuotaBuilder;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.NamespacedKubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Tests what users do with kubectl against the real garbage collector, admission, eviction and Lease. */
@Tag("cluster")
@Tag("full")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
class HabitsTest {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final PatchContext MERGE = PatchContext.of(PatchType.JSON_MERGE);

    @AutoClose
    private final KubernetesCluster cluster = KubernetesCluster.open();

    private final KubernetesClient client =
            cluster.client().adapt(NamespacedKubernetesClient.class).inNamespace(cluster.namespace());

    @Test
    void lateRetainKeepsTheDataAndDeleteNeedsNoOperator() {
        create("kept", ClaimPolicy.Delete);
        create("gone", ClaimPolicy.Delete);
        cluster.stopOperator();
        // As kubectl replace does, this also drops the operator's annotations.
        client.resource(manifest("kept", ClaimPolicy.Retain)).update();

        assertThatThrownBy(() -> ensemble("kept").delete()).hasMessageContaining("has not applied claimPolicy Retain");
        ensemble("gone").delete();
        await().atMost(LIMIT).until(() -> pvc("gone").get() == null);

        cluster.startOperator();
        await().atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> ensemble("kept")
                                .withPropagationPolicy(DeletionPropagation.FOREGROUND)
                                .delete()
                        != null);
        await().atMost(LIMIT).until(() -> ensemble("kept").get() == null);
        assertThat(pvc("kept").require().isMarkedForDeletion()).isFalse();
    }

    @Test
    void namespaceCanBeDeletedWithoutAnOperator() {
        create("zk", ClaimPolicy.Delete);
        cluster.stopOperator();
        ensemble("zk").patch(MERGE, "{\"spec\": {\"storage\": {\"claimPolicy\": \"Retain\"}}}");

        var namespace = client.namespaces().withName(cluster.namespace());
        namespace.delete();

        await().atMost(LIMIT).until(() -> namespace.get() == null);
    }

    @Test
    void manualEditsAreRevertedWithoutARestart() {
        create("zk", ClaimPolicy.Retain);
        var pod = client.pods().withName("zk-1");
        var service = client.services().withName("zk-client");
        ObjectMeta before = pod.require().getMetadata();
        ConfigMap config = client.configMaps().withLabel("quorate.dev/ensemble").list().getItems().stream()
                .filter(each -> each.getMetadata().getName().startsWith("zk-config-"))
                .findFirst()
                .orElseThrow();
        var copy = client.resource(new ConfigMapBuilder()
                .withNewMetadata()
                .withName("my-copy")
                .withLabels(config.getMetadata().getLabels())
                .endMetadata()
                .build());
        copy.create();

        pod.patch(MERGE, "{\"metadata\": {\"labels\": {\"app.kubernetes.io/instance\": \"shop\"}}}");
        pvc("zk").patch(MERGE, "{\"metadata\": {\"labels\": null}}");
        service.patch(
                PatchContext.of(PatchType.JSON),
                "[{\"op\": \"replace\", \"path\": \"/spec/ports/0/port\", \"value\": 2182}]");

        await().atMost(LIMIT)
                .untilAsserted(() -> assertSoftly(softly -> {
                    softly.assertThat(pod.require().getMetadata().getLabels()).isEqualTo(before.getLabels());
                    softly.assertThat(pvc("zk").require().getMetadata().getLabels())
                            .containsEntry("quorate.dev/ensemble", "zk");
                    softly.assertThat(service.require().getSpec().getPorts())
                            .extracting(ServicePort::getPort)
                            .containsExactly(2181);
                }));
        assertThat(pod.require().getMetadata().getUid()).isEqualTo(before.getUid());
        assertThat(copy.require().getMetadata().getOwnerReferences()).isEmpty();
        assertThat(Clusters.warnings(cluster, "zk")).isEmpty();
    }

    @Test
    void orphanedMemberIsAdoptedWithoutARestart() {
        create("orphan", ClaimPolicy.Delete);
        String pod = client.pods().withName("orphan-1").require().getMetadata().getUid();

        ensemble("orphan").withPropagationPolicy(DeletionPropagation.ORPHAN).delete();
        await().atMost(LIMIT).until(() -> ensemble("orphan").get() == null);
        create("orphan", ClaimPolicy.Delete);

        assertThat(client.pods().withName("orphan-1").require().getMetadata().getUid())
                .isEqualTo(pod);
        String owner = ensemble("orphan").require().getMetadata().getUid();
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(List.<HasMetadata>of(
                                client.pods().withName("orphan-1").require(),
                                client.secrets().withName("orphan-credentials").require(),
                                client.services().withName("orphan-client").require(),
                                pvc("orphan").require()))
                        .allSatisfy(object -> assertThat(object.getMetadata().getOwnerReferences())
                                .extracting(OwnerReference::getUid)
                                .containsExactly(owner)));
        ensemble("orphan").delete();
    }

    @Test
    void memberWhosePvcIsBeingDeletedIsNotEvicted() {
        create("evict", ClaimPolicy.Retain);
        // The quota keeps the replacement from starting.
        var quota = client.resource(new ResourceQuotaBuilder()
                .withNewMetadata()
                .withName("no-pvcs")
                .endMetadata()
                .withNewSpec()
                .addToHard("persistentvolumeclaims", new Quantity("0"))
                .endSpec()
                .build());
        quota.create();
        try {
            await().atMost(LIMIT)
                    .ignoreExceptions()
                    .until(() -> !quota.require().getStatus().getUsed().isEmpty());
            pvc("evict").delete();
            var budget = client.policy().v1().podDisruptionBudget().withName("evict-members");
            await().atMost(LIMIT).until(() -> budget.require().getStatus().getDisruptionsAllowed() == 0);

            assertThat(client.pods().withName("evict-1").evict()).isFalse();
        } finally {
            ensemble("evict").delete();
            quota.delete();
        }
    }

    @Test
    void replicasThatLoseTheLeaseDoNotRestart() {
        cluster.startOperator();
        var lease = client.leases().withName("quorate-operator");
        // After two losses, one of the two replicas must take the Lease for a second time.
        for (int loss = 0; loss < 2; loss++) {
            await().atMost(LIMIT)
                    .ignoreExceptions()
                    .until(() -> lease.require().getSpec().getHolderIdentity().startsWith("quorate-operator"));
            lease.patch(MERGE, "{\"spec\": {\"holderIdentity\": \"another\"}}");
        }
        await().atMost(LIMIT)
                .until(() -> lease.require().getSpec().getHolderIdentity().startsWith("quorate-operator"));

        assertThat(client.pods()
                        .withLabel("app.kubernetes.io/component", "operator")
                        .list()
                        .getItems())
                .isNotEmpty()
                .allSatisfy(pod -> assertThat(pod.getStatus()
                                .getContainerStatuses()
                                .getFirst()
                                .getRestartCount())
                        .isZero());
    }

    private void create(String name, ClaimPolicy policy) {
        cluster.startOperator();
        client.resource(manifest(name, policy)).create();
        await().atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> Conditions.isReady(ensemble(name).require().getStatus()));
    }

    private Ensemble manifest(String name, ClaimPolicy policy) {
        Ensemble ensemble = Clusters.ensemble(cluster, name, 1);
        ensemble.setSpec(EnsembleSpec.of(1, cluster.image(), StorageSpec.of("1Gi", null, policy)));
        return ensemble;
    }

    private Resource<Ensemble> ensemble(String name) {
        return client.resources(Ensemble.class).withName(name);
    }

    private Resource<PersistentVolumeClaim> pvc(String ensemble) {
        return client.persistentVolumeClaims().withName("data-" + ensemble + "-1");
    }
}
