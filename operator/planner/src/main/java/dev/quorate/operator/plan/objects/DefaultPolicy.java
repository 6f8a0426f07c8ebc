package dev.quorate.operator.plan.objects;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.PodTemplate;
import dev.quorate.crds.ServiceTemplate;
import dev.quorate.crds.TenantsSpec;
import dev.quorate.crds.TlsSpec.ClientAuth;
import dev.quorate.crds.TlsSpec.ClientMode;
import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.desired.meta.Defaults;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Selectors;
import dev.quorate.operator.desired.network.NetworkPolicies;
import dev.quorate.operator.desired.tls.TlsModes;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Decides whether an ensemble has the NetworkPolicy of its {@link Defaults}, and what that admits. */
public final class DefaultPolicy {
    /** In {@link Labels#CLIENT_NAMESPACES}, it turns the policy off. */
    public static final String ANY = "*";

    private static final Pattern NAMESPACE = Pattern.compile("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?");

    private DefaultPolicy() {}

    /** An ensemble that was created beside another policy gets its own while one selects the members, and keeps it. */
    public static boolean isWanted(ObservedState observed) {
        Defaults defaults = observed.ensemble().defaults();
        return (isAsked(observed)
                        || defaults == Defaults.ALL
                        || (defaults == Defaults.OTHER_POLICY
                                && (other(observed).isPresent()
                                        || live(observed).isPresent())))
                && yieldsTo(observed).isEmpty();
    }

    /** The annotation also asks for the policy. A mistyped one neither adds the policy nor removes it. */
    public static boolean isAsked(ObservedState observed) {
        return observed.planningInputs().annotations().containsKey(Labels.CLIENT_NAMESPACES)
                && (problem(observed).isEmpty() || live(observed).isPresent());
    }

    /** Returns how the Ensemble itself says who may connect, as a clause. */
    public static Optional<String> yieldsTo(ObservedState observed) {
        EnsembleSpec spec = observed.spec();
        if (spec.networkPolicy() != null) {
            return Optional.of("spec.networkPolicy is set");
        }
        if (Stream.ofNullable(spec.services())
                .flatMap(services -> Stream.of(services.client(), services.leader()))
                .filter(Objects::nonNull)
                .anyMatch(ServiceTemplate::reachesOutside)) {
            return Optional.of("spec.services exposes a Service outside the cluster");
        }
        if (requiresLogin(observed)) {
            return Optional.of("clients must log in");
        }
        return entries(observed).contains(ANY)
                ? Optional.of("the annotation " + Labels.CLIENT_NAMESPACES + " has " + ANY)
                : Optional.empty();
    }

    /** Until the rolling update has ended, a member without the requirement runs or may come back. */
    private static boolean requiresLogin(ObservedState observed) {
        return Stream.of(
                        Stream.of(PodInputs.of(observed.spec())),
                        observed.pods().values().stream()
                                .map(pod -> pod.origin().inputs()),
                        observed.memberPvcs().stream().map(pvc -> pvc.recorded().inputs()))
                .flatMap(inputs -> inputs)
                .filter(Objects::nonNull)
                .allMatch(DefaultPolicy::requiresLogin);
    }

    private static boolean requiresLogin(PodInputs inputs) {
        TlsModes tls = PodInputs.tlsModes(inputs);
        return (inputs.auth() != null && Boolean.TRUE.equals(inputs.auth().required()))
                || (tls.clients() == ClientMode.Required && tls.clientAuth() == ClientAuth.Need);
    }

    public static NetworkPolicy policy(ObservedState observed) {
        var clients = new ArrayList<>(
                NetworkPolicies.clients(listed(observed), observed.spec().tenants()));
        if (admitsOwnNamespace(observed)) {
            clients.addFirst(NetworkPolicies.ownNamespace());
        }
        if (other(observed).isPresent()) {
            return closed(observed, clients);
        }
        NetworkPolicy open = NetworkPolicies.openDefault(observed.names(), observed.owner(), clients);
        return alwaysAdmitsOwnNamespace(observed)
                ? open
                : open.edit()
                        .editMetadata()
                        .addToAnnotations(Labels.TEMPORARY_ADMISSION, "true")
                        .endMetadata()
                        .build();
    }

    /** Returns a policy that is no longer wanted but {@link #stays}, with the clients that it has. */
    public static Optional<NetworkPolicy> remnant(ObservedState observed) {
        return live(observed).filter(policy -> stays(observed)).map(policy -> closed(observed, lastingClients(policy)));
    }

    private static List<NetworkPolicyPeer> lastingClients(NetworkPolicy policy) {
        boolean isTemporary =
                Labels.annotation(policy, Labels.TEMPORARY_ADMISSION).isPresent();
        return NetworkPolicies.clientsOf(policy).stream()
                .filter(client -> !(isTemporary && client.equals(NetworkPolicies.ownNamespace())))
                .toList();
    }

    private static NetworkPolicy closed(ObservedState observed, List<NetworkPolicyPeer> clients) {
        return NetworkPolicies.closedDefault(
                observed.names(),
                observed.owner(),
                clients,
                observed.planningInputs().operatorNamespace(),
                observed.usesIpv6());
    }

    private static boolean admitsOwnNamespace(ObservedState observed) {
        return other(observed).isEmpty() || alwaysAdmitsOwnNamespace(observed);
    }

