package dev.quorate.operator.plan;

import static dev.quorate.operator.plan.Rule.Property.ALSO_BESIDE_FOREIGN_OBJECT;
import static dev.quorate.operator.plan.Rule.Property.ALSO_DURING_RESTORE;
import static dev.quorate.operator.plan.Rule.Property.ALSO_IN_HIBERNATION;
import static dev.quorate.operator.plan.Rule.Property.ALSO_ON_INVALID_SPEC;
import static dev.quorate.operator.plan.Rule.Property.ALSO_WITHOUT_CREDENTIALS;
import static dev.quorate.operator.plan.Rule.Property.DISPENSABLE;
import static dev.quorate.operator.plan.Rule.Property.INDEPENDENT;
import static dev.quorate.operator.plan.Rule.podRule;
import static dev.quorate.operator.plan.Rule.rule;

import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.plan.Blockers.Blocker;
import dev.quorate.operator.plan.balance.ClientBalance;
import dev.quorate.operator.plan.balance.LeaderPreference;
import dev.quorate.operator.plan.membership.AddressRules;
import dev.quorate.operator.plan.membership.PlacementRules;
import dev.quorate.operator.plan.membership.ScaleRules;
import dev.quorate.operator.plan.objects.CopyRules;
import dev.quorate.operator.plan.objects.CredentialRotation;
import dev.quorate.operator.plan.objects.MetadataRules;
import dev.quorate.operator.plan.objects.ObjectRules;
import dev.quorate.operator.plan.objects.OptionalObjects;
import dev.quorate.operator.plan.pods.MemberRules;
import dev.quorate.operator.plan.pods.RestoredPods;
import dev.quorate.operator.plan.recovery.QuorumRecovery;
import dev.quorate.operator.plan.rollout.FeatureLevelRules;
import dev.quorate.operator.plan.rollout.RollingUpdateRules;
import dev.quorate.operator.plan.rollout.SettingRules;
import dev.quorate.operator.plan.rollout.StartupSpecSelector;
import dev.quorate.operator.plan.state.IdentityResolver;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.step.Decision;
import dev.quorate.operator.plan.step.RuleName;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.storage.BootstrapRules;
import dev.quorate.operator.plan.storage.LogVolumeRules;
import dev.quorate.operator.plan.storage.RestoreStaging;
import dev.quorate.operator.plan.storage.UnboundPvcRules;
import dev.quorate.operator.plan.storage.VolumeRules;
import dev.quorate.operator.plan.tls.CertificateSource;
import dev.quorate.operator.plan.tls.CertificateUpdate;
import dev.quorate.operator.plan.tls.ClientPortGate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Selects the operator's next step. The planner is stateless: the same observed state always gives the same step.
 *
 * <p>It evaluates the lists below from top to bottom, and the first rule that returns a step wins. If none does, the
 * result is {@code wait} with the change that is under way or the most severe problem, or {@code done}. {@link Rule} defines the properties.
 */
public final class Planner {
    /**
     * Runs before the blockers. The record of where a process may be running must always be current, and a Pod that
     * has a node must not be held up by an unrelated problem. Nor must a PVC that the spec asks to retain. A copy is separated from
     * its original before any of its members starts.
     */
    private static final List<Rule<ObservedState>> POD_ADMISSION = List.of(
            podRule(RuleName.CLAIM_OWNERS, BootstrapRules::releasePvcs, DISPENSABLE),
            podRule(RuleName.SEPARATE_COPY, ifPvcsAgree(CopyRules::separate)),
            podRule(RuleName.ADOPT, ifPvcsAgree(Adoption::next), DISPENSABLE),
            podRule(RuleName.BINDING, CopyRules::correctBinding, DISPENSABLE),
            podRule(RuleName.NOTE_NODES, MemberRules::recordNodes),
            podRule(RuleName.ADMIT_PODS, MemberRules::admitPods, DISPENSABLE),
            podRule(RuleName.REMOVE_BEREFT_POD, MemberRules::removePodWithLostPvc),
            podRule(RuleName.REMOVE_RESTORED_POD, RestoredPods::remove, DISPENSABLE),
            podRule(RuleName.NOTE_NAMESPACE, ifPvcsAgree(CopyRules::recordNamespace), DISPENSABLE));

