package dev.quorate.crds;

import io.fabric8.kubernetes.api.model.apiextensions.v1.ValidationRule;
import io.fabric8.kubernetes.api.model.apiextensions.v1.ValidationRuleBuilder;
import java.util.ArrayList;
import java.util.List;

/**
 * The CRD's rules against quantities in a wrong unit, such as {@code memory: 512m}, which is half a byte.
 *
 * <p>A stored value may stay. The rules say so themselves, because Kubernetes before 1.33 applies no ratcheting to status
 * updates. The API server estimates 80,000 cost units for each character of a pattern over a string without a maximum
 * length, and allows 10 million for a rule and 100 million for the CRD.
 */
final class QuantityRules {
    /** Zero, or about a megabyte and more. Kubernetes itself prints 1.1Gi as 1181116006400m. */
    private static final String BYTES = "^(0|[0-9.]+([MGTPE]i?|[eE][+0-9]+)|[0-9]{4,}(k|Ki)|[0-9]{7,}|[0-9]{10,}m)$";

    /** The JVM alone needs more. A number this small was meant as gigabytes. */
    private static final String BELOW_60_MB = "^([1-9]|[1-5][0-9])Mi?$";

    private static final String CORES = "^[0-9.]+[mun]?$";

    private QuantityRules() {}

    /** @param kind {@code requests} or {@code limits} */
    static List<ValidationRule> of(String kind) {
        String path = "resources." + kind + ".";
        String bytes = "int(VALUE) == 0 || int(VALUE) >= 1000000";
        String size =
                " must be a size such as 512Mi or 1Gi: the suffix m means thousandths of a byte, and no suffix means bytes";
        var rules = new ArrayList<>(List.of(
                rule("cpu", "int(VALUE) >= 0", CORES, path + "cpu must be a number of cores such as 500m or 2"),
                rule("memory", bytes, BYTES, path + "memory" + size),
                rule("ephemeral-storage", bytes, BYTES, path + "ephemeral-storage" + size)));
        if (kind.equals("limits")) {
            rules.add(unless(
                    "memory",
                    "(type(VALUE) == int || !VALUE.matches('" + BELOW_60_MB + "'))",
                    path + "memory must be large enough for a member to start: use a value such as 512Mi or 1Gi"));
        }
        return rules;
    }

    private static ValidationRule rule(String resource, String ifNumber, String pattern, String message) {
        return unless(resource, "(type(VALUE) == int ? " + ifNumber + " : VALUE.matches('" + pattern + "'))", message);
    }

    /** Returns a rule that refuses a new value unless it is valid. */
    private static ValidationRule unless(String resource, String isValid, String message) {
        String rule = "!(KEY in self) || " + isValid
                + " || (oldSelf.hasValue() && KEY in oldSelf.value() && oldSelf.value()[KEY] == VALUE)";
        return new ValidationRuleBuilder()
                .withRule(rule.replace("VALUE", "self[KEY]").replace("KEY", "'" + resource + "'"))
                .withOptionalOldSelf(true)
                .withMessage(message)
                .build();
    }
}
