package dev.quorate.crds;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.crd.generator.annotation.AdditionalPrinterColumn;
import io.fabric8.crdv2.generator.CRDGenerator;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinitionVersion;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceSubresourceScaleBuilder;
import io.fabric8.kubernetes.api.model.apiextensions.v1.JSONSchemaProps;
import io.fabric8.kubernetes.api.model.apiextensions.v1.ValidationRuleBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates the CRDs from the model classes, and adds what the fabric8 generator cannot derive. */
final class DefinitionGenerator {
    /** The fields of {@link PodTemplate} whose content the operator validates instead of the API server. */
    private static final Set<String> UNTYPED_POD_FIELDS = Set.of(
            "containerSecurityContext",
            "env",
            "envFrom",
            "volumes",
            "volumeMounts",
            "initContainers",
            "sidecars",
            "dnsConfig",
            "hostAliases");

    private DefinitionGenerator() {}

    static CustomResourceDefinition generate() {
        return generate(Ensemble.class, DefinitionGenerator::completeEnsemble);
    }

    static CustomResourceDefinition generateBackup() {
        return generate(EnsembleBackup.class, DefinitionGenerator::completeBackup);
    }

    static CustomResourceDefinition generateRollout() {
        return generate(EnsembleRollout.class, DefinitionGenerator::completeRollout);
    }

    static CustomResourceDefinition generateTenant() {
        return generate(EnsembleTenant.class, DefinitionGenerator::completeTenant);
    }

    private static CustomResourceDefinition generate(
            Class<? extends QuorateResource<?, ?>> model, Consumer<CustomResourceDefinition> complete) {
        var out = new ByteArrayOutputStream();
        new CRDGenerator()
                .customResourceClasses(model)
                .forCRDVersions("v1")
                .withOutput(new CRDGenerator.AbstractCRDOutput<ByteArrayOutputStream>() {
                    @Override
                    protected ByteArrayOutputStream createStreamFor(String crdName) throws IOException {
                        return out;
                    }
                })
                .generate();
        CustomResourceDefinition crd =
                Serialization.unmarshal(out.toString(StandardCharsets.UTF_8), CustomResourceDefinition.class);
        CustomResourceDefinitionVersion version = crd.getSpec().getVersions().getFirst();
        JSONSchemaProps schema = version.getSchema().getOpenAPIV3Schema();
        complete.accept(crd);
        eachRuleOnce(schema);
        NumberBounds.addTo(schema, model);
        // The generator takes the any-getter of QuorateResource for a field.
        schema.getProperties().remove("undecodedParts");
        // The generator sorts the columns by path. Restore the order of the annotations.
        List<String> columns = Arrays.stream(model.getAnnotationsByType(AdditionalPrinterColumn.class))
                .map(AdditionalPrinterColumn::name)
                .toList();
        version.getAdditionalPrinterColumns()
                .sort(Comparator.comparingInt(column -> columns.indexOf(column.getName())));
        // The API server drops a priority of 0, which Argo CD would report as a difference.
        version.getAdditionalPrinterColumns().stream()
                .filter(column -> column.getPriority() == 0)
                .forEach(column -> column.setPriority(null));
        return crd;
    }

    private static void completeEnsemble(CustomResourceDefinition crd) {
        CustomResourceDefinitionVersion version = crd.getSpec().getVersions().getFirst();
        markAsProvisionedService(crd);
        JSONSchemaProps schema = version.getSchema().getOpenAPIV3Schema();
        complete(schema);
        version.getSubresources()
                .setScale(new CustomResourceSubresourceScaleBuilder()
                        .withSpecReplicasPath(".spec.replicas")
                        .withStatusReplicasPath(".status.replicas")
                        .withLabelSelectorPath(".status.selector")
                        .build());
    }

    /** Tells service binding operators, and their aggregated roles, that the status names a binding Secret. */
    private static void markAsProvisionedService(CustomResourceDefinition crd) {
        crd.getMetadata().setLabels(new TreeMap<>(Map.of("servicebinding.io/provisioned-service", "true")));
    }