    /**
     * Also runs before the blockers, because a restore needs neither a quorum nor any PVC. These rules see the user's
     * spec, with which the restored member starts.
     */
    private static final List<Rule<ObservedState>> RESTORE = List.of(
            podRule(RuleName.NOTE_EPOCH, ifPvcsAgree(RestoreStaging::recordEpoch), DISPENSABLE),
            podRule(RuleName.RESTORE, ifPvcsAgree(InPlaceRestore::next), DISPENSABLE));

    /**
     * Also runs before the blockers, because certificates expire whatever else is wrong. These rules disrupt no member,
     * and they see the TLS modes of the user's spec rather than those of the current rolling update. A new CA reaches
     * the binding Secret before any member presents a certificate from it.
     */
    private static final List<Rule<ObservedState>> CERTIFICATES = List.of(
            podRule(RuleName.ISSUE_CERTIFICATE, CertificateSource::issue, DISPENSABLE),
            podRule(RuleName.REQUEST_CERTIFICATE, CertificateSource::request, DISPENSABLE),
            podRule(RuleName.PUBLISH_CA, CertificateUpdate::publish, DISPENSABLE),
            podRule(RuleName.UPDATE_CERTIFICATE, CertificateUpdate::next, DISPENSABLE),
            podRule(RuleName.AWAIT_CLIENTS, ClientPortGate::record, DISPENSABLE));

    /** The PVCs carry the ensemble's identity, and the mark must be set before a Pod could bootstrap a second time. */
    private static final List<Rule<Rule.Input>> IDENTITY = List.of(
            rule(RuleName.RECREATE_PVCS, UnboundPvcRules::recreate, DISPENSABLE, ALSO_DURING_RESTORE),
            rule(RuleName.BOOTSTRAP, BootstrapRules::bootstrap),
            rule(
                    RuleName.MARK_FOUNDED,
                    BootstrapRules::markBootstrapped,
                    ALSO_IN_HIBERNATION,
                    ALSO_BESIDE_FOREIGN_OBJECT));

    /**
     * Bringing members back comes before any change. Each rule up to START_MEMBERS prepares what a Pod needs. Quorum
     * recovery follows, because it needs a report from every member that can still run.
     */
    private static final List<Rule<Rule.Input>> AVAILABILITY = List.of(
            rule(
                    RuleName.REMOVE_ENDED_POD,
                    MemberRules::removeTerminalPod,
                    DISPENSABLE,
                    ALSO_ON_INVALID_SPEC,
                    ALSO_BESIDE_FOREIGN_OBJECT),
            rule(RuleName.REPLACE_CONFIG, ObjectRules::replaceConfig),
            rule(
                    RuleName.PREREQUISITES,
                    ObjectRules::missingPrerequisites,
                    ALSO_ON_INVALID_SPEC,
                    ALSO_BESIDE_FOREIGN_OBJECT),
            rule(RuleName.CREDENTIALS, ObjectRules::credentials),
            rule(RuleName.NETWORK_POLICY, OptionalObjects::firstNetworkPolicy, DISPENSABLE),
            rule(RuleName.KEEP_CLAIMS, ScaleRules::keepPvcs, ALSO_BESIDE_FOREIGN_OBJECT),
            rule(
                    RuleName.START_MEMBERS,
                    MemberRules::startMembers,
                    DISPENSABLE,
                    ALSO_ON_INVALID_SPEC,
                    ALSO_BESIDE_FOREIGN_OBJECT),
            rule(RuleName.RECOVER, QuorumRecovery::recover, ALSO_BESIDE_FOREIGN_OBJECT),
            rule(RuleName.REPLACE_HOSTS, AddressRules::replaceHosts, DISPENSABLE, ALSO_BESIDE_FOREIGN_OBJECT));

