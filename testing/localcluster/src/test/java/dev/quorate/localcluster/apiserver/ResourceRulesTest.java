package dev.quorate.localcluster.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quorate.crds.Ensemble;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Evaluates the CRD's rules for {@code spec.resources}. */
class ResourceRulesTest {
    private static final CustomSchema SCHEMA =
            new CustomSchema(yaml(Ensemble.definitionYaml()).at("/spec/versions/0/schema/openAPIV3Schema"));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "memory: 512m",
                "memory: 512",
                "memory: '512'",
                "memory: '0.5'",
                "memory: 512Ki",
                "memory: 1GB",
                "memory: 1g",
                "memory: 512mi",
                "memory: -1Gi",
                "cpu: 1, memory: 512m",
                "ephemeral-storage: 500m",
                "cpu: 500M",
                "cpu: 1Gi"
            })
    void wrongUnitIsRefused(String resources) {
        for (String kind : List.of("requests", "limits")) {
            assertThat(SCHEMA.errors(ensemble(kind, resources), null))
                    .singleElement()
                    .asString()
                    .contains("resources." + kind, " must ");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "memory: 512Mi",
                "memory: 1.5Gi",
                "memory: 512M",
                "memory: 536870912",
                "memory: '536870912'",
                "memory: 524288Ki",
                "memory: '1e9'",
                "memory: 1181116006400m",
                "memory: 0",
                "memory: '0'",
                "cpu: 2",
                "cpu: '0.5'",
                "cpu: 500m",
                "cpu: 2, memory: 1Gi, ephemeral-storage: 1G, example.com/device: 1",
                ""
            })
    void usableQuantityIsAccepted(String resources) {
        assertThat(SCHEMA.errors(ensemble("limits", resources), null)).isEmpty();
    }

    @Test
    void storedValueMayStayButNotChangeToAnotherWrongOne() {
        JsonNode stored = ensemble("requests", "memory: 512m");

        assertThat(SCHEMA.errors(stored, stored)).isEmpty();
        assertThat(SCHEMA.errors(ensemble("requests", "memory: 512m, cpu: 1"), stored))
                .isEmpty();
        assertThat(SCHEMA.errors(ensemble("requests", "memory: 256m"), stored)).hasSize(1);
        assertThat(SCHEMA.errors(stored, ensemble("requests", "cpu: 1"))).hasSize(1);
        assertThat(SCHEMA.errors(stored, ensemble("limits", "memory: 512m"))).hasSize(1);
    }

    private static JsonNode ensemble(String kind, String resources) {
        return yaml("metadata: {name: zk}\nspec: {resources: {" + kind + ": {" + resources + "}}}");
    }

    private static JsonNode yaml(String text) {
        return Serialization.unmarshal(text, JsonNode.class);
    }
}
