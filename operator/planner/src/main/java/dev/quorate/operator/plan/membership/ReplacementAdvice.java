package dev.quorate.operator.plan.membership;

import dev.quorate.crds.EnsembleNames;
import dev.quorate.operator.plan.state.Explanation;
import dev.quorate.operator.plan.state.IdentityResolver;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.step.MemberContacts;
import java.util.List;
import java.util.Optional;

/** Tells the administrator how a lost member gets replaced, or that this is already happening. */
public final class ReplacementAdvice {
    private ReplacementAdvice() {}

    /** Returns the next step in the member's replacement. It has a command only if none has been given yet. */
    public static Explanation of(ObservedState observed, int id) {
        Optional<Explanation> underWay = IdentityResolver.of(observed)
                .flatMap(identity -> underWay(observed, Membership.of(observed, identity), id));
        if (underWay.isPresent()) {
            return underWay.get();
        }
        if (isOnlyMember(observed, id) && !observed.serves(id)) {
            return Explanation.of("The only member cannot be replaced, because no other has its data");
        }
        boolean losesData = !observed.pvcs().containsKey(id) || observed.losesVolume(id);
        if (observed.planningInputs().replace().contains(id) || losesData) {
            return Explanation.of("The operator replaces the member " + startsWhen(observed, id));
        }
        if (observed.spec().paused() || MemberContacts.leader(observed).isEmpty()) {
            return Explanation.of("The member can be replaced only " + startsWhen(observed, id));
        }
        Integer limitSeconds = observed.spec().heal().replaceAfterSeconds();
        String command = observed.names().annotateCommand(EnsembleNames.REPLACE_ANNOTATION + "=" + id);
        String lead = limitSeconds == null
                ? "If the member is permanently lost, replace it: "
                : "The operator replaces the member when it has not served for " + limitSeconds
                        + " s. To replace it now: ";
        return Explanation.of(lead).thenCommand(command);
    }

    private static boolean isOnlyMember(ObservedState observed, int id) {
        return IdentityResolver.of(observed)
                .filter(identity -> Membership.of(observed, identity).all().equals(List.of(id)))
                .isPresent();
    }

    private static String startsWhen(ObservedState observed, int id) {
        if (observed.spec().paused()) {
            return "when the Ensemble is no longer paused";
        }
        if (MemberContacts.leader(observed).isEmpty()) {
            return "when a quorum is serving";
        }
        return observed.serves(id)
                ? "as soon as all members are serving"
                : "when it has not served for " + Replacements.PVC_GRACE_SECONDS + " s";
    }

    /** Adds to a member's problem that the member is being replaced, if it is and the message does not say so. */
    public static Problem mentionedIn(Problem problem, ObservedState observed, Membership membership, int id) {
        return underWay(observed, membership, id)
                .filter(sentence -> !problem.explanation().announcesReplacement())
                .map(sentence -> new Problem(
                        problem.reason(), problem.explanation().then(". ").then(sentence)))
                .orElse(problem);
    }

    private static Optional<Explanation> underWay(ObservedState observed, Membership membership, int id) {
        if (!Replacements.of(observed, membership).containsKey(id)) {
            return Optional.empty();
        }
        String successor = Replacements.successor(observed, membership, id)
                .map(observed.names()::pod)
                .orElse("a new member");
        String text = "The operator is replacing " + observed.names().pod(id) + " with " + successor;
        return Optional.of(new Explanation(text, null, true));
    }
}
