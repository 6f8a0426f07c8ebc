package dev.quorate.localcluster.apiserver;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cel.bundle.Cel;
import dev.cel.bundle.CelFactory;
import dev.cel.common.CelOptions;
import dev.cel.common.CelValidationException;
import dev.cel.common.types.CelType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.SimpleType;
import dev.cel.extensions.CelExtensions;
import dev.cel.parser.CelStandardMacro;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelRuntime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates {@code x-kubernetes-validations} with CEL's standard functions, macros and string extension. Kubernetes'
 * own libraries (quantities, URLs, IP addresses) are missing, and a rule that uses one fails at first use.
 */
final class CelRules {
    private static final Cel CEL = environment(SimpleType.DYN);
    /** Types {@code self} as a map of strings, which comparisons of its values need. */
    private static final Cel STRING_MAP = environment(MapType.create(SimpleType.STRING, SimpleType.STRING));

    private final Map<String, CelRuntime.Program> programs = new ConcurrentHashMap<>();

    private static Cel environment(CelType self) {
        return CelFactory.plannerCelBuilder()
                .setOptions(CelOptions.current()
                        .enableHeterogeneousNumericComparisons(true)
                        .build())
                .setStandardMacros(CelStandardMacro.STANDARD_MACROS)
                .addVar("self", self)
                .addVar("oldSelf", SimpleType.DYN)
                .addCompilerLibraries(CelExtensions.strings())
                .addRuntimeLibraries(CelExtensions.strings())
                .build();
    }

    /**
     * Evaluates one rule.
     *
     * @param old the value before the update; null at creation, when rules that use oldSelf are skipped
     * @return the message if the rule is violated or cannot be evaluated
     */
    Optional<String> violation(JsonNode rule, JsonNode self, @Nullable JsonNode old) {
        var text = rule.path("rule").asText();
        if (old == null && text.contains("oldSelf")) {
            return Optional.empty();
        }
        var variables = new LinkedHashMap<String, Object>();
        variables.put("self", value(self));
        if (old != null) {
            variables.put("oldSelf", value(old));
        }
        boolean texts = self.isObject() && self.valueStream().allMatch(JsonNode::isTextual);
        try {
            if (Boolean.TRUE.equals(program(texts ? STRING_MAP : CEL, text).eval(variables))) {
                return Optional.empty();
            }
            if (rule.has("messageExpression")) {
                return Optional.of(String.valueOf(
                        program(CEL, rule.path("messageExpression").asText()).eval(variables)));
            }
            return Optional.of(rule.path("message").asText("failed rule: " + text));
        } catch (CelEvaluationException failed) {
            return Optional.of("rule \"" + text + "\" can't be evaluated: " + failed.getMessage());
        }
    }

    private CelRuntime.Program program(Cel cel, String text) {
        return programs.computeIfAbsent((cel.equals(STRING_MAP) ? "texts: " : "") + text, key -> {
            try {
                return cel.createProgram(cel.compile(text).getAst());
            } catch (CelValidationException | CelEvaluationException malformed) {
                throw ApiException.badRequest("rule \"" + text + "\" does not compile: " + malformed.getMessage());
            }
        });
    }

    private static Object value(JsonNode node) {
        return switch (node.getNodeType()) {
            case OBJECT, POJO -> {
                var map = new LinkedHashMap<String, Object>();
                node.properties().forEach(field -> map.put(field.getKey(), value(field.getValue())));
                yield map;
            }
            case ARRAY -> {
                List<Object> list = new ArrayList<>();
                node.forEach(item -> list.add(value(item)));
                yield list;
            }
            case NUMBER -> node.isIntegralNumber() ? (Object) node.asLong() : (Object) node.asDouble();
            case BOOLEAN -> node.asBoolean();
            case STRING, BINARY -> node.asText();
            case NULL, MISSING -> dev.cel.common.values.NullValue.NULL_VALUE;
        };
    }
}
