package dev.quorate.operator.forecast;

import dev.quorate.crds.AuthSpec;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.NetworkPolicySpec;
import dev.quorate.crds.ServiceTemplate;
import dev.quorate.crds.ServicesSpec;
import dev.quorate.crds.TenantLimits;
import dev.quorate.crds.TenantsSpec;
import dev.quorate.crds.TlsSpec;
import dev.quorate.crds.TlsSpec.ClientAuth;
import dev.quorate.crds.TlsSpec.ClientMode;
import dev.quorate.operator.desired.tls.TlsAnnotations;
import dev.quorate.operator.plan.objects.DefaultPolicy;
import dev.quorate.operator.plan.state.ObservedState;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the clients that could connect before a change, and cannot afterwards. No step shows them, so this compares the
 * two specs. It does not know whether such clients exist.
 */
final class Lockouts {
    static final String NO_CLIENT = "The NetworkPolicy admits no client, because spec.networkPolicy.clients is empty";

    private static final String DEFAULT_MAX_CLIENT_CNXNS = "60";

    private final List<String> found = new ArrayList<>();

    /** One field before and after the change. */
    private record Change<T>(Optional<T> before, Optional<T> after) {
        <F> Change<F> field(Function<T, @Nullable F> getter) {
            return new Change<>(before.map(getter), after.map(getter));
        }

        boolean differs() {
            return !before.equals(after);
        }

        boolean getsNewValue() {
            return differs() && after.isPresent();
        }

        boolean losesValue() {
            return differs() && before.isPresent();
        }

        boolean becomes(T value) {
            return differs() && after.equals(Optional.of(value));
        }
    }

    private Lockouts() {}

    /** @param after the state in which the change has taken effect */
    static List<String> between(Ensemble stored, Ensemble applied, ObservedState before, ObservedState after) {
        var ensemble = new Change<>(Optional.of(stored), Optional.of(applied));
        Change<EnsembleSpec> spec = ensemble.field(each -> each.getSpec());
        var lockouts = new Lockouts();
        lockouts.networkPolicy(spec.field(EnsembleSpec::networkPolicy), admitsNoClient(applied.getSpec()));
        lockouts.defaultPolicy(before, after);
        lockouts.service("client", spec.field(EnsembleSpec::services).field(ServicesSpec::client));
        lockouts.service("leader", spec.field(EnsembleSpec::services).field(ServicesSpec::leader));
        lockouts.tls(
                spec.field(EnsembleSpec::tls),
                ensemble.field(each -> each.getMetadata().getAnnotations().get(TlsAnnotations.ROTATE_CA)));
        lockouts.auth(spec.field(EnsembleSpec::auth));
        lockouts.tenants(spec.field(EnsembleSpec::tenants));
        lockouts.connectionLimit("address", spec.field(Lockouts::maxClientCnxns));
        return lockouts.found;
    }

    static boolean admitsNoClient(EnsembleSpec spec) {
        NetworkPolicySpec policy = spec.networkPolicy();
        return policy != null
                && (policy.clients() == null || policy.clients().isEmpty())
                && (spec.tenants() == null
                        || (spec.tenants().namespaces().isEmpty()
                                && spec.tenants().namespaceSelector() == null));
    }

    private void networkPolicy(Change<NetworkPolicySpec> policy, boolean admitsNoClient) {
        if (policy.after.isEmpty()) {
            return;
        }
        Change<List<NetworkPolicyPeer>> clients = policy.field(NetworkPolicySpec::clients);
        List<NetworkPolicyPeer> admitted = clients.after.orElse(List.of());
        if (policy.before.isEmpty()) {
            found.add(
                    admitsNoClient
                            ? NO_CLIENT
                            : "The NetworkPolicy admits only spec.networkPolicy.clients and the tenants");
        } else if (removed(clients).stream().anyMatch(old -> admitted.stream().noneMatch(peer -> covers(peer, old)))) {
            found.add(admitsNoClient ? NO_CLIENT : "spec.networkPolicy.clients no longer lists all of its sources");
        }
    }

    private void defaultPolicy(ObservedState before, ObservedState after) {
        addIf(
                DefaultPolicy.isWanted(after)
                        && !(DefaultPolicy.isWanted(before)
                                && DefaultPolicy.listed(after).containsAll(DefaultPolicy.listed(before))),
                "The default NetworkPolicy admits only clients in " + DefaultPolicy.describeAdmitted(after));
    }

    /** An omitted Pod selector selects all Pods, but an omitted namespace selector only the Ensemble's namespace. */
    private static boolean covers(NetworkPolicyPeer peer, NetworkPolicyPeer old) {
        return Objects.equals(peer.getIpBlock(), old.getIpBlock())
                && selectsAllOf(peer.getPodSelector(), old.getPodSelector())
                && (peer.getNamespaceSelector() != null || old.getNamespaceSelector() == null)
                && selectsAllOf(peer.getNamespaceSelector(), old.getNamespaceSelector());
    }

    private static boolean selectsAllOf(@Nullable LabelSelector selector, @Nullable LabelSelector other) {
        LabelSelector narrow = Objects.requireNonNullElseGet(other, LabelSelector::new);
        return selector == null
                || (narrow.getMatchLabels()
                                .entrySet()
                                .containsAll(selector.getMatchLabels().entrySet())
                        && narrow.getMatchExpressions().containsAll(selector.getMatchExpressions()));
    }

