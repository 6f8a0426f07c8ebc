package dev.quorate.operator.plan;

import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.plan.state.IdentityResolver;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.storage.LogVolumeRules;
import java.util.Optional;

/** Derives the {@link DesiredState} of an ensemble from its observed state. */
public final class DesiredStates {
    private DesiredStates() {}

    /** Returns the desired state, or empty if the ensemble's identity cannot be determined. */
    static Optional<DesiredState> of(ObservedState observed) {
        return IdentityResolver.of(observed).map(identity -> of(observed, identity, Membership.of(observed, identity)));
    }

    /** Returns the desired state of an ensemble whose identity is known. */
    public static DesiredState of(ObservedState observed, ClusterIdentity identity, Membership membership) {
        return new DesiredState(
                observed.names(),
                observed.owner(),
                observed.spec(),
                identity,
                observed.isBootstrapped() ? membership.all() : identity.initialMembers(),
                LogVolumeRules.members(observed),
                observed.hasFullMemoryRequest(),
                observed.ensemble().defaults());
    }
}