    private static void completeTenant(CustomResourceDefinition crd) {
        markAsProvisionedService(crd);
        JSONSchemaProps root =
                crd.getSpec().getVersions().getFirst().getSchema().getOpenAPIV3Schema();
        root.setDescription("One application's subtree of a shared Ensemble, with its own credentials and limits.");
        root.setRequired(List.of("spec"));
        property(root, "spec").setDescription("The Ensemble, and what the application asks of it.");
        property(root, "spec", "ensemble").setMaxLength(104L);
        property(root, "status").setDescription("Whether the tenant can be used, and its usage.");
        property(root, "status")
                .setDefault(
                        notPickedUp(
                                "EnsembleTenant",
                                "running, watches this namespace (chart value watch.namespaces) and was started after the CRD was installed"));
        property(root, "status", "binding", "name")
                .setDescription("The name of the Secret in this resource's namespace.");
        JSONSchemaProps conditions = property(root, "status", "conditions");
        conditions.setXKubernetesListType("map");
        conditions.setXKubernetesListMapKeys(List.of("type"));
        property(conditions.getItems().getSchema(), "type").setDescription("Ready.");
        property(conditions.getItems().getSchema(), "lastTransitionTime").setFormat("date-time");
    }

    private static void completeBackup(CustomResourceDefinition crd) {
        JSONSchemaProps root =
                crd.getSpec().getVersions().getFirst().getSchema().getOpenAPIV3Schema();
        root.setDescription("One backup of an Ensemble. Deleting this object leaves the backup's file.");
        root.setRequired(List.of("spec"));
        property(root, "spec").setDescription("The backup to take. A change has no effect once its Job has started.");
        property(root, "status").setDescription("The progress and the result of the backup.");
        property(root, "status").setDefault(notPickedUp("EnsembleBackup"));
        JSONSchemaProps conditions = property(root, "status", "conditions");
        conditions.setXKubernetesListType("map");
        conditions.setXKubernetesListMapKeys(List.of("type"));
        property(conditions.getItems().getSchema(), "type").setDescription("Ready or Pruned.");
    }

    private static void completeRollout(CustomResourceDefinition crd) {
        JSONSchemaProps root =
                crd.getSpec().getVersions().getFirst().getSchema().getOpenAPIV3Schema();
        root.setDescription(
                "Updates the Ensembles that name it in spec.rolloutName, in waves. It must be in the operator's namespace.");
        root.setRequired(List.of("spec"));
        property(root, "spec").setDescription("The image and the waves.");
        property(root, "status")
                .setDescription(
                        "The progress of the rollout. It is also the operator's record of each ensemble's previous image.");
        property(root, "status")
                .setDefault(notPickedUp(
                        "EnsembleRollout", "running in this namespace and was started after the CRD was installed"));
        JSONSchemaProps conditions = property(root, "status", "conditions");
        conditions.setXKubernetesListType("map");
        conditions.setXKubernetesListMapKeys(List.of("type"));
        property(conditions.getItems().getSchema(), "type").setDescription("Ready, Reconciling or Stalled.");
        property(conditions.getItems().getSchema(), "lastTransitionTime").setFormat("date-time");
        JSONSchemaProps entry = property(root, "status", "ensembles").getItems().getSchema();
        List.of(property(root, "status", "startedAt"), property(entry, "startedAt"), property(entry, "since"))
                .forEach(time -> time.setFormat("date-time"));

        // The API server estimates the worst-case cost of each rule, so the fields that rules read need bounds.
        JSONSchemaProps spec = property(root, "spec");
        property(spec, "image").setMaxLength(1024L);
        boundMap(property(spec, "approvals"), 100, 1024);
        boundMap(property(spec, "retries"), 1000, 64);
        boundList(property(spec, "skip"), 1000, 104);
        property(spec, "waves").setMaxItems(20L);
        JSONSchemaProps wave = property(spec, "waves").getItems().getSchema();
        property(wave, "name").setMaxLength(63L);
        boundList(property(wave, "namespaces"), 500, 63);
        completeSelector(property(wave, "selector"));
    }

