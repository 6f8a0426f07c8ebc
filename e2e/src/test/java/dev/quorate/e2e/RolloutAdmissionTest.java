package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleRollout;
import dev.quorate.crds.EnsembleRolloutSpec;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the API server refuses an invalid rollout, with a message that names the rule. */
@Tag("cluster")
class RolloutAdmissionTest extends ClusterTestBase {
    RolloutAdmissionTest(@TempDir Path folder) {
        super(folder);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {image: ''}                                                  | image must name a container image
            {image: i, waves: [{name: a, namespaces: [x]}, {name: a}]}   | waves must have different names
            {image: i, waves: [{name: a}, {name: b, namespaces: [x]}]}   | so it must be the last
            {image: i, waves: [{name: remaining}]}                       | must not be remaining
            {image: i, waves: [{name: Canary}]}                          | only lowercase letters
            {image: i, waves: [{name: a, namespaces: []}]}               | at least one namespace
            {image: i, waves: [{name: a, namespaces: ['team-*']}]}       | without wildcards
            {image: i, waves: [{name: a, maxConcurrent: 0}]}             | maxConcurrent must be from 1
            {image: i, waves: [{name: a, soakSeconds: -1}]}              | soakSeconds must be from 0
            {image: i, waves: [{name: a, selector: {matchExpressions: [{key: k, operator: In}]}}]} | values must be set
            {image: i, minSessionsPercent: 101}                          | minSessionsPercent must be from 0 to 100
            {image: i, deadlineSeconds: 0}                               | deadlineSeconds must be from 60
            {image: i, skip: [zk]}                                       | as NAMESPACE/NAME
            {image: i, retries: {zk: again}}                             | of the form NAMESPACE/NAME""")
    void invalidRolloutIsRefused(String spec, String message) {
        assertThatThrownBy(() -> create("EnsembleRollout", "invalid", spec)).hasMessageContaining(message);
    }

    @Test
    void ensembleHasAnImageOrARollout() {
        assertThatThrownBy(() -> create("Ensemble", "invalid", "{image: i, rolloutName: main}"))
                .hasMessageContaining("at most one of image and rolloutName");
        assertThatThrownBy(() -> create("Ensemble", "invalid", "{rolloutName: quorate-system/main}"))
                .hasMessageContaining("without a namespace");
    }

    @Test
    void wavesSelectByNamespaceAndLabels() {
        create("EnsembleRollout", Rollout.NAME, """
                {image: i, waves: [
                  {name: both, namespaces: [staging], selector: {matchLabels: {tier: a}}},
                  {name: listed, selector: {matchExpressions: [{key: tier, operator: In, values: [a, b]}, {key: old, operator: DoesNotExist}]}},
                  {name: unlisted, selector: {matchExpressions: [{key: tier, operator: NotIn, values: [b]}, {key: old, operator: Exists}]}}]}""");
        EnsembleRolloutSpec spec = new Rollout(cluster.client(), cluster.namespace())
                .resource()
                .require()
                .getSpec();

        assertThat(spec.waveOf("staging", Map.of("tier", "a")).name()).isEqualTo("both");
        assertThat(spec.waveOf("shop", Map.of("tier", "a")).name()).isEqualTo("listed");
        assertThat(spec.waveOf("shop", Map.of("old", "")).name()).isEqualTo("unlisted");
        assertThat(spec.waveOf("staging", Map.of("tier", "b", "old", "")).name())
                .isEqualTo("remaining");
    }

    private void create(String kind, String name, String spec) {
        String manifest = "{apiVersion: quorate.dev/v1alpha1, kind: %s, metadata: {name: %s}, spec: %s}"
                .formatted(kind, name, spec);
        var context = ResourceDefinitionContext.fromResourceType(
                kind.equals(Ensemble.KIND) ? Ensemble.class : EnsembleRollout.class);
        cluster.client()
                .genericKubernetesResources(context)
                .inNamespace(cluster.namespace())
                .resource(Serialization.unmarshal("---\n" + manifest, GenericKubernetesResource.class))
                .create();
    }
}
