package dev.quorate.operator.plan.storage;

import dev.quorate.crds.BackupSource;
import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.backup.BackupJobs;
import dev.quorate.operator.desired.backup.RestoreHistory;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.plan.state.Explanation;
import dev.quorate.operator.plan.state.IdentityResolver;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Holds back a new ensemble until the backup in {@code spec.bootstrap.fromBackup} is restored. The PVC of the only
 * initial member is created with the annotation {@code quorate.dev/restore}, and no Pod starts until the restore Job
 * has succeeded and the annotation is gone. The other members then join as in any scale-up.
 */
public final class RestoreRules {
    private RestoreRules() {}

    /** Returns the PVC of an initial member, with the mark if the spec asks for a restore. */
    static PersistentVolumeClaim initialPvc(DesiredState desired, int id) {
        if (desired.identity().initialMembers().size() > 1) {
            return desired.pvc(id);
        }
        return desired.spec().backupToRestore().isPresent()
                ? annotated(desired.pvc(id), Labels.RESTORE, Labels.RESTORE_PENDING)
                : annotated(desired.pvc(id), Labels.RESTORED_FROM, "");
    }

    /** Passes the record of the cluster's backup, and its {@link RestoreHistory}, on to the PVC of a joining member. */
    public static PersistentVolumeClaim withOrigin(ObservedState observed, PersistentVolumeClaim pvc) {
        var inherited = new TreeMap<>(
                RestoreHistory.merge(List.of(observed.planningInputs().annotations())));
        restoredFrom(observed).ifPresent(file -> inherited.put(Labels.RESTORED_FROM, file));
        return pvc.edit()
                .editMetadata()
                .addToAnnotations(inherited)
                .endMetadata()
                .build();
    }

    private static PersistentVolumeClaim annotated(PersistentVolumeClaim pvc, String key, String value) {
        return new PersistentVolumeClaimBuilder(pvc)
                .editMetadata()
                .addToAnnotations(key, value)
                .endMetadata()
                .build();
    }

    static Optional<String> restoredFrom(ObservedState observed) {
        return observed.memberPvcs().stream()
                .flatMap(pvc -> Stream.ofNullable(pvc.recorded().restoredFrom()))
                .findFirst();
    }

    /** Without this blocker a new Ensemble would serve the data on retained PVCs in place of its backup. */
    public static Optional<Problem> otherData(ObservedState observed) {
        BackupSource backup = observed.spec().backupToRestore().orElse(null);
        ClusterIdentity identity = IdentityResolver.of(observed).orElse(null);
        if (backup == null || identity == null || !findsRetainedPvcs(observed, identity)) {
            return Optional.empty();
        }
        // A restore has one initial member.
        Optional<String> origin = identity.initialMembers().size() > 1 ? Optional.of("") : restoredFrom(observed);
        return origin.filter(file -> !file.equals(backup.file()))
                .map(file -> new Problem(
                        Reason.RestoreFailed,
                        Explanation.of(
                                        "No member starts, because spec.bootstrap.fromBackup names " + backup.file()
                                                + ", but the PVCs of an earlier Ensemble hold data from "
                                                + (file.isEmpty() ? "no backup" : "the backup " + file) + ": "
                                                + observed.memberPvcs().stream()
                                                        .map(ObservedPvc::name)
                                                        .collect(Collectors.joining(", "))
                                                + ". To give up their data for the backup, delete these PVCs. To start with"
                                                + " their data, which kubectl quorate restore can then replace and keep, remove the field from the manifest and from the Ensemble: ")
                                .thenCommand(observed.names().patchCommand("{\"spec\":{\"bootstrap\":null}}"))));
    }

    /** An Ensemble that Velero has restored carries the mark. Running or orphaned Pods continue their cluster too. */
    private static boolean findsRetainedPvcs(ObservedState observed, ClusterIdentity identity) {
        return observed.ensemble().bootstrappedClusterId() == null
                && !identity.clusterId().startsWith(observed.owner().uid())
                && observed.pods().values().stream()
                        .noneMatch(pod ->
                                pod.ours() || (pod.flags().contains(ObservedPod.Flag.OWNERLESS) && !pod.terminating()));
    }

    /** Without this blocker the member would bootstrap an empty ensemble. */
    public static Optional<Problem> unfinished(ObservedState observed) {
        return observed.memberPvcs().stream()
                .filter(pvc -> pvc.recorded().restore() != null)
                .findFirst()
                .map(pvc -> problem(observed, pvc));
    }

    private static Problem problem(ObservedState observed, ObservedPvc pvc) {
        String job = "job/" + observed.names().restoreJob();
        String kubectl = observed.names().kubectl();
        if (observed.spec().backupToRestore().isEmpty()) {
            return new Problem(
                    Reason.RestoreFailed,
                    Explanation.of("PVC " + pvc.name()
                                    + " waits for a restore, but spec.bootstrap.fromBackup is not set. Set it, or"
                                    + " start with an empty ensemble: ")
                            .thenCommand(kubectl + "delete --ignore-not-found " + job + " pvc/" + pvc.name()));
        }
        return Labels.RESTORE_PENDING.equals(pvc.recorded().restore())
                ? new Problem(
                        Reason.Restoring,
                        Explanation.of("Restoring the backup into PVC " + pvc.name() + ". To follow it: ")
                                .thenCommand(kubectl + "logs -f " + job)
                                .then(". If no such Job appears, see the operator's log")
                                .then(UnboundPvcRules.explain(observed, pvc.id())
                                        .map(Explanation.of(". ")::then)
                                        .orElse(Explanation.of(""))))
                : new Problem(Reason.RestoreFailed, failure(observed, pvc));
    }

    /** The annotation holds only text. After a failed Job, that ends with the command to try again. */
    private static Explanation failure(ObservedState observed, ObservedPvc pvc) {
        String text = "No member starts until the backup is restored. "
                + pvc.recorded().restore();
        String retry = BackupJobs.retryRestoreCommand(observed.names());
        return new Explanation(text, text.endsWith(retry) ? retry : null, false);
    }
}
