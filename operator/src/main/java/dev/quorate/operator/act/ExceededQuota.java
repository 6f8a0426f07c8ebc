package dev.quorate.operator.act;

import dev.quorate.operator.desired.DesiredState;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import java.math.BigDecimal;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the API server says of a quota that a new Pod would exceed: {@code exceeded quota: NAME, requested: R=N,..., used:
 * R=N,..., limited: R=N,...}.
 */
final class ExceededQuota {
    private static final Pattern MESSAGE = Pattern
            .compile("exceeded quota: [^,]+, requested: (.*), used: (.*), limited: (.*)");

    private ExceededQuota() {}

    /** Whether it is about a quota that has room for the new Pod as soon as this one is gone. */
    static boolean hasRoomWithout(Pod gone, String message) {
        Matcher quota = MESSAGE.matcher(message);
        if (!quota.find()) {
            return false;
        }
        Map<String, BigDecimal> used = amounts(quota.group(2));
        Map<String, BigDecimal> limited = amounts(quota.group(3));
        return amounts(quota.group(1)).entrySet().stream().allMatch(requested -> {
            String resource = requested.getKey();
            BigDecimal then = used.getOrDefault(resource, BigDecimal.ZERO).subtract(taken(gone, resource))
                    .add(requested.getValue());
            return then.compareTo(limited.getOrDefault(resource, BigDecimal.ZERO)) <= 0;
        });
    }

    private static Map<String, BigDecimal> amounts(String list) {
        var amounts = new TreeMap<String, BigDecimal>();
        for (String each : list.split(",")) {
            int equals = each.indexOf('=');
            if (equals > 0) {
                amounts.put(each.substring(0, equals).strip(),
                        Quantity.getAmountInBytes(Quantity.parse(each.substring(equals + 1).strip())));
            }
        }
        return amounts;
    }

    /** What a Pod takes of a resource as quotas name it, {@code limits.memory} or {@code cpu}, or their number. */
    private static BigDecimal taken(Pod pod, String resource) {
        if (resource.endsWith("pods")) {
            return BigDecimal.ONE;
        }
        if (resource.endsWith("configmaps")) {
            return DesiredState.admission(pod) == null ? BigDecimal.ZERO : BigDecimal.ONE; // it goes with the Pod
        }
        boolean limits = resource.startsWith("limits.");
        String name = resource.substring(resource.indexOf('.') + 1);
        return pod.getSpec().getContainers().stream().map(container -> amount(container, limits, name))
                .reduce(BigDecimal.ZERO, BigDecimal::add);
    }

    private static BigDecimal amount(Container container, boolean limits, String name) {
        if (container.getResources() == null) {
            return BigDecimal.ZERO;
        }
        Map<String, Quantity> of = limits
                ? container.getResources().getLimits()
                : container.getResources().getRequests();
        Quantity amount = Objects.requireNonNullElse(of, Map.<String, Quantity>of()).get(name);
        return amount == null ? BigDecimal.ZERO : Quantity.getAmountInBytes(amount);
    }
}
