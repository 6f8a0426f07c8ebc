package dev.quorate.localcluster.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class PruningTest {
    private static final YAMLMapper YAML = new YAMLMapper();

    @Test
    void preservedFieldKeepsItsNestedFields() throws IOException {
        var schema =
                new CustomSchema(YAML.readTree("properties: {spec: {x-kubernetes-preserve-unknown-fields: true}}"));
        var object = (ObjectNode) YAML.readTree("{spec: {outer: {inner: 1}}, unknown: 2}");

        schema.complete(object);

        assertThat(object).isEqualTo(YAML.readTree("spec: {outer: {inner: 1}}"));
    }
}
