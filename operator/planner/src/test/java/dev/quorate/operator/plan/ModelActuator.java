package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.desired.config.Credentials;
import dev.quorate.operator.desired.config.MemberLine;
import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.desired.config.ServerSettings;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.pod.PodStartGate;
import dev.quorate.operator.desired.storage.StorageRequests;
import dev.quorate.operator.issuer.CertificateIssuer;
import dev.quorate.operator.plan.state.ObservedPvc.NodeState;
import dev.quorate.operator.plan.state.VoterBudget;
import dev.quorate.operator.plan.step.RuleName;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.step.Step.ChangeMembers;
import dev.quorate.operator.plan.step.Step.Contact;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Performs steps on a {@link ClusterModel} with the same live checks as the real actuator. It fails the test if a step
 * violates an invariant, above all if it costs the quorum.
 */
final class ModelActuator {
    private static final int MAX_ROUNDS = 100;
    private static final int QUIET = 3;

    private final ClusterModel cluster;

    ModelActuator(ClusterModel cluster) {
        this.cluster = cluster;
    }

    /** Reconciles until the planner is idle and returns the steps. */
    List<Step> rounds() {
        return roundsWithout();
    }

    /** Like {@link #rounds}, but the API server rejects the steps of the given rules. */
    List<Step> roundsWithout(RuleName... refused) {
        var steps = new ArrayList<Step>();
        for (int quiet = 0; quiet < QUIET; ) {
            assertThat(steps).as("the steps of a planner that must converge").hasSizeLessThan(MAX_ROUNDS);
            cluster.settle();
            Step step = Planner.plan(cluster.observe(), Set.of(refused)).step();
            perform(step);
            quiet = step instanceof Step.Wait || step instanceof Step.Done ? quiet + 1 : 0;
            steps.add(step);
        }
        return steps;
    }

    /** Observes the cluster and performs one step. */
    Step round() {
        Step step = Planner.plan(cluster.observe()).step();
        perform(step);
        return step;
    }

    /** Performs a step for the current Ensemble. */
    void perform(Step step) {
        perform(step, cluster.owner);
    }

