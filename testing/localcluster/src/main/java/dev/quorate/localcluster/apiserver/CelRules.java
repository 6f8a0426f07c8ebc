package dev.quorate.localcluster.apiserver;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cel.bundle.Cel;
import dev.cel.bundle.CelFactory;
import dev.cel.common.CelOptions;
import dev.cel.common.CelValidationException;
import dev.cel.common.types.CelType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.OptionalType;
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
 * Evaluates {@code x-kubernetes-validations} with CEL's standard functions, macros, strings and optionals. Kubernetes'
 * own libraries (quantities, URLs, IP addresses) are missing, and a rule that uses one fails at first use.
 */
final class CelRules {
    /** The type of {@code self} if it is a map of strings, which comparisons of its values need. */
    private static final CelType STRING_MAP = MapType.create(SimpleType.STRING, SimpleType.STRING);

    private static final CelType OPTIONAL_MAP = OptionalType.create(MapType.create(SimpleType.STRING, SimpleType.DYN));
    private static final Map<Variables, Cel> ENVIRONMENTS = new ConcurrentHashMap<>();

    private record Variables(CelType self, CelType oldSelf) {}

    private record Expression(Variables types, String text) {}

    /** Shared, because compiling is slow and one JVM starts many API servers. */
    private static final Map<Expression, CelRuntime.Program> PROGRAMS = new ConcurrentHashMap<>();

    private static Cel environment(Variables types) {
        return CelFactory.plannerCelBuilder()
                .setOptions(CelOptions.current()
                        .enableHeterogeneousNumericComparisons(true)
                        .build())
                .setStandardMacros(CelStandardMacro.STANDARD_MACROS)
                .addVar("self", types.self())
                .addVar("oldSelf", types.oldSelf())
                .addCompilerLibraries(CelExtensions.strings(), CelExtensions.optional())
                .addRuntimeLibraries(CelExtensions.strings(), CelExtensions.optional())
                .build();
    }

    /**
     * Evaluates one rule.
     *
     * @param old the value before the update; null at creation, when rules that need oldSelf are skipped
     * @return the message if the rule is violated or cannot be evaluated
     */
    Optional<String> violation(JsonNode rule, JsonNode self, @Nullable JsonNode old) {
        var text = rule.path("rule").asText();
        boolean optionalOld = rule.path("optionalOldSelf").asBoolean();
        if (old == null && !optionalOld && text.contains("oldSelf")) {
            return Optional.empty();
        }
        var variables = new LinkedHashMap<String, Object>();
        variables.put("self", value(self));
        if (optionalOld) {
            variables.put("oldSelf", Optional.ofNullable(old).map(CelRules::value));
        } else if (old != null) {
            variables.put("oldSelf", value(old));
        }
        boolean texts = self.isObject() && self.valueStream().allMatch(JsonNode::isTextual);
        var types = new Variables(
                texts ? STRING_MAP : SimpleType.DYN, optionalOld && self.isObject() ? OPTIONAL_MAP : SimpleType.DYN);
        try {
            if (Boolean.TRUE.equals(program(types, text).eval(variables))) {
                return Optional.empty();
            }
            if (rule.has("messageExpression")) {
                return Optional.of(String.valueOf(program(
                                new Variables(SimpleType.DYN, types.oldSelf()),
                                rule.path("messageExpression").asText())
                        .eval(variables)));
            }
            return Optional.of(rule.path("message").asText("failed rule: " + text));
        } catch (CelEvaluationException failed) {
            return Optional.of("rule \"" + text + "\" can't be evaluated: " + failed.getMessage());
        }
    }

    private static CelRuntime.Program program(Variables types, String text) {
        Cel cel = ENVIRONMENTS.computeIfAbsent(types, CelRules::environment);
        return PROGRAMS.computeIfAbsent(new Expression(types, text), key -> {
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
