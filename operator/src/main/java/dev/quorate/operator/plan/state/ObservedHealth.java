package dev.quorate.operator.plan.state;

import dev.quorate.admin.diagnosis.Health;
import dev.quorate.admin.diagnosis.Observation;
import dev.quorate.admin.diagnosis.Platform;
import java.util.List;
import java.util.Objects;

/** Applies the diagnosis of {@code kubectl quorate status} and the console to what the operator has observed. */
public final class ObservedHealth {
    private ObservedHealth() {}

    /** An ensemble has no problems while none of its members is expected to serve. */
    public static Health of(ObservedState observed) {
        boolean expected = observed.isBootstrapped()
                && !Boolean.TRUE.equals(observed.spec().hibernated());
        List<Observation> members = IdentityResolver.of(observed)
                .filter(identity -> expected)
                .map(identity -> members(observed, Membership.of(observed, identity)))
                .orElse(List.of());
        return Health.of(members, Platform.KUBERNETES);
    }

    /** If the membership is only a guess, a member without a PVC may have been removed long ago. */
    private static List<Observation> members(ObservedState observed, Membership membership) {
        return membership.all().stream()
                .filter(id -> !membership.isGuess() || observed.pvcs().containsKey(id))
                .map(id -> member(observed, id, membership.voters().contains(id)))
                .toList();
    }

    private static Observation member(ObservedState observed, int id, boolean voter) {
        ObservedPod pod = observed.pods().get(id);
        String error = pod == null
                ? "it has no Pod"
                : Objects.requireNonNullElse(pod.status().invalidReply(), "Pod " + pod.name() + " sends no status");
        return new Observation(
                id,
                "Member " + id,
                voter,
                pod == null ? null : pod.node(),
                observed.zone(id).orElse(null),
                observed.report(id)
                        .<Observation.Response>map(report -> new Observation.Answer(report.vitals()))
                        .orElseGet(() -> new Observation.Silence(error, observed.serves(id))));
    }
}