    /** Performs a step as the actuator does. A step that was planned on stale state may have no effect. */
    void perform(Step step, Owner decidedFor) {
        boolean sameEnsemble = decidedFor.equals(cluster.owner);
        Set<Integer> before = cluster.serving();
        boolean quorum = cluster.quorumRuns();
        boolean quorumStayed = cluster.quorumStays();
        Set<Integer> votersBefore = Set.copyOf(cluster.voters);
        switch (step) {
            case Step.Bootstrap bootstrap -> {
                if (sameEnsemble) {
                    bootstrap(bootstrap);
                }
            }
            case Step.CreateCredentials credentials -> {
                cluster.credentials = new SecretBuilder(Credentials.secret(ClusterModel.NAMES, cluster.owner, "k", "t"))
                        .withData(Map.of(Credentials.PEER_KEY, "", Credentials.ADMIN_TOKEN, ""))
                        .build();
                put(cluster.credentials);
            }
            case Step.IssueCertificate issue -> cluster.tls.write(CertificateIssuer.issue(issue));
            case Step.OfferCredentials offer ->
                cluster.tls.write(Credentials.withAlternates(offer.secret(), cluster::uid));
            case Step.WriteSecret write -> cluster.tls.write(write.secret());
            case Step.RequestBackup request -> put(request.backup());
            case Step.CreateObject(PersistentVolumeClaim pvc) ->
                add(pvc, Objects.requireNonNull(ClusterIdentity.of(pvc)));
            case Step.SwitchCluster change -> cluster.restore.switchCluster(change);
            case Step.RecordEpoch record -> cluster.annotations.put(Labels.EPOCH, Long.toString(record.epoch()));
            case Step.CreateObject create -> put(create.object());
            case Step.StartMembers start -> {
                if (sameEnsemble) {
                    start.starts().forEach(this::start);
                }
            }
            case Step.ApplyObjects apply -> apply(apply.objects());
            case Step.LowerBudget lower -> lower(lower);
            case Step.DeleteObject delete -> delete(delete);
            case Step.MarkBootstrapped mark -> {
                if (sameEnsemble || !mark.ensemble()) {
                    mark(mark);
                }
            }
            case Step.RecordNodes note -> note.notes().forEach(this::note);
            case Step.RecordInputs note -> note.notes().forEach(each -> note(each.pvc(), each.inputs(), decidedFor));
            case Step.RecordNamespace _ -> throw new AssertionError("The model has no Namespace");
            case Step.SetPvcOwners own -> own.pvcs().forEach(this::own);
            case Step.Adopt adopt -> {
                if (sameEnsemble) {
                    adopt.orphans().forEach(this::adopt);
                }
            }
            case Step.UpdateMetadata update -> update.changes().forEach(this::patch);
            case Step.StopMembers stop -> {
                if (stop.why().contains("backup")) {
                    ClusterModel.check(cluster.restore.hasVerifiedBackup(), "Members stop for an unverified backup");
                    List.copyOf(cluster.pods.entrySet()).stream()
                            .filter(pod -> stop.uidsByPod().containsValue(pod.getValue().uid))
                            .forEach(pod -> cluster.deletePod(pod.getKey()));
                    return;
                }
                if (sameEnsemble && Boolean.TRUE.equals(cluster.spec.hibernated())) {
                    List.copyOf(cluster.pods.keySet()).forEach(cluster::deletePod);
                    return;
                }
            }
            case Step.LabelPods label -> label(label);
            case Step.AddLearners add -> {
                if (sameEnsemble
                        && cluster.pvcs.values().stream()
                                .allMatch(pvc -> pvc.removed || pvc.identity.equals(add.identity()))) {
                    add.pvcs().forEach(pvc -> add(pvc, add.identity()));
                }
            }
            case Step.ChangeMembers change -> change(change);
            case Step.RecoverQuorum recover -> recover(recover);
            case Step.ChangeSettings change ->
                change.members().stream()
                        .filter(to -> has(to.id(), to.podUid()))
                        .forEach(to -> Objects.requireNonNull(cluster.pods.get(to.id())).settings = change.settings());
            case Step.HandOverLeader handOver -> handOver(handOver);
            case Step.MoveLeader move -> {
                if (isLeader(move.leader())
                        && has(move.successor().id(), move.successor().podUid())) {
                    cluster.balance.moveLeader(move);
                }
            }
            case Step.RebalanceClients rebalance -> cluster.balance.rebalance(rebalance);
            case Step.EvictMember evict -> {
                if (has(evict.id(), evict.uid())) {
                    cluster.evict(evict.id());
                }
            }
            case Step.RestartBroken restart -> {
                if (has(restart.id(), restart.uid())
                        && !cluster.isReady(restart.id())
                        && (restart.newcomer() || !cluster.inSync(restart.id()))) {
                    cluster.deletePod(restart.id());
                }
            }
            case Step.RestartUnready restart -> {
                if (has(restart.id(), restart.uid())
                        && !cluster.isReady(restart.id())
                        && restart.others().stream().allMatch(other -> stays(other) && cluster.inSync(other.id()))) {
                    cluster.deletePod(restart.id());
                }
            }
            case Step.DeleteRemovedPod end -> {
                if (isLeader(end.leader()) && !cluster.isMember(end.id()) && has(end.id(), end.uid())) {
                    cluster.deletePod(end.id());
                }
            }
            case Step.MarkPvcsRemoved giveUp -> {
                if (isLeader(giveUp.leader()) && giveUp.ids().stream().noneMatch(cluster::isMember)) {
                    giveUp.pvcs().forEach(name -> mark(name, true, !giveUp.kept()));
                }
            }
            case Step.UnmarkPvcs keep -> keep.pvcs().forEach(name -> mark(name, false, false));
            case Step.DeletePvc delete -> deletePvc(delete);
            case Step.DeleteUnboundPvcs delete -> {
                deleteUnbound(cluster.pvcs, delete);
                deleteUnbound(cluster.logPvcs, delete);
            }
            case Step.ExpandPvc grow -> grow(grow);
            case Step.RaiseFeatureLevel raise -> {
                if (isLeader(raise.leader()) && raise.level() == cluster.level + 1 && cluster.supports(raise.level())) {
                    cluster.level++;
                    cluster.configVersion++;
                }
            }
            case Step.Wait wait -> ClusterModel.check(!wait.until().message().isBlank(), "A Wait step has no message");
            case Step.Done done -> {}
        }
        var lost = new TreeSet<>(before);
        lost.removeAll(cluster.serving());
        boolean restarts = step instanceof Step.EvictMember || step instanceof Step.RestartUnready;
        int most = restarts ? 1 : 0;
        boolean left = step instanceof ChangeMembers;
        boolean alone = restarts && cluster.voters.size() == 1;
        ClusterModel.check(
                left || alone || lost.size() <= most,
                step + " stopped too many members: " + before + " became " + cluster.serving());
        ClusterModel.check(!quorum || cluster.quorumRuns() || alone, step + " cost the quorum");
        boolean newVoters = left && !votersBefore.equals(cluster.voters);
        ClusterModel.check(
                !(quorumStayed || newVoters) || cluster.quorumStays() || alone,
                step + " left a quorum that depends on a terminating Pod");
        ClusterModel.check(
                cluster.voters.isEmpty() || cluster.voters.size() % 2 == 1, "Even number of voters: " + cluster.voters);
    }

