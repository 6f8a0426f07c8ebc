package dev.quorate.operator.reconcile;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.StorageSpec.ClaimPolicy;
import dev.quorate.operator.act.Nodes;
import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.CommonMetadata;
import dev.quorate.operator.desired.meta.Defaults;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.observe.ObservedStateMapper;
import dev.quorate.operator.plan.CordonHold;
import dev.quorate.operator.plan.DesiredStates;
import dev.quorate.operator.plan.balance.LeaderPreference;
import dev.quorate.operator.plan.state.IdentityResolver;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.NodeTrouble;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.ObservedState.PlanningInputs;
import dev.quorate.operator.plan.state.Refusals;
import dev.quorate.operator.reconcile.fleet.RolloutFollower;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the planner's view of an ensemble from the caches, the API server and the members' reports. */
final class EnsembleObserver {
    /** A Pod's node is read only when the Pod has not been Ready for this long, which spares most healthy starts. */
    private static final long NODE_CHECK_AFTER_MS = 2_000;

    private final String operatorNamespace;
    private final Nodes nodes;
    private final PodWarnings warnings;
    private final Caches caches;
    private final MemberPoller poller;
    private final LongSupplier clockMs;
    private final LongSupplier wallMs;
    private final String serverImage;

    /**
     * @param clockMs the monotonic clock that timestamps reports
     * @param wallMs the wall clock, for maintenance windows
     * @param serverImage the image of new ensembles whose spec names none, or empty
     */
    EnsembleObserver(
            KubernetesClient client,
            Caches caches,
            MemberPoller poller,
            LongSupplier clockMs,
            LongSupplier wallMs,
            String serverImage) {
        this.serverImage = serverImage;
        this.wallMs = wallMs;
        this.operatorNamespace = Objects.requireNonNullElse(client.getNamespace(), "default");
        this.nodes = new Nodes(client);
        this.warnings = new PodWarnings(pod -> client.v1()
                .events()
                .inNamespace(pod.getNamespace())
                .withField("involvedObject.uid", pod.getUid())
                .list()
                .getItems());
        this.caches = caches;
        this.poller = poller;
        this.clockMs = clockMs;
    }

    /** @param polled false before the members' first reports. If there are Pods, no step may be planned from that view */
    ObservedState observe(Ensemble ensemble, EnsembleState state, RolloutFollower rollout, boolean polled) {
        var names = new ResourceNames(
                ensemble.getMetadata().getNamespace(), ensemble.getMetadata().getName());
        var owner = new Owner(names.ensemble(), ensemble.getMetadata().getUid(), CommonMetadata.of(ensemble.getSpec()));
        if (Boolean.TRUE.equals(ensemble.getSpec().hibernated())) {
            state.timers().reset(); // Time in hibernation does not make a member lost.
        }
        String rebootstrapToken = ObservedStateMapper.annotation(ensemble, Labels.FOUND_AGAIN);
        SortedMap<Integer, PersistentVolumeClaim> stored = pvcs(ensemble, names);
        var pvcs = new TreeMap<Integer, ObservedPvc>();
        stored.forEach((id, pvc) -> pvcs.put(id, pvc(id, pvc, owner)));
        // For a new ensemble, OptionalObjectReader then checks whether it can have the NetworkPolicy.
        Defaults defaults = Defaults.stored(
                        Objects.requireNonNullElse(ensemble.getMetadata().getAnnotations(), Map.of()),
                        List.copyOf(stored.values()))
                .orElse(Defaults.ALL);
        Optional<ClusterIdentity> identity =
                IdentityResolver.of(ensemble.getSpec(), owner, rebootstrapToken, pvcs.values());
        SortedMap<Integer, ObservedPod> pods = pods(
                ensemble,
                state.timers(),
                names,
                owner,
                pvcs.values().stream()
                        .filter(pvc -> !pvc.removed())
                        .map(ObservedPvc::id)
                        .toList());
        var partial = new ObservedState(
                clockMs.getAsLong(),
                new ObservedState.Resource(
                        names,
                        owner,
                        defaults.applyTo(rollout.withImage(dataPvcs(ensemble, names), serverImage)),
                        ObservedStateMapper.annotation(ensemble, Labels.FOUNDED),
                        rebootstrapToken,
                        null,
                        List.of(),
                        false,
                        defaults),
                pvcs,
                pods,
                poller.latestReports(ResourceID.fromResource(ensemble), pods.values()),
                configMaps(ensemble, names, pods),
                PlanningInputs.NONE);
        return identity.map(known -> withNodesUnfitForLeader(
                        complete(partial, ensemble, state.secrets(), known, polled)
                                .with(planningInputs(partial, ensemble, state.timers(), known)),
                        known))
                .orElse(partial);
    }

