package dev.quorate.crds;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.api.model.apiextensions.v1.JSONSchemaProps;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Walks the committed CRDs, and checks that the Java model can hold every number that the API server accepts. */
class NumberBoundsTest {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    /** @param resource returns a resource that has the given value in this field, and nothing else */
    private record NumberField(String path, JSONSchemaProps schema, UnaryOperator<JsonNode> resource) {}

    static Stream<Arguments> definitions() {
        return Stream.of(
                Arguments.of(Ensemble.class, Ensemble.definitionYaml()),
                Arguments.of(EnsembleBackup.class, EnsembleBackup.definitionYaml()));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("definitions")
    void everyNumberHasBoundsThatCanBeDecoded(Class<? extends QuorateResource<?, ?>> model, String definition) {
        assertThat(numbers(definition))
                .isNotEmpty()
                .allSatisfy(field -> assertThat(bounds(field.schema()))
                        .as("bounds of " + field.path())
                        .hasSize(2)
                        .allSatisfy(bound -> {
                            var resource = Serialization.unmarshal(
                                    field.resource()
                                            .apply(JSON.numberNode(bound))
                                            .toString(),
                                    model);
                            assertThat(resource.specError()).isEmpty();
                            assertThat(resource.statusError()).isEmpty();
                        }));
    }

    @Test
    void walkReachesNumbersInListsAndInThePodApi() {
        assertThat(numbers(Ensemble.definitionYaml()))
                .extracting(NumberField::path)
                .contains(".spec.recovery.lostMembers[]", ".spec.podTemplate.topologySpreadConstraints[].maxSkew");
    }

    private static List<Long> bounds(JSONSchemaProps schema) {
        if (schema.getMinimum() != null && schema.getMaximum() != null) {
            return List.of(schema.getMinimum().longValue(), schema.getMaximum().longValue());
        }
        return NumberBounds.rangeRule(schema)
                .map(range -> List.of(Long.valueOf(range.group(1)), Long.valueOf(range.group(2))))
                .orElse("int64".equals(schema.getFormat()) ? List.of(Long.MIN_VALUE, Long.MAX_VALUE) : List.of());
    }

    private static List<NumberField> numbers(String definition) {
        var found = new ArrayList<NumberField>();
        Serialization.unmarshal(definition, CustomResourceDefinition.class)
                .getSpec()
                .getVersions()
                .forEach(version -> walk("", version.getSchema().getOpenAPIV3Schema(), value -> value, found));
        return found;
    }

    private static void walk(
            String path, JSONSchemaProps schema, UnaryOperator<JsonNode> resource, List<NumberField> found) {
        if ("integer".equals(schema.getType()) || "number".equals(schema.getType())) {
            found.add(new NumberField(path, schema, resource));
        }
        schema.getProperties().forEach((name, field) -> walk(path + "." + name, field, inField(name, resource), found));
        if (schema.getItems() != null) {
            walk(
                    path + "[]",
                    schema.getItems().getSchema(),
                    value -> resource.apply(JSON.arrayNode().add(value)),
                    found);
        }
        if (schema.getAdditionalProperties() != null) {
            walk(path + ".*", schema.getAdditionalProperties().getSchema(), inField("key", resource), found);
        }
    }

    private static UnaryOperator<JsonNode> inField(String name, UnaryOperator<JsonNode> resource) {
        return value -> resource.apply(JSON.objectNode().set(name, value));
    }
}