    /** The API server validates label selectors only in its own kinds. */
    private static void completeSelector(JSONSchemaProps selector) {
        property(selector, "matchLabels").setDescription("The labels that a selected object must have.");
        JSONSchemaProps expressions = property(selector, "matchExpressions");
        expressions.setDescription("The requirements that its labels must meet.");
        expressions.setMaxItems(32L);
        JSONSchemaProps expression = expressions.getItems().getSchema();
        expression.setRequired(List.of("key", "operator"));
        property(expression, "key").setDescription("The key of the label.");
        property(expression, "values").setDescription("The values for In and NotIn.");
        property(expression, "operator").setDescription("How the label relates to the values.");
        property(expression, "operator")
                .setEnum(Stream.of("In", "NotIn", "Exists", "DoesNotExist")
                        .<JsonNode>map(JsonNodeFactory.instance::textNode)
                        .toList());
        property(expression, "operator").setMaxLength(12L);
        expression.setXKubernetesValidations(List.of(new ValidationRuleBuilder()
                .withRule("(self.operator in ['In', 'NotIn']) == (has(self.values) && self.values.size() > 0)")
                .withMessage("values must be set for In and NotIn, and empty for Exists and DoesNotExist")
                .build()));
    }

    private static void boundMap(JSONSchemaProps map, long entries, long valueLength) {
        map.setMaxProperties(entries);
        map.getAdditionalProperties().getSchema().setMaxLength(valueLength);
    }

    private static void boundList(JSONSchemaProps list, long items, long itemLength) {
        list.setMaxItems(items);
        list.getItems().getSchema().setMaxLength(itemLength);
    }

    /**
     * Removes duplicate rules. The generator sees a record component's annotation on both its field and its accessor.
     */
    private static void eachRuleOnce(JSONSchemaProps schema) {
        if (schema.getXKubernetesValidations() != null) {
            schema.setXKubernetesValidations(
                    schema.getXKubernetesValidations().stream().distinct().toList());
        }
        if (schema.getProperties() != null) {
            schema.getProperties().values().forEach(DefinitionGenerator::eachRuleOnce);
        }
        if (schema.getItems() != null) {
            eachRuleOnce(schema.getItems().getSchema());
        }
    }

    private static void complete(JSONSchemaProps root) {
        root.setDescription("An ensemble of ZooKeeper-compatible servers.");
        property(root, "spec").setDescription("The desired state of the ensemble.");
        property(root, "status")
                .setDescription("The state that the operator observes. The operator never bases a decision on it.");
        property(root, "spec").setDefault(JsonNodeFactory.instance.objectNode());

        property(root, "status").setDefault(notPickedUp("Ensemble"));

        JSONSchemaProps conditions = property(root, "status", "conditions");
        conditions.setXKubernetesListType("map");
        conditions.setXKubernetesListMapKeys(List.of("type"));
        JSONSchemaProps condition = conditions.getItems().getSchema();
        property(condition, "lastTransitionTime").setFormat("date-time");
        JSONSchemaProps members = property(root, "status", "members");
        members.setXKubernetesListType("map");
        members.setXKubernetesListMapKeys(List.of("id"));

        for (String kind : new TreeSet<>(List.of("requests", "limits"))) {
            // As in the Pod API, both 2 and "2" are valid quantities.
            JSONSchemaProps quantity = property(root, "spec", "resources", kind)
                    .getAdditionalProperties()
                    .getSchema();
            quantity.setType(null);
            quantity.setXKubernetesIntOrString(true);
            property(root, "spec", "resources", kind).setXKubernetesValidations(QuantityRules.of(kind));
        }
        // The API server estimates the worst-case cost of each rule, so the fields that rules read need bounds.
        JSONSchemaProps config = property(root, "spec", "config");
        config.setMaxProperties(128L);
        addSettingRules(config);
        config.getAdditionalProperties().getSchema().setMaxLength(1024L);
        JSONSchemaProps windows = property(root, "spec", "maintenance", "windows");
        windows.setMaxItems(32L);
        property(windows.getItems().getSchema(), "start").setMaxLength(5L);
        property(windows.getItems().getSchema(), "days").setMaxItems(7L);
        property(root, "spec", "maintenance", "timeZone").setMaxLength(64L);
        property(root, "spec", "recovery", "lostMembers").setMaxItems(99L);
        property(root, "spec", "restartedAt").setMaxLength(64L);
        JSONSchemaProps zones = property(root, "spec", "preferredLeaderZones");
        zones.setMaxItems(16L);
        zones.getItems().getSchema().setMaxLength(63L);
        zones.getItems().getSchema().setPattern("^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$");
        property(root, "spec", "rolloutName").setMaxLength(63L);
        boundList(property(root, "spec", "tenants", "namespaces"), 1000, 63);
        completeSelector(property(root, "spec", "tenants", "namespaceSelector"));
        UNTYPED_POD_FIELDS.forEach(name -> keepAsGiven(property(root, "spec", "podTemplate", name)));
        describe("podTemplate", property(root, "spec", "podTemplate"), podApi());
        describe("networkPolicy", property(root, "spec", "networkPolicy"), podApi());
        property(root, "spec", "tls", "secretName").setMaxLength(253L);
        JSONSchemaProps dnsNames = property(root, "spec", "tls", "dnsNames");
        dnsNames.setMaxItems(64L);
        dnsNames.getItems().getSchema().setMaxLength(253L);
        dnsNames.getItems().getSchema().setPattern("^([*][.])?[a-z0-9]([-a-z0-9.]*[a-z0-9])?$");
    }