    /** Adds the cordons that hold an eviction. Which Pod is next depends on all other observations. */
    ObservedState withCordons(ObservedState observed) {
        ResourceNames names = observed.names();
        return CordonHold.addTo(
                observed,
                pod -> pod.node() != null
                        && nodes.isTiedToCordonedNode(
                                pod.node(),
                                Stream.of(names.pvc(pod.id()), names.logPvc(pod.id()))
                                        .flatMap(name -> observed.live("PersistentVolumeClaim", name).stream())
                                        .map(PersistentVolumeClaim.class::cast)
                                        .toList()));
    }

    /** Returns the PVCs of current and former members. */
    List<PersistentVolumeClaim> cachedPvcs(Ensemble ensemble) {
        return caches.all(PersistentVolumeClaim.class, ensemble);
    }

    private PlanningInputs planningInputs(
            ObservedState observed, Ensemble ensemble, MemberStateTimers timers, ClusterIdentity identity) {
        SortedMap<Integer, ObservedPvc> logPvcs = logPvcs(observed, ensemble);
        return new PlanningInputs(
                Instant.ofEpochMilli(wallMs.getAsLong()),
                ObservedStateMapper.membersToReplace(ensemble),
                new ObservedState.Timers(
                        timers.steadyMs(observed, identity),
                        timers.cutOffMs(observed),
                        timers.epochMs(observed),
                        timers.growingMs(
                                Stream.concat(observed.pvcs().values().stream(), logPvcs.values().stream()),
                                observed.nowMs())),
                new ObservedState.MemberNodes(zones(observed, ensemble), nodeTroubles(observed), Set.of()),
                Objects.requireNonNullElse(ensemble.getMetadata().getAnnotations(), Map.of()),
                operatorNamespace,
                logPvcs,
                Refusals.NONE);
    }

    List<PersistentVolumeClaim> dataPvcs(Ensemble ensemble, ResourceNames names) {
        return caches.all(PersistentVolumeClaim.class, ensemble).stream()
                .filter(pvc -> Labels.memberId(pvc, names::pvc).isPresent())
                .toList();
    }

    private SortedMap<Integer, ObservedPvc> logPvcs(ObservedState observed, Ensemble ensemble) {
        var pvcs = new TreeMap<Integer, ObservedPvc>();
        for (PersistentVolumeClaim pvc : caches.all(PersistentVolumeClaim.class, ensemble)) {
            Labels.memberId(pvc, observed.names()::logPvc)
                    .ifPresent(id -> pvcs.put(id, pvc(id, pvc, observed.owner())));
        }
        return pvcs;
    }

    /** Reads the nodes of restored volumes, and of members that are not Ready. A cordon matters only before scheduling. */
    private SortedMap<Integer, NodeTrouble> nodeTroubles(ObservedState observed) {
        var troubles = new TreeMap<Integer, NodeTrouble>();
        ResourceNames names = observed.names();
        List<String> peers = observed.pods().values().stream()
                .flatMap(peer -> Stream.ofNullable(peer.node()))
                .toList();
        for (ObservedPvc pvc : observed.pvcs().values()) {
            if (pvc.staged()) {
                caches.find(PersistentVolumeClaim.class, names.namespace(), pvc.name())
                        .flatMap(live -> nodes.troubleOfLocalVolume(live, peers))
                        .ifPresent(found -> troubles.put(pvc.id(), found));
            }
        }
        for (ObservedPod pod : observed.pods().values()) {
            String node = pod.node();
            Optional<NodeTrouble> trouble = Optional.empty();
            if (node == null && pod.status().trouble() != null) {
                trouble = caches.find(PersistentVolumeClaim.class, names.namespace(), names.pvc(pod.id()))
                        .flatMap(pvc -> nodes.troubleOfVolume(pvc, peers));
            } else if (node != null && pod.status().unreadyMs() > NODE_CHECK_AFTER_MS) {
                trouble = nodes.trouble(node).filter(found -> found.kind() == NodeTrouble.Kind.NOT_READY);
            }
            trouble.ifPresent(found -> troubles.put(pod.id(), found));
        }
        return troubles;
    }

