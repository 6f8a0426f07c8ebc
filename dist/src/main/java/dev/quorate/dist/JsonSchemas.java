package dev.quorate.dist;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** Converts the CRDs to JSON schemas for editors and kubeconform. The schemas lack the CRDs' CEL rules. */
final class JsonSchemas {
    private JsonSchemas() {}

    /** Writes {@code KIND_VERSION.json} in lower case, as kubeconform looks for it, for each CRD in a folder. */
    static void write(Path crds, Path output) throws IOException {
        Files.createDirectories(output);
        try (var files = Files.newDirectoryStream(crds, "*.quorate.dev.yaml")) {
            for (Path file : files) {
                JsonNode crd = new YAMLMapper().readTree(file.toFile()).get("spec");
                String kind = crd.at("/names/kind").asText();
                for (JsonNode version : crd.get("versions")) {
                    String name = version.get("name").asText();
                    var schema = forKind(
                            version.at("/schema/openAPIV3Schema"),
                            crd.get("group").asText() + "/" + name,
                            kind);
                    Path target = output.resolve(kind.toLowerCase(Locale.ROOT) + "_" + name + ".json");
                    new ObjectMapper().writerWithDefaultPrettyPrinter().writeValue(target.toFile(), schema);
                }
            }
        }
    }

    private static ObjectNode forKind(JsonNode openApi, String apiVersion, String kind) {
        var schema = (ObjectNode) openApi;
        convert(schema);
        schema.put("$schema", "http://json-schema.org/draft-07/schema#").put("title", kind);
        ObjectNode properties = schema.withObjectProperty("properties");
        properties.putObject("apiVersion").put("const", apiVersion);
        properties.putObject("kind").put("const", kind);
        properties.putObject("metadata").put("type", "object");
        schema.withArrayProperty("required").add("apiVersion").add("kind").add("metadata");
        return schema;
    }

    /** Forbids unknown fields, as kubectl does, and replaces Kubernetes' extensions. */
    private static void convert(JsonNode node) {
        if (!(node instanceof ObjectNode schema)) {
            return;
        }
        schema.path("properties").forEach(JsonSchemas::convert);
        convert(schema.path("items"));
        convert(schema.path("additionalProperties"));
        if (schema.has("properties") && !schema.has("x-kubernetes-preserve-unknown-fields")) {
            schema.put("additionalProperties", false);
        }
        if (schema.has("x-kubernetes-int-or-string") && !schema.has("anyOf")) {
            schema.putArray("type").add("integer").add("string");
        }
        schema.properties().removeIf(keyword -> keyword.getKey().startsWith("x-kubernetes-"));
    }
}
