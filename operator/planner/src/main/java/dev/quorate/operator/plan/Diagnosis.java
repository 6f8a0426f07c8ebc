package dev.quorate.operator.plan;

import dev.quorate.crds.TlsStatus;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.plan.Findings.Bearing;
import dev.quorate.operator.plan.balance.LeaderPreference;
import dev.quorate.operator.plan.membership.AddressRules;
import dev.quorate.operator.plan.membership.ReplacementAdvice;
import dev.quorate.operator.plan.membership.Replacements;
import dev.quorate.operator.plan.objects.CredentialRotation;
import dev.quorate.operator.plan.objects.DefaultPolicy;
import dev.quorate.operator.plan.objects.MetadataRules;
import dev.quorate.operator.plan.objects.OptionalObjects;
import dev.quorate.operator.plan.pods.PeerCauses;
import dev.quorate.operator.plan.pods.PlacementAdvice;
import dev.quorate.operator.plan.pods.PodCauses;
import dev.quorate.operator.plan.recovery.QuorumLoss;
import dev.quorate.operator.plan.rollout.OldReleases;
import dev.quorate.operator.plan.rollout.RollingUpdate;
import dev.quorate.operator.plan.rollout.TreeSizeRules;
import dev.quorate.operator.plan.state.Explanation;
import dev.quorate.operator.plan.state.IdentityResolver;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.NodeTrouble;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.ObservedTls;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.MemberContacts;
import dev.quorate.operator.plan.storage.BootstrapRules;
import dev.quorate.operator.plan.storage.LogVolumeRules;
import dev.quorate.operator.plan.storage.RestoreRules;
import dev.quorate.operator.plan.storage.RestoreStaging;
import dev.quorate.operator.plan.storage.VolumeRules;
import dev.quorate.operator.plan.tls.TlsProgress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists the problems of an ensemble, most severe first. */
public final class Diagnosis {
    private Diagnosis() {}

    /** Returns everything that is wrong or unfinished. The list is empty for a healthy, settled ensemble. */
    public static List<Problem> of(ObservedState observed) {
        return findings(observed, false).problems();
    }

    /** Returns the fields that do not have their intended effect. They are no fault, and nothing waits for them. */
    public static List<Problem> advice(ObservedState observed) {
        return Stream.of(
                        RestoreStaging.ignored(observed),
                        DesiredStates.of(observed).flatMap(desired -> PlacementAdvice.of(observed, desired)),
                        VolumeRules.oversized(observed))
                .flatMap(Optional::stream)
                .toList();
    }

    /** Returns {@code status.tls}, or null if the ensemble has nothing to do with TLS. */
    public static @Nullable TlsStatus tls(ObservedState observed) {
        return ObservedTls.needsCertificate(observed) ? TlsProgress.status(observed, Gates.apply(observed)) : null;
    }

    /** Returns the problem for which the operator waits. It does not wait for a member that it is replacing. */
    static Optional<Problem> awaited(ObservedState observed) {
        return InPlaceRestore.running(observed)
                .or(() -> findings(observed, true).awaited());
    }