    /** From 1.35 on, Kubernetes copies the node's zone to the Pod. That serves an operator that may not read Nodes. */
    private SortedMap<Integer, String> zones(ObservedState observed, Ensemble ensemble) {
        var zones = new TreeMap<Integer, String>();
        for (Pod pod : caches.all(Pod.class, ensemble)) {
            String node = pod.getSpec().getNodeName();
            if (node != null) {
                Labels.memberId(pod, observed.names()::pod)
                        .ifPresent(id ->
                                nodes.zone(node).or(() -> Nodes.zoneLabel(pod)).ifPresent(zone -> zones.put(id, zone)));
            }
        }
        return zones;
    }

    /** Reads the nodes to which the leadership might move. A cordoned one is probably about to be drained. */
    private ObservedState withNodesUnfitForLeader(ObservedState observed, ClusterIdentity identity) {
        return observed.withNodesUnfitForLeader(
                LeaderPreference.betterVoters(observed, Membership.of(observed, identity)).stream()
                        .flatMap(pod -> Stream.ofNullable(pod.node()))
                        .filter(node -> nodes.trouble(node).isPresent())
                        .collect(Collectors.toSet()));
    }

    /** Adds the state that can be looked up only once the cluster identity is known. */
    private ObservedState complete(
            ObservedState observed, Ensemble ensemble, SecretCache secrets, ClusterIdentity identity, boolean polled) {
        Membership membership = Membership.of(observed, identity);
        boolean missing = membership.running().stream()
                        .anyMatch(
                                id -> !hasPod(observed, id) || !observed.pvcs().containsKey(id))
                || (!membership.known() && observed.isBootstrapped());
        SortedMap<Integer, ObservedPvc> pvcs =
                missing || isPvcDeletionPending(observed) ? withNodeStates(observed, polled) : observed.pvcs();
        return observed.withPvcs(pvcs).withObjects(objects(observed, ensemble, secrets, identity));
    }

    private static boolean hasPod(ObservedState observed, int id) {
        ObservedPod pod = observed.pods().get(id);
        return pod != null && pod.ours();
    }

    /**
     * Returns whether a PVC awaits deletion. Its node must then be checked, because no process may still use the PVC.
     */
    private static boolean isPvcDeletionPending(ObservedState observed) {
        return observed.spec().storage().claimPolicy() == ClaimPolicy.Delete
                && observed.pvcs().values().stream().anyMatch(ObservedPvc::removed);
    }

    private SortedMap<Integer, PersistentVolumeClaim> pvcs(Ensemble ensemble, ResourceNames names) {
        var pvcs = new TreeMap<Integer, PersistentVolumeClaim>();
        for (PersistentVolumeClaim pvc : caches.all(PersistentVolumeClaim.class, ensemble)) {
            Labels.memberId(pvc, names::pvc).ifPresent(id -> pvcs.put(id, pvc));
        }
        // A bootstrap would create these PVCs, and the cache may not have them yet.
        boolean bootstrapped = ObservedStateMapper.annotation(ensemble, Labels.FOUNDED) != null;
        for (int id = 1; id <= ensemble.getSpec().voters(); id++) {
            int member = id;
            if (!bootstrapped && !pvcs.containsKey(member)) {
                caches.find(PersistentVolumeClaim.class, names.namespace(), names.pvc(member))
                        .ifPresent(pvc -> pvcs.put(member, pvc));
            }
        }
        return pvcs;
    }

    private static ObservedPvc pvc(int id, PersistentVolumeClaim pvc, Owner owner) {
        return UnreadableObjectException.naming(pvc, () -> ObservedStateMapper.pvc(id, pvc, owner));
    }

