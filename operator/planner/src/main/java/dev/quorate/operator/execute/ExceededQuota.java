package dev.quorate.operator.execute;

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
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a replacement Pod that exceeds a ResourceQuota will fit once the old Pod is deleted. It parses the
 * API server's message: {@code exceeded quota: NAME, requested: R=N,..., used: R=N,..., limited: R=N,...}.
 */
final class ExceededQuota {
    private static final Pattern MESSAGE =
            Pattern.compile("exceeded quota: [^,]+, requested: (.*), used: (.*), limited: (.*)");

    private ExceededQuota() {}

    /** Returns whether the message reports a quota that the new Pod will fit into once the given Pod is deleted. */
    static boolean fitsWithout(Pod replaced, String message) {
        Matcher quota = MESSAGE.matcher(message);
        if (!quota.find()) {
            return false;
        }
        Map<String, BigDecimal> used = amounts(quota.group(2));
        Map<String, BigDecimal> limited = amounts(quota.group(3));
        return amounts(quota.group(1)).entrySet().stream().allMatch(requested -> {
            String resource = requested.getKey();
            BigDecimal usedAfterward = used.getOrDefault(resource, BigDecimal.ZERO)
                    .subtract(usage(replaced, resource))
                    .add(requested.getValue());
            return usedAfterward.compareTo(limited.getOrDefault(resource, BigDecimal.ZERO)) <= 0;
        });
    }

    private static Map<String, BigDecimal> amounts(String list) {
        var amounts = new TreeMap<String, BigDecimal>();
        for (String item : list.split(",")) {
            int equals = item.indexOf('=');
            if (equals > 0) {
                amounts.put(
                        item.substring(0, equals).strip(),
                        Quantity.getAmountInBytes(
                                Quantity.parse(item.substring(equals + 1).strip())));
            }
        }
        return amounts;
    }

    /** Returns a Pod's usage of a quota resource, such as "limits.memory", "cpu" or "pods". */
    private static BigDecimal usage(Pod pod, String resource) {
        if (resource.endsWith("pods")) {
            return BigDecimal.ONE;
        }
        if (resource.endsWith("configmaps")) {
            // Its admission ConfigMap is deleted with the Pod.
            return DesiredState.admission(pod) == null ? BigDecimal.ZERO : BigDecimal.ONE;
        }
        boolean limits = resource.startsWith("limits.");
        String name = resource.substring(resource.indexOf('.') + 1);
        // Sidecars are init containers that keep running. Each other one runs alone, beside the sidecars before it.
        BigDecimal sidecars = BigDecimal.ZERO;
        BigDecimal initPeak = BigDecimal.ZERO;
        for (Container init : pod.getSpec().getInitContainers()) {
            BigDecimal running = sidecars.add(amount(init, limits, name));
            initPeak = initPeak.max(running);
            if ("Always".equals(init.getRestartPolicy())) {
                sidecars = running;
            }
        }
        BigDecimal usage = pod.getSpec().getContainers().stream()
                .map(container -> amount(container, limits, name))
                .reduce(sidecars, BigDecimal::add)
                .max(initPeak);
        // A RuntimeClass adds its overhead to each request, and to each limit that is set.
        return limits && usage.signum() == 0
                ? usage
                : usage.add(amount(pod.getSpec().getOverhead(), name));
    }

    private static BigDecimal amount(Container container, boolean limits, String name) {
        if (container.getResources() == null) {
            return BigDecimal.ZERO;
        }
        Map<String, Quantity> amounts = limits
                ? container.getResources().getLimits()
                : container.getResources().getRequests();
        return amount(amounts, name);
    }

    private static BigDecimal amount(@Nullable Map<String, Quantity> amounts, String name) {
        Quantity amount =
                Objects.requireNonNullElse(amounts, Map.<String, Quantity>of()).get(name);
        return amount == null ? BigDecimal.ZERO : Quantity.getAmountInBytes(amount);
    }
}
