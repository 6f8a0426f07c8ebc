package dev.quorate.operator.plan;

import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.desired.meta.Defaults;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.pod.AntiAffinity;
import dev.quorate.operator.plan.state.Explanation;
import dev.quorate.operator.plan.state.Flags;
import dev.quorate.operator.plan.state.IdentityResolver;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.MemberReport.Committed;
import dev.quorate.operator.plan.state.MemberReport.Role;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.NodeTrouble;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedPvc.NodeState;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.ParsedCertificates;
import dev.quorate.operator.plan.state.Refusals;
import dev.quorate.operator.plan.state.TestReport;
import dev.quorate.operator.plan.storage.ExpansionTimers;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the operator's observed state from a {@link ClusterModel}. */
final class ModelObserver {
    private static final int BUILD_TOO_OLD = 13;
    private static final String REPELLED = "cannot be scheduled: 3 node(s) didn't match pod anti-affinity rules";

    private static final Namespace NAMESPACE = new NamespaceBuilder()
            .withNewMetadata()
            .withName("ns")
            .withUid("namespace")
            .endMetadata()
            .build();

    /** Since when a member has been serving on one Pod, or not serving if {@code podUid} is null. */
    private record ServingPeriod(@Nullable String podUid, long sinceMs) {}

    private final ClusterModel cluster;
    private final ExpansionTimers expansions = new ExpansionTimers();
    private final Map<Integer, ServingPeriod> periods = new TreeMap<>();
    private ParsedCertificates certificates = ParsedCertificates.NONE;
    private final SortedMap<Integer, Long> cutOffSinceMs = new TreeMap<>();

    /** Those with which the present ensemble was created. */
    private Defaults chosenDefaults = Defaults.NONE;

    ModelObserver(ClusterModel cluster) {
        this.cluster = cluster;
    }

    ObservedState take() {
        var pvcs = new TreeMap<Integer, ObservedPvc>();
        cluster.pvcs.forEach((id, pvc) -> pvcs.put(id, pvc(id, pvc)));
        var logPvcs = new TreeMap<Integer, ObservedPvc>();
        cluster.logPvcs.forEach((id, pvc) -> logPvcs.put(id, pvc(id, pvc)));
        var pods = new TreeMap<Integer, ObservedPod>();
        var reports = new TreeMap<Integer, MemberReport>();
        cluster.pods.forEach((id, member) -> {
            pods.put(id, pod(id, member));
            if (cluster.runs(id) && !isUnreadable(id)) {
                reports.put(id, report(id, member));
            }
        });
        var objects = new ArrayList<>(cluster.objects.values());
        cluster.allPvcs().map(ModelPvc::object).forEach(objects::add);
        objects.add(NAMESPACE);
        cluster.restore.quota().ifPresent(objects::add);
        Map<String, String> annotations = cluster.ensemble().getMetadata().getAnnotations();
        Defaults defaults = defaults(annotations);
        var observed = new ObservedState(
                cluster.nowMs,
                new ObservedState.Resource(
                        ClusterModel.NAMES,
                        cluster.owner,
                        defaults.applyTo(cluster.spec),
                        cluster.bootstrapped,
                        annotations.get(Labels.FOUND_AGAIN),
                        null,
                        List.of(),
                        false,
                        defaults),
                pvcs,
                pods,
                reports,
                objects,
                ObservedState.PlanningInputs.NONE);
        observed = observed.withCertificatesParsed(certificates);
        certificates = observed.certificates();
        return observed.with(new ObservedState.PlanningInputs(
                cluster.now(),
                cluster.replace,
                new ObservedState.Timers(
                        steadyMs(observed),
                        cutOffMs(observed),
                        cluster.balance.epochMs(),
                        expansions.update(
                                Stream.concat(pvcs.values().stream(), logPvcs.values().stream()), cluster.nowMs)),
                new ObservedState.MemberNodes(zones(), nodeTroubles(), Set.copyOf(cluster.cordoned)),
                annotations,
                "operators",
                logPvcs,
                Refusals.NONE));
    }

    private Defaults defaults(Map<String, String> annotations) {
        Optional<Defaults> stored = Defaults.stored(
                annotations,
                cluster.pvcs.values().stream().map(ModelPvc::object).toList());
        if (stored.isEmpty()) {
            chosenDefaults = cluster.newDefaults;
        }
        ClusterModel.check(
                stored.orElse(chosenDefaults) == chosenDefaults,
                "The defaults have changed from " + chosenDefaults + " to " + stored);
        return chosenDefaults;
    }

