package dev.quorate.operator.status;

import dev.quorate.crds.AccessStatus;
import dev.quorate.operator.desired.meta.Defaults;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.plan.objects.DefaultPolicy;
import dev.quorate.operator.plan.state.ObservedState;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Computes {@code status.access}. Each command keeps the clients that are admitted now. */
final class AccessStatuses {
    private AccessStatuses() {}

    static AccessStatus of(ObservedState observed) {
        return new AccessStatus(
                clients(observed),
                observed.spec().tls() != null
                        ? null
                        : "The peer and admin ports use plain text. To encrypt them in three rolling updates, after"
                                + " which only clients, probes and /metrics stay plain: "
                                + observed.names().patchCommand(Defaults.TLS_PATCH));
    }

    private static String clients(ObservedState observed) {
        ResourceNames names = observed.names();
        String policy = "NetworkPolicy " + names.defaultNetworkPolicy();
        if (DefaultPolicy.isWanted(observed)) {
            return policy
                    + (DefaultPolicy.live(observed).isPresent() ? " admits" : " is not in place yet. It will admit")
                    + " clients in " + DefaultPolicy.describeAdmitted(observed)
                    + DefaultPolicy.other(observed)
                            .map(
                                    other -> ". NetworkPolicy " + other
                                            + " also selects the members, so your own policies must admit any other client, Prometheus and the callers of sidecars")
                            .orElse(". Other clients time out")
                    + ". To add a namespace: " + annotate(observed);
        }
        Optional<String> other = DefaultPolicy.other(observed).filter(name -> DefaultPolicy.isLeaving(observed));
        if (other.isPresent()) {
            return policy + " stays, because NetworkPolicy " + other.get()
                    + " also selects the members, and alone may close ports 2888 and 8080. Once your policies admit"
                    + " the members, the operator and the clients: " + names.kubectl() + "delete networkpolicy "
                    + names.defaultNetworkPolicy();
        }
        if (DefaultPolicy.isLeaving(observed)) {
            return policy + " still limits the clients, but is no longer needed. If this lasts, see the conditions";
        }
        if (observed.spec().networkPolicy() != null) {
            return "NetworkPolicy " + names.networkPolicy() + " admits the clients in spec.networkPolicy.clients and"
                    + " spec.tenants. Other clients time out. To add a namespace, list it in the first of these";
        }
        return "The operator has no NetworkPolicy for the members, because "
                + DefaultPolicy.yieldsTo(observed).orElseGet(() -> skipped(observed));
    }

    private static String skipped(ObservedState observed) {
        String limit = ". If no policy of yours selects them, any Pod can connect. In that case, to admit only "
                + DefaultPolicy.describeAdmitted(observed) + ", and the namespaces of your other clients: "
                + annotate(observed);
        return switch (observed.ensemble().defaults()) {
            case OTHER_POLICY -> "another policy selected them when the Ensemble was created" + limit;
            case POLICY_REFUSED -> "it could not list or create one when the Ensemble was created" + limit;
            case NONE, ALL -> "the Ensemble is from before release 0.9.0" + limit;
        };
    }

    /** No namespace can have the placeholder's name, so a command that is pasted as it is cuts off no client. */
    private static String annotate(ObservedState observed) {
        return observed.names()
                .annotateCommand(Stream.concat(DefaultPolicy.listed(observed).stream(), Stream.of("NAMESPACE"))
                        .collect(Collectors.joining(",", Labels.CLIENT_NAMESPACES + "=", "")));
    }
}