    private void adopt(Step.Adopt.Orphan orphan) {
        Stream.concat(
                        cluster.pods.values().stream()
                                .filter(member -> member.uid.equals(orphan.uid()))
                                .map(member -> member.pod),
                        Stream.ofNullable(cluster.objects.get(orphan.kind() + "/" + orphan.name())))
                .filter(object -> object.getMetadata().getOwnerReferences().isEmpty())
                .forEach(object -> ClusterModel.setOwners(object, cluster.owner.reference()));
    }

    private void patch(Step.UpdateMetadata.Change change) {
        HasMetadata object = cluster.objects.get(change.kind() + "/" + change.name());
        if (object != null) {
            var metadata = new ObjectMetaBuilder(object.getMetadata()).build();
            change.patch().labels().forEach((key, value) -> metadata.getLabels().compute(key, (k, old) -> value));
            change.patch()
                    .annotations()
                    .forEach((key, value) -> metadata.getAnnotations().compute(key, (k, old) -> value));
            object.setMetadata(metadata);
        }
    }

    private boolean has(int id, String podUid) {
        ClusterModel.Member member = cluster.pods.get(id);
        return member != null && member.uid.equals(podUid);
    }

    private boolean stays(Contact member) {
        return has(member.id(), member.podUid()) && !cluster.isTerminating(member.id());
    }

    private boolean isLeader(Contact contact) {
        return cluster.leader == contact.id()
                && cluster.inSync(cluster.leader)
                && has(cluster.leader, contact.podUid());
    }

