package dev.quorate.operator.plan.tenant;

import dev.quorate.crds.Condition;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** The condition that an EnsembleTenant has during a rotation of the CA. Its team may be unable to read the Ensemble. */
public final class CaWarning {
    public static final String TYPE = "CaOverlap";

    private CaWarning() {}

    /** The reasons are the values of the Ensemble's {@code status.tls.certificate}. */
    static Optional<Condition> of(TenantState state, String since) {
        return Optional.ofNullable(state.served())
                .filter(served -> hasPublishedCa(state, served))
                .map(TenantState.Served::caSwitch)
                .map(change -> new Condition(
                        TYPE,
                        Condition.Status.True,
                        change.done() ? "RetiringOldCa" : "TrustingNewCa",
                        ("Members %s to a certificate from a new CA at %s. From then on, a client with only the old CA"
                                        + " cannot connect. Restart each client that has not loaded the new ca.crt from Secret %s")
                                .formatted(
                                        change.done() ? "switched" : "switch",
                                        change.time().truncatedTo(ChronoUnit.SECONDS),
                                        state.name().secret()),
                        since,
                        state.metadata().getGeneration()));
    }

    /** An application that is restarted before its Secret has the new CA would load only the old one. */
    private static boolean hasPublishedCa(TenantState state, TenantState.Served served) {
        var tls = served.tls();
        return tls != null
                && state.ownSecret()
                        .filter(own -> own.data().entrySet().containsAll(tls.entrySet()))
                        .isPresent();
    }
}
