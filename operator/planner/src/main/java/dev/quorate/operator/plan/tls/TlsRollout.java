package dev.quorate.operator.plan.tls;

import dev.quorate.crds.TlsSpec.ClientMode;
import dev.quorate.operator.desired.tls.TlsModes;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.ObservedTls;
import java.util.IntSummaryStatistics;
import java.util.List;

/**
 * Switches TLS on and off by giving the planner one intermediate spec after another, each an ordinary rolling update.
 *
 * <p>Invariant: on each port, all {@link ObservedTls#modes modes that are in use} are equal or adjacent, so any two
 * members can talk to each other. The next mode is the one closest to the spec that keeps this true. It follows from the
 * Pods and PVCs alone, so the operator may be killed and the spec may be reverted at any point.
 */
public final class TlsRollout {
    private TlsRollout() {}

    /** Returns the observed state with the TLS modes that members can be given now. */
    public static ObservedState apply(ObservedState observed) {
        if (!ObservedTls.needsCertificate(observed)) {
            return observed;
        }
        return observed.with(observed.spec().toBuilder()
                .tls(next(observed).into(observed.spec().tls()))
                .build());
    }

    /** Returns the modes of the current rolling update. A new ensemble starts in the modes of its spec. */
    private static TlsModes next(ObservedState observed) {
        TlsModes wanted = TlsModes.of(observed.spec().tls());
        List<TlsModes> used = ObservedTls.modes(observed);
        if (used.isEmpty() || used.equals(List.of(wanted))) {
            return wanted;
        }
        boolean mayRaise = observed.ensemble().certificateAssumed() || hasCertificateFor(observed, wanted);
        ClientMode clients = ClientPortGate.isClosed(observed) ? ClientMode.Optional : wanted.clients();
        return new TlsModes(
                toward(wanted.peers(), used.stream().map(TlsModes::peers).toList(), mayRaise),
                toward(wanted.admin(), used.stream().map(TlsModes::admin).toList(), mayRaise),
                toward(clients, used.stream().map(TlsModes::clients).toList(), mayRaise),
                // Clients that are identified by their certificates keep their identity until TLS is off.
                wanted.clients() == ClientMode.Disabled
                        ? used.stream()
                                .map(TlsModes::clientAuth)
                                .max(Enum::compareTo)
                                .orElseThrow()
                        : wanted.clientAuth());
    }

    /** The modes of a port are declared in order, from plain text to TLS only. */
    private static <M extends Enum<M>> M toward(M wanted, List<M> used, boolean mayRaise) {
        List<M> order = List.of(wanted.getDeclaringClass().getEnumConstants());
        IntSummaryStatistics range = used.stream().mapToInt(order::indexOf).summaryStatistics();
        int highest = Math.min(range.getMin() + 1, mayRaise ? Integer.MAX_VALUE : range.getMax());
        return order.get(Math.min(Math.max(order.indexOf(wanted), range.getMax() - 1), highest));
    }

    private static boolean hasCertificateFor(ObservedState observed, TlsModes wanted) {
        return ObservedTls.mounted(observed)
                .flatMap(observed.certificates()::usable)
                .filter(bundle -> bundle.defect(
                                observed.names(),
                                wanted,
                                observed.planningInputs().time())
                        .isEmpty())
                .isPresent();
    }
}
