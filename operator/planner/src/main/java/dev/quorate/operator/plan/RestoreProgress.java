package dev.quorate.operator.plan;

import dev.quorate.operator.desired.backup.RestoreRecord;
import dev.quorate.operator.desired.backup.RestoreRequest;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.plan.state.Explanation;
import dev.quorate.operator.plan.state.NodeTrouble;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.storage.RestoreQuota;
import dev.quorate.operator.plan.storage.RestoreStaging;
import dev.quorate.operator.plan.storage.UnboundPvcRules;
import java.util.Optional;

/** Explains how far a {@code spec.restore} has come before the switch, and what holds it. */
final class RestoreProgress {
    private static final String UNCHANGED = "The members and their data are unchanged, because ";

    private RestoreProgress() {}

    static Problem of(ObservedState observed, RestoreRequest request) {
        String file = request.backup().file();
        if (request.hasEnded(observed.planningInputs().annotations())) {
            return ended(observed, request);
        }
        Optional<ObservedPvc> pvc = RestoreStaging.pvc(observed);
        String state =
                pvc.isEmpty() ? Labels.RESTORE_PENDING : pvc.get().recorded().restore();
        Optional<Explanation> obstacle = hindrance(observed)
                .or(() -> Optional.ofNullable(state)
                        .filter(text -> !text.equals(Labels.RESTORE_PENDING))
                        .map(Explanation::of));
        if (obstacle.isPresent()) {
            return new Problem(
                    Reason.RestoreFailed,
                    Explanation.of(UNCHANGED + "the restore of " + file
                                    + " is held. It goes ahead if you remove the cause"
                                    + " within an hour, unless you remove spec.restore first. ")
                            .then(obstacle.get()));
        }
        if (state != null) {
            return new Problem(
                    Reason.Restoring,
                    Explanation.of(
                                    "Restoring " + file
                                            + " into a new PVC. The members keep their data meanwhile. If no Job appears, see the operator's log. ")
                            .then(pvc.flatMap(each -> UnboundPvcRules.explain(observed, each.id()))
                                    .orElse(Explanation.of("To follow it: ")
                                            .thenCommand(observed.names().kubectl() + "logs -f job/"
                                                    + observed.names().restoreJob()))));
        }
        return observed.spec().paused()
                ? new Problem(
                        Reason.Paused,
                        "The backup " + file + " replaces the data if spec.paused becomes false within an hour")
                : new Problem(
                        Reason.Restoring,
                        "The backup " + file + " replaces the data once no other problem keeps a member from starting");
    }

    /** The time of the end makes the command stable, and differs from that of every earlier try. */
    private static Problem ended(ObservedState observed, RestoreRequest request) {
        Optional<RestoreRecord> record =
                request.record(observed.planningInputs().annotations());
        Explanation ended = Explanation.of(UNCHANGED + "the restore of "
                + request.backup().file() + " has ended"
                + record.map(RestoreRecord::cause).map(cause -> ": " + cause).orElse("")
                + ". This request does not run again. Remove spec.restore to keep the present data");
        return new Problem(
                Reason.RestoreFailed,
                record.map(RestoreRecord::ended)
                        .map(time -> ended.then(
                                        ". To replace the data after all, remove the cause and make a new request: ")
                                .thenCommand(observed.names()
                                        .patchCommand("{\"spec\":{\"restore\":{\"requestedAt\":\"" + time + "\"}}}")))
                        .orElse(ended));
    }

    /** Returns why the new members could not run, if the cause lies with their volumes. */
    static Optional<Explanation> hindrance(ObservedState observed) {
        return RestoreStaging.pvc(observed)
                .flatMap(pvc -> unusableNode(observed, pvc))
                .or(() -> RestoreQuota.shortage(observed));
    }

    private static Optional<Explanation> unusableNode(ObservedState observed, ObservedPvc pvc) {
        return Optional.ofNullable(observed.planningInputs().nodes().troubles().get(pvc.id()))
                .filter(trouble -> trouble.kind() != NodeTrouble.Kind.CORDONED
                        || !CordonHold.tolerates(observed.spec().podTemplate()))
                .map(trouble -> Explanation.of("The volume of the new PVC " + pvc.name() + " belongs to node "
                                + trouble.node() + ", which "
                                + switch (trouble.kind()) {
                                    case NOT_READY -> "is not Ready";
                                    case CORDONED -> "is cordoned";
                                    case GONE -> "no longer exists";
                                }
                                + ". Bring the node back, or restore into another volume: ")
                        .thenCommand(observed.names().kubectl() + "delete pvc " + pvc.name()
                                + (pvc.separateLog() ? " " + observed.names().logPvc(pvc.id()) : "")));
    }
}
