package dev.quorate.crds;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinitionVersion;
import io.fabric8.kubernetes.api.model.apiextensions.v1.JSONSchemaProps;
import io.fabric8.kubernetes.api.model.apiextensions.v1.ValidationRule;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Generates docs/reference/custom-resources.md from the CRDs, and checks that the committed page matches.
 * {@code -Dquorate.rewrite=true} rewrites it.
 */
class ReferencePageTest {
    private static final Path PAGE = Path.of("..", "docs", "reference", "custom-resources.md");

    /** Fields from the Pod API. The page leaves their subfields to the Kubernetes documentation. */
    private static final Set<String> POD_API_FIELDS =
            Set.of("affinity", "tolerations", "topologySpreadConstraints", "imagePullSecrets", "securityContext");

    /** For each set of subfields that the page has listed, the name of the field that has them. */
    private final Map<Map<String, JSONSchemaProps>, String> listed = new HashMap<>();

    @Test
    void pageMatchesTheCrd() throws IOException {
        String page = """
                # Custom resources

                [Ensemble](#ensemble), [EnsembleBackup](#ensemblebackup), [EnsembleRollout](#ensemblerollout) and
                [EnsembleTenant](#ensembletenant) have the API version `%s/%s`. This page is generated from their CRDs.
                `kubectl explain ens.spec` shows the same text.
                """.formatted(Ensemble.GROUP, Ensemble.VERSION)
                + ensemble()
                + other(DefinitionGenerator.generateBackup())
                + other(DefinitionGenerator.generateRollout())
                + other(DefinitionGenerator.generateTenant());
        if (Boolean.getBoolean("quorate.rewrite")) {
            Files.writeString(PAGE, page, StandardCharsets.UTF_8);
        }
        assertThat(PAGE)
                .as("stale: run the tests of crds with -Dtest.jvm.args=-Dquorate.rewrite=true")
                .content()
                .isEqualTo(page);
    }

    private String ensemble() {
        CustomResourceDefinitionVersion version =
                DefinitionGenerator.generate().getSpec().getVersions().getFirst();
        JSONSchemaProps root = version.getSchema().getOpenAPIV3Schema();
        var text = new StringBuilder("\n## Ensemble\n\n")
                .append("    kubectl get ens")
                .append(" ".repeat(10))
                .append("# ")
                .append(String.join(
                        ", ",
                        version.getAdditionalPrinterColumns().stream()
                                .map(column -> column.getName().toUpperCase(Locale.ROOT))
                                .toList()))
                .append("\n    kubectl scale ens/zk --replicas=5\n");
        section("Ensemble", "spec", root, text);
        section("Ensemble", "status", root, text);
        text.append("\n### Validation\n\nThe API server rejects an Ensemble with these messages:\n\n");
        Stream.concat(Stream.of(root), fields("", root).stream().map(Field::schema))
                .flatMap(schema -> Stream.ofNullable(schema.getXKubernetesValidations()))
                .flatMap(List::stream)
                .map(ValidationRule::getMessage)
                .distinct()
                .forEach(message -> text.append("- ").append(message).append('\n'));
        return text.toString();
    }

    private String other(CustomResourceDefinition crd) {
        JSONSchemaProps root =
                crd.getSpec().getVersions().getFirst().getSchema().getOpenAPIV3Schema();
        String kind = crd.getSpec().getNames().getKind();
        var text = new StringBuilder("\n## " + kind + "\n\n" + root.getDescription() + "\n");
        section(kind, "spec", root, text);
        section(kind, "status", root, text);
        return text.toString();
    }

    /** One row of a table. The first sentence of its description goes into the cell, and the rest below the table. */
    private record Field(String path, String name, JSONSchemaProps schema, boolean required) {
        /** Drops the sentence with the default, which has its own column. */
        List<String> summaryAndDetails() {
            return List.of(
                    schema.getDescription().replaceFirst(" Default: \\S+$", "").split("(?<=\\.) (?=[A-Z])", 2));
        }