    /**
     * Objects and metadata are current before any member is disrupted. The budget must cover a new voter before its Pod
     * is labeled, and a member's inputs must be recorded before a restart so that it can return to them.
     */
    private static final List<Rule<Rule.Input>> SAFEGUARDS = List.of(
            rule(RuleName.BUDGET, ObjectRules::budget, INDEPENDENT, ALSO_ON_INVALID_SPEC, ALSO_BESIDE_FOREIGN_OBJECT),
            rule(
                    RuleName.OBJECTS,
                    ObjectRules::drift,
                    DISPENSABLE,
                    INDEPENDENT,
                    ALSO_ON_INVALID_SPEC,
                    ALSO_IN_HIBERNATION,
                    ALSO_BESIDE_FOREIGN_OBJECT),
            rule(RuleName.BINDING, ObjectRules::binding, DISPENSABLE, INDEPENDENT),
            rule(RuleName.NETWORK_POLICY, OptionalObjects::networkPolicy, DISPENSABLE, INDEPENDENT),
            rule(
                    RuleName.CLAIM_OWNERS,
                    BootstrapRules::ownPvcs,
                    DISPENSABLE,
                    INDEPENDENT,
                    ALSO_ON_INVALID_SPEC,
                    ALSO_WITHOUT_CREDENTIALS,
                    ALSO_IN_HIBERNATION,
                    ALSO_BESIDE_FOREIGN_OBJECT),
            rule(RuleName.LABELS, MemberRules::labels, ALSO_ON_INVALID_SPEC, ALSO_BESIDE_FOREIGN_OBJECT),
            rule(
                    RuleName.NOTE_INPUTS,
                    StartupSpecSelector::recordInputs,
                    DISPENSABLE,
                    ALSO_IN_HIBERNATION,
                    ALSO_BESIDE_FOREIGN_OBJECT));

    /** Restarting a member that is not serving costs nothing, and may unblock the changes below. */
    private static final List<Rule<Rule.Input>> REPAIR = List.of(
            rule(RuleName.RESTART_BROKEN, RollingUpdateRules::restartBroken, DISPENSABLE, ALSO_BESIDE_FOREIGN_OBJECT));

    /**
     * Later phases come first, so that one change finishes before the next starts, and a leader hands over before it is
     * removed. The group precedes the rolling update, which then does not restart members that are about to leave.
     */
    private static final List<Rule<Rule.Input>> MEMBERSHIP = List.of(
            rule(RuleName.RETIRE_LOG, LogVolumeRules::retire, DISPENSABLE, ALSO_BESIDE_FOREIGN_OBJECT),
            rule(RuleName.RETIRE, ScaleRules::retire, ALSO_BESIDE_FOREIGN_OBJECT),
            rule(RuleName.HAND_OVER_FIRST, ScaleRules::handOverBefore, ALSO_BESIDE_FOREIGN_OBJECT),
            rule(RuleName.CHANGE_MEMBERS, ScaleRules::changeMembers, ALSO_BESIDE_FOREIGN_OBJECT),
            rule(RuleName.ADVERTISE, AddressRules::change, DISPENSABLE),
            rule(RuleName.ADD_LEARNERS, ScaleRules::addLearners, DISPENSABLE, ALSO_BESIDE_FOREIGN_OBJECT),
            rule(RuleName.UNBLOCK_PLACEMENT, PlacementRules::unblock, DISPENSABLE, ALSO_BESIDE_FOREIGN_OBJECT));

    /** A new feature level needs all members updated, and a restart applies the dynamic settings as well. */
    private static final List<Rule<Rule.Input>> UPDATE = List.of(
            rule(RuleName.RESTART_NEXT, RollingUpdateRules::restartNext),
            rule(RuleName.REQUEST_BACKUP, FeatureLevelRules::backUp, DISPENSABLE),
            rule(RuleName.RAISE_LEVEL, FeatureLevelRules::raise),
            rule(RuleName.SETTINGS, SettingRules::change, DISPENSABLE),
            rule(RuleName.REMOUNT_VOLUME, VolumeRules::remount, DISPENSABLE));

