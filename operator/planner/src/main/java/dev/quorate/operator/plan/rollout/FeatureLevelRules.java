package dev.quorate.operator.plan.rollout;

import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.config.ServerSettings;
import dev.quorate.operator.plan.state.LevelHold;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.MemberContacts;
import dev.quorate.operator.plan.step.Step;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Raises the ensemble's feature level once every member has served for {@code levelSettleSeconds} on a release that
 * supports the next one. A rollback to the previous release is possible until then, and never afterwards. Members of
 * this release reach level 3 by themselves, usually before these rules apply.
 */
public final class FeatureLevelRules {
    private FeatureLevelRules() {}

    public static Optional<Step> raise(ObservedState observed, DesiredState desired, Membership membership) {
        return RollingUpdate.canProceed(observed, membership)
                        && isDue(observed, membership)
                        && observed.ensemble().levelHold() == null
                ? MemberContacts.leader(observed)
                        .map(leader -> new Step.RaiseFeatureLevel(membership.level() + 1, leader))
                : Optional.empty();
    }

    /** Requests the backup that a rollout wants before the raise. */
    public static Optional<Step> backUp(ObservedState observed, DesiredState desired, Membership membership) {
        return Optional.ofNullable(observed.ensemble().levelHold())
                .map(LevelHold::missingBackup)
                .filter(backup -> isDue(observed, membership))
                .map(backup -> new Step.RequestBackup(membership.level() + 1, backup));
    }

    /** Whether the members are ready for the next feature level. Its rollout may still hold it. */
    public static boolean isDue(ObservedState observed, Membership membership) {
        return supportsNextLevel(observed, membership)
                && hasSettled(observed, membership)
                && TreeSizeRules.blocksNextLevel(observed, membership).isEmpty();
    }

    /** Reports a hold that keeps a higher level from the members. A missing rollout is always reported. */
    private static Optional<Problem> held(ObservedState observed, Membership membership) {
        return Optional.ofNullable(observed.ensemble().levelHold())
                .map(LevelHold::problem)
                .filter(hold -> hold.reason() == Reason.RolloutNotFound || supportsNextLevel(observed, membership));
    }

    /** Whether all members are Ready, run the current spec, and support the next feature level. */
    private static boolean supportsNextLevel(ObservedState observed, Membership membership) {
        return membership.known()
                && !membership.changing()
                && observed.areReady(membership, 0)
                && RollingUpdate.outdated(observed, membership).isEmpty()
                && membership.level() > 0
                && supportedByAll(observed, membership) > membership.level();
    }

    /** Returns the highest feature level that all members support, or 0 if one does not report. */
    private static int supportedByAll(ObservedState observed, Membership membership) {
        return membership.all().stream()
                .mapToInt(id -> observed.report(id)
                        .map(report -> report.release().supportedLevel())
                        .orElse(0))
                .min()
                .orElse(0);
    }

    private static boolean hasSettled(ObservedState observed, Membership membership) {
        long settleMs = observed.spec().levelSettleSeconds() * 1000L;
        return membership.all().stream()
                .allMatch(id -> observed.planningInputs().steadyMs(id) >= settleMs);
    }

    /** Reports that the size of the tree keeps the operator from raising the feature level. */
    private static Optional<Problem> blocked(ObservedState observed, Membership membership) {
        return supportsNextLevel(observed, membership)
                ? TreeSizeRules.blocksNextLevel(observed, membership)
                : Optional.empty();
    }

    /** Reports the settings that members have been given, but that have no effect at the active feature level. */
    public static Optional<Problem> awaitedBySettings(ObservedState observed, Membership membership) {
        SortedMap<String, Integer> waiting = ServerSettings.levels(observed.spec());
        waiting.values().removeIf(level -> level <= membership.level());
        if (waiting.isEmpty() || !membership.known() || membership.level() == 0) {
            return Optional.empty();
        }
        return Optional.of(new Problem(
                Reason.UpgradePending,
                "Waiting for feature level " + Collections.max(waiting.values()) + " to apply "
                        + String.join(", ", waiting.keySet()) + " in spec.config. "
                        + whyNotRaised(observed, membership)
                                .map(Problem::message)
                                .orElse("The level is raised when all members are Ready")));
    }

    /** Reports what keeps the next feature level from members that are all ready for it. */
    public static Optional<Problem> whyNotRaised(ObservedState observed, Membership membership) {
        return held(observed, membership)
                .or(() -> blocked(observed, membership))
                .or(() -> settling(observed, membership));
    }

    /** Reports that a rollback is still possible, and for how long. */
    private static Optional<Problem> settling(ObservedState observed, Membership membership) {
        return supportsNextLevel(observed, membership) && !hasSettled(observed, membership)
                ? Optional.of(new Problem(
                        Reason.LevelSettling,
                        "All members support feature level "
                                + supportedByAll(observed, membership)
                                + ". The operator activates it when they have served for "
                                + observed.spec().levelSettleSeconds()
                                + " s. Until then you can roll back to the previous "
                                + "release"))
                : Optional.empty();
    }
}