    private void service(String name, Change<ServiceTemplate> service) {
        if (service.before.filter(ServiceTemplate::reachesOutside).isEmpty()) {
            return;
        }
        String subject = "The " + name + " Service ";
        addIf(
                service.after.filter(ServiceTemplate::reachesOutside).isEmpty()
                        || service.field(ServiceTemplate::nodePort).getsNewValue(),
                subject + "loses its present node port");
        Change<ServiceTemplate.Type> type = service.field(ServiceTemplate::type);
        if (type.before.equals(Optional.of(ServiceTemplate.Type.LoadBalancer))) {
            addIf(
                    type.differs()
                            || service.field(ServiceTemplate::loadBalancerClass).differs(),
                    subject + "loses its present load balancer");
            Change<List<String>> ranges = service.field(ServiceTemplate::loadBalancerSourceRanges);
            addIf(
                    !ranges.after.orElse(List.of()).isEmpty()
                            && (ranges.before.orElse(List.of()).isEmpty()
                                    || !removed(ranges).isEmpty()),
                    subject + "refuses clients outside its new loadBalancerSourceRanges");
        } else {
            addIf(
                    service.field(ServiceTemplate::externalTrafficPolicy).becomes(ServiceTemplate.TrafficPolicy.Local),
                    subject + "no longer responds on nodes without one of its members");
        }
    }

    private void tls(Change<TlsSpec> tls, Change<String> caRotation) {
        Change<ClientMode> mode = tls.field(TlsSpec::clients);
        addIf(mode.becomes(ClientMode.Required), "Clients without TLS can no longer connect");
        if (mode.before.orElse(ClientMode.Disabled) == ClientMode.Disabled) {
            return;
        } else if (mode.after.orElse(ClientMode.Disabled) == ClientMode.Disabled) {
            found.add("Clients with TLS can no longer connect");
            return;
        }
        Change<ClientAuth> clientAuth = tls.field(TlsSpec::clientAuth);
        addIf(clientAuth.becomes(ClientAuth.Need), "TLS clients without a certificate can no longer connect");
        addIf(clientAuth.becomes(ClientAuth.None), "Clients can no longer authenticate with a certificate");
        addIf(
                tls.field(TlsSpec::secretName).differs()
                        || tls.field(TlsSpec::issuerRef).differs()
                        || caRotation.getsNewValue(),
                "If the CA changes, clients that do not load the new one within spec.tls.caOverlapSeconds cannot connect");
        removed(tls.field(TlsSpec::dnsNames))
                .forEach(name -> found.add("The certificate is no longer valid for clients that connect to " + name));
    }

    private void auth(Change<AuthSpec> auth) {
        addIf(auth.field(AuthSpec::required).becomes(true), "Clients that do not authenticate are disconnected");
        String lost = "Clients can no longer log in with the present spec.auth.";
        addIf(auth.field(AuthSpec::usersSecret).losesValue(), lost + "usersSecret");
        addIf(auth.field(AuthSpec::superUserSecret).losesValue(), lost + "superUserSecret");
        addIf(auth.field(AuthSpec::kerberos).losesValue(), lost + "kerberos");
    }

    private void tenants(Change<TenantsSpec> tenants) {
        Change<LabelSelector> selector = tenants.field(TenantsSpec::namespaceSelector);
        String unless = selector.after.isPresent() ? ", unless spec.tenants.namespaceSelector selects it" : "";
        removed(tenants.field(TenantsSpec::namespaces))
                .forEach(name -> found.add("The tenants of namespace " + name + " lose their access" + unless));
        addIf(
                selector.before.isPresent()
                        && (selector.after.isEmpty() || !selectsAllOf(selector.after.get(), selector.before.get())),
                "The tenants of each namespace that spec.tenants no longer selects or lists lose their access");
        if (tenants.before.isPresent()) {
            connectionLimit("tenant", tenants.field(TenantsSpec::maxLimits).field(TenantLimits::connections));
        }
    }

    /** Returns null for no limit, and for an invalid one, which the planner refuses. */
    private static @Nullable Long maxClientCnxns(EnsembleSpec spec) {
        Map<String, String> config = Objects.requireNonNullElse(spec.config(), Map.of());
        String limit = config.getOrDefault("maxClientCnxns", DEFAULT_MAX_CLIENT_CNXNS);
        return limit.matches("0*[1-9]\\d{0,9}") ? Long.valueOf(limit) : null;
    }

    private void connectionLimit(String source, Change<Long> limit) {
        limit.after
                .filter(most -> most < limit.before.orElse(Long.MAX_VALUE))
                .ifPresent(most -> found.add("A member refuses more than " + most + " connections from one " + source));
    }

    private static <T> List<T> removed(Change<List<T>> list) {
        var removed = new ArrayList<>(list.before.orElse(List.of()));
        list.after.ifPresent(removed::removeAll);
        return removed;
    }

    private void addIf(boolean applies, String message) {
        if (applies) {
            found.add(message);
        }
    }
}