    /** Applies the members' own checks: the version must match, and new voters must be in sync. */
    private void change(ChangeMembers step) {
        boolean kept = step.pvcs().stream()
                .allMatch(name ->
                        cluster.findPvc(name) != null && !cluster.pvc(name).removed && !cluster.pvc(name).terminating);
        if (!isLeader(step.leader())
                || cluster.configVersion != step.fromVersion()
                || !kept
                || !step.counted().stream().allMatch(this::stays)) {
            return;
        }
        var nextVoters = new TreeSet<>(cluster.voters);
        var nextObservers = new TreeSet<>(cluster.observers);
        for (String line : step.add().stream().map(MemberLine::text).toList()) {
            int id = memberId(line);
            ClusterModel.check(cluster.isMember(id) || id > cluster.highestId, "Id " + id + " is assigned twice");
            (line.contains(":observer") ? nextObservers : nextVoters).add(id);
            (line.contains(":observer") ? nextVoters : nextObservers).remove(id);
            if (!cluster.inSync(id) && !line.contains(":observer") && !cluster.isMember(id)) {
                return;
            }
        }
        step.remove().forEach(nextVoters::remove);
        step.remove().forEach(nextObservers::remove);
        ClusterModel.check(
                nextVoters.contains(cluster.leader) || cluster.voters.size() == 1,
                "The leader is removed without a hand-over");
        if (cluster.upOf(nextVoters) > nextVoters.size() / 2) {
            cluster.voters.clear();
            cluster.voters.addAll(nextVoters);
            cluster.observers.clear();
            cluster.observers.addAll(nextObservers);
            for (String line : step.add().stream().map(MemberLine::text).toList()) {
                cluster.unadvertised.remove(memberId(line));
                if (!line.contains(";")) {
                    cluster.unadvertised.add(memberId(line));
                }
            }
            cluster.highestId = Math.max(
                    cluster.highestId,
                    cluster.members().stream().max(Integer::compare).orElse(0));
            cluster.configVersion++;
        }
    }

    /** Parses the member id from a {@code server.N} line. */
    static int memberId(String line) {
        return Integer.parseInt(line.substring("server.".length(), line.indexOf('=')));
    }

    /** Applies the members' own checks: no running member is removed, and no survivor has newer data. */
    private void recover(Step.RecoverQuorum step) {
        int chosen = step.member().id();
        var left = new TreeSet<>(cluster.members());
        left.removeAll(step.lost());
        if (cluster.quorumRuns()
                || !cluster.isMember(chosen)
                || !has(chosen, step.member().podUid())
                || step.lost().stream().anyMatch(cluster::runs)
                || !left.stream().allMatch(cluster::runs)
                || left.stream().anyMatch(id -> logged(id) > logged(chosen))) {
            return;
        }
        cluster.voters.clear();
        cluster.voters.add(chosen);
        left.remove(chosen);
        cluster.observers.clear();
        cluster.observers.addAll(left);
        cluster.configVersion++;
    }

    private long logged(int id) {
        return Objects.requireNonNull(cluster.pvcs.get(id)).logged;
    }

    private void handOver(Step.HandOverLeader step) {
        if (isLeader(step.leader())) {
            cluster.leader = cluster.voters.stream()
                    .filter(id -> id != cluster.leader && cluster.inSync(id))
                    .findFirst()
                    .orElse(cluster.leader);
        }
    }

    private void mark(String name, boolean removed, boolean toDelete) {
        ModelPvc pvc = cluster.findPvc(name);
        if (pvc != null) {
            pvc.toDelete = toDelete;
            pvc.staged = false;
            pvc.removed = removed;
        }
    }

    private void deletePvc(Step.DeletePvc step) {
        var pvcs = step.pvc().startsWith("log-") ? cluster.logPvcs : cluster.pvcs;
        ModelPvc pvc = pvcs.get(step.id());
        if (isLeader(step.leader())
                && pvc != null
                && pvc.uid.equals(step.uid())
                && pvc.removed
                && !cluster.isMember(step.id())) {
            ClusterModel.check(!cluster.runs(step.id()), "The PVC of a running member is deleted");
            ClusterModel.check(pvc.toDelete, "A retained PVC is deleted");
            pvcs.remove(step.id());
        }
    }

    private static void deleteUnbound(Map<Integer, ModelPvc> pvcs, Step.DeleteUnboundPvcs step) {
        pvcs.values().removeIf(pvc -> {
            boolean named = step.uidsByPvc().containsValue(pvc.uid);
            ClusterModel.check(!named || pvc.pendingRequest != null, "A PVC with a volume is deleted");
            return named;
        });
    }