    void forgetTimers() {
        periods.clear();
        expansions.reset();
        cutOffSinceMs.clear();
    }

    boolean isUnreadable(int id) {
        return cluster.runsOldRelease(id) && !cluster.operatorIsOld;
    }

    private ObservedPvc pvc(int id, ModelPvc pvc) {
        ObservedPvc observed = pvc.observe(id, cluster.owner);
        return observed.with(new ObservedPvc.Host(
                observed.host().node(), cluster.nodeState(observed.host().node())));
    }

    private SortedMap<Integer, String> zones() {
        var zones = new TreeMap<Integer, String>();
        cluster.pods.keySet().forEach(id -> cluster.balance.zone(id).ifPresent(zone -> zones.put(id, zone)));
        return zones;
    }

    private SortedMap<Integer, NodeTrouble> nodeTroubles() {
        var troubles = new TreeMap<Integer, NodeTrouble>();
        cluster.pods.forEach((id, member) -> {
            ModelPvc pvc = cluster.pvcs.get(id);
            String node = member.node != null || pvc == null ? member.node : pvc.home;
            if (node != null && cluster.nodeState(node) == NodeState.NOT_READY) {
                troubles.put(id, new NodeTrouble(node, NodeTrouble.Kind.NOT_READY));
            } else if (node != null && member.node == null && cluster.nodeState(node) == NodeState.GONE) {
                troubles.put(id, new NodeTrouble(node, NodeTrouble.Kind.GONE));
            } else if (node != null && member.node == null && cluster.cordoned.contains(node)) {
                troubles.put(id, new NodeTrouble(node, NodeTrouble.Kind.CORDONED));
            }
        });
        cluster.pvcs.forEach((id, pvc) -> {
            if (pvc.staged() && pvc.home != null && cluster.nodeState(pvc.home) == NodeState.NOT_READY) {
                troubles.put(id, new NodeTrouble(pvc.home, NodeTrouble.Kind.NOT_READY));
            }
        });
        return troubles;
    }

    private ObservedPod pod(int id, ClusterModel.Member member) {
        ModelPvc pvc = cluster.pvcs.get(id);
        boolean hasProcess = pvc != null && pvc.processNode != null;
        boolean ready = cluster.isReady(id);
        PodInputs inputs = PodInputs.parse(
                        member.pod.getMetadata().getAnnotations().get(Labels.INPUTS))
                .orElse(null);
        String trouble = trouble(id, member, pvc);
        Set<ObservedPod.Flag> flags = Flags.where(ObservedPod.Flag.class, flag -> switch (flag) {
            case OURS -> cluster.owner.controls(member.pod.getMetadata());
            case OWNERLESS -> member.pod.getMetadata().getOwnerReferences().isEmpty();
            case READY -> ready;
            case STARTED -> member.started;
            case CRASHING -> cluster.isBad(member);
            case REPELLED -> REPELLED.equals(trouble);
            case AWAITS_VOLUME -> cluster.awaitsVolume(id);
            case TERMINATING -> member.terminating;
            case TERMINAL -> member.terminal;
            case STOPPED -> (member.terminal || member.terminating) && !hasProcess;
        });
        var origin = new ObservedPod.Origin(
                Instant.ofEpochMilli(member.createdAtMs),
                member.pod.getMetadata().getAnnotations().get(Labels.INPUT_HASH),
                inputs,
                member.pod.getSpec().getVolumes().get(1).getConfigMap().getName(),
                DesiredState.pvcUid(member.pod),
                DesiredState.admission(member.pod),
                AntiAffinity.placement(member.pod, inputs));
        var status = new ObservedPod.Status(
                member.started ? "127.0.0.1" : null,
                ready ? 0 : cluster.nowMs - member.unreadySinceMs,
                cluster.isTooOld(ClusterModel.image(member)) ? BUILD_TOO_OLD : null,
                trouble == null ? null : Explanation.of(trouble),
                null,
                null,
                isUnreadable(id) ? "0.8.0" : null);
        var labels = new ObservedPod.MemberLabels(member.voterLabel(), null);
        return new ObservedPod(id, ClusterModel.NAMES.pod(id), member.uid, member.node, flags, origin, status, labels);
    }

