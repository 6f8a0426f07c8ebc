package dev.quorate.charts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the Ensemble that the chart can create. */
class EnsembleTemplateTest {
    @Test
    void noEnsembleIsCreatedByDefault() {
        assertThat(ensembles()).isEmpty();
    }

    @Test
    void hookAppliesTheSpecInTheFirstWatchedNamespace() {
        var ensemble = ensembles("ensemble.create=true", "ensemble.spec.replicas=5", "watch.namespaces[0]=team-a")
                .getFirst();

        assertThat(ensemble.getMetadata().getNamespace()).isEqualTo("team-a");
        assertThat(ensemble.<Integer>get("spec", "replicas")).isEqualTo(5);
    }

    @Test
    void ensembleInAnUnwatchedNamespaceIsRefused() {
        assertThatThrownBy(() -> ensembles("ensemble.create=true", "ensemble.namespace=elsewhere"))
                .hasMessageContaining("ensemble.namespace is elsewhere, which the operator does not watch");
    }

    private static List<GenericKubernetesResource> ensembles(String... values) {
        return Chart.objects(Chart.render(values)).stream()
                .filter(object -> object.getKind().equals("Pod")
                        && object.getMetadata().getName().endsWith("-ensemble"))
                .map(pod -> pod.<String>get("spec", "containers", 0, "args", 0))
                .map(json -> Serialization.unmarshal(json, GenericKubernetesResource.class))
                .toList();
    }
}