    private void add(PersistentVolumeClaim wanted, ClusterIdentity identity) {
        var pvcs = wanted.getMetadata().getName().startsWith("log-") ? cluster.logPvcs : cluster.pvcs;
        pvcs.computeIfAbsent(id(wanted), free -> {
            var pvc = new ModelPvc(cluster.uid(), identity, false);
            pvc.size = Objects.toString(
                    wanted.getSpec().getResources().getRequests().get("storage"));
            pvc.className = wanted.getSpec().getStorageClassName();
            if (ClusterModel.MISSING.equals(pvc.className)
                    || ClusterModel.HUGE.equals(pvc.size)
                    || wanted.getSpec().getAccessModes().contains("ReadWriteOncePod")) {
                pvc.pendingRequest = StorageRequests.of(wanted);
                pvc.capacity = null;
            }
            pvc.separateLog = wanted.getMetadata().getAnnotations().containsKey(Labels.SEPARATE_LOG);
            pvc.fullMemoryRequest = wanted.getMetadata().getAnnotations().containsKey(Labels.FULL_MEMORY_REQUEST);
            pvc.restore = wanted.getMetadata().getAnnotations().get(Labels.RESTORE);
            pvc.staged = Labels.isStaged(wanted);
            pvc.removed = pvc.staged;
            pvc.restoredFrom = wanted.getMetadata().getAnnotations().get(Labels.RESTORED_FROM);
            pvc.bootstrapMark = wanted.getMetadata().getAnnotations().get(Labels.FOUNDED);
            return pvc;
        });
    }

    private void grow(Step.ExpandPvc step) {
        ModelPvc pvc = cluster.findPvc(step.pvc());
        if (pvc != null
                && pvc.uid.equals(step.uid())
                && !ClusterModel.FIXED.equals(pvc.className)
                && pvc.size.compareTo(step.size()) < 0) {
            pvc.size = step.size();
        }
    }

    private static int id(HasMetadata labeled) {
        return Integer.parseInt(labeled.getMetadata().getLabels().get(Labels.MEMBER_ID));
    }

    private void bootstrap(Step.Bootstrap step) {
        String clusterId = step.identity().clusterId();
        boolean old = clusterId.equals(cluster.bootstrapped)
                || cluster.pvcs.values().stream()
                        .anyMatch(pvc -> (!pvc.removed && !pvc.identity.equals(step.identity()))
                                || clusterId.equals(pvc.bootstrapMark));
        if (!old) {
            step.missing().forEach(missing -> add(missing, step.identity()));
        }
    }

    private void start(Step.StartMembers.Start start) {
        int id = Integer.parseInt(start.pod().getMetadata().getLabels().get(Labels.MEMBER_ID));
        ModelPvc pvc = cluster.pvcs.get(id);
        if (pvc != null
                && pvc.uid.equals(start.pvcUid())
                && Objects.equals(pvc.node, start.pvcNode())
                && (pvc.node == null || cluster.nodeState(pvc.node) == NodeState.READY)
                && !cluster.pods.containsKey(id)) {
            ClusterModel.check(pvc.processNode == null, "Member " + id + " is started while its old process runs");
            ClusterModel.check(
                    pvc.separateLog
                            == start.pod().getSpec().getVolumes().stream()
                                    .anyMatch(volume -> volume.getName().equals("txnlog")),
                    "Member " + id + " is started with its log on another volume");
            if (!pvc.removed) {
                var member = new ClusterModel.Member(
                        cluster.uid(),
                        PodStartGate.addTo(start.pod(), cluster.uid()),
                        ServerSettings.live(cluster.spec));
                member.unreadySinceMs = cluster.nowMs;
                member.createdAtMs = cluster.nowMs;
                cluster.pods.put(id, member);
            }
        }
    }

    /** Like the actuator, stops at an object that would lower the budget, which indicates a stale decision. */
    private void apply(List<HasMetadata> objects) {
        for (HasMetadata object : objects) {
            if (VoterBudget.isLowered(object, cluster.objects.get(key(object)))) {
                return;
            }
            put(object);
        }
    }

    private void lower(Step.LowerBudget step) {
        int counted = VoterBudget.voters(step.budget()).orElseThrow();
        if (isLeader(step.leader())
                && cluster.voters.size() <= counted
                && labeledVoters().size() <= counted) {
            put(step.budget());
        }
    }