    private @Nullable String trouble(int id, ClusterModel.Member member, @Nullable ModelPvc pvc) {
        if (member.terminal) {
            return cluster.rejected.contains(id) ? "its node rejected it (OutOfcpu)" : null;
        }
        if (cluster.awaitsVolume(id)) {
            return "cannot be scheduled: pod has unbound immediate PersistentVolumeClaims";
        }
        if (member.node == null && cluster.unschedulable.contains(id)) {
            return "cannot be scheduled: insufficient capacity";
        }
        if (member.node == null && pvc != null && pvc.home != null && cluster.nodeState(pvc.home) != NodeState.READY) {
            return "cannot be scheduled: its volume is on an unavailable node";
        }
        if (member.node == null && pvc != null && pvc.home != null && cluster.cordoned.contains(pvc.home)) {
            return "cannot be scheduled: 1 node(s) were unschedulable";
        }
        if (member.node == null && member.repelled) {
            return REPELLED;
        }
        return pvc == null ? "cannot be scheduled: its PVC does not exist" : null;
    }

    private SortedMap<Integer, Long> steadyMs(ObservedState observed) {
        var steadyMs = new TreeMap<Integer, Long>();
        List<Integer> running = IdentityResolver.of(observed)
                .map(identity -> Membership.of(observed, identity).running())
                .orElse(List.of());
        for (int id : running) {
            String uid = observed.serves(id) ? Objects.requireNonNull(cluster.pods.get(id)).uid : null;
            ServingPeriod period = periods.get(id);
            if (period == null || !Objects.equals(period.podUid(), uid)) {
                period = new ServingPeriod(uid, cluster.nowMs);
                periods.put(id, period);
            }
            steadyMs.put(id, cluster.nowMs - period.sinceMs());
        }
        return steadyMs;
    }

    private SortedMap<Integer, Long> cutOffMs(ObservedState observed) {
        cutOffSinceMs.keySet().removeIf(id -> !Diagnosis.isCutOff(observed, id));
        observed.pods().keySet().stream()
                .filter(id -> Diagnosis.isCutOff(observed, id))
                .forEach(id -> cutOffSinceMs.putIfAbsent(id, cluster.nowMs));
        var cutOffMs = new TreeMap<>(cutOffSinceMs);
        cutOffMs.replaceAll((id, sinceMs) -> cluster.nowMs - sinceMs);
        return cutOffMs;
    }

    MemberReport report(int id, ClusterModel.Member member) {
        ModelPvc pvc = Objects.requireNonNull(cluster.pvcs.get(id));
        boolean inSync = cluster.inSync(id);
        Role role = !inSync
                ? Role.LOOKING
                : id == cluster.leader ? Role.LEADER : cluster.voters.contains(id) ? Role.FOLLOWER : Role.OBSERVER;
        // A joining member learns the configuration with the data.
        Committed committed = (cluster.isMember(id) || id > cluster.highestId) && pvc.diskOf != null
                ? new Committed(
                        cluster.configVersion,
                        cluster.level,
                        cluster.highestId,
                        List.copyOf(cluster.voters),
                        List.copyOf(cluster.observers),
                        false,
                        List.of(),
                        List.copyOf(cluster.unadvertised))
                : Committed.NONE;
        String exclusion = pvc.diskOf == null && !cluster.voters.isEmpty() ? "its disk is empty" : null;
        Set<MemberReport.Flag> flags = Flags.where(MemberReport.Flag.class, flag -> switch (flag) {
            case BOOTSTRAPPED -> pvc.diskOf != null;
            case IN_SYNC -> inSync;
            case AWAITS_READMISSION, CLOSED_TO_CLIENTS, CLIENT_HANDSHAKES_FAIL -> false;
            case TREE_FULL -> cluster.treeFull;
            case TREES_DIFFER -> cluster.differing.stream().anyMatch(cluster::isMember);
            case OWN_TREE_DIFFERS -> cluster.differing.contains(id);
            case LOW_ON_DISK -> cluster.full.contains(id);
            case SLOW_LINKS -> cluster.balance.slowLinks.contains(id);
            case SLOW_DISK -> cluster.balance.slow.contains(id);
            case REFUSES_WRITES -> cluster.full.size() > cluster.voters.size() / 2;
        });
        int level = ClusterModel.supportedLevel(ClusterModel.image(member));
        return new MemberReport(
                cluster.nowMs,
                member.uid,
                flags,
                new MemberReport.Release(cluster.newer.contains(id) ? "v2" : "v1", "0.9.0", level),
                new MemberReport.Election(role, inSync ? cluster.leader : 0, exclusion, 0),
                new MemberReport.Data(
                        pvc.identity().clusterId(), cluster.balance.epoch(), pvc.logged, null, cluster.treePercent),
                committed,
                new MemberReport.Loaded(member.settings, cluster.tls.report(member), cluster.keys.keyIds(id, member)),
                cluster.balance.connections(id),
                TestReport.vitals(pvc.identity().clusterId(), flags, exclusion));
    }
}
