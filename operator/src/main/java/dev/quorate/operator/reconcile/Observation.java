package dev.quorate.operator.reconcile;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.StorageSpec.ClaimPolicy;
import dev.quorate.operator.act.Nodes;
import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.ClusterIdentity;
import dev.quorate.operator.desired.Labels;
import dev.quorate.operator.desired.ResourceNames;
import dev.quorate.operator.desired.Owner;
import dev.quorate.operator.plan.Diagnosis;
import dev.quorate.operator.plan.state.IdentityResolver;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.ObservedState.PlanningInputs;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** From caches, the API server and the answers of members to one picture of an ensemble. */
final class Observation {
    private final Nodes nodes;
    private final Caches caches;
    private final Secrets secrets;
    private final MemberReports answers;
    private final MemberStateTimers spells;
    private final LongSupplier clockMs;
    private final LongSupplier wallMs;

    /**
     * @param clockMs the clock that answers are dated by
     * @param wallMs the time of day, which maintenance windows are of
     */
    Observation(KubernetesClient client, Caches caches, Secrets secrets, MemberReports answers,
            MemberStateTimers spells,
            LongSupplier clockMs, LongSupplier wallMs) {
        this.secrets = secrets;
        this.spells = spells;
        this.wallMs = wallMs;
        this.nodes = new Nodes(client);
        this.caches = caches;
        this.answers = answers;
        this.clockMs = clockMs;
    }

    ObservedState of(Ensemble ensemble) {
        var names = new ResourceNames(ensemble.getMetadata().getNamespace(), ensemble.getMetadata().getName());
        var owner = new Owner(names.ensemble(), ensemble.getMetadata().getUid());
        String foundAgain = ObservedStateMapper.annotation(ensemble, Labels.FOUND_AGAIN);
        SortedMap<Integer, ObservedPvc> claims = claims(ensemble, names, owner);
        Optional<ClusterIdentity> identity = IdentityResolver.of(ensemble.getSpec(), owner, foundAgain, claims.values());
        SortedMap<Integer, ObservedPod> pods = pods(ensemble, names, owner,
                claims.values().stream().filter(claim -> !claim.removed()).map(ObservedPvc::id).toList());
        var first = new ObservedState(clockMs.getAsLong(), names, owner, ensemble.getSpec(),
                ObservedStateMapper.annotation(ensemble, Labels.FOUNDED), foundAgain, claims, pods,
                answers.of(ResourceID.fromResource(ensemble), pods.values()), configMaps(ensemble, names, pods));
        return identity.map(known -> complete(first, ensemble, known).with(asides(first, ensemble, known)))
                .orElse(first);
    }

    private PlanningInputs asides(ObservedState seen, Ensemble ensemble, ClusterIdentity identity) {
        return new PlanningInputs(Instant.ofEpochMilli(wallMs.getAsLong()), ObservedStateMapper.replace(ensemble),
                spells.steadyMs(ResourceID.fromResource(ensemble), seen, identity),
                spells.cutOffMs(ResourceID.fromResource(ensemble), seen), zones(seen));
    }

    private SortedMap<String, String> zones(ObservedState seen) {
        var zones = new TreeMap<String, String>();
        for (ObservedPod pod : seen.pods().values()) {
            String node = pod.node();
            if (node != null) {
                nodes.zone(node).ifPresent(zone -> zones.put(node, zone));
            }
        }
        return zones;
    }

    /** Adds what can only be looked for once it is known who the ensemble is. */
    private ObservedState complete(ObservedState seen, Ensemble ensemble, ClusterIdentity identity) {
        Membership membership = Membership.of(seen, identity);
        boolean missing = membership.running().stream()
                .anyMatch(id -> !hasPod(seen, id) || !seen.pvcs().containsKey(id))
                || (!membership.known() && Diagnosis.isBootstrapped(seen));
        SortedMap<Integer, ObservedPvc> claims = missing || isClaimToGo(seen) ? nodes(seen) : seen.pvcs();
        return with(seen, claims, objects(seen, ensemble, identity));
    }

    private static boolean hasPod(ObservedState seen, int id) {
        ObservedPod pod = seen.pods().get(id);
        return pod != null && pod.ours();
    }

    /** A claim is deleted only where nothing runs on it any more. */
    private static boolean isClaimToGo(ObservedState seen) {
        return seen.spec().storage().claimPolicy() == ClaimPolicy.Delete
                && seen.pvcs().values().stream().anyMatch(ObservedPvc::removed);
    }