    /** No rule depends on these. Expansion is last because the storage provider may refuse it indefinitely. */
    private static final List<Rule<Rule.Input>> HOUSEKEEPING = List.of(
            rule(RuleName.ROTATE_CREDENTIALS, CredentialRotation::next, DISPENSABLE),
            rule(RuleName.PRUNE_CONFIG, ObjectRules::pruneConfig, DISPENSABLE),
            rule(RuleName.PRUNE_PVCS, UnboundPvcRules::prune, DISPENSABLE),
            rule(RuleName.METADATA, MetadataRules::update, DISPENSABLE, ALSO_IN_HIBERNATION),
            rule(RuleName.GROW_VOLUMES, VolumeRules::grow));

    /** These only improve latency and load, so every other rule goes first. */
    private static final List<Rule<Rule.Input>> BALANCE = List.of(
            rule(RuleName.MOVE_LEADER, LeaderPreference::move, DISPENSABLE),
            rule(RuleName.REBALANCE_CLIENTS, ClientBalance::rebalance, DISPENSABLE));

    private static final List<Rule<Rule.Input>> RULES = Stream.of(
                    IDENTITY, AVAILABILITY, SAFEGUARDS, REPAIR, MEMBERSHIP, UPDATE, HOUSEKEEPING, BALANCE)
            .flatMap(List::stream)
            .toList();

    private Planner() {}

    /** Returns the next step. */
    public static Decision plan(ObservedState observed) {
        return plan(observed, Set.of());
    }

    /**
     * Returns the next step that is still possible after other steps were refused.
     *
     * @param refused the names of the rules whose steps were refused
     */
    public static Decision plan(ObservedState requested, Set<RuleName> refused) {
        ObservedState observed = Gates.apply(requested);
        return firstDecision(POD_ADMISSION.stream().filter(rule -> !refused.contains(rule.name())), observed)
                .or(() -> planRestore(requested, refused))
                .or(() -> planHibernation(observed, refused))
                .or(() -> planCertificates(requested, refused))
                .or(() -> planWithLastValidSpec(observed, refused))
                .or(() -> planWhileBlocked(requested, observed, refused))
                .or(() -> evaluate(observed, refused, rule -> true))
                .orElseGet(() -> waitOrDone(requested));
    }

    /** PVCs that disagree may belong to another ensemble, and so may their Pods. */
    private static Function<ObservedState, Optional<? extends Step>> ifPvcsAgree(
            Function<ObservedState, Optional<Step>> rule) {
        return observed -> rule.apply(observed)
                .filter(step -> Blockers.pvcsDisagree(observed).isEmpty());
    }

    /** While the old members make way for a restored one, only the certificates are kept current. */
    private static Optional<Decision> planRestore(ObservedState requested, Set<RuleName> refused) {
        return firstDecision(RESTORE.stream().filter(rule -> !refused.contains(rule.name())), requested)
                .or(() -> InPlaceRestore.switching(requested)
                        .map(problem -> planCertificates(requested, refused)
                                .orElse(new Decision(RuleName.RESTORE, new Step.Wait(problem)))));
    }

    /** The observed state has a time only if the identity is known. */
    private static Optional<Decision> planCertificates(ObservedState requested, Set<RuleName> refused) {
        return IdentityResolver.of(requested).isEmpty() || requested.refusals().certificateSource()
                ? Optional.empty()
                : firstDecision(CERTIFICATES.stream().filter(rule -> !refused.contains(rule.name())), requested);
    }