    private static void addSettingRules(JSONSchemaProps config) {
        Set<String> keys = ServerSetting.all().keySet();
        List<String> others = keys.stream()
                .filter(key -> !Objects.requireNonNull(ServerSetting.all().get(key))
                        .accepted()
                        .matches("-?[0-9]+ to .*"))
                .toList();
        var rules = new ArrayList<>(config.getXKubernetesValidations());
        rules.addFirst(new ValidationRuleBuilder()
                .withRule("self.all(key, key in " + celList(others) + " || self[key].matches('^(-1|[0-9]{1,19})$'))")
                .withMessage("config values must be quoted numbers, except for " + String.join(", ", others))
                .build());
        rules.addFirst(new ValidationRuleBuilder()
                .withRule("self.all(key, key in " + celList(keys) + ")")
                .withMessage("config must contain only supported settings: " + String.join(", ", keys))
                .build());
        config.setXKubernetesValidations(rules);
    }

    private static String celList(Collection<String> items) {
        return items.stream().collect(Collectors.joining("', '", "['", "']"));
    }

    /** Makes the API server store an object, or each object of a list, without pruning its fields. */
    private static void keepAsGiven(JSONSchemaProps field) {
        JSONSchemaProps object =
                field.getItems() == null ? field : field.getItems().getSchema();
        object.setAdditionalProperties(null);
        object.setXKubernetesPreserveUnknownFields(true);
    }

    /**
     * The status until an operator writes one. Tools that use kstatus, such as Flux, take a resource without a status
     * for healthy, and one whose observedGeneration is not its generation for unfinished.
     */
    private static JsonNode notPickedUp(String kind) {
        return notPickedUp(kind, "running and watches this namespace (chart value watch.namespaces)");
    }

    private static JsonNode notPickedUp(String kind, String requirement) {
        ObjectNode status = new ObjectMapper().createObjectNode().put("observedGeneration", -1);
        status.putArray("conditions")
                .addObject()
                .put("type", "Ready")
                .put("status", "Unknown")
                .put("reason", "NotPickedUp")
                .put(
                        "message",
                        "No operator has picked up this " + kind + " yet. If this lasts, check that the operator is "
                                + requirement)
                .put("lastTransitionTime", "1970-01-01T00:00:00Z")
                .put("observedGeneration", 0);
        return status;
    }

    /** Adds descriptions to fields from the Pod API, whose classes have none. */
    private static void describe(String name, JSONSchemaProps schema, Properties texts) {
        if (schema.getItems() != null) {
            describe(name, schema.getItems().getSchema(), texts);
        }
        if (schema.getProperties() != null) {
            schema.getProperties().forEach((field, property) -> {
                if (property.getDescription() == null) {
                    property.setDescription(texts.getProperty(name + "." + field, texts.getProperty(field)));
                }
                describe(field, property, texts);
            });
        }
    }

    private static Properties podApi() {
        try (InputStream in =
                Objects.requireNonNull(DefinitionGenerator.class.getResourceAsStream("pod-api.properties"))) {
            var texts = new Properties();
            texts.load(in);
            return texts;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static JSONSchemaProps property(JSONSchemaProps schema, String... path) {
        JSONSchemaProps at = schema;
        for (String name : path) {
            Map<String, JSONSchemaProps> properties = at.getProperties();
            at = properties.get(name);
            if (at == null) {
                throw new IllegalStateException("No property " + name + " among " + properties.keySet());
            }
        }
        return at;
    }
}
