package dev.quorate.crds;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import io.fabric8.kubernetes.api.model.apiextensions.v1.JSONSchemaProps;
import io.fabric8.kubernetes.api.model.apiextensions.v1.ValidationRule;
import java.math.BigDecimal;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Limits each integer in a generated CRD schema to the range of its Java type, unless the model declares a range. The
 * API server then rejects numbers that the Java model could not decode, and no others.
 */
final class NumberBounds {
    private static final Pattern RANGE_RULE = Pattern.compile("self >= (-?\\d+) && self <= (-?\\d+)");
    private static final Pattern BOUND = Pattern.compile("(?m)^( +(?:minimum|maximum): )(-?[0-9.]+E\\d+)$");
    private static final ObjectMapper JSON = new ObjectMapper();

    private NumberBounds() {}

    static void addTo(JSONSchemaProps schema, Class<?> model) {
        addTo(schema, JSON.constructType(model));
    }

    /** Rewrites bounds such as 2.147483647E9, which YAML 1.1 parsers read as strings. */
    static String asIntegers(String yaml) {
        return BOUND.matcher(yaml).replaceAll(bound -> bound.group(1) + new BigDecimal(bound.group(2)).toPlainString());
    }

    /** Returns the validation rule that states a range, with the minimum in group 1 and the maximum in group 2. */
    static Optional<MatchResult> rangeRule(JSONSchemaProps schema) {
        return schema.getXKubernetesValidations().stream()
                .map(ValidationRule::getRule)
                .flatMap(rule -> RANGE_RULE
                        .matcher(rule)
                        .results()
                        .filter(range -> range.group().equals(rule)))
                .findFirst();
    }

    private static void addTo(JSONSchemaProps schema, JavaType type) {
        if ("integer".equals(schema.getType())) {
            bound(schema, type);
        } else if (schema.getItems() != null && type.isContainerType()) {
            addTo(schema.getItems().getSchema(), type.getContentType());
        } else if (schema.getAdditionalProperties() != null && type.isContainerType()) {
            addTo(schema.getAdditionalProperties().getSchema(), type.getContentType());
        } else if (!schema.getProperties().isEmpty()) {
            for (BeanPropertyDefinition property :
                    JSON.getSerializationConfig().introspect(type).findProperties()) {
                JSONSchemaProps field = schema.getProperties().get(property.getName());
                if (field != null) {
                    addTo(field, property.getPrimaryType());
                }
            }
        }
    }

    private static void bound(JSONSchemaProps schema, JavaType type) {
        if (type.hasRawClass(long.class) || type.hasRawClass(Long.class)) {
            // The API server holds a maximum as a double, which cannot represent the largest long.
            schema.setFormat("int64");
        } else if (rangeRule(schema).isEmpty()) {
            if (schema.getMinimum() == null) {
                schema.setMinimum((double) Integer.MIN_VALUE);
            }
            if (schema.getMaximum() == null) {
                schema.setMaximum((double) Integer.MAX_VALUE);
            }
        }
    }
}