    /** @param forWait whether to leave out the members that are being replaced, and to add those that have left */
    private static Findings findings(ObservedState requested, boolean forWait) {
        var findings = new Findings(!requested.isBootstrapped());
        Optional<Problem> switching = InPlaceRestore.switching(requested);
        if (switching.isPresent()) {
            findings.add(switching.get());
            return findings;
        }
        ObservedState observed = Gates.apply(requested);
        Blockers.first(observed).ifPresent(findings::add);
        InPlaceRestore.preparing(requested).ifPresent(findings::addAside);
        MetadataRules.problem(observed).ifPresent(findings::addAside);
        if (RestoreRules.unfinished(observed).isPresent()) {
            return findings; // no member is expected to run yet
        }
        if (Hibernation.isRequested(observed)) {
            findings.add(Hibernation.problem(observed), Bearing.RUNNING);
            return findings;
        }
        OldReleases.problem(observed).ifPresent(findings::add);
        ClusterIdentity identity = IdentityResolver.of(observed).orElse(null);
        if (identity == null) {
            return findings;
        }
        Membership membership = Membership.of(observed, identity);
        SortedMap<Integer, Explanation> lost = QuorumLoss.lost(observed, membership);
        Optional<Problem> quorumLoss = QuorumLoss.problem(observed, membership, lost);
        quorumLoss.ifPresent(findings::add);
        BootstrapRules.stuckProblem(observed, identity).ifPresent(findings::add);
        VolumeRules.lowDiskSpace(observed).ifPresent(findings::addAside);
        TreeSizeRules.full(observed, membership).ifPresent(findings::addAside);
        addObjects(findings, requested, observed);
        for (Problem change : PendingChanges.of(observed, membership)) {
            findings.add(change, bearingOfChange(observed, change));
        }
        AddressRules.problem(observed, membership).ifPresent(findings::add);
        LeaderPreference.problem(observed, membership).ifPresent(findings::add);
        Set<Integer> replaced = Replacements.of(observed, membership).keySet();
        int halting = findings.problems().stream().anyMatch(problem -> problem.reason() == Reason.RollHalted)
                ? RollingUpdate.haltingPod(observed, membership)
                        .map(ObservedPod::id)
                        .orElse(0)
                : 0;
        for (int id : membership.all()) {
            if (forWait && replaced.contains(id)) {
                continue;
            }
            // If the membership is only a guess, a member without a PVC may have been removed long ago. A lost
            // quorum is reported above.
            if (!membership.isGuess() || observed.pvcs().containsKey(id) || !observed.isBootstrapped()) {
                justRemoved(observed, identity, membership, id)
                        .or(() -> member(observed, identity, id))
                        .filter(problem ->
                                quorumLoss.isEmpty() || !isCoveredByQuorumLoss(problem, lost, membership, id))
                        // The RollHalted message already gives the cause.
                        .filter(problem -> problem.reason() != Reason.PodTrouble || id != halting)
                        .map(problem -> ExpectedDowntime.classify(observed, membership, id, problem))
                        .map(problem -> ReplacementAdvice.mentionedIn(problem, observed, membership, id))
                        .ifPresent(
                                problem -> findings.add(problem, bearingOfMember(observed, membership, id, problem)));
            }
        }
        for (int id : membership.joining()) {
            newcomer(observed, identity, id)
                    .ifPresent(problem -> findings.add(problem, bearingOfMember(observed, membership, id, problem)));
        }
        if (forWait) {
            leaving(observed, membership).ifPresent(problem -> findings.add(problem, Bearing.RUNNING));
        }
        return findings;
    }

    /** The ensemble is Ready without a removed member, but the operator has yet to release its PVC. */
    private static Optional<Problem> leaving(ObservedState observed, Membership membership) {
        return observed.pods().values().stream()
                .filter(pod -> membership.known() && !membership.running().contains(pod.id()))
                .filter(pod -> pod.ours()
                        && (pod.terminating() || !pod.ready())
                        && !observed.planningInputs().isNodeNotReady(pod.id())
                        && pod.status().unreadyMs() < ExpectedDowntime.STOP_MS)
                .findFirst()
                .map(pod -> new Problem(Reason.Scaling, pod.name() + " has left the ensemble, and is stopping"));
    }

    /** Members that have run keep what they have while a Secret is unusable. The first members wait for it. */
    private static void addObjects(Findings findings, ObservedState requested, ObservedState observed) {
        Bearing ofFault = observed.isBootstrapped() ? Bearing.ASIDE : Bearing.ORDINARY;
        Optional<Problem> foreign = OptionalObjects.foreign(requested);
        foreign.ifPresent(problem -> findings.add(problem, ofFault));
        DefaultPolicy.problem(observed).ifPresent(findings::addAside);
        CredentialRotation.problem(observed).ifPresent(findings::add);
        for (Problem held : Gates.problems(requested, observed)) {
            // The certificate may be waiting for the foreign object.
            findings.add(held, held.resolvesItself() && foreign.isEmpty() ? Bearing.ORDINARY : ofFault);
        }
    }

    /** The storage provider expands a volume beside all other work. */
    private static Bearing bearingOfChange(ObservedState observed, Problem change) {
        return switch (change.reason()) {
            case VolumesGrowing -> VolumeRules.isExpanding(observed) ? Bearing.RUNNING : Bearing.ASIDE;
            case VolumeCannotGrow -> Bearing.ASIDE;
            default -> Bearing.ORDINARY;
        };
    }

    /** A member's planned start or stop takes its course, unless the member is late or has no quorum to join. */
    private static Bearing bearingOfMember(ObservedState observed, Membership membership, int id, Problem problem) {
        ObservedPod pod = observed.pods().get(id);
        return problem.severity() == Problem.Severity.PLANNED
                        && problem.reason() != Reason.LeaderChanging
                        && membership.known()
                        && pod != null
                        && !RollingUpdate.isStuck(observed, pod)
                ? Bearing.RUNNING
                : Bearing.ORDINARY;
    }

