package dev.quorate.operator.plan.state;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.operator.desired.PodEquivalence;
import dev.quorate.operator.desired.config.InputHash;
import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.Defaults;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of everything that the operator has observed about one ensemble. It is the planner's only
 * input.
 *
 * @param nowMs the time of the snapshot, on the same clock as {@link MemberReport#atMs}
 * @param pvcs by member id
 * @param pods by member id
 * @param reports by member id, from the current Pods only
 * @param objects all other objects with one of the ensemble's names, regardless of owner, and all its ConfigMaps,
 *     Pods and PVCs
 * @param planningInputs additional inputs that only some rules use
 * @param certificates reads those of the Secrets among the objects
 */
public record ObservedState(
        long nowMs,
        Resource ensemble,
        SortedMap<Integer, ObservedPvc> pvcs,
        SortedMap<Integer, ObservedPod> pods,
        SortedMap<Integer, MemberReport> reports,
        List<HasMetadata> objects,
        PlanningInputs planningInputs,
        ParsedCertificates certificates) {
    /** Reports older than this are ignored. It equals three polling intervals of a settled ensemble. */
    public static final long REPORT_MAX_AGE_MS = 15_000;

    private static final long RECENT_REPORT_MS = 3_000;

    private static final long MAX_BACKOFF_MS = 60_000;

    /**
     * The Ensemble resource.
     *
     * @param bootstrappedClusterId the cluster id in its {@code quorate.dev/founded} annotation
     * @param rebootstrapToken the value of its {@code quorate.dev/found-again} annotation
     * @param levelHold why its rollout does not allow a raise of the feature level, or null
     * @param unreadableNamespaces those of {@code spec.tenants} that the operator does not watch, or may not read
     * @param certificateAssumed true only in a forecast, which reads no Secret
     * @param defaults the stored ones, or those that a new ensemble will store. The spec includes their TLS
     */
    public record Resource(
            ResourceNames names,
            Owner owner,
            EnsembleSpec spec,
            @Nullable String bootstrappedClusterId,
            @Nullable String rebootstrapToken,
            @Nullable LevelHold levelHold,
            List<String> unreadableNamespaces,
            boolean certificateAssumed,
            Defaults defaults) {}

    /**
     * Durations, by member id unless stated otherwise. They cover only what this operator process has observed.
     *
     * @param steadyMs how long each member has been continuously serving, or continuously not serving
     * @param cutOffMs how long each member has been searching for a leader while one exists
     * @param epochMs how long the leader's epoch has lasted
     * @param growingMs by name, how long each PVC has had less capacity than it requests
     */
    public record Timers(
            Map<Integer, Long> steadyMs, Map<Integer, Long> cutOffMs, long epochMs, Map<String, Long> growingMs) {
        public Timers {
            steadyMs = Map.copyOf(steadyMs);
            cutOffMs = Map.copyOf(cutOffMs);
            growingMs = Map.copyOf(growingMs);
        }
    }

    /**
     * The nodes of the members.
     *
     * @param zones the zone of each member whose Pod has a node in a known zone, by member id
     * @param troubles what is wrong with the node of a member that is not Ready, is next to be evicted, or is being
     *     restored, by member id
     * @param unfitForLeader the names of nodes that are cordoned or not Ready; only nodes in a zone that is preferred
     *     to the leader's are checked
     */
    public record MemberNodes(
            Map<Integer, String> zones, Map<Integer, NodeTrouble> troubles, Set<String> unfitForLeader) {}

    /**
     * Additional inputs that only some rules use.
     *
     * @param time the wall-clock time
     * @param replace the member ids in the replace annotation
     * @param annotations the annotations of the Ensemble
     * @param operatorNamespace the namespace in which the operator runs
     * @param logPvcs the PVCs for transaction logs, by member id
     * @param refusals what the operator's restrictions refuse
     */
    public record PlanningInputs(
            Instant time,
            SortedSet<Integer> replace,
            Timers timers,
            MemberNodes nodes,
            Map<String, String> annotations,
            String operatorNamespace,
            SortedMap<Integer, ObservedPvc> logPvcs,
            Refusals refusals) {
        /** No requested replacements and no history. */
        public static final PlanningInputs NONE = new PlanningInputs(
                Instant.EPOCH,
                new TreeSet<>(),
                new Timers(Map.of(), Map.of(), 0, Map.of()),
                new MemberNodes(Map.of(), Map.of(), Set.of()),
                Map.of(),
                "default",
                new TreeMap<>(),
                Refusals.NONE);

        public PlanningInputs {
            replace = Collections.unmodifiableSortedSet(new TreeSet<>(replace));
            annotations = Map.copyOf(annotations);
        }

        /** Returns how long the member has been continuously serving, or continuously not serving. */
        public long steadyMs(int id) {
            return timers.steadyMs.getOrDefault(id, 0L);
        }

        /** Whether the member's node is known not to be Ready. */
        public boolean isNodeNotReady(int id) {
            NodeTrouble trouble = nodes.troubles.get(id);
            return trouble != null && trouble.kind() == NodeTrouble.Kind.NOT_READY;
        }

        /** Whether a new Pod of the member could not be scheduled, because the node of its volume is cordoned. */
        public boolean isNodeCordoned(int id) {
            NodeTrouble trouble = nodes.troubles.get(id);
            return trouble != null && trouble.kind() == NodeTrouble.Kind.CORDONED;
        }

        /** Returns how long the member has been cut off from the others, or 0. */
        public long cutOffMs(int id) {
            return timers.cutOffMs.getOrDefault(id, 0L);
        }
    }

    public ObservedState {
        pvcs = Collections.unmodifiableSortedMap(new TreeMap<>(pvcs));
        pods = Collections.unmodifiableSortedMap(new TreeMap<>(pods));
        reports = Collections.unmodifiableSortedMap(ofMembers(reports, pods));
        objects = List.copyOf(objects);
    }

    /** Creates a state whose certificates have not been parsed. */
    public ObservedState(
            long nowMs,
            Resource ensemble,
            SortedMap<Integer, ObservedPvc> pvcs,
            SortedMap<Integer, ObservedPod> pods,
            SortedMap<Integer, MemberReport> reports,
            List<HasMetadata> objects,
            PlanningInputs planningInputs) {
        this(nowMs, ensemble, pvcs, pods, reports, objects, planningInputs, ParsedCertificates.NONE);
    }

    /** Drops reports from Pods with another owner, such as an earlier Ensemble of the same name. */
    private static SortedMap<Integer, MemberReport> ofMembers(
            SortedMap<Integer, MemberReport> reports, SortedMap<Integer, ObservedPod> pods) {
        var ofMembers = new TreeMap<>(reports);
        pods.values().stream().filter(pod -> !pod.ours()).forEach(pod -> ofMembers.remove(pod.id()));
        return ofMembers;
    }

    public ResourceNames names() {
        return ensemble.names;
    }

    public Owner owner() {
        return ensemble.owner;
    }

    public EnsembleSpec spec() {
        return ensemble.spec;
    }

    /** Returns a copy with other PVCs. */
    public ObservedState withPvcs(SortedMap<Integer, ObservedPvc> others) {
        return new ObservedState(nowMs, ensemble, others, pods, reports, objects, planningInputs, certificates);
    }

    /** Returns a copy with other planning inputs. */
    public ObservedState with(PlanningInputs others) {
        return new ObservedState(nowMs, ensemble, pvcs, pods, reports, objects, others, certificates);
    }

    /** Returns a copy with other refusals. */
    public ObservedState with(Refusals others) {
        PlanningInputs old = planningInputs;
        return with(new PlanningInputs(
                old.time,
                old.replace,
                old.timers,
                old.nodes,
                old.annotations,
                old.operatorNamespace,
                old.logPvcs,
                others));
    }

    /** Returns a copy in which the Ensemble has this annotation. */
    public ObservedState withAnnotation(String key, String value) {
        PlanningInputs old = planningInputs;
        var annotations = new HashMap<>(old.annotations);
        annotations.put(key, value);
        return with(new PlanningInputs(
                old.time,
                old.replace,
                old.timers,
                old.nodes,
                annotations,
                old.operatorNamespace,
                old.logPvcs,
                old.refusals));
    }

    /** Returns a copy with other {@link MemberNodes#unfitForLeader}. */
    public ObservedState withNodesUnfitForLeader(Set<String> unfit) {
        return with(new MemberNodes(planningInputs.nodes.zones, planningInputs.nodes.troubles, unfit));
    }

    /** Returns a copy with other {@link MemberNodes#troubles}. */
    public ObservedState withNodeTroubles(Map<Integer, NodeTrouble> troubles) {
        return with(new MemberNodes(planningInputs.nodes.zones, troubles, planningInputs.nodes.unfitForLeader));
    }

    private ObservedState with(MemberNodes nodes) {
        PlanningInputs old = planningInputs;
        return with(new PlanningInputs(
                old.time,
                old.replace,
                old.timers,
                nodes,
                old.annotations,
                old.operatorNamespace,
                old.logPvcs,
                old.refusals));
    }

    public Refusals refusals() {
        return planningInputs.refusals;
    }

    /** Returns a copy with another spec. */
    public ObservedState with(EnsembleSpec other) {
        var changed = new Resource(
                names(),
                owner(),
                other,
                ensemble.bootstrappedClusterId,
                ensemble.rebootstrapToken,
                ensemble.levelHold,
                ensemble.unreadableNamespaces,
                ensemble.certificateAssumed,
                ensemble.defaults);
        return new ObservedState(nowMs, changed, pvcs, pods, reports, objects, planningInputs, certificates);
    }

    /** Returns a copy with these defaults, also in its spec. */
    public ObservedState with(Defaults defaults) {
        var changed = new Resource(
                names(),
                owner(),
                defaults.applyTo(spec()),
                ensemble.bootstrappedClusterId,
                ensemble.rebootstrapToken,
                ensemble.levelHold,
                ensemble.unreadableNamespaces,
                ensemble.certificateAssumed,
                defaults);
        return new ObservedState(nowMs, changed, pvcs, pods, reports, objects, planningInputs, certificates);
    }

    /** Returns a copy in which the feature level is not raised, for this reason. */
    public ObservedState holdingLevel(LevelHold why) {
        var changed = new Resource(
                names(),
                owner(),
                spec(),
                ensemble.bootstrappedClusterId,
                ensemble.rebootstrapToken,
                why,
                ensemble.unreadableNamespaces,
                ensemble.certificateAssumed,
                ensemble.defaults);
        return new ObservedState(nowMs, changed, pvcs, pods, reports, objects, planningInputs, certificates);
    }

    /** Returns a copy with other {@link Resource#unreadableNamespaces}. */
    public ObservedState withUnreadableNamespaces(List<String> namespaces) {
        var changed = new Resource(
                names(),
                owner(),
                spec(),
                ensemble.bootstrappedClusterId,
                ensemble.rebootstrapToken,
                ensemble.levelHold,
                namespaces,
                ensemble.certificateAssumed,
                ensemble.defaults);
        return new ObservedState(nowMs, changed, pvcs, pods, reports, objects, planningInputs, certificates);
    }

    /** Returns a copy with other objects. */
    public ObservedState withObjects(List<HasMetadata> others) {
        return new ObservedState(nowMs, ensemble, pvcs, pods, reports, others, planningInputs, certificates);
    }

    /** Returns a copy with the certificates of its Secrets parsed. */
    public ObservedState withCertificatesParsed(ParsedCertificates earlier) {
        return new ObservedState(
                nowMs, ensemble, pvcs, pods, reports, objects, planningInputs, earlier.updatedTo(objects));
    }

    /** Returns a copy without the Pod of the given member. */
    public ObservedState without(int id) {
        var others = new TreeMap<>(pods);
        others.remove(id);
        return new ObservedState(nowMs, ensemble, pvcs, others, reports, objects, planningInputs, certificates);
    }

    /** Returns the member's report if it is fresh and uses the supported admin API version. */
    public Optional<MemberReport> report(int id) {
        return freshReport(id).filter(report -> report.release().apiVersion().equals(MemberReport.API_VERSION));
    }

    /**
     * Whether the member responds, but its release is too old or too new for the operator. It may well be serving.
     */
    public boolean isUnsupported(int id) {
        ObservedPod pod = pods.get(id);
        return (pod != null && pod.runsOldRelease())
                || (freshReport(id).isPresent() && report(id).isEmpty());
    }

    private Optional<MemberReport> freshReport(int id) {
        return Optional.ofNullable(reports.get(id)).filter(report -> nowMs - report.atMs() <= REPORT_MAX_AGE_MS);
    }

    /** Whether the member reported within the last few seconds. Voluntary disruptions never rely on older reports. */
    public boolean hasRecentReport(int id) {
        return report(id)
                .filter(report -> nowMs - report.atMs() <= RECENT_REPORT_MS)
                .isPresent();
    }

    /**
     * Whether a Pod that its node rejected is left in place for now, because the next one may be rejected too. The
     * delay equals the time for which the member was already down, so it roughly doubles with each attempt.
     */
    public boolean isBackingOff(ObservedPod pod) {
        long missingMs = planningInputs.steadyMs(pod.id()) - pod.status().unreadyMs();
        return pod.isRejected() && pod.status().unreadyMs() < Math.min(missingMs, MAX_BACKOFF_MS);
    }

    /**
     * Whether the Pod has the current spec, or one that defines the same Pod. A crashing Pod needs the exact spec,
     * because an earlier operator may have built it differently, and restarting it costs nothing.
     */
    public boolean isCurrent(ObservedPod pod) {
        PodInputs inputs = pod.origin().inputs();
        return InputHash.of(spec()).equals(pod.origin().inputHash())
                || (inputs != null && !pod.crashing() && isCurrent(inputs));
    }

    /** Whether the inputs define the same Pod as the current spec. */
    public boolean isCurrent(PodInputs inputs) {
        return PodEquivalence.holds(names(), inputs, spec(), hasFullMemoryRequest());
    }

    /** Whether the default memory request is the limit. A new ensemble decides that, and its PVCs pass it on. */
    public boolean hasFullMemoryRequest() {
        Collection<ObservedPvc> members = memberPvcs();
        return members.isEmpty()
                || members.stream().anyMatch(pvc -> pvc.flags().contains(ObservedPvc.Flag.FULL_MEMORY_REQUEST));
    }

    /** Returns the zone of the member's Pod, or empty if the Pod has no node or the zone is not known. */
    public Optional<String> zone(int id) {
        return Optional.ofNullable(planningInputs.nodes.zones.get(id));
    }

    /** Returns all reports that are fresh and use the supported admin API version. */
    public List<MemberReport> freshReports() {
        return reports.keySet().stream().flatMap(id -> report(id).stream()).toList();
    }

    /** Returns the size of the tree as a share of its limit, or 0 if no member is in sync. */
    public int treePercent() {
        return freshReports().stream()
                .filter(MemberReport::inSync)
                .mapToInt(report -> report.data().treePercent())
                .max()
                .orElse(0);
    }

    /** Returns the PVCs that are not marked as removed. */
    public Collection<ObservedPvc> memberPvcs() {
        return pvcs.values().stream().filter(pvc -> !pvc.removed()).toList();
    }

    /** Returns the live object with the same kind and name as the given one. */
    public Optional<HasMetadata> live(HasMetadata like) {
        return live(like.getKind(), like.getMetadata().getName());
    }

    /** Returns the live object with the given kind and name. */
    public Optional<HasMetadata> live(String kind, String name) {
        return objects.stream()
                .filter(object -> object.getKind().equals(kind)
                        && object.getMetadata().getName().equals(name))
                .findFirst();
    }

    /** Whether the members have IPv6 addresses. Their Service tells, because it precedes and outlasts their Pods. */
    public boolean usesIpv6() {
        return live("Service", names().members()).orElse(null) instanceof Service service
                && service.getSpec() != null
                && service.getSpec().getIpFamilies().contains("IPv6");
    }

    /** Whether an object has another controller, or has none and lacks the ensemble's label. */
    public boolean isForeign(HasMetadata live) {
        return live.getMetadata().getOwnerReferences().stream()
                .filter(reference -> Boolean.TRUE.equals(reference.getController()))
                .findFirst()
                .map(controller -> !controller.getUid().equals(owner().uid()))
                .orElseGet(() -> !names().ensemble()
                        .equals(live.getMetadata().getLabels().get(Labels.ENSEMBLE)));
    }

    /** Whether the member reports that it is in sync and its Pod is Ready. */
    public boolean isReady(int id) {
        ObservedPod pod = pods.get(id);
        return pod != null && pod.ready() && !pod.terminating() && isInSync(id);
    }

    /** Whether the member reports that it is in sync, regardless of its Pod's readiness. */
    public boolean isInSync(int id) {
        return report(id).filter(MemberReport::inSync).isPresent();
    }

    /** Whether the member's Pod is being deleted. The member may still be in sync and Ready for many seconds. */
    public boolean isTerminating(int id) {
        ObservedPod pod = pods.get(id);
        return pod != null && pod.terminating();
    }

    /** Whether the Pod was created for the member's present PVC, so that it runs this cluster's data. */
    public boolean runsOnItsPvc(ObservedPod pod) {
        return pod.origin().pvcUid() != null && !pod.hasLost(pvcs().get(pod.id()));
    }

    /** Whether the member is in sync and not about to stop. Only such members count toward the quorum after a step. */
    public boolean staysInSync(int id) {
        return isInSync(id) && !isTerminating(id);
    }

    /** Whether all members are Ready. For member {@code exempt} (0 for none) it is enough to stay in sync. */
    public boolean areReady(Membership membership, int exempt) {
        return membership.all().stream().allMatch(id -> isReady(id) || (id == exempt && staysInSync(id)));
    }

    /**
     * Whether the member's Pod is Ready or the member reports that it is in sync. Either is enough, because the kubelet
     * and the operator's connection to the member can each fail on their own.
     */
    public boolean serves(int id) {
        ObservedPod pod = pods.get(id);
        return pod != null && ((pod.ready() && !pod.terminating()) || isInSync(id));
    }

    /** Whether the ensemble is known to have bootstrapped. */
    public boolean isBootstrapped() {
        String clusterId =
                IdentityResolver.of(this).map(ClusterIdentity::clusterId).orElse(null);
        return clusterId != null
                && (clusterId.equals(ensemble.bootstrappedClusterId())
                        || memberPvcs().stream()
                                .anyMatch(pvc -> clusterId.equals(pvc.recorded().bootstrapMark()))
                        || isBootstrapReported(clusterId)
                        || freshReports().stream()
                                .anyMatch(report -> report.data().quarantined() != null));
    }

    /** Whether a member that is in sync currently reports that the ensemble has bootstrapped. */
    private boolean isBootstrapReported(@Nullable String clusterId) {
        return freshReports().stream()
                .anyMatch(report -> report.bootstrapped()
                        && report.inSync()
                        && report.data().clusterId().equals(clusterId));
    }

    /** Whether the member needs a log PVC that is gone or being deleted. */
    public boolean hasLostLog(int id) {
        ObservedPvc data = pvcs.get(id);
        ObservedPvc log = planningInputs.logPvcs.get(id);
        return data != null && !data.removed() && data.separateLog() && (log == null || log.terminating());
    }

    /** Whether a PVC of the member is being deleted, or its log PVC is gone. A PVC goes as soon as no Pod uses it. */
    public boolean losesVolume(int id) {
        ObservedPvc pvc = pvcs.get(id);
        return pvc != null && (pvc.terminating() || hasLostLog(id));
    }
}
