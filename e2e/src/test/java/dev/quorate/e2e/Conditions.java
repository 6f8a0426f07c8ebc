package dev.quorate.e2e;

import dev.quorate.crds.Condition;
import dev.quorate.crds.EnsembleStatus;
import org.jspecify.annotations.Nullable;

/** Reads the conditions of an Ensemble. */
public final class Conditions {
    private Conditions() {}

    /** Returns the condition of this type, which must exist. */
    public static Condition get(EnsembleStatus status, String type) {
        return status.conditions().stream()
                .filter(condition -> condition.type().equals(type))
                .findFirst()
                .orElseThrow();
    }

    public static boolean is(EnsembleStatus status, String type, Condition.Status value, String reason) {
        return status.conditions().stream()
                .anyMatch(condition -> condition.type().equals(type)
                        && condition.status() == value
                        && condition.reason().equals(reason));
    }

    /** @param status null until the operator has written one */
    public static boolean isReady(@Nullable EnsembleStatus status) {
        return status != null
                && status.conditions().stream()
                        .anyMatch(each -> each.type().equals("Ready") && each.status() == Condition.Status.True);
    }
}
