package dev.quorate.operator.plan;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleRollout;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.forecast.Forecast;
import dev.quorate.operator.forecast.Forecaster;
import dev.quorate.operator.forecast.Surroundings;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.PlanHints;
import dev.quorate.operator.status.StatusWriter;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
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
        observed.pvcs().values().forEach(pvc -> objects.add(pvc(cluster, pvc)));
        observed.planningInputs().logPvcs().values().forEach(pvc -> objects.add(pvc(cluster, pvc)));
        Ensemble stored = ensemble(cluster, cluster.spec);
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
        var ensemble = new Ensemble();
        ensemble.setMetadata(new ObjectMetaBuilder()
                .withNamespace("ns")
                .withName("zk")
                .withUid(cluster.owner.uid())
                .addToAnnotations(cluster.annotations)
                .addToAnnotations(Labels.FOUNDED, cluster.bootstrapped)
                .build());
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

    private static PersistentVolumeClaim pvc(ClusterModel cluster, ObservedPvc observed) {
        ModelPvc pvc = cluster.pvc(observed.name());
        return new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withName(observed.name())
                .withUid(pvc.uid)
                .withOwnerReferences(pvc.owned ? List.of(cluster.owner.reference()) : List.of())
                .addToLabels(Labels.MEMBER_ID, Integer.toString(observed.id()))
                .addToAnnotations(Labels.CLUSTER_ID, pvc.identity.clusterId())
                .addToAnnotations(Labels.FOUNDERS, pvc.identity.initialMembersText())
                .addToAnnotations(Labels.FOUNDED, pvc.bootstrapMark)
                .addToAnnotations(Labels.NODE, pvc.node)
                .addToAnnotations(Labels.INPUTS, cluster.inputs.get(cluster.owner.uid() + pvc.uid))
                .addToAnnotations(Labels.INPUTS_OF, cluster.owner.uid())
                .addToAnnotations(Labels.REMOVED, pvc.toDelete ? Labels.TO_DELETE : pvc.removed ? Labels.KEPT : null)
                .addToAnnotations(Labels.SEPARATE_LOG, pvc.separateLog ? "true" : null)
                .addToAnnotations(Labels.FULL_MEMORY_REQUEST, pvc.fullMemoryRequest ? "true" : null)
                .endMetadata()
                .withNewSpec()
                .withStorageClassName(pvc.className)
                .withNewResources()
                .addToRequests("storage", new Quantity(pvc.size))
                .endResources()
                .endSpec()
                .build();
    }
}
