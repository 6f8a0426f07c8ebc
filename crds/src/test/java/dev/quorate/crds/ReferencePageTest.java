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
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Generates docs/reference/custom-resources.md from the CRDs, and checks that the committed page matches.
 * {@code bin/regenerate} rewrites it.
 */
class ReferencePageTest {
    private static final Path PAGE = Path.of("..", "docs", "reference", "custom-resources.md");

    private static final String MARKER = "\n<!-- ReferencePageTest generates this page up to here. -->\n";

    /** Fields from the Pod API. The page leaves their subfields to the Kubernetes documentation. */
    private static final Set<String> POD_API_FIELDS =
            Set.of("affinity", "tolerations", "topologySpreadConstraints", "imagePullSecrets", "securityContext");

    /** A longer description continues in a note below its table. */
    private static final int LONGEST_CELL = 200;

    /** An object with at most this many fields is listed in its parent's table. */
    private static final int MOST_INLINE_FIELDS = 3;

    /** Small objects that have a section anyway, because another page links to it. */
    private static final Set<String> LINKED = Set.of("spec.restore");

    /** Fields whose details a guide gives. Their rows link to it after their first sentence. */
    private static final Map<String, String> GUIDES = Map.ofEntries(
            Map.entry("auth", "operate/authentication.md"),
            Map.entry("auth.superUserSecret", "operate/authentication.md"),
            Map.entry("auth.usersSecret", "operate/authentication.md"),
            Map.entry("backup", "handbook/kubernetes/back-up.md"),
            Map.entry("backup.keep", "handbook/kubernetes/back-up.md"),
            Map.entry("conditions", "operate/runbooks.md#conditions"),
            Map.entry("config", "operate/customize.md#server-settings"),
            Map.entry("deadlineSeconds", "operate/upgrade.md#ensembles-that-cannot-be-updated"),
            Map.entry("deletionPolicy", "operate/tenants.md#delete-a-tenant"),
            Map.entry("heal.replaceAfterSeconds", "operate/scale-and-restart.md#replace-lost-members-automatically"),
            Map.entry("hibernated", "operate/scale-and-restart.md#hibernate"),
            Map.entry("jvm.heapPercent", "operate/sizing.md#memory"),
            Map.entry("levelSettleSeconds", "operate/upgrade.md#feature-levels"),
            Map.entry("networkPolicy.admin", "operate/security.md#restrict-the-network"),
            Map.entry("networkPolicy.clients", "operate/security.md#restrict-the-network"),
            Map.entry("preferredLeaderZones", "operate/placement.md#prefer-a-zone-for-the-leader"),
            Map.entry("readyTimeoutSeconds", "operate/scale-and-restart.md#rolling-update"),
            Map.entry("rebalanceClients", "operate/scale-and-restart.md#rebalance-clients"),
            Map.entry("recovery.lostMembers", "operate/disaster-recovery.md#a-majority-of-the-voters-is-lost"),
            Map.entry("replicas", "handbook/parts.md#members"),
            Map.entry("retries", "operate/upgrade.md#approve-pause-and-skip"),
            Map.entry("services.client.trafficDistribution", "operate/placement.md#keep-clients-in-their-zone"),
            Map.entry("skip", "operate/upgrade.md#approve-pause-and-skip"),
            Map.entry("storage.claimPolicy", "operate/storage.md#keep-or-delete-pvcs"),
            Map.entry("storage.log", "operate/storage.md#put-the-log-on-its-own-volume"),
            Map.entry("tenants.namespaceSelector", "operate/tenants.md#choose-namespaces-by-label"),
            Map.entry("tenants.namespaces", "operate/tenants.md#on-kubernetes"),
            Map.entry("tls", "operate/tls.md#on-kubernetes"),
            Map.entry("tls.caOverlapSeconds", "operate/tls.md#renew-the-certificate-or-rotate-the-ca"),
            Map.entry("tls.certificate", "operate/tls.md#renew-the-certificate-or-rotate-the-ca"),
            Map.entry("tls.clients", "operate/tls.md#switch-tls-on-or-off"),
            Map.entry("tls.peers", "operate/tls.md#switch-tls-on-or-off"));