    /** Recognizes a member that reports its own removal before the other members have been polled again. */
    private static Optional<Problem> justRemoved(
            ObservedState observed, ClusterIdentity identity, Membership membership, int id) {
        return observed.report(id)
                .filter(report ->
                        membership.known() && report.data().clusterId().equals(identity.clusterId()))
                .map(MemberReport::committed)
                .filter(own -> own.version() > membership.version() && !own.contains(id))
                .map(own -> new Problem(
                        Reason.Scaling, observed.names().pod(id) + " has just been removed from the " + "ensemble"));
    }

    /** Whether the QuorumLost message already describes this member. */
    private static boolean isCoveredByQuorumLoss(
            Problem problem, SortedMap<Integer, Explanation> lost, Membership membership, int id) {
        return (problem.reason() == Reason.ClaimLost || problem.reason() == Reason.MemberStaysOut)
                && lost.containsKey(id)
                && membership.voters().contains(id);
    }

    /**
     * Diagnoses a joining member. The ensemble does not depend on it, and its empty disk is a problem only if it stays
     * empty.
     */
    private static Optional<Problem> newcomer(ObservedState observed, ClusterIdentity identity, int id) {
        ObservedPod pod = observed.pods().get(id);
        boolean late = pod != null
                && pod.status().unreadyMs() > ExpectedDowntime.CUT_OFF_MS
                && observed.report(id)
                        .filter(report -> report.election().leader() != 0)
                        .isEmpty();
        return member(observed, identity, id).map(problem -> switch (problem.reason()) {
            case MemberNotReady -> new Problem(Reason.Scaling, problem.explanation());
            case MemberStaysOut ->
                late
                        ? problem
                        : new Problem(
                                Reason.Scaling,
                                observed.names().pod(id) + " is receiving its data from the " + "ensemble");
            default -> problem;
        });
    }

    /** Diagnoses one member, reporting the cause rather than its effects. */
    private static Optional<Problem> member(ObservedState observed, ClusterIdentity identity, int id) {
        ObservedPvc pvc = observed.pvcs().get(id);
        ObservedPod pod = observed.pods().get(id);
        if (pvc == null) {
            return observed.isBootstrapped()
                    ? Optional.of(pvcLost(observed, id))
                    : Optional.of(notReady(observed, id, Explanation.of("is being created")));
        }
        if (pvc.terminating() && pvc.volume().pendingRequest() != null && !observed.isBootstrapped()) {
            return Optional.of(notReady(observed, id, Explanation.of("is waiting for a new PVC")));
        }
        Optional<Problem> logLost = LogVolumeRules.problem(observed, id);
        if (logLost.isPresent()) {
            return logLost;
        }
        if (pvc.terminating()) {
            return Optional.of(new Problem(
                    Reason.ClaimTerminating,
                    Explanation.of("PVC " + pvc.name() + " is being deleted. "
                                    + "Its data is lost as soon as Pod "
                                    + observed.names().pod(id) + " terminates. ")
                            .then(ReplacementAdvice.of(observed, id))));
        }
        if (pod == null || !pod.ours()) {
            String why = pod == null
                    ? "is waiting to be started"
                    : "starts as soon as another owner's Pod of the same name has terminated";
            return oldProcess(observed, pvc).or(() -> Optional.of(notReady(observed, id, Explanation.of(why))));
        }
        Explanation trouble = PodCauses.trouble(observed, pod);
        if (trouble != null) {
            Explanation cause = Explanation.of(pod.name() + ": ").then(trouble);
            NodeTrouble node = observed.planningInputs().nodes().troubles().get(id);
            boolean nodeIsGone = node != null && node.kind() == NodeTrouble.Kind.GONE;
            return Optional.of(new Problem(
                    Reason.PodTrouble, nodeIsGone ? cause.then(". ").then(ReplacementAdvice.of(observed, id)) : cause));
        }
        return report(observed, identity, pod);
    }

    private static Problem pvcLost(ObservedState observed, int id) {
        return new Problem(
                Reason.ClaimLost,
                Explanation.of("PVC " + observed.names().pvc(id) + " of member " + id
                                + " is gone, so the member can no longer vote. The other members continue without it. ")
                        .then(ReplacementAdvice.of(observed, id)));
    }

