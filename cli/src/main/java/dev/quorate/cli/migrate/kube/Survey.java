package dev.quorate.cli.migrate.kube;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.crds.AuthSpec;
import dev.quorate.crds.EnsembleNames;
import dev.quorate.crds.TlsSpec;
import dev.quorate.operator.desired.meta.Defaults;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Selectors;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a ZooKeeper StatefulSet can be migrated, and derives the {@link MigrationPlan} and the warnings. It works
 * on objects that the caller has read from the namespace, and sends no request.
 *
 * @param tls the Ensemble's {@code spec.tls}
 * @param member the Pod of any member
 * @param settings ZooKeeper's, by their keys in zoo.cfg
 */
record Survey(
        MigrationNames names,
        @Nullable TlsSpec tls,
        Pod member,
        StatefulSet statefulSet,
        SourceStatefulSet source,
        Map<String, String> settings,
        List<Service> services,
        List<NetworkPolicy> networkPolicies) {

    /** Fails if the Ensemble's own objects would take the names of ZooKeeper's. */
    static void requireDistinctNames(MigrationNames names, String statefulSet) {
        if (names.ensemble().equals(statefulSet)) {
            throw CliException.usage(
                    "The Ensemble needs another name than the StatefulSet, because their Pods, PVCs and the Service "
                            + statefulSet + "-client would have the same names");
        }
    }

    /** @throws CliException if clients would not reach the Ensemble, or the bridge would not reach ZooKeeper */
    MigrationPlan plan(BridgeOptions options, Duration nameWait, boolean guarded) {
        List<Service> used = clientServices();
        List<String> headless =
                used.stream().filter(Survey::isHeadless).map(Survey::name).toList();
        if (!headless.contains(source.headlessService())) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "The StatefulSet's Service " + source.headlessService()
                            + " is missing, is not headless, or does not select its Pods");
        }
        String clientService = EnsembleNames.clientService(names.ensemble());
        if (used.stream().anyMatch(service -> name(service).equals(clientService))) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "The Ensemble needs another name, because ZooKeeper has the Service " + clientService);
        }
        requireSameClientSecurity();
        Container zooKeeper = statefulSet.getSpec().getTemplate().getSpec().getContainers().stream()
                .filter(container -> container.getName().equals(source.container()))
                .findFirst()
                .orElseThrow();
        BridgeSpec bridge = options.resolve(BridgeJob.memberContainer(member), zooKeeper);
        var volumes = new ServerVolumes(statefulSet, zooKeeper, settings);
        ServerDisk disk = source.quorums()
                .indispensable(source.servers())
                .map(server -> volumes.disk(new ZooKeeperPod(server)))
                .orElse(null);
        if (disk == null && source.usesQuorumTls() && bridge.tlsSecret() == null) {
            throw CliException.usage(
                    "ZooKeeper uses TLS between its servers: name their certificate with --quorum-tls-secret");
        }
        if (disk == null && source.requiresQuorumSasl() && bridge.jaasSecret() == null) {
            throw CliException.usage(
                    "ZooKeeper requires SASL between its servers: name their login with --quorum-jaas-secret");
        }
        List<String> pvcs = source.pods().stream()
                .flatMap(pod -> volumes.pvcs(pod).stream())
                .distinct()
                .toList();
        return new MigrationPlan(
                source,
                used.stream()
                        .filter(service -> !isHeadless(service))
                        .map(Survey::name)
                        .toList(),
                headless,
                pvcs,
                bridge,
                nameWait.toMillis(),
                guarded,
                disk,
                volumes.hasPvcs(source.pods().getFirst()) ? null : true);
    }

    /** Returns an old name under which clients reach all servers, with its port. */
    String address() {
        var routes = new Routes(names, source);
        return clientServices().stream()
                .filter(service -> !isHeadless(service))
                .map(service -> name(service) + ":"
                        + routes.clientPorts(service.getSpec()).getFirst().getPort())
                .findFirst()
                .orElse(source.headlessService() + ":" + source.clientPort());
    }

    /** Leaves out the Services for metrics and for the admin server, and the aliases of an earlier run. */
    private List<Service> clientServices() {
        var routes = new Routes(names, source);
        return services.stream()
                .filter(service -> !service.getMetadata().getLabels().containsKey(MigrationNames.MIGRATED_TO))
                .filter(service -> source.pods().stream().anyMatch(pod -> Selectors.selects(service, labels(pod))))
                .filter(service -> name(service).equals(source.headlessService())
                        || !routes.clientPorts(service.getSpec()).isEmpty())
                .toList();
    }

    private void requireSameClientSecurity() {
        if (source.securePort() != 0 && clientMode() == TlsSpec.ClientMode.Disabled) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "ZooKeeper accepts clients with TLS, but the Ensemble does not: set spec.tls.clients to Optional");
        }
        if (source.securePort() == 0 && clientMode() == TlsSpec.ClientMode.Required) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "ZooKeeper's clients use plain text, but the Ensemble requires TLS: set spec.tls.clients to Optional");
        }
    }

    private TlsSpec.ClientMode clientMode() {
        return tls == null ? TlsSpec.ClientMode.Disabled : tls.clients();
    }

    MigrationPolicies policies() {
        List<NetworkPolicy> foreign = networkPolicies.stream()
                .filter(policy -> !policy.getMetadata().getLabels().containsKey(MigrationNames.MIGRATED_TO))
                .filter(policy -> !isDefault(policy))
                .toList();
        return new MigrationPolicies(
                names,
                source,
                foreign,
                labels(source.pods().getFirst()),
                member.getMetadata().getLabels());
    }

    /**
     * Whether the Ensemble's default policy would refuse clients of ZooKeeper. A further policy is no remedy: it would
     * close the peer and admin ports as soon as the operator removes its own.
     *
     * @param annotations the Ensemble's. They also show a policy that the operator has yet to create, as after an abort
     */
    boolean liftsDefaultPolicy(Map<String, String> annotations) {
        String listed = annotations.get(Labels.CLIENT_NAMESPACES);
        boolean asked = listed == null
                ? Objects.equals(Defaults.ALL.text(), annotations.get(Labels.DEFAULTS))
                : !listed.contains("*");
        return (asked || networkPolicies.stream().anyMatch(this::isDefault))
                && policies().needsOpenMembers();
    }

    private boolean isDefault(NetworkPolicy policy) {
        return name(policy).equals(EnsembleNames.defaultNetworkPolicy(names.ensemble()));
    }

    /** Returns what could surprise the administrator, apart from what {@link Managers} finds. */
    List<String> warnings() {
        var warnings = new ArrayList<String>();
        if ("yes".equals(source.settings().get("skipACL"))) {
            warnings.add(
                    "ZooKeeper runs with skipACL=yes. Unless the Ensemble does too, the ACLs in the tree may lock clients out.");
        }
        if (source.securePort() != 0) {
            warnings.add(
                    "Clients with TLS must trust the members' certificate, and it must list the old names (spec.tls.dnsNames)."
                            + (clientMode() == TlsSpec.ClientMode.Required
                                    ? " Clients without TLS will be locked out."
                                    : ""));
        }
        return warnings;
    }

    /** Returns the ways in which the Ensemble admits clients that ZooKeeper refuses, each with its remedy. */
    List<String> exposures(@Nullable AuthSpec auth) {
        var exposures = new ArrayList<String>();
        new ClientAuthentication(settings).exposure(auth).ifPresent(exposures::add);
        if (policies().membersAreMoreOpen()) {
            exposures.add("NetworkPolicies limit ZooKeeper's clients, but not the Ensemble's: set spec.networkPolicy");
        }
        return exposures;
    }

    private Map<String, String> labels(ZooKeeperPod pod) {
        var labels =
                new HashMap<>(statefulSet.getSpec().getTemplate().getMetadata().getLabels());
        labels.putAll(pod.selector());
        labels.put("apps.kubernetes.io/pod-index", pod.ordinal());
        return labels;
    }

    private static boolean isHeadless(Service service) {
        return "None".equals(service.getSpec().getClusterIP());
    }

    private static String name(HasMetadata object) {
        return object.getMetadata().getName();
    }
}