    /** Returns the feature level that is due. Whenever {@link #plan} would raise the level, the result is present. */
    public static Optional<Integer> dueLevel(ObservedState requested) {
        ObservedState observed = Gates.apply(requested);
        return IdentityResolver.of(observed)
                .map(identity -> Membership.of(observed, identity))
                .filter(membership -> FeatureLevelRules.isDue(observed, membership))
                .map(membership -> membership.level() + 1);
    }

    /** Whether all other rules continue when the named rule's step is refused. */
    public static boolean isDispensable(RuleName name) {
        return Stream.of(POD_ADMISSION, RESTORE, CERTIFICATES, RULES)
                .flatMap(List::stream)
                .anyMatch(rule -> rule.name().equals(name) && rule.is(DISPENSABLE));
    }

    /** No blocker keeps the members from stopping, and no other rule may start them. */
    private static Optional<Decision> planHibernation(ObservedState observed, Set<RuleName> refused) {
        if (!Hibernation.isRequested(observed)) {
            return Optional.empty();
        }
        Optional<Decision> upkeep = Blockers.first(observed).isPresent()
                ? Optional.empty()
                : evaluate(observed, refused, rule -> rule.is(ALSO_IN_HIBERNATION));
        return upkeep.or(() -> Hibernation.stop(observed).map(step -> new Decision(RuleName.HIBERNATE, step)))
                .or(() -> Optional.of(waitOrDone(observed)));
    }

    /** An invalid spec is never applied and stops no member. Lost members restart with the last valid spec. */
    private static Optional<Decision> planWithLastValidSpec(ObservedState observed, Set<RuleName> refused) {
        return Blockers.invalidSpec(observed).isEmpty()
                ? Optional.empty()
                : StartupSpecSelector.withLastValidSpec(observed)
                        .filter(valid -> Blockers.ALL.stream()
                                .filter(blocker -> blocker.exempt() != ALSO_BESIDE_FOREIGN_OBJECT)
                                .allMatch(
                                        blocker -> blocker.check().apply(valid).isEmpty()))
                        .flatMap(valid -> evaluate(valid, refused, rule -> rule.is(ALSO_ON_INVALID_SPEC)));
    }

    private static Optional<Decision> planWhileBlocked(
            ObservedState requested, ObservedState observed, Set<RuleName> refused) {
        for (Blocker blocker : Blockers.ALL) {
            // A restore is the remedy for some of these problems.
            Optional<Decision> blocked = blocker.check()
                    .apply(observed)
                    .map(problem -> InPlaceRestore.running(requested).orElse(problem))
                    .map(problem -> new Decision(blocker.name(), new Step.Wait(problem)));
            if (blocked.isPresent()) {
                return Optional.ofNullable(blocker.exempt())
                        .flatMap(exempt -> evaluate(observed, refused, rule -> rule.is(exempt)))
                        .or(() -> blocked);
            }
        }
        return Optional.empty();
    }

    /** Evaluates the selected rules. Once an indispensable step has been refused, only independent rules remain. */
    private static Optional<Decision> evaluate(
            ObservedState observed, Set<RuleName> refused, Predicate<Rule<Rule.Input>> selected) {
        DesiredState desired = DesiredStates.of(observed)
                .orElseThrow(() -> new IllegalStateException("An ensemble without an identity must be blocked"));
        var input = new Rule.Input(observed, desired, Membership.of(observed, desired.identity()));
        boolean allDispensable = refused.stream().allMatch(Planner::isDispensable);
        return firstDecision(
                RULES.stream()
                        .filter(selected)
                        .filter(rule -> !refused.contains(rule.name()) && (allDispensable || rule.is(INDEPENDENT))),
                input);
    }

    private static <I> Optional<Decision> firstDecision(Stream<Rule<I>> rules, I input) {
        return rules.flatMap(rule -> rule.decide(input).stream()).findFirst();
    }

    private static Decision waitOrDone(ObservedState observed) {
        return Diagnosis.awaited(observed)
                .map(problem -> new Decision(RuleName.WAIT, new Step.Wait(problem)))
                .orElseGet(() -> new Decision(RuleName.DONE, new Step.Done()));
    }
}
