package dev.quorate.operator.forecast;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.ObservedTls;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** The objects of a new ensemble as KIND/NAME, and what its running members request together. */
public record Footprint(List<String> objects, long cpuMillis, long memoryBytes, long storageBytes) {
    static Footprint of(ObservedState settled) {
        var names = new TreeSet<>(unplanned(settled));
        var requests = new HashMap<String, Double>();
        BiConsumer<String, Quantity> add = (resource, amount) ->
                requests.merge(resource, amount.getNumericalAmount().doubleValue(), Double::sum);
        for (HasMetadata object : settled.objects()) {
            // The ConfigMap that admits a Pod has a random name.
            if (object.getMetadata().getLabels().containsKey(Labels.ENSEMBLE)
                    && !object.getMetadata()
                            .getName()
                            .startsWith(settled.names().admission(""))) {
                names.add(object.getKind() + "/" + object.getMetadata().getName());
            }
            if (object instanceof PersistentVolumeClaim pvc) {
                pvc.getSpec().getResources().getRequests().forEach(add);
            } else if (object instanceof Pod pod) {
                requests(pod).forEach(each -> each.forEach(add));
            }
        }
        return new Footprint(
                List.copyOf(names),
                Math.round(requests.getOrDefault("cpu", 0.0) * 1000),
                Math.round(requests.getOrDefault("memory", 0.0)),
                Math.round(requests.getOrDefault("storage", 0.0)));
    }

    /** Sidecars count too, and Kubernetes takes a limit for a missing request. */
    private static Stream<Map<String, Quantity>> requests(Pod pod) {
        Stream<Container> sidecars =
                pod.getSpec().getInitContainers().stream().filter(each -> "Always".equals(each.getRestartPolicy()));
        return Stream.concat(pod.getSpec().getContainers().stream(), sidecars)
                .flatMap(container -> Stream.ofNullable(container.getResources()))
                .map(resources -> {
                    var requests = new HashMap<>(resources.getLimits());
                    requests.putAll(resources.getRequests());
                    return requests;
                });
    }

    /** A forecast issues no certificate, and another reconciler creates the Jobs. */
    private static List<String> unplanned(ObservedState settled) {
        var objects = new ArrayList<String>();
        EnsembleSpec spec = settled.spec();
        if (spec.tls() != null) {
            objects.add("Secret/" + settled.names().memberCertificates());
            if (spec.tls().secretName() == null) {
                objects.add("Secret/" + ObservedTls.sourceName(settled));
            }
        }
        if (spec.backup() != null && spec.backup().schedule() != null) {
            objects.add("CronJob/" + settled.names().backupSchedule());
        }
        spec.backupToRestore()
                .ifPresent(backup -> objects.add("Job/" + settled.names().restoreJob()));
        return objects;
    }
}