    /**
     * The policy beside which an ensemble was created decides on the Pods of its namespace, unless an empty annotation asks
     * for just them, or ours already admits them without a limit.
     */
    private static boolean alwaysAdmitsOwnNamespace(ObservedState observed) {
        return observed.ensemble().defaults() != Defaults.OTHER_POLICY
                || (isAsked(observed) && entries(observed).isEmpty())
                || live(observed)
                        .filter(policy -> lastingClients(policy).contains(NetworkPolicies.ownNamespace()))
                        .isPresent();
    }

    /** Returns the policy if it exists and is the ensemble's. */
    public static Optional<NetworkPolicy> live(ObservedState observed) {
        return observed.live("NetworkPolicy", observed.names().defaultNetworkPolicy())
                .filter(policy -> OptionalObjects.isOurs(observed, policy))
                .map(NetworkPolicy.class::cast);
    }

    /** Returns the valid names in the annotation. */
    public static List<String> listed(ObservedState observed) {
        return entries(observed).stream().filter(NAMESPACE.asMatchPredicate()).toList();
    }

    private static List<String> entries(ObservedState observed) {
        String text = observed.planningInputs().annotations().getOrDefault(Labels.CLIENT_NAMESPACES, "");
        return Stream.of(text.split(","))
                .map(String::strip)
                .filter(entry -> !entry.isEmpty())
                .distinct()
                .toList();
    }

    /** Returns the namespaces whose clients the policy admits, such as "the namespaces a, b". */
    public static String describeAdmitted(ObservedState observed) {
        TenantsSpec tenants = observed.spec().tenants();
        List<String> names = Stream.concat(
                        Stream.of(observed.names().namespace()).filter(own -> admitsOwnNamespace(observed)),
                        listed(observed).stream())
                .distinct()
                .toList();
        if (names.isEmpty()) {
            return tenants == null ? "no namespace" : "the namespaces of spec.tenants";
        }
        return (names.size() == 1 ? "the namespace " : "the namespaces ")
                + String.join(", ", names)
                + (tenants == null ? "" : " and those of spec.tenants");
    }

    /** Reports an entry of the annotation that is left out. It blocks nothing else. */
    public static Optional<Problem> problem(ObservedState observed) {
        List<String> entries = entries(observed);
        return entries.stream()
                .filter(entry -> !entry.equals(ANY) && !NAMESPACE.matcher(entry).matches())
                .findFirst()
                .map(entry -> new Problem(
                        Problem.Reason.InvalidSpec,
                        "Entry " + (entries.indexOf(entry) + 1) + " of the annotation " + Labels.CLIENT_NAMESPACES
                                + " is not the name of a namespace: list lowercase names, separated by commas"));
    }

    /** Whether the ensemble has stored no {@link Defaults} yet. */
    public static boolean isUndecided(ObservedState observed) {
        return observed.memberPvcs().isEmpty() && observed.ensemble().bootstrappedClusterId() == null;
    }

    /**
     * Whether the policy is to go, and no policy of the ensemble takes its place. Any other policy that selects the members
     * would then close the peer and admin ports, so the observed objects must include those of {@link #others}.
     */
    public static boolean isLeaving(ObservedState observed) {
        return live(observed).isPresent()
                && !isWanted(observed)
                && observed.live("NetworkPolicy", observed.names().networkPolicy())
                        .filter(own -> observed.spec().networkPolicy() != null && OptionalObjects.isOurs(observed, own))
                        .isEmpty();
    }

    /** Whether the policy is not deleted, because the other one alone may close the members' ports. */
    public static boolean stays(ObservedState observed) {
        return isLeaving(observed) && other(observed).isPresent();
    }

    /** Returns the first of the observed {@link #others}. */
    public static Optional<String> other(ObservedState observed) {
        List<NetworkPolicy> all = observed.objects().stream()
                .filter(NetworkPolicy.class::isInstance)
                .map(NetworkPolicy.class::cast)
                .filter(policy -> !OptionalObjects.isOurs(observed, policy))
                .toList();
        return all.isEmpty()
                ? Optional.empty()
                : others(observed, all).stream()
                        .map(policy -> policy.getMetadata().getName())
                        .sorted()
                        .findFirst();
    }

    /** Returns the ingress policies that select a member, and that no operator has created for this ensemble. */
    public static List<NetworkPolicy> others(ObservedState observed, List<NetworkPolicy> policies) {
        List<Map<String, String>> members = memberLabels(observed);
        return policies.stream()
                .filter(policy -> !OptionalObjects.hasOurLabels(observed, policy)
                        && !policy.getSpec().getPolicyTypes().equals(List.of("Egress"))
                        && members.stream()
                                .anyMatch(labels ->
                                        Selectors.matches(policy.getSpec().getPodSelector(), labels)))
                .toList();
    }

    /** Returns the labels that members have or will have. */
    private static List<Map<String, String>> memberLabels(ObservedState observed) {
        var future = new HashMap<>(observed.owner().common().labels());
        Optional.ofNullable(observed.spec().podTemplate())
                .map(PodTemplate::labels)
                .ifPresent(future::putAll);
        future.putAll(Labels.common(observed.names()));
        future.putAll(Map.of(Labels.MEMBER_ID, "1", Labels.VOTER, "true", Labels.ROLE, Labels.LEADER));
        return Stream.concat(
                        Stream.of(future),
                        observed.objects().stream()
                                .filter(object -> object.getKind().equals("Pod"))
                                .map(pod -> pod.getMetadata().getLabels()))
                .toList();
    }
}