        String defaultValue() {
            if (schema.getDefault() != null) {
                return "`" + schema.getDefault() + "`";
            }
            return required ? "required" : "";
        }
    }

    private void section(String kind, String name, JSONSchemaProps root, StringBuilder text) {
        JSONSchemaProps schema = Objects.requireNonNull(root.getProperties().get(name));
        text.append("\n### `")
                .append(name)
                .append("`\n\n")
                .append(schema.getDescription())
                .append("\n\n| field | type | default | meaning |\n|---|---|---|---|\n");
        var details = new StringBuilder();
        var repeated = new ArrayList<String>();
        for (Field field : fields("", schema)) {
            if (repeated.stream().anyMatch(path -> field.path().startsWith(path + "."))) {
                continue;
            }
            String original = hasProperties(field.schema())
                    ? listed.putIfAbsent(
                            field.schema().getProperties(), "`" + kind + "." + name + "." + field.path() + "`")
                    : null;
            if (original != null) {
                repeated.add(field.path());
            }
            List<String> description = field.summaryAndDetails();
            text.append("| `")
                    .append(field.path())
                    .append("` | ")
                    .append(original == null ? type(field.name(), field.schema()) : "as " + original)
                    .append(" | ")
                    .append(field.defaultValue())
                    .append(" | ")
                    .append(description.getFirst())
                    .append(" |\n");
            if (description.size() > 1) {
                details.append("- **`")
                        .append(field.path())
                        .append("`**: ")
                        .append(description.getLast())
                        .append('\n');
            }
        }
        text.append("\n#### Notes on `").append(name).append("`\n\n").append(details);
    }

    /** Returns all fields below a schema, depth first and sorted by name. */
    private static List<Field> fields(String prefix, JSONSchemaProps schema) {
        List<String> required = Objects.requireNonNullElse(schema.getRequired(), List.of());
        var fields = new ArrayList<Field>();
        new TreeMap<>(schema.getProperties()).forEach((name, property) -> {
            fields.add(new Field(prefix + name, name, property, prefix.isEmpty() && required.contains(name)));
            // The page also leaves the peers of a NetworkPolicy to the Kubernetes documentation.
            if (!POD_API_FIELDS.contains(name) && !prefix.equals("networkPolicy.")) {
                fields.addAll(subfields(prefix + name, property));
            }
        });
        return fields;
    }

    private static List<Field> subfields(String path, JSONSchemaProps property) {
        if (hasProperties(property)) {
            return fields(path + ".", property);
        }
        JSONSchemaProps items =
                property.getItems() == null ? null : property.getItems().getSchema();
        return items != null && hasProperties(items) ? fields(path + "[].", items) : List.of();
    }

    private static boolean hasProperties(JSONSchemaProps schema) {
        Map<String, JSONSchemaProps> properties = schema.getProperties();
        return properties != null && !properties.isEmpty();
    }

    private static String type(String name, JSONSchemaProps schema) {
        if (POD_API_FIELDS.contains(name) || Boolean.TRUE.equals(items(schema).getXKubernetesPreserveUnknownFields())) {
            return "as in a Pod";
        }
        if (schema.getItems() != null) {
            return "list of " + typeName(schema.getItems().getSchema().getType());
        }
        return schema.getAdditionalProperties() != null && !hasProperties(schema)
                ? "map of "
                        + typeName(schema.getAdditionalProperties().getSchema().getType())
                : schema.getEnum() == null || schema.getEnum().isEmpty()
                        ? typeName(schema.getType())
                        : String.join(
                                " or ",
                                schema.getEnum().stream()
                                        .map(one -> "`" + one.asText() + "`")
                                        .toList());
    }

    private static JSONSchemaProps items(JSONSchemaProps schema) {
        return schema.getItems() == null ? schema : schema.getItems().getSchema();
    }

    /** A quantity is a number or a string, so its schema has no type. */
    private static String typeName(@Nullable String type) {
        return type == null ? "quantity" : type;
    }
}