    private static String key(HasMetadata object) {
        return object.getKind() + "/" + object.getMetadata().getName();
    }

    private void put(HasMetadata object) {
        if (object instanceof ConfigMap config) {
            config.getMetadata().setUid("config");
        }
        cluster.objects.put(key(object), object);
    }

    private void delete(Step.DeleteObject step) {
        if (step.kind().equals("Pod")) {
            cluster.pods
                    .values()
                    .removeIf(member -> member.uid.equals(step.uid()) && (member.terminal || !member.started));
        } else if (step.kind().equals("PersistentVolumeClaim")) {
            cluster.restore.discard(step);
        } else {
            cluster.objects.remove(step.kind() + "/" + step.name());
        }
    }

    private void mark(Step.MarkBootstrapped mark) {
        ClusterModel.check(cluster.isBootstrapped(), "Marked as bootstrapped before bootstrap");
        if (mark.ensemble()) {
            cluster.pods
                    .values()
                    .forEach(member -> member.pod.getMetadata().getAnnotations().put(Labels.FOUNDED, "true"));
            cluster.bootstrapped = mark.clusterId();
        }
        mark.pvcs().forEach(name -> {
            if (cluster.findPvc(name) != null) {
                cluster.pvc(name).bootstrapMark = mark.clusterId();
            }
        });
    }

    private void own(Step.SetPvcOwners.Ownership change) {
        ModelPvc pvc = cluster.findPvc(change.pvc());
        if (pvc != null && Integer.toString(pvc.version).equals(change.resourceVersion())) {
            pvc.owned = change.owner() != null;
        }
    }

    private void note(Step.RecordNodes.Note note) {
        ModelPvc pvc = cluster.findPvc(note.pvc());
        if (pvc == null || !pvc.uid.equals(note.pvcUid())) {
            return;
        }
        boolean active = cluster.pods.entrySet().stream()
                .anyMatch(pod -> ClusterModel.NAMES.pvc(pod.getKey()).equals(note.pvc())
                        && !pod.getValue().terminal
                        && !pod.getValue().terminating);
        if (note.node() == null && active) {
            return;
        }
        pvc.node = note.node();
        pvc.version++;
        if (note.waiting() != null && !pvc.terminating) {
            put(PodStartGate.configMap(
                    ClusterModel.NAMES,
                    note.waiting().admission(),
                    note.waiting().pod(),
                    note.waiting().podUid()));
        }
    }

    private void note(String name, @Nullable PodInputs inputs, Owner owner) {
        ModelPvc pvc = cluster.findPvc(name);
        if (pvc != null) {
            cluster.inputs.put(owner.uid() + pvc.uid, inputs == null ? "" : inputs.text());
        }
    }

    private void label(Step.LabelPods step) {
        Set<String> voters = labeledVoters();
        boolean more = voters.addAll(step.voters());
        Step.Contact leader = step.leader();
        if (leader != null
                && !step.formerVoters().isEmpty()
                && (!isLeader(leader)
                        || cluster.voters.stream()
                                .anyMatch(id -> step.formerVoters().contains("zk-" + id)))) {
            return;
        }
        if (!more
                || VoterBudget.voters(cluster.objects.get("PodDisruptionBudget/zk-members"))
                                .orElse(0)
                        >= voters.size()) {
            step.labelsByPod().forEach(this::label);
        }
    }

    private Set<String> labeledVoters() {
        var voters = new TreeSet<String>();
        cluster.pods.values().stream()
                .filter(pod -> !pod.terminating && "true".equals(pod.voterLabel))
                .forEach(pod -> voters.add(pod.pod.getMetadata().getName()));
        return voters;
    }

    private void label(String pod, Map<String, @Nullable String> labels) {
        cluster.pods.values().stream()
                .filter(member -> member.pod.getMetadata().getName().equals(pod))
                .forEach(member -> {
                    if (labels.containsKey(Labels.VOTER)) {
                        member.voterLabel = labels.get(Labels.VOTER);
                    }
                });
    }
}
