package dev.quorate.operator.plan;

import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.backup.RestoreRecord;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.plan.rollout.AuthSecretGate;
import dev.quorate.operator.plan.state.Explanation;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.ObservedTls;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.storage.RestoreQuota;
import dev.quorate.operator.plan.storage.RestoreStaging;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Replaces the cluster of an existing Ensemble with one that is restored from {@code spec.restore}.
 *
 * <ol>
 *   <li>{@link RestoreStaging} creates a PVC, which a Job fills. All other rules continue, and ignore that PVC.
 *   <li>Once the Job has succeeded, the old members stop. They start again if the request is withdrawn
 *       or ends, which the reconciler of the Job records in a {@link RestoreRecord}.
 *   <li>Once no old process can run, {@link Step.SwitchCluster} makes the new PVC the only member's. From its first
 *       write on, the switch is finished whatever the spec says.
 * </ol>
 *
 * The ordinary rules then start that member and add the others.
 */
final class InPlaceRestore {
    private InPlaceRestore() {}

    static Optional<Step> next(ObservedState observed) {
        Optional<ObservedPvc> target = target(observed);
        if (target.isPresent()) {
            return stopOldMembers(observed, target.get()).or(() -> switchCluster(observed, target.get()));
        }
        return RestoreStaging.discard(observed)
                .or(() -> Blockers.invalidSpec(observed).isPresent()
                                || (RestoreStaging.openRequest(observed).isPresent()
                                        && RestoreQuota.shortage(observed).isPresent())
                        ? Optional.empty()
                        : RestoreStaging.create(observed, identity -> desired(observed, identity)));
    }

    private static DesiredState desired(ObservedState observed, ClusterIdentity identity) {
        return DesiredStates.of(observed, identity, Membership.of(observed, identity));
    }

    /** Returns the new member's PVC while the switch is under way. No other rule may then start a member. */
    private static Optional<ObservedPvc> target(ObservedState observed) {
        return RestoreStaging.pvc(observed)
                .filter(pvc -> RestoreStaging.isCommitted(observed, pvc)
                        || (pvc.recorded().restore() == null
                                && !observed.spec().paused()
                                && isInTime(observed)
                                && canStart(observed)));
    }

    /** After an absence of the operator, the planner may run before the end of a request is recorded. */
    private static boolean isInTime(ObservedState observed) {
        return RestoreStaging.openRequest(observed)
                .flatMap(request -> request.record(observed.planningInputs().annotations()))
                .filter(record -> record.isInTime(observed.planningInputs().time()))
                .isPresent();
    }

    /** The old members keep serving while the new one is known to be unable to start. */
    private static boolean canStart(ObservedState observed) {
        return Blockers.invalidSpec(observed).isEmpty()
                && Blockers.credentialsIncomplete(observed).isEmpty()
                && RestoreProgress.hindrance(observed).isEmpty()
                && ForeignObjects.problem(observed).isEmpty()
                && AuthSecretGate.problem(observed).isEmpty()
                && (!ObservedTls.needsCertificate(observed)
                        || observed.ensemble().certificateAssumed()
                        || ObservedTls.mounted(observed).isPresent());
    }

    /** The Pods' cache may be ahead of the PVCs', and already show the new member. */
    private static Stream<ObservedPod> oldPods(ObservedState observed, ObservedPvc target) {
        return observed.pods().values().stream().filter(pod -> pod.id() != target.id());
    }

    private static Optional<Step> stopOldMembers(ObservedState observed, ObservedPvc target) {
        var pods = new TreeMap<String, String>();
        oldPods(observed, target)
                .filter(pod -> pod.ours() && !pod.terminating())
                .forEach(pod -> pods.put(pod.name(), pod.uid()));
        return pods.isEmpty()
                ? Optional.empty()
                : Optional.of(new Step.StopMembers(pods, "the restored backup replaces their data"));
    }

    /** The Pod of a member that was removed earlier may stay on its lost node for ever, and is not awaited there. */
    private static List<ObservedPod> awaitedPods(ObservedState observed, ObservedPvc target) {
        return oldPods(observed, target)
                .filter(pod -> !pod.stopped())
                .filter(pod -> !isStuck(observed, pod)
                        || Stream.ofNullable(observed.pvcs().get(pod.id())).noneMatch(ObservedPvc::removed))
                .toList();
    }

