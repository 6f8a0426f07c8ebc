package dev.quorate.operator.plan;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleRollout;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.forecast.Forecast;
import dev.quorate.operator.forecast.Forecaster;
import dev.quorate.operator.forecast.Surroundings;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.PlanHints;
import dev.quorate.operator.status.StatusWriter;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Shows a {@link ClusterModel} as a user with read access sees it: the Ensemble, its Pods and its PVCs. */
final class ModelExport {
    private ModelExport() {}

    static Forecast forecast(ClusterModel cluster, EnsembleSpec next) {
        ObservedState observed = cluster.observe();
        var objects = new ArrayList<HasMetadata>();
        observed.pods().values().forEach(pod -> objects.add(pod(cluster, observed, pod)));
        cluster.allPvcs().map(ModelPvc::object).forEach(objects::add);
        Ensemble stored = cluster.ensemble();
        stored.setStatus(
                StatusWriter.status(observed, Planner.plan(observed), Optional.empty(), null, 1, Instant.EPOCH, null));
        var classes = Map.of("fast", true, "slow", true, ClusterModel.FIXED, false);
        return Forecaster.of(
                objects.isEmpty() ? null : stored,
                ensemble(cluster, next),
                new Surroundings(
                        objects,
                        classes,
                        Map.of("main", rollout(ClusterModel.LATER), "next", rollout(ClusterModel.LATEST)),
                        "",
                        cluster.policy,
                        observed.planningInputs().time()));
    }

    private static EnsembleRollout rollout(String image) {
        return Serialization.unmarshal("spec: {image: '" + image + "'}", EnsembleRollout.class);
    }

    private static Ensemble ensemble(ClusterModel cluster, EnsembleSpec spec) {
        Ensemble ensemble = cluster.ensemble();
        ensemble.setSpec(spec);
        return ensemble;
    }

    private static Pod pod(ClusterModel cluster, ObservedState observed, ObservedPod pod) {
        Instant since = observed.planningInputs()
                .time()
                .minusMillis(observed.planningInputs().steadyMs(pod.id()));
        String hints = pod.id() == cluster.leader
                ? PlanHints.of(observed, observed.report(pod.id()).orElseThrow())
                        .text()
                : null;
        return new PodBuilder(Objects.requireNonNull(cluster.pods.get(pod.id())).pod)
                .editMetadata()
                .withUid(pod.uid())
                .withDeletionTimestamp(pod.terminating() ? since.toString() : null)
                .addToLabels(Labels.VOTER, pod.labels().voter())
                .addToAnnotations(Labels.PLAN_HINTS, hints)
                .endMetadata()
                .editSpec()
                .withNodeName(pod.node())
                .endSpec()
                .withNewStatus()
                .withPodIP(pod.status().ip())
                .addNewCondition()
                .withType("Ready")
                .withStatus(pod.ready() ? "True" : "False")
                .withLastTransitionTime(since.toString())
                .endCondition()
                .endStatus()
                .build();
    }
}