    /** Reports that a process of the PVC's member may still be running although its Pod is gone. */
    private static Optional<Problem> oldProcess(ObservedState observed, ObservedPvc pvc) {
        if (!pvc.host().mayRunOldProcess()) {
            return Optional.empty();
        }
        Explanation state = switch (pvc.host().state()) {
            case READY -> throw new IllegalStateException("A Ready node is handled above");
            case NOT_READY ->
                Explanation.of("The node is not Ready. The member starts as soon as it is. ")
                        .then(ReplacementAdvice.of(observed, pvc.id()));
            case GONE ->
                Explanation.of(
                                "The node is no longer part of the cluster. If you are sure that it is powered off, remove "
                                        + "the annotation quorate.dev/node from PVC " + pvc.name() + ". ")
                        .then(ReplacementAdvice.of(observed, pvc.id()));
            case UNREADABLE ->
                Explanation.of(
                                "The operator did not see the Pod stop, and may not read nodes (chart value rbac.readNodes). "
                                        + "If the node is Ready or powered off, run ")
                        .thenCommand(
                                observed.names().kubectl() + "annotate pvc " + pvc.name() + " " + Labels.NODE + "-");
        };
        return Optional.of(new Problem(
                Reason.OldProcessMayRun,
                Explanation.of(observed.names().pod(pvc.id())
                                + " is not restarted because its old process may still be running on node "
                                + pvc.host().node() + ". ")
                        .then(state)));
    }

    private static Optional<Problem> report(ObservedState observed, ClusterIdentity identity, ObservedPod pod) {
        if (pod.runsOldRelease()) {
            return Optional.empty(); // One problem names all such members.
        }
        MemberReport any = observed.reports().get(pod.id());
        if (any != null && !any.release().apiVersion().equals(MemberReport.API_VERSION)) {
            return Optional.of(new Problem(
                    Reason.UnknownAdminApi,
                    pod.name() + " uses version " + any.release().apiVersion()
                            + " of the admin API, which this operator does not support. Upgrade the operator"));
        }
        MemberReport report = observed.report(pod.id()).orElse(null);
        if (report == null) {
            return Optional.of(notReady(observed, pod.id(), PodCauses.notReady(observed, pod)));
        }
        if (!report.data().clusterId().isEmpty() && !report.data().clusterId().equals(identity.clusterId())) {
            return Optional.of(new Problem(
                    Reason.WrongCluster,
                    pod.name() + " holds data of cluster "
                            + report.data().clusterId() + ", but this ensemble is cluster " + identity.clusterId()
                            + ". Check which volume is bound to PVC "
                            + observed.names().pvc(pod.id())));
        }
        String exclusion = report.election().exclusionReason();
        if (exclusion != null) {
            return Optional.of(new Problem(
                    Reason.MemberStaysOut,
                    pod.name() + " is excluded from the quorum: " + PodCauses.exclusionCause(exclusion)
                            + PeerCauses.describe(observed, pod.id())));
        }
        if (observed.planningInputs().cutOffMs(pod.id()) > ExpectedDowntime.CUT_OFF_MS && !pod.terminating()) {
            return Optional.of(notReady(observed, pod.id(), PodCauses.cutOff(observed, pod)));
        }
        if (!observed.isReady(pod.id())) {
            return Optional.of(notReady(observed, pod.id(), PodCauses.notReady(observed, pod)));
        }
        // The last report of a leader that has died stays fresh until a poll times out.
        return observed.freshReports().stream()
                        .anyMatch(other -> other.inSync()
                                && other.data().epoch() > report.data().epoch())
                ? Optional.of(
                        new Problem(Reason.LeaderChanging, pod.name() + " has not reported since the leader changed"))
                : Optional.empty();
    }

    private static Problem notReady(ObservedState observed, int id, Explanation why) {
        return new Problem(
                Reason.MemberNotReady,
                Explanation.of(observed.names().pod(id) + " ").then(why));
    }

    /**
     * Whether the member is running and searching for a leader although one exists, which means that it cannot reach
     * the other members. A member that is still loading its data (epoch 0) does not count.
     */
    public static boolean isCutOff(ObservedState observed, int id) {
        return MemberContacts.leader(observed).isPresent()
                && observed.report(id)
                        .filter(report -> !report.inSync()
                                && report.data().epoch() > 0
                                && report.election().leader() == 0
                                && report.election().exclusionReason() == null)
                        .isPresent();
    }
}
