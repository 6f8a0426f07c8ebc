package dev.quorate.operator.desired.pod;

import dev.quorate.crds.PodTemplate;
import org.jspecify.annotations.Nullable;

/**
 * The PriorityClass, RuntimeClass, scheduler and user namespace of the Pods of members and Jobs. A field that spells out
 * Kubernetes' default is null, so that it restarts no member.
 */
public record PodRuntime(
        @Nullable String priorityClassName,
        @Nullable String runtimeClassName,
        @Nullable String schedulerName,
        @Nullable Boolean hostUsers) {
    public static PodRuntime of(PodTemplate template) {
        String scheduler = template.schedulerName();
        return new PodRuntime(
                "".equals(template.priorityClassName()) ? null : template.priorityClassName(),
                "".equals(template.runtimeClassName()) ? null : template.runtimeClassName(),
                "".equals(scheduler) || "default-scheduler".equals(scheduler) ? null : scheduler,
                Boolean.TRUE.equals(template.hostUsers()) ? null : template.hostUsers());
    }
}
