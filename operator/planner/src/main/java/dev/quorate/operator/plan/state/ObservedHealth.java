package dev.quorate.operator.plan.state;

import dev.quorate.admin.diagnosis.Health;
import dev.quorate.admin.diagnosis.Observation;
import dev.quorate.admin.diagnosis.Platform;
import dev.quorate.admin.diagnosis.Problem;
import dev.quorate.operator.desired.meta.Labels;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Applies the diagnosis of {@code kubectl quorate status} and the console to what the operator has observed. */
public final class ObservedHealth {
    /** Stands for the unreadable namespaces if they are chosen by label, because the operator cannot name those. */
    public static final String SELECTED_NAMESPACES = "*";

    private ObservedHealth() {}

    /** An ensemble has no problems while none of its members is expected to serve. Nothing is concluded either while
     * a member runs an old release, which would count as unreachable. */
    public static Health of(ObservedState observed) {
        boolean expected = observed.isBootstrapped()
                && !Boolean.TRUE.equals(observed.spec().hibernated())
                && observed.pods().values().stream().noneMatch(ObservedPod::runsOldRelease);
        List<Observation> members = IdentityResolver.of(observed)
                .filter(identity -> expected)
                .map(identity -> members(observed, Membership.of(observed, identity)))
                .orElse(List.of());
        Health health = Health.of(members, Platform.KUBERNETES);
        return new Health(
                Stream.concat(health.problems().stream(), unreadableNamespaces(observed).stream())
                        .toList(),
                health.tolerance());
    }

    private static Optional<Problem> unreadableNamespaces(ObservedState observed) {
        List<String> namespaces = observed.ensemble().unreadableNamespaces();
        if (namespaces.contains(SELECTED_NAMESPACES)) {
            return Optional.of(new Problem(
                    Problem.Code.TenantNamespaceUnreadable,
                    null,
                    null,
                    null,
                    "spec.tenants.namespaceSelector needs an operator that watches all namespaces. This one neither"
                            + " serves nor revokes the tenants outside watch.namespaces",
                    "Run helm upgrade with watch.allNamespaces, or list the namespaces by name and remove the selector.",
                    false));
        }
        return namespaces.isEmpty()
                ? Optional.empty()
                : Optional.of(new Problem(
                        Problem.Code.TenantNamespaceUnreadable,
                        null,
                        null,
                        null,
                        "The operator cannot read " + Plurals.noun(namespaces.size(), "namespace") + " "
                                + String.join(", ", namespaces)
                                + " of spec.tenants, so it neither serves the tenants there nor revokes those that are deleted",
                        "If the team has left, remove its namespace from spec.tenants.namespaces, which revokes its passwords. Otherwise"
                                + " run helm upgrade with it in watch.namespaces. If it stays Terminating, remove the finalizer "
                                + Labels.DELETE_DATA + " from its EnsembleTenants.",
                        false));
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
                observed.isTerminating(id),
                pod == null ? null : pod.node(),
                observed.zone(id).orElse(null),
                observed.report(id)
                        .<Observation.Response>map(report -> new Observation.Answer(report.vitals()))
                        .orElseGet(() -> new Observation.Silence(error, observed.serves(id))));
    }
}