    private static boolean isStuck(ObservedState observed, ObservedPod pod) {
        return pod.terminating()
                && (observed.planningInputs().isNodeNotReady(pod.id())
                        || pod.status().unreadyMs() > ExpectedDowntime.STOP_MS);
    }

    private static Stream<ObservedPvc> awaitedPvcs(ObservedState observed) {
        return observed.memberPvcs().stream().filter(pvc -> pvc.host().mayRunOldProcess());
    }

    private static Optional<Step> switchCluster(ObservedState observed, ObservedPvc target) {
        if (!awaitedPods(observed, target).isEmpty()
                || awaitedPvcs(observed).findAny().isPresent()) {
            return Optional.empty();
        }
        Stream<ObservedPvc> oldLogs = observed.planningInputs().logPvcs().values().stream()
                .filter(log -> log.id() != target.id()
                        && !log.removed()
                        && log.ownership().owner() != ObservedPvc.PvcOwner.ANOTHER);
        return Optional.of(new Step.SwitchCluster(
                RestoreStaging.clusterId(target),
                target.name(),
                target.ownership().resourceVersion(),
                Optional.ofNullable(observed.planningInputs().logPvcs().get(target.id()))
                        .filter(ObservedPvc::staged)
                        .map(ObservedPvc::name)
                        .orElse(null),
                RestoreStaging.isCommitted(observed, target)
                        ? null
                        : observed.spec().image(),
                Stream.concat(oldLogs, observed.memberPvcs().stream())
                        .map(ObservedPvc::name)
                        .toList(),
                observed.planningInputs().time().truncatedTo(ChronoUnit.SECONDS)));
    }

    /** Returns what the switch waits for, or empty if none is under way. */
    static Optional<Problem> switching(ObservedState observed) {
        return target(observed)
                .map(target -> unconfirmed(observed, target)
                        .orElseGet(() -> new Problem(
                                Reason.Restoring,
                                "The backup is verified. The old members are stopping, and then "
                                        + observed.names().pod(target.id()) + " starts with its data")));
    }

    private static Optional<Problem> unconfirmed(ObservedState observed, ObservedPvc target) {
        List<ObservedPod> pods = awaitedPods(observed, target).stream()
                .filter(pod -> isStuck(observed, pod))
                .toList();
        List<ObservedPvc> pvcs = awaitedPvcs(observed)
                .filter(pvc ->
                        !observed.pods().containsKey(pvc.id()) || pods.stream().anyMatch(pod -> pod.id() == pvc.id()))
                .toList();
        String kubectl = observed.names().kubectl();
        var commands = new ArrayList<String>();
        if (!pods.isEmpty()) {
            commands.add(kubectl + "delete pod --force "
                    + observed.names()
                            .pods(pods.stream().map(ObservedPod::id).toList())
                            .replace(",", ""));
        }
        if (!pvcs.isEmpty()) {
            commands.add(kubectl + "annotate pvc "
                    + pvcs.stream().map(ObservedPvc::name).collect(Collectors.joining(" ")) + " " + Labels.NODE + "-");
        }
        String nodes = Stream.concat(
                        pods.stream().flatMap(pod -> Stream.ofNullable(pod.node())),
                        pvcs.stream()
                                .flatMap(pvc -> Stream.ofNullable(pvc.host().node())))
                .distinct()
                .collect(Collectors.joining(", "));
        return commands.isEmpty()
                ? Optional.empty()
                : Optional.of(new Problem(
                        Reason.OldProcessMayRun,
                        Explanation.of("The restored member does not start, because an old member may still be running"
                                        + " on " + nodes
                                        + ". Bring each such node back, or remove spec.restore. Only if you are"
                                        + " sure that no old member runs there, as on a node that is powered off: ")
                                .thenCommand(String.join(" && ", commands))));
    }

    /** Returns how far a request has come that has not reached the switch. */
    static Optional<Problem> preparing(ObservedState observed) {
        return RestoreStaging.request(observed)
                .filter(request -> target(observed).isEmpty())
                .map(request -> RestoreProgress.of(observed, request));
    }

    /** Returns the progress of a request that is being prepared, unless something would keep it from the switch. */
    static Optional<Problem> running(ObservedState observed) {
        return preparing(observed).filter(problem -> problem.reason() == Reason.Restoring && canStart(observed));
    }
}
