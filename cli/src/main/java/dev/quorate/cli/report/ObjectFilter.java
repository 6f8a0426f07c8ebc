package dev.quorate.cli.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.quorate.admin.DiagnosticsResponse;
import dev.quorate.crds.EnsembleNames;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Omits from a Kubernetes object each text that is not known to be harmless. Variables, arguments and annotations keep
 * only their names. A field that a later release adds is omitted too, unless it is a number or a boolean.
 */
public final class ObjectFilter {
    private static final JsonNode OMITTED = TextNode.valueOf(DiagnosticsResponse.OMITTED);

    /** Fields whose text is a name, a quantity, a time or one of a few words. */
    private static final Pattern HARMLESS_TEXT = Pattern.compile(
            "apiVersion|kind|name|namespaces?|uid|resourceVersion|finalizers|image|hostname|subdomain|key|operator|effect"
                    + "|values|protocol|port|scheme|type|mountPath|fieldPath|accessModes|volumeMode|medium|size|sizeLimit"
                    + "|schedule|timeZone|start|days|topologyKey|whenUnsatisfiable|cidr|mode|clientAuth|restartedAt"
                    + "|\\w+(Name|Policy|Timestamp|Zones)|superUserSecret|usersSecret|keytabSecret");

    /** Fields that are harmless with all that they contain. */
    private static final Set<String> HARMLESS_TREES =
            Set.of("labels", "commonLabels", "matchLabels", "nodeSelector", "resources");

    /** Maps whose keys are the user's, so that a key says nothing about its value. */
    private static final Set<String> FREE_MAPS =
            Set.of("annotations", "commonAnnotations", "config", "volumeAttributes", "options");

    private static final Set<String> HARMLESS_KEYS =
            Set.of(EnsembleNames.ADMIN_SCHEME_ANNOTATION, EnsembleNames.REPLACE_ANNOTATION, "quorate.dev/founded");
    private static final Pattern SECRET_KEY = Pattern.compile("(?i)password|secret|token|digest");
    private static final Pattern NUMBER_OR_SWITCH = Pattern.compile("-?[0-9]{1,19}|true|false");

    private ObjectFilter() {}

    /** Returns a filtered copy. The status stays, because its messages matter most; {@link Redactor} covers them. */
    public static JsonNode filter(JsonNode object) {
        ObjectNode copy = Redactor.JSON.createObjectNode();
        object.properties()
                .forEach(field -> copy.set(
                        field.getKey(),
                        field.getKey().equals("status") ? field.getValue() : filter(field.getKey(), field.getValue())));
        if (copy.get("metadata") instanceof ObjectNode metadata) {
            metadata.remove("managedFields");
        }
        return copy;
    }

    private static JsonNode filter(String name, JsonNode value) {
        if (HARMLESS_TREES.contains(name)) {
            return value;
        } else if (value.isArray()) {
            ArrayNode items = Redactor.JSON.createArrayNode();
            value.forEach(item -> items.add(filter(name, item)));
            return items;
        } else if (value.isObject()) {
            ObjectNode fields = Redactor.JSON.createObjectNode();
            value.properties()
                    .forEach(field -> fields.set(
                            field.getKey(),
                            FREE_MAPS.contains(name)
                                    ? filterEntry(name, field.getKey(), field.getValue())
                                    : filter(field.getKey(), field.getValue())));
            return fields;
        } else if (name.matches("value|args|command")) {
            return OMITTED; // The CRD accepts a password without quotes here, as a number.
        } else if (!value.isTextual() || HARMLESS_TEXT.matcher(name).matches()) {
            return value;
        }
        return name.equals("options") ? TextNode.valueOf(DiagnosticsResponse.withoutSecret(value.asText())) : OMITTED;
    }

    private static JsonNode filterEntry(String map, String key, JsonNode value) {
        return HARMLESS_KEYS.contains(key) || (map.equals("config") && isHarmlessSetting(key, value)) ? value : OMITTED;
    }

    private static boolean isHarmlessSetting(String key, JsonNode value) {
        return !isSecretSetting(key) && NUMBER_OR_SWITCH.matcher(value.asText()).matches();
    }

    static boolean isSecretSetting(String key) {
        return SECRET_KEY.matcher(key).find();
    }
}
