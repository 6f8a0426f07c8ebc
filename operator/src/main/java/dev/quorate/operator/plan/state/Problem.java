package dev.quorate.operator.plan.state;

import static dev.quorate.operator.plan.state.Problem.Gravity.ASKS_A_HUMAN;
import static dev.quorate.operator.plan.state.Problem.Gravity.BROKEN;
import static dev.quorate.operator.plan.state.Problem.Gravity.LATER;
import static dev.quorate.operator.plan.state.Problem.Gravity.PASSING;
import static dev.quorate.operator.plan.state.Problem.Gravity.PLANNED;

/**
 * A reason why the ensemble is not in its desired state, as shown in conditions and events.
 *
 * @param reason the machine-readable reason
 * @param message the cause and, if there is one, the action to take
 */
public record Problem(Reason reason, String message) {
    /** How serious a problem is, most severe first. */
    public enum Gravity {
        /** Something is broken, or the operator cannot tell whether it is safe to continue. */
        BROKEN,
        /** The ensemble is healthy, but the spec cannot be applied until an administrator acts. */
        ASKS_A_HUMAN,
        /** The problem resolves by itself. */
        PASSING,
        /** A change that the spec asks for is in progress. */
        PLANNED,
        /** A change is deferred as the spec asks, or another field manager overrides it. Nothing is broken. */
        LATER
    }

    /** The reasons in conditions and events. The names of the constants are public API and must not change. */
    public enum Reason {
        InvalidSpec(BROKEN),
        ForeignObject(BROKEN),
        ClaimsDisagree(BROKEN),
        DataLost(BROKEN),
        QuorumLost(BROKEN),
        FoundersMissing(BROKEN),
        ClaimLost(BROKEN),
        ClaimTerminating(BROKEN),
        OldProcessMayRun(BROKEN),
        PodTrouble(BROKEN),
        WrongCluster(BROKEN),
        MemberStaysOut(BROKEN),
        UnknownAdminApi(BROKEN),
        CredentialsIncomplete(BROKEN),
        DiskShort(BROKEN),
        StepFailed(BROKEN),
        RollHalted(BROKEN),
        DowngradeRefused(BROKEN),
        Paused(ASKS_A_HUMAN),
        StorageDiffers(ASKS_A_HUMAN),
        VolumeCannotGrow(ASKS_A_HUMAN),
        MemberNotReady(PASSING),
        EvictionRefused(PLANNED),
        MemberRefused(PLANNED),
        Scaling(PLANNED),
        Rolling(PLANNED),
        Replacing(PLANNED),
        VolumesGrowing(PLANNED),
        MaintenanceWindow(LATER),
        LevelSettling(LATER),
        FieldHeld(LATER);

        private final Gravity gravity;

        Reason(Gravity gravity) {
            this.gravity = gravity;
        }

        public Gravity gravity() {
            return gravity;
        }
    }

    public Gravity gravity() {
        return reason.gravity();
    }
}
