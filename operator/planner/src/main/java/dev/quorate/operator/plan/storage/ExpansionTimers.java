package dev.quorate.operator.plan.storage;

import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Measures how long volumes have not grown to the size that their PVCs request. Kubernetes does not always record that. */
public final class ExpansionTimers {
    /** A volume that has grown partly begins another wait. */
    private record Wait(String uid, @Nullable String capacity) {
        Wait(ObservedPvc pvc) {
            this(pvc.uid(), pvc.volume().capacity());
        }
    }

    private final Map<Wait, Long> sinceMs = new HashMap<>();

    /** Takes note of all PVCs of an ensemble, and returns {@link ObservedState.Timers#growingMs}. */
    public Map<String, Long> update(Stream<ObservedPvc> pvcs, long nowMs) {
        List<ObservedPvc> growing = pvcs.filter(VolumeRules::isGrowing).toList();
        sinceMs.keySet().retainAll(growing.stream().map(Wait::new).toList());
        return growing.stream()
                .collect(Collectors.toMap(
                        ObservedPvc::name, pvc -> nowMs - sinceMs.computeIfAbsent(new Wait(pvc), first -> nowMs)));
    }

    public void reset() {
        sinceMs.clear();
    }
}