    /** Validation messages that only repeat what a field's row says: that it is a name or a quantity. */
    private static final Pattern ONLY_THE_FORMAT = Pattern.compile(
            " must (be the name of a Secret|be a [a-z ]+ such as|contain member ids|be quoted numbers)");

    /** The end of a validation message that gives advice, or lists the keys of spec.config. */
    private static final Pattern ADVICE = Pattern.compile(": (choose|remove|allow|use|4lw).*");

    /** For each set of subfields that the page has listed, the type that refers to them. */
    private final Map<Map<String, JSONSchemaProps>, String> listed = new HashMap<>();

    @Test
    void pageMatchesTheCrd() throws IOException {
        String committed = Files.readString(PAGE);
        String page = """
                # Custom resources

                [Ensemble](#ensemble), [EnsembleBackup](#ensemblebackup), [EnsembleRollout](#ensemblerollout) and
                [EnsembleTenant](#ensembletenant) have the API version `%s/%s`.
                `kubectl explain ens.spec` shows the full descriptions.
                The page ends with the [Pods, Services and other objects](#the-objects-of-an-ensemble) that the operator creates.
                """.formatted(Ensemble.GROUP, Ensemble.VERSION)
                + ensemble()
                + other(DefinitionGenerator.generateBackup())
                + other(DefinitionGenerator.generateRollout())
                + other(DefinitionGenerator.generateTenant())
                + committed.substring(committed.indexOf(MARKER));
        if (Boolean.getBoolean("quorate.update")) {
            Files.writeString(PAGE, page, StandardCharsets.UTF_8);
        }
        assertThat(PAGE).as("stale: run bin/regenerate").content().isEqualTo(page);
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
        section("", "spec", root, text);
        section("", "status", root, text);
        text.append("\n### Validation\n\nBesides the format of each value, the API server checks these rules:\n\n");
        Stream.concat(Stream.of(root), withDescendants(children("", root)).map(Field::schema))
                .flatMap(schema -> Stream.ofNullable(schema.getXKubernetesValidations()))
                .flatMap(List::stream)
                .map(ValidationRule::getMessage)
                .filter(ONLY_THE_FORMAT.asPredicate().negate())
                .map(message -> ADVICE.matcher(message).replaceFirst(""))
                .distinct()
                .forEach(message -> text.append("- ").append(message).append('\n'));
        return text.toString();
    }

    private String other(CustomResourceDefinition crd) {
        JSONSchemaProps root =
                crd.getSpec().getVersions().getFirst().getSchema().getOpenAPIV3Schema();
        String kind = crd.getSpec().getNames().getKind();
        var text = new StringBuilder("\n## " + kind + "\n\n" + root.getDescription() + "\n");
        section(kind + ".", "spec", root, text);
        section(kind + ".", "status", root, text);
        return text.toString();
    }

    /** One row of a table. A long description is split after its first sentence. */
    private record Field(String path, String name, JSONSchemaProps schema, boolean required) {
        /** Drops the sentence with the default, which follows the type. */
        List<String> summaryAndDetails() {
            String text = schema.getDescription().replaceFirst(" Default: \\S+$", "");
            List<String> parts = List.of(text.split("(?<=\\.) (?=[A-Z])", 2));
            if (parts.size() > 1 && GUIDES.containsKey(path)) {
                return List.of(parts.getFirst() + " [Details](../" + GUIDES.get(path) + ").");
            }
            return text.length() <= LONGEST_CELL ? List.of(text) : parts;
        }

        /** The page also leaves conditions and the peers of a NetworkPolicy to the Kubernetes documentation. */
        List<Field> children() {
            if (POD_API_FIELDS.contains(name)
                    || name.equals("conditions")
                    || path.startsWith("networkPolicy.")
                    || !hasProperties(items(schema))) {
                return List.of();
            }
            return ReferencePageTest.children(path + (schema.getItems() == null ? "." : "[]."), items(schema));
        }

