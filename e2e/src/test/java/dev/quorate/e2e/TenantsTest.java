package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.api.model.rbac.RoleBindingBuilder;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.dsl.NonNamespaceOperation;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests what users with the built-in roles view, edit and admin may do with Ensembles, and that one user's undecodable
 * Ensemble does not stop the operator for the others.
 */
@Tag("cluster")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
class TenantsTest extends ClusterTestBase {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final PatchContext MERGE = PatchContext.of(PatchType.JSON_MERGE);

    TenantsTest(@TempDir Path folder) {
        super(folder);
    }

    @Test
    void viewersReadEnsemblesAndEditorsAndAdministratorsChangeThem() {
        try (var viewer = userWithRole("view")) {
            assertThatThrownBy(() -> viewer.resource(Clusters.ensemble(cluster, "mine", 1))
                            .create())
                    .hasMessageContaining("forbidden");
        }
        for (String role : List.of("edit", "admin")) {
            try (var user = userWithRole(role)) {
                await().atMost(LIMIT)
                        .ignoreExceptions()
                        .until(() -> user.resource(Clusters.ensemble(cluster, role, 1))
                                        .dryRun()
                                        .create()
                                != null);
                user.resource(Clusters.ensemble(cluster, role, 1)).create();
                Resource<Ensemble> mine = ensembles(user).withName(role);
                mine.patch(MERGE, "{\"spec\": {\"paused\": true}}");
                assertThatThrownBy(() -> mine.subresource("status").patch(MERGE, "{\"status\": {\"replicas\": 1}}"))
                        .hasMessageContaining("forbidden");
                assertThat(mine.delete()).isNotEmpty();
            }
        }
    }

    /** Returns a client whose user has a built-in role, once that user can list Ensembles as kubectl get all does. */
    private KubernetesClient userWithRole(String role) {
        client.resource(new RoleBindingBuilder()
                        .withNewMetadata()
                        .withName(role)
                        .withNamespace(cluster.namespace())
                        .endMetadata()
                        .withNewRoleRef("rbac.authorization.k8s.io", "ClusterRole", role)
                        .addNewSubject("rbac.authorization.k8s.io", "User", role, null)
                        .build())
                .create();
        var user = new KubernetesClientBuilder()
                .withConfig(new ConfigBuilder(client.getConfiguration())
                        .withImpersonateUsername(role)
                        .withImpersonateGroups("system:authenticated")
                        .build())
                .build();
        await().atMost(LIMIT)
                .ignoreExceptions()
                .untilAsserted(() -> ensembles(user).list());
        return user;
    }

    @Test
    void numberBeyondAnIntIsRejectedAndOneThatIsAlreadyStoredFailsAlone() {
        var big = client.resource("""
                apiVersion: quorate.dev/v1alpha1
                kind: Ensemble
                metadata: {name: big, namespace: %s}
                spec:
                  image: %s
                  recovery: {lostMembers: [3000000000]}
                """.formatted(cluster.namespace(), cluster.image()));
        assertThatThrownBy(big::create).hasMessageContainingAll("spec.recovery.lostMembers[0]", "2147483647");

        try {
            apply(Clusters.definitionWithoutBounds());
            await().atMost(LIMIT).ignoreExceptions().untilAsserted(big::create);
        } finally {
            apply(Serialization.unmarshal(Ensemble.definitionYaml(), CustomResourceDefinition.class));
        }
        client.resource(Clusters.ensemble(cluster, "zk", 1)).create();
        cluster.startOperator();

        await().atMost(LIMIT).ignoreExceptions().untilAsserted(() -> {
            assertThat(ready("big").message()).contains("/big", "spec.recovery.lostMembers[0]");
            assertThat(ready("zk").status()).as(ready("zk").message()).isEqualTo(Condition.Status.True);
        });
        ensembles(client).withName("big").patch(MERGE, "{\"spec\": {\"replicas\": 1, \"recovery\": null}}");
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(ready("big").status())
                        .as(ready("big").message())
                        .isEqualTo(Condition.Status.True));
    }

    private void apply(CustomResourceDefinition definition) {
        client.resource(definition).forceConflicts().serverSideApply();
    }

    private NonNamespaceOperation<Ensemble, ?, Resource<Ensemble>> ensembles(KubernetesClient user) {
        return user.resources(Ensemble.class).inNamespace(cluster.namespace());
    }

    private Condition ready(String name) {
        return Conditions.get(ensembles(client).withName(name).require().getStatus(), "Ready");
    }
}
