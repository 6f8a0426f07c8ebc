package dev.quorate.operator.plan.state;

import static dev.quorate.operator.plan.state.Problem.Severity.BROKEN;
import static dev.quorate.operator.plan.state.Problem.Severity.DEFERRED;
import static dev.quorate.operator.plan.state.Problem.Severity.NEEDS_ACTION;
import static dev.quorate.operator.plan.state.Problem.Severity.PLANNED;
import static dev.quorate.operator.plan.state.Problem.Severity.TRANSIENT;

import dev.quorate.crds.Condition;
import java.util.Arrays;
import java.util.Optional;

/**
 * A reason why the ensemble is not in its desired state, as shown in conditions and events.
 *
 * @param reason the machine-readable reason
 * @param explanation the cause and, if there is one, the action to take
 */
public record Problem(Reason reason, Explanation explanation) {
    /** Creates a problem whose message quotes no command. */
    public Problem(Reason reason, String message) {
        this(reason, Explanation.of(message));
    }

    public String message() {
        return explanation.text();
    }

    /** How serious a problem is, most severe first. */
    public enum Severity {
        /** Something is broken, or the operator cannot tell whether it is safe to continue. */
        BROKEN,
        /** The ensemble is healthy, but the spec cannot be applied until an administrator acts. */
        NEEDS_ACTION,
        /** The problem resolves by itself. */
        TRANSIENT,
        /** A change that the spec asks for is in progress. */
        PLANNED,
        /** A change is deferred as the spec asks, a field has no effect, or a CA will expire. Nothing is broken. */
        DEFERRED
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
        TreeFull(BROKEN),
        StepFailed(BROKEN),
        RollHalted(BROKEN),
        DowngradeRefused(BROKEN),
        UpgradeRequired(BROKEN),
        CertificateUnusable(BROKEN),
        AuthSecretUnusable(BROKEN),
        RestoreFailed(BROKEN),
        MemoryLimitTooLow(BROKEN),
        Paused(NEEDS_ACTION),
        CertificateExpiring(NEEDS_ACTION),
        WaitingForClients(NEEDS_ACTION),
        VolumeCannotGrow(NEEDS_ACTION),
        MemberNotReady(TRANSIENT),
        MembersStarting(PLANNED),
        LeaderChanging(PLANNED),
        EvictionRefused(PLANNED),
        MemberRefused(PLANNED),
        Scaling(PLANNED),
        Rolling(PLANNED),
        Replacing(PLANNED),
        UpgradePending(PLANNED),
        Hibernating(PLANNED),
        Restoring(PLANNED),
        AddressesChanging(PLANNED),
        VolumesGrowing(PLANNED),
        CertificatePending(PLANNED),
        LoadingCertificates(PLANNED),
        RotatingCredentials(PLANNED),
        SwitchingTls(PLANNED),
        CaOverlap(DEFERRED),
        CaExpiring(DEFERRED),
        MaintenanceWindow(DEFERRED),
        LevelSettling(DEFERRED),
        LevelHeld(DEFERRED),
        RolloutNotFound(DEFERRED),
        Hibernated(DEFERRED),
        TreeTooLargeForLevel(DEFERRED),
        LeaderNotPreferred(DEFERRED),
        StorageDiffers(DEFERRED),
        SelectorMatchesNoMember(DEFERRED),
        RestoreIgnored(DEFERRED),
        FieldHeld(DEFERRED);

        private final Severity severity;

        Reason(Severity severity) {
            this.severity = severity;
        }

        /** Decodes the reason of a stored condition, if it is that of a problem. */
        public static Optional<Reason> of(Condition condition) {
            return Arrays.stream(values())
                    .filter(reason -> reason.name().equals(condition.reason()))
                    .findFirst();
        }

        public Severity severity() {
            return severity;
        }
    }

    public Severity severity() {
        return reason.severity();
    }

    /** Whether the problem ends without a person. */
    public boolean resolvesItself() {
        return severity() == Severity.TRANSIENT || severity() == Severity.PLANNED;
    }
}
