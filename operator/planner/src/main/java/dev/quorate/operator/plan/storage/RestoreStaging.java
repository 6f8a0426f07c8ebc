package dev.quorate.operator.plan.storage;

import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.backup.RestoreRequest;
import dev.quorate.operator.desired.backup.RestoreResult;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.plan.state.IdentityResolver;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Rules that create and discard the PVCs into which {@code spec.restore} is restored. They belong to the only initial
 * member of a new cluster. Until the switch they are marked as {@link Labels#STAGED}, and no member has run on them.
 */
public final class RestoreStaging {
    /** A restore skips far more epochs than this, so elections need no record. Recoveries and restores do. */
    private static final long UNRECORDED_EPOCHS = 1 << 16;

    private RestoreStaging() {}

    /** Records the epoch above which a restore must start, because no member may be left to report it then. */
    public static Optional<Step> recordEpoch(ObservedState observed) {
        return observed.freshReports().stream()
                .map(report -> Math.min(report.data().epoch(), Integer.MAX_VALUE))
                .max(Long::compare)
                .filter(epoch -> epoch > recordedEpoch(observed) + UNRECORDED_EPOCHS)
                .map(Step.RecordEpoch::new);
    }

    private static long recordedEpoch(ObservedState observed) {
        return RestoreRequest.recordedEpoch(observed.planningInputs().annotations());
    }

    /** Returns the request, if both the Ensemble and its PVCs belong to the cluster that it names. */
    public static Optional<RestoreRequest> request(ObservedState observed) {
        String present = observed.ensemble().bootstrappedClusterId();
        return RestoreRequest.of(
                        observed.spec(),
                        observed.owner(),
                        observed.planningInputs().annotations())
                .filter(request -> IdentityResolver.of(observed).isPresent()
                        && observed.memberPvcs().stream()
                                .allMatch(pvc -> clusterId(pvc).equals(present)));
    }

    /** Returns the request unless it has ended. */
    public static Optional<RestoreRequest> openRequest(ObservedState observed) {
        return request(observed)
                .filter(request -> !request.hasEnded(observed.planningInputs().annotations()));
    }

    /** Reports a request for another cluster, unless it has had its end. */
    public static Optional<Problem> ignored(ObservedState observed) {
        return Optional.ofNullable(observed.spec().restore())
                .filter(restore -> request(observed).isEmpty()
                        && !RestoreResult.isPast(
                                restore, observed.planningInputs().annotations(), RestoreRules.restoredFrom(observed)))
                .map(restore -> new Problem(
                        Problem.Reason.RestoreIgnored,
                        "spec.restore is ignored, because its replacesClusterId is not status.clusterId"));
    }

    public static String clusterId(ObservedPvc pvc) {
        ClusterIdentity identity = pvc.recorded().identity();
        return identity == null ? "" : identity.clusterId();
    }

    /** Whether the switch to this PVC has begun. */
    public static boolean isCommitted(ObservedState observed, ObservedPvc pvc) {
        return pvc.recorded().bootstrapMark() != null
                || clusterId(pvc).equals(observed.ensemble().bootstrappedClusterId());
    }

    /** Returns the data PVC of the restore that is in progress. */
    public static Optional<ObservedPvc> pvc(ObservedState observed) {
        List<ObservedPvc> staged = staged(observed.pvcs().values()).toList();
        return staged.stream()
                .filter(pvc -> isCommitted(observed, pvc))
                .findFirst()
                .or(() -> openRequest(observed)
                        .flatMap(request -> staged.stream()
                                .filter(pvc -> isFor(observed, pvc, request))
                                .findFirst()));
    }

    private static Stream<ObservedPvc> staged(Collection<ObservedPvc> pvcs) {
        return pvcs.stream().filter(pvc -> pvc.staged() && !pvc.terminating());
    }

    private static Stream<ObservedPvc> stagedLogs(ObservedState observed) {
        return staged(observed.planningInputs().logPvcs().values());
    }

    /**
     * A member whose PVC is lost may have had the id, while no member could report that. After a rollback, an operator
     * may have filled the PVC from {@code spec.bootstrap}.
     */
    private static boolean isFor(ObservedState observed, ObservedPvc pvc, RestoreRequest request) {
        return clusterId(pvc).equals(request.clusterId())
                && membership(observed).noneMatch(members -> members.running().contains(pvc.id()))
                && (pvc.recorded().restore() != null
                        || request.backup().file().equals(pvc.recorded().restoredFrom()))
                && (!pvc.separateLog() || stagedLogs(observed).anyMatch(log -> log.id() == pvc.id()));
    }

    private static Stream<Membership> membership(ObservedState observed) {
        return IdentityResolver.of(observed).map(identity -> Membership.of(observed, identity)).stream();
    }

    /** Deletes a PVC whose request was changed or withdrawn. After a request has ended, its failed Job keeps the PVC. */
    public static Optional<Step> discard(ObservedState observed) {
        if (request(observed).isPresent() && openRequest(observed).isEmpty()) {
            return Optional.empty();
        }
        Optional<ClusterIdentity> wanted =
                pvc(observed).map(pvc -> pvc.recorded().identity()).or(() -> nextIdentity(observed));
        Stream<ObservedPvc> data =
                staged(observed.pvcs().values()).filter(pvc -> !pvc(observed).equals(Optional.of(pvc)));
        Stream<ObservedPvc> logs = stagedLogs(observed)
                .filter(log -> !wanted.equals(Optional.ofNullable(log.recorded().identity())));
        return Stream.concat(logs, data)
                .findFirst()
                .map(pvc -> new Step.DeleteObject(
                        "PersistentVolumeClaim", pvc.name(), pvc.uid(), "its restore was changed or withdrawn"));
    }

    /** Creates the next missing PVC for the request. */
    public static Optional<Step> create(ObservedState observed, Function<ClusterIdentity, DesiredState> desired) {
        return nextIdentity(observed)
                .filter(identity -> pvc(observed).isEmpty())
                .flatMap(identity -> pvcs(desired.apply(identity))
                        .filter(pvc -> stagedLogs(observed)
                                .noneMatch(log ->
                                        log.name().equals(pvc.getMetadata().getName())))
                        .findFirst())
                .map(Step.CreateObject::new);
    }

    private static Stream<PersistentVolumeClaim> pvcs(DesiredState desired) {
        int id = desired.identity().initialMembers().getFirst();
        return desired.withLogPvc(
                id,
                desired.pvc(id)
                        .edit()
                        .editMetadata()
                        .addToAnnotations(Labels.REMOVED, Labels.STAGED)
                        .addToAnnotations(Labels.RESTORE, Labels.RESTORE_PENDING)
                        .endMetadata()
                        .build());
    }

    /** The id is above all that are known or named. A log PVC that was already created for the request keeps its id. */
    private static Optional<ClusterIdentity> nextIdentity(ObservedState observed) {
        return openRequest(observed).map(request -> {
            Stream<Integer> logs = observed.planningInputs().logPvcs().values().stream()
                    .map(log ->
                            log.staged() && !log.terminating() && clusterId(log).equals(request.clusterId())
                                    ? log.id() - 1
                                    : log.id());
            int highest = Stream.of(
                            logs,
                            observed.pvcs().keySet().stream(),
                            observed.pods().keySet().stream(),
                            membership(observed).map(Membership::highestId),
                            membership(observed).flatMap(members -> members.running().stream()))
                    .flatMap(ids -> ids)
                    .reduce(0, Math::max);
            int id = highest + 1;
            while (observed.planningInputs().replace().contains(id)
                    || observed.spec().lostMembers().contains(id)) {
                id++;
            }
            return new ClusterIdentity(request.clusterId(), List.of(id));
        });
    }
}