    private static ObservedState with(ObservedState seen, SortedMap<Integer, ObservedPvc> claims, List<HasMetadata> objects) {
        return new ObservedState(seen.nowMs(), seen.names(), seen.owner(), seen.spec(), seen.bootstrappedClusterId(), seen.rebootstrapToken(),
                claims, seen.pods(), seen.reports(), objects);
    }

    private SortedMap<Integer, ObservedPvc> claims(Ensemble ensemble, ResourceNames names, Owner owner) {
        var claims = new TreeMap<Integer, ObservedPvc>();
        for (PersistentVolumeClaim claim : caches.all(PersistentVolumeClaim.class, ensemble)) {
            Labels.memberId(claim, names::pvc)
                    .ifPresent(id -> claims.put(id, ObservedStateMapper.claim(id, claim, owner)));
        }
        // Those that a founding would make, and that the cache may not know yet.
        boolean founded = ObservedStateMapper.annotation(ensemble, Labels.FOUNDED) != null;
        for (int id = 1; id <= ensemble.getSpec().voters(); id++) {
            int member = id;
            if (!founded && !claims.containsKey(member)) {
                caches.find(PersistentVolumeClaim.class, names.namespace(), names.pvc(member))
                        .ifPresent(claim -> claims.put(member, ObservedStateMapper.claim(member, claim, owner)));
            }
        }
        return claims;
    }

    private SortedMap<Integer, ObservedPod> pods(Ensemble ensemble, ResourceNames names, Owner owner, List<Integer> ids) {
        var pods = new TreeMap<Integer, ObservedPod>();
        for (Pod pod : caches.all(Pod.class, ensemble)) {
            Labels.memberId(pod, names::pod).ifPresent(id -> pods.put(id, pod(id, pod, ensemble, owner)));
        }
        for (int id : ids) {
            if (!pods.containsKey(id)) {
                caches.find(Pod.class, names.namespace(), names.pod(id))
                        .ifPresent(pod -> pods.put(id, pod(id, pod, ensemble, owner)));
            }
        }
        return pods;
    }

    private ObservedPod pod(int id, Pod pod, Ensemble ensemble, Owner owner) {
        return ObservedStateMapper.pod(id, pod, owner,
                spells.unreadyMs(ResourceID.fromResource(ensemble), pod, clockMs.getAsLong()));
    }

    /** Looks at the nodes of members that are to be started again, or that say nothing. */
    private SortedMap<Integer, ObservedPvc> nodes(ObservedState seen) {
        var claims = new TreeMap<>(seen.pvcs());
        claims.replaceAll((id, claim) -> {
            String node = claim.node();
            return node == null || seen.report(id).isPresent()
                    ? claim
                    : ObservedStateMapper.withNode(claim, nodes.of(node, volume(seen.names(), claim)));
        });
        return claims;
    }

    private @Nullable String volume(ResourceNames names, ObservedPvc claim) {
        return caches.find(PersistentVolumeClaim.class, names.namespace(), claim.name())
                .map(live -> live.getSpec().getVolumeName()).orElse(null);
    }

    /** Also those that let Pods start and are too new for the cache, which they would be made for again and again. */
    private List<HasMetadata> configMaps(Ensemble ensemble, ResourceNames names, SortedMap<Integer, ObservedPod> pods) {
        var maps = new ArrayList<HasMetadata>(caches.all(ConfigMap.class, ensemble));
        Set<String> known = maps.stream().map(map -> map.getMetadata().getName()).collect(Collectors.toSet());
        pods.values().stream().filter(pod -> pod.node() != null).map(ObservedPod::admission)
                .filter(admission -> admission != null && !known.contains(admission))
                .forEach(admission -> caches.find(ConfigMap.class, names.namespace(), admission).ifPresent(maps::add));
        return maps;
    }

    private List<HasMetadata> objects(ObservedState seen, Ensemble ensemble, ClusterIdentity identity) {
        DesiredState desired = Diagnosis.desired(seen, identity, Membership.of(seen, identity));
        var objects = new ArrayList<>(seen.objects());
        Stream.concat(desired.prerequisites().stream(), desired.supportingObjects(1).stream())
                .filter(like -> objects.stream().noneMatch(
                        object -> object.getMetadata().getName().equals(like.getMetadata().getName())
                                && object.getKind().equals(like.getKind())))
                .flatMap(like -> caches
                        .find(like.getClass(), seen.names().namespace(), like.getMetadata().getName()).stream())
                .forEach(objects::add);
        boolean settled = !seen.pods().isEmpty() && seen.pods().size() >= seen.memberPvcs().size()
                && seen.pods().values().stream().allMatch(ObservedPod::ready);
        objects.addAll(secrets.of(ensemble, seen.names(), settled));
        return objects;
    }
}
