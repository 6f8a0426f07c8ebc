package dev.quorate.operator.plan;

import dev.quorate.operator.desired.Desired;
import dev.quorate.operator.desired.SpecCheck;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.step.Decision;
import dev.quorate.operator.plan.step.Step;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Picks the one next step. It has no memory: the same picture gives the same step. */
public final class Planner {
    private static final String CLAIM_OWNERS = "claim-owners";

    /** In this order; the first that speaks wins. */
    private static final List<Rule> RULES = List.of(
            new Rule("bootstrap", BootstrapRules::bootstrap), new Rule("mark-founded", BootstrapRules::markFounded),
            new Rule("remove-ended-pod", MemberRules::removeEndedPod),
            new Rule("replace-config", ObjectRules::replaceConfig),
            new Rule("prerequisites", ObjectRules::missingPrerequisites),
            new Rule("credentials", ObjectRules::credentials), new Rule("keep-claims", ScaleRules::keepClaims),
            new Rule("start-members", MemberRules::startMembers), new Rule("recover", Recovery::recover),
            new Rule("budget", ObjectRules::budget), new Rule("objects", ObjectRules::drift),
            new Rule("binding", ObjectRules::binding),
            new Rule(CLAIM_OWNERS, BootstrapRules::ownClaims), new Rule("labels", MemberRules::labels),
            new Rule("note-inputs", StartupSpecSelector::note),
            new Rule("restart-broken", RollingUpdateRules::restartBroken), new Rule("retire", ScaleRules::retire),
            new Rule("hand-over-first", ScaleRules::handOverBefore),
            new Rule("change-members", ScaleRules::changeMembers), new Rule("add-learners", ScaleRules::addLearners),
            new Rule("restart-next", RollingUpdateRules::restartNext), new Rule("raise-level", LevelRules::raise),
            new Rule("settings", SettingRules::change), new Rule("prune-config", ObjectRules::pruneConfig),
            new Rule("grow-volumes", VolumeRules::grow));

    /** What is done for lost members while the spec can't be followed. */
    private static final List<Rule> HEALING = RULES.stream().filter(rule -> Set.of("remove-ended-pod",
            "prerequisites", "start-members", "budget", "objects", "labels", CLAIM_OWNERS).contains(rule.name()))
            .toList();

    /** What is done while members are left alone: volumes that are to be kept are kept from now on. */
    private static final List<Rule> NOTES = RULES.stream().filter(rule -> rule.name().equals(CLAIM_OWNERS)).toList();

    /** What no other rule relies on, or sees for itself whether it was done. */
    private static final Set<String> DISPENSABLE = Set.of(MemberRules.ADMIT_PODS, "remove-ended-pod", "start-members",
            "objects",
            "binding", CLAIM_OWNERS, "note-inputs", "restart-broken", "add-learners", "settings", "prune-config");

    /** What relies on nothing, and is of use whatever else is missing. */
    private static final Set<String> INDEPENDENT = Set.of("budget", "objects", "binding", CLAIM_OWNERS);

    private Planner() {}

    /** The next step for what is seen. */
    public static Decision plan(Observed seen) {
        return plan(seen, Set.of());
    }

    /**
     * The next step that can be done beside those that were refused.
     *
     * @param refused the rules that asked for them
     */
    public static Decision plan(Observed seen, Set<String> refused) {
        return Stream.of(MemberRules.noteNodes(seen), MemberRules.removeBereftPod(seen)).flatMap(Optional::stream)
                .filter(decision -> !refused.contains(decision.rule())).findFirst().or(() -> heal(seen, refused))
                .or(() -> Blockers.decide(seen).map(blocked -> noting(seen, refused, blocked)))
                .or(() -> act(seen, beside(refused, RULES))).orElseGet(() -> rest(seen));
    }

    /** Whether all other rules go on beside this one when its step is refused. */
    public static boolean isDispensable(String rule) {
        return DISPENSABLE.contains(rule);
    }

    private static List<Rule> beside(Set<String> refused, List<Rule> rules) {
        boolean dispensable = DISPENSABLE.containsAll(refused);
        return rules.stream().filter(rule -> !refused.contains(rule.name())
                && (dispensable || INDEPENDENT.contains(rule.name()))).toList();
    }

    private static Decision noting(Observed seen, Set<String> refused, Decision blocked) {
        return blocked.rule().equals(Blockers.CREDENTIALS)
                ? act(seen, beside(refused, NOTES)).orElse(blocked)
                : blocked;
    }

    /** A spec with a mistake in it changes nothing, and takes nobody away: lost members start as the others run. */
    private static Optional<Decision> heal(Observed seen, Set<String> refused) {
        return SpecCheck.problems(seen.spec()).isEmpty()
                ? Optional.empty()
                : StartupSpecSelector.lastSound(seen).filter(sound -> Blockers.decide(sound).isEmpty())
                        .flatMap(sound -> act(sound, beside(refused, HEALING)));
    }

    private static Optional<Decision> act(Observed seen, List<Rule> rules) {
        Desired desired = Diagnosis.desired(seen)
                .orElseThrow(() -> new IllegalStateException("an ensemble without identity is blocked before"));
        Membership membership = Membership.of(seen, desired.identity());
        return rules.stream()
                .flatMap(rule -> rule.test().step(seen, desired, membership).stream()
                        .map(step -> new Decision(rule.name(), step)))
                .findFirst();
    }

    private static Decision rest(Observed seen) {
        return Diagnosis.of(seen).stream().findFirst()
                .map(problem -> new Decision("wait", new Step.Wait(problem)))
                .orElseGet(() -> new Decision("done", new Step.Done()));
    }
}
