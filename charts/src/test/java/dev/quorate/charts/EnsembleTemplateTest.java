package dev.quorate.charts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the account and the Role of the Helm hook that applies the chart's Ensemble. The Helm library renders no hooks, so
 * {@code ReleaseInstallTest} covers the hook itself.
 */
class EnsembleTemplateTest {
    @Test
    void nothingMayCreateAnEnsembleByDefault() {
        assertThat(hookRoles()).isEmpty();
    }

    @Test
    void hookMayApplyOnlyItsEnsembleInTheFirstWatchedNamespace() {
        var role = hookRoles("ensemble.create=true", "ensemble.name=main", "watch.namespaces[0]=team-a")
                .getFirst();

        assertThat(role.getMetadata().getNamespace()).isEqualTo("team-a");
        assertThat(role.<List<String>>get("rules", 0, "resourceNames")).containsExactly("main");
    }

    /** Argo CD syncs only if an object other than a hook differs. */
    @Test
    void changedSpecChangesOnlyTheServiceAccountOfTheHook() {
        var before = Chart.objects(Chart.render("ensemble.create=true", "ensemble.spec.replicas=3"));

        assertThat(Chart.objects(Chart.render("ensemble.create=true", "ensemble.spec.replicas=5")))
                .filteredOn(object -> !before.contains(object))
                .extracting(
                        object -> object.getKind() + "/" + object.getMetadata().getName())
                .containsExactly("ServiceAccount/quorate-quorate-operator-ensemble");
    }

    @Test
    void ensembleInAnUnwatchedNamespaceIsRefused() {
        assertThatThrownBy(() -> hookRoles("ensemble.create=true", "ensemble.namespace=elsewhere"))
                .hasMessageContaining("ensemble.namespace is elsewhere, which the operator does not watch");
    }

    @Test
    void namespacesOfItsTenantsAreWatched() {
        String chart = Chart.render(
                "ensemble.create=true", "watch.namespaces[0]=platform", "ensemble.spec.tenants.namespaces[0]=shop");

        assertThat(chart).contains("platform,shop");
        assertThat(Chart.objects(chart))
                .anyMatch(object -> object.getKind().equals("RoleBinding")
                        && "shop".equals(object.getMetadata().getNamespace()));
    }

    @Test
    void tenantsByLabelNeedAllNamespaces() {
        String selector = "ensemble.spec.tenants.namespaceSelector.matchLabels.zk=shared";

        assertThat(hookRoles("ensemble.create=true", selector, "watch.allNamespaces=true"))
                .hasSize(1);
        assertThatThrownBy(() -> hookRoles("ensemble.create=true", selector))
                .hasMessageContaining("needs watch.allNamespaces");
    }

    private static List<GenericKubernetesResource> hookRoles(String... values) {
        return Chart.objects(Chart.render(values)).stream()
                .filter(object -> object.getKind().equals("Role"))
                .filter(role -> role.getMetadata().getName().endsWith("-ensemble"))
                .toList();
    }
}