    private SortedMap<Integer, ObservedPod> pods(
            Ensemble ensemble, MemberStateTimers timers, ResourceNames names, Owner owner, List<Integer> ids) {
        var pods = new TreeMap<Integer, ObservedPod>();
        for (Pod pod : caches.all(Pod.class, ensemble)) {
            Labels.memberId(pod, names::pod).ifPresent(id -> pods.put(id, pod(id, pod, ensemble, timers, owner)));
        }
        for (int id : ids) {
            if (!pods.containsKey(id)) {
                caches.find(Pod.class, names.namespace(), names.pod(id))
                        .ifPresent(pod -> pods.put(id, pod(id, pod, ensemble, timers, owner)));
            }
        }
        return pods;
    }

    private ObservedPod pod(int id, Pod pod, Ensemble ensemble, MemberStateTimers timers, Owner owner) {
        long nowMs = clockMs.getAsLong();
        ObservedPod observed = UnreadableObjectException.naming(
                pod, () -> ObservedStateMapper.pod(id, pod, owner, timers.unreadyMs(pod, nowMs)));
        return poller.withInvalidReply(
                ResourceID.fromResource(ensemble),
                warnings.addTo(observed, ensemble.getMetadata().getNamespace(), nowMs));
    }

    /** Adds the node state to the PVCs of members that have no fresh report, unless their first poll is still due. */
    private SortedMap<Integer, ObservedPvc> withNodeStates(ObservedState observed, boolean polled) {
        var pvcs = new TreeMap<>(observed.pvcs());
        pvcs.replaceAll((id, pvc) -> {
            String node = pvc.host().node();
            return node == null
                            || observed.report(id).isPresent()
                            || (!polled && observed.pods().containsKey(id))
                    ? pvc
                    : pvc.with(new ObservedPvc.Host(node, nodes.state(node, volume(observed.names(), pvc))));
        });
        return pvcs;
    }

    private @Nullable String volume(ResourceNames names, ObservedPvc pvc) {
        return caches.find(PersistentVolumeClaim.class, names.namespace(), pvc.name())
                .map(live -> live.getSpec().getVolumeName())
                .orElse(null);
    }

    /**
     * Returns the ensemble's ConfigMaps. Admission ConfigMaps that the cache lacks are read live, or the planner would
     * keep creating them.
     */
    private List<HasMetadata> configMaps(Ensemble ensemble, ResourceNames names, SortedMap<Integer, ObservedPod> pods) {
        var maps = new ArrayList<HasMetadata>(caches.all(ConfigMap.class, ensemble));
        Set<String> known =
                maps.stream().map(map -> map.getMetadata().getName()).collect(Collectors.toSet());
        pods.values().stream()
                .filter(pod -> pod.node() != null)
                .map(pod -> pod.origin().admission())
                .filter(admission -> admission != null && !known.contains(admission))
                .forEach(admission -> caches.find(ConfigMap.class, names.namespace(), admission)
                        .ifPresent(maps::add));
        return maps;
    }

    private List<HasMetadata> objects(
            ObservedState observed, Ensemble ensemble, SecretCache secrets, ClusterIdentity identity) {
        DesiredState desired = DesiredStates.of(observed, identity, Membership.of(observed, identity));
        var objects = new ArrayList<>(observed.objects());
        Stream.concat(desired.prerequisites().stream(), desired.supportingObjects(1).stream())
                .filter(expected -> objects.stream()
                        .noneMatch(object -> object.getMetadata()
                                        .getName()
                                        .equals(expected.getMetadata().getName())
                                && object.getKind().equals(expected.getKind())))
                .flatMap(
                        expected -> caches
                                .find(
                                        expected.getClass(),
                                        observed.names().namespace(),
                                        expected.getMetadata().getName())
                                .stream())
                .forEach(objects::add);
        boolean settled = !observed.pods().isEmpty()
                && observed.pods().size() >= observed.memberPvcs().size()
                && observed.pods().values().stream().allMatch(ObservedPod::ready);
        objects.addAll(caches.all(Pod.class, ensemble));
        objects.addAll(caches.all(PersistentVolumeClaim.class, ensemble));
        objects.addAll(secrets.of(ensemble, observed.names(), settled));
        return objects;
    }
}