        String defaultValue() {
            if (schema.getDefault() != null) {
                return "default `" + schema.getDefault().toString().replace(",\"", ", \"") + "`";
            }
            return required ? "required" : "";
        }
    }

    /** @param prefix keeps the headings of the objects apart from those of other kinds */
    private void section(String prefix, String part, JSONSchemaProps root, StringBuilder text) {
        JSONSchemaProps schema = Objects.requireNonNull(root.getProperties().get(part));
        text.append("\n### `%s`\n\n%s\n".formatted(part, schema.getDescription()));
        table(prefix + part, children("", schema), text);
    }

    /** Appends the table of these fields, and then a section for each large object among them that has none yet. */
    private void table(String part, List<Field> fields, StringBuilder text) {
        var table = new Table(part);
        fields.forEach(field -> table.add("", field));
        text.append(table.markdown());
    }

    /** The rows of one table, and the notes and sections that follow it. */
    private final class Table {
        private final String part;
        private final Map<String, String> namesByCells = new LinkedHashMap<>();
        private final StringBuilder notes = new StringBuilder();
        private final StringBuilder sections = new StringBuilder();

        Table(String part) {
            this.part = part;
        }

        /** Fields that differ in nothing but their name share a row. */
        void add(String prefix, Field field) {
            String name = prefix + field.name();
            String type = type(field.name(), field.schema());
            List<Field> inline = List.of();
            if (!field.children().isEmpty()) {
                var properties = items(field.schema()).getProperties();
                String path = part + "." + field.path();
                String anchor = path.replaceAll("\\W", "").toLowerCase(Locale.ROOT);
                if (listed.containsKey(properties)) {
                    type = listed.get(properties);
                } else if (properties.size() <= MOST_INLINE_FIELDS && !LINKED.contains(path)) {
                    listed.put(properties, "as `%s`".formatted(path));
                    inline = field.children();
                } else {
                    type = "[%s](#%s)".formatted(type, anchor);
                    listed.put(properties, type);
                    sections.append("\n#### `%s`\n".formatted(path));
                    table(part, field.children(), sections);
                }
            }
            List<String> description = field.summaryAndDetails();
            String meaning =
                    description.getFirst().replaceFirst("^The Pods' spec\\.\\w+\\.$", "The Pods' field of that name.");
            String cells = type + (field.defaultValue().isEmpty() ? "" : ", " + field.defaultValue()) + " | " + meaning;
            namesByCells.merge(cells, "`" + name + "`", (earlier, next) -> earlier + ", " + next);
            if (description.size() > 1) {
                notes.append("- **`%s`**: %s\n".formatted(name, description.getLast()));
            }
            inline.forEach(child -> add(name + (field.schema().getItems() == null ? "." : "[]."), child));
        }

        String markdown() {
            var text = new StringBuilder("\n| field | type | meaning |\n|---|---|---|\n");
            namesByCells.forEach((cells, names) -> text.append("| " + names + " | " + cells + " |\n"));
            return text + (notes.isEmpty() ? "" : "\n") + notes + sections;
        }
    }

    /** Returns the fields of an object, sorted by name. */
    private static List<Field> children(String prefix, JSONSchemaProps schema) {
        List<String> required = Objects.requireNonNullElse(schema.getRequired(), List.of());
        return new TreeMap<>(schema.getProperties())
                .entrySet().stream()
                        .map(property -> new Field(
                                prefix + property.getKey(),
                                property.getKey(),
                                property.getValue(),
                                required.contains(property.getKey())))
                        .toList();
    }

    /** Returns these fields and all below them, depth first. */
    private static Stream<Field> withDescendants(List<Field> fields) {
        return fields.stream().flatMap(field -> Stream.concat(Stream.of(field), withDescendants(field.children())));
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
