package dev.quorate.operator.plan;

import dev.quorate.operator.desired.Credentials;
import dev.quorate.operator.desired.Desired;
import dev.quorate.operator.desired.Identity;
import dev.quorate.operator.desired.Labels;
import dev.quorate.operator.desired.Owner;
import dev.quorate.operator.desired.PodInputs;
import dev.quorate.operator.desired.ServerSettings;
import dev.quorate.operator.plan.state.ObservedPvc.NodeSeen;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.step.Step.ChangeMembers;
import dev.quorate.operator.plan.step.Step.Contact;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Performs steps on a {@link World} with the same live checks as the real actuator. It fails the test if a step
 * violates an invariant, above all if it costs the quorum.
 */
final class ModelActuator {
    private static final int ENOUGH = 100;
    private static final int QUIET = 3;

    private final World world;

    ModelActuator(World world) {
        this.world = world;
    }

    /** Reconciles until the planner is idle and returns the steps. */
    List<Step> rounds() {
        return roundsWithout();
    }

    /** Like {@link #rounds}, but the API server rejects the steps of the given rules. */
    List<Step> roundsWithout(String... refused) {
        var steps = new ArrayList<Step>();
        for (int quiet = 0; quiet < QUIET;) {
            World.check(steps.size() < ENOUGH, "The planner does not converge: " + steps);
            world.settle();
            Step step = Planner.plan(world.look(), Set.of(refused)).step();
            perform(step);
            quiet = step instanceof Step.Wait || step instanceof Step.Done ? quiet + 1 : 0;
            steps.add(step);
        }
        return steps;
    }

    /** Observes the cluster and performs one step. */
    Step round() {
        Step step = Planner.plan(world.look()).step();
        perform(step);
        return step;
    }

    /** Performs a step for the current Ensemble. */
    void perform(Step step) {
        perform(step, world.owner);
    }

    /** Performs a step as the actuator does. A step that was planned on stale state may have no effect. */
    void perform(Step step, Owner decidedFor) {
        boolean sameEnsemble = decidedFor.equals(world.owner);
        Set<Integer> before = world.serving();
        boolean quorum = world.quorumRuns();
        switch (step) {
            case Step.Bootstrap bootstrap -> {
                if (sameEnsemble) {
                    bootstrap(bootstrap);
                }
            }
            case Step.MakeCredentials credentials -> {
                world.credentials = new SecretBuilder(Credentials.secret(World.NAMES, world.owner, "k", "t")).withData(
                        Map.of(Credentials.PEER_KEY, "", Credentials.ADMIN_TOKEN, "")).build();
                put(world.credentials);
            }
            case Step.CreateObject create -> put(create.object());
            case Step.StartMembers start -> {
                if (sameEnsemble) {
                    start.starts().forEach(this::start);
                }
            }
            case Step.ApplyObjects apply -> apply(apply.objects());
            case Step.LowerBudget lower -> lower(lower);
            case Step.DeleteObject delete -> delete(delete);
            case Step.MarkFounded mark -> {
                if (sameEnsemble || !mark.ensemble()) {
                    mark(mark);
                }
            }
            case Step.NoteNodes note -> note.notes().forEach(this::note);
            case Step.NoteInputs note -> note.notes()
                    .forEach(each -> note(each.claim(), each.inputs(), decidedFor));
            case Step.OwnClaims own -> own.claims().forEach(this::own);
            case Step.LabelPods label -> label(label);
            case Step.AddLearners add -> {
                if (sameEnsemble && world.claims.values().stream()
                        .allMatch(claim -> claim.removed || claim.identity.equals(add.identity()))) {
                    add.claims().forEach(claim -> add(claim, add.identity()));
                }
            }
            case Step.ChangeMembers change -> change(change);
            case Step.RecoverQuorum recover -> recover(recover);
            case Step.ChangeSettings change -> change.members().stream().filter(to -> has(to.id(), to.podUid()))
                    .forEach(to -> Objects.requireNonNull(world.pods.get(to.id())).settings = change.settings());
            case Step.HandOverLeader handOver -> handOver(handOver);
            case Step.EvictMember evict -> {
                if (has(evict.id(), evict.uid())) {
                    world.evict(evict.id());
                }
            }
            case Step.RestartBroken restart -> {
                if (has(restart.id(), restart.uid()) && !world.isReady(restart.id())
                        && (restart.newcomer() || !world.inSync(restart.id()))) {
                    world.deletePod(restart.id());
                }
            }
            case Step.RestartUnready restart -> {
                if (has(restart.id(), restart.uid()) && !world.isReady(restart.id()) && restart.others().stream()
                        .allMatch(other -> has(other.id(), other.podUid()) && world.inSync(other.id()))) {
                    world.deletePod(restart.id());
                }
            }
            case Step.EndRemoved end -> {
                if (isLeader(end.leader()) && !world.isMember(end.id()) && has(end.id(), end.uid())) {
                    world.deletePod(end.id());
                }
            }
            case Step.GiveUpClaims giveUp -> {
                if (isLeader(giveUp.leader()) && giveUp.ids().stream().noneMatch(world::isMember)) {
                    giveUp.claims().forEach(name -> mark(name, true, !giveUp.kept()));
                }
            }
            case Step.KeepClaims keep -> keep.claims().forEach(name -> mark(name, false, false));
            case Step.DeleteClaim delete -> deleteClaim(delete);
            case Step.GrowVolume grow -> grow(grow);
            case Step.RaiseLevel raise -> {
                if (isLeader(raise.leader()) && raise.level() == world.level + 1 && world.supports(raise.level())) {
                    world.level++;
                    world.configVersion++;
                }
            }
            case Step.Wait wait -> World.check(!wait.until().message().isBlank(), "A Wait step has no message");
            case Step.Done done -> {
            }
        }
        var lost = new TreeSet<>(before);
        lost.removeAll(world.serving());
        boolean restarts = step instanceof Step.EvictMember || step instanceof Step.RestartUnready;
        int most = restarts ? 1 : 0;
        boolean left = step instanceof ChangeMembers;
        boolean alone = restarts && world.voters.size() == 1;
        World.check(left || alone || lost.size() <= most,
                step + " stopped too many members: " + before + " became " + world.serving());
        World.check(!quorum || world.quorumRuns() || alone, step + " cost the quorum");
        World.check(world.voters.isEmpty() || world.voters.size() % 2 == 1,
                "Even number of voters: " + world.voters);
    }

    private boolean has(int id, String podUid) {
        World.Member member = world.pods.get(id);
        return member != null && member.uid.equals(podUid);
    }

    private boolean isLeader(Contact contact) {
        return world.leader == contact.id() && world.inSync(world.leader) && has(world.leader, contact.podUid());
    }

    /** Applies the members' own checks: the version must match, and new voters must be in sync. */
    private void change(ChangeMembers step) {
        boolean kept = step.claims().stream()
                .allMatch(name -> world.claimOf(name) != null && !world.claim(name).removed
                        && !world.claim(name).terminating);
        if (!isLeader(step.leader()) || world.configVersion != step.fromVersion() || !kept) {
            return;
        }
        var nextVoters = new TreeSet<>(world.voters);
        var nextObservers = new TreeSet<>(world.observers);
        for (String line : step.add()) {
            int id = memberId(line);
            World.check(world.isMember(id) || id > world.highestId, "Id " + id + " is assigned twice");
            (line.contains(":observer") ? nextObservers : nextVoters).add(id);
            (line.contains(":observer") ? nextVoters : nextObservers).remove(id);
            if (!world.inSync(id) && !line.contains(":observer") && !world.isMember(id)) {
                return;
            }
        }
        step.remove().forEach(nextVoters::remove);
        step.remove().forEach(nextObservers::remove);
        World.check(nextVoters.contains(world.leader) || world.voters.size() == 1,
                "The leader is removed without a hand-over");
        if (world.upOf(nextVoters) > nextVoters.size() / 2) {
            world.voters.clear();
            world.voters.addAll(nextVoters);
            world.observers.clear();
            world.observers.addAll(nextObservers);
            world.highestId = Math.max(world.highestId, world.members().stream().max(Integer::compare).orElse(0));
            world.configVersion++;
        }
    }

    /** Parses the member id from a {@code server.N} line. */
    static int memberId(String line) {
        return Integer.parseInt(line.substring("server.".length(), line.indexOf('=')));
    }

    /** Applies the members' own checks: no running member is removed, and no survivor has newer data. */
    private void recover(Step.RecoverQuorum step) {
        int chosen = step.member().id();
        var left = new TreeSet<>(world.members());
        left.removeAll(step.lost());
        if (world.quorumRuns() || !world.isMember(chosen) || !has(chosen, step.member().podUid())
                || step.lost().stream().anyMatch(world::runs) || !left.stream().allMatch(world::runs)
                || left.stream().anyMatch(id -> logged(id) > logged(chosen))) {
            return;
        }
        world.voters.clear();
        world.voters.add(chosen);
        left.remove(chosen);
        world.observers.clear();
        world.observers.addAll(left);
        world.configVersion++;
    }

    private long logged(int id) {
        return Objects.requireNonNull(world.claims.get(id)).logged;
    }

    private void handOver(Step.HandOverLeader step) {
        if (isLeader(step.leader())) {
            world.leader = world.voters.stream().filter(id -> id != world.leader && world.inSync(id)).findFirst()
                    .orElse(world.leader);
        }
    }

    private void mark(String name, boolean removed, boolean toDelete) {
        ModelPvc claim = world.claimOf(name);
        if (claim != null) {
            claim.toDelete = toDelete;
            claim.removed = removed;
        }
    }

    private void deleteClaim(Step.DeleteClaim step) {
        ModelPvc claim = world.claims.get(step.id());
        if (isLeader(step.leader()) && claim != null && claim.uid.equals(step.uid()) && claim.removed
                && !world.isMember(step.id())) {
            World.check(!world.runs(step.id()), "The PVC of a running member is deleted");
            World.check(claim.toDelete, "A retained PVC is deleted");
            world.claims.remove(step.id());
        }
    }

    private void add(PersistentVolumeClaim wanted, Identity identity) {
        world.claims.computeIfAbsent(id(wanted), free -> {
            var claim = new ModelPvc(world.uid(), identity, false);
            claim.size = Objects.toString(wanted.getSpec().getResources().getRequests().get("storage"));
            claim.className = wanted.getSpec().getStorageClassName();
            claim.foundedMark = wanted.getMetadata().getAnnotations().get(Labels.FOUNDED);
            return claim;
        });
    }

    private void grow(Step.GrowVolume step) {
        ModelPvc claim = world.claimOf(step.claim());
        if (claim != null && claim.uid.equals(step.uid()) && !World.FIXED.equals(claim.className)
                && claim.size.compareTo(step.size()) < 0) {
            claim.size = step.size();
        }
    }

    private static int id(HasMetadata labelled) {
        return Integer.parseInt(labelled.getMetadata().getLabels().get(Labels.MEMBER_ID));
    }

    private void bootstrap(Step.Bootstrap step) {
        String clusterId = step.identity().clusterId();
        boolean old = clusterId.equals(world.founded) || world.claims.values().stream().anyMatch(
                claim -> (!claim.removed && !claim.identity.equals(step.identity()))
                        || clusterId.equals(claim.foundedMark));
        if (!old) {
            step.missing().forEach(missing -> add(missing, step.identity()));
        }
    }

    private void start(Step.StartMembers.Start start) {
        int id = Integer.parseInt(start.pod().getMetadata().getLabels()
                .get(Labels.MEMBER_ID));
        ModelPvc claim = world.claims.get(id);
        if (claim != null && claim.uid.equals(start.claimUid()) && Objects.equals(claim.node, start.claimNode())
                && (claim.node == null || world.nodeSeen(claim.node) == NodeSeen.READY)
                && !world.pods.containsKey(id)) {
            World.check(claim.processNode == null, "Member " + id + " is started while its old process runs");
            if (!claim.removed) {
                var member = new World.Member(world.uid(), Desired.askingFor(start.pod(), world.uid()),
                        ServerSettings.live(world.spec));
                member.unreadySinceMs = world.nowMs;
                world.pods.put(id, member);
            }
        }
    }

    /** Like the actuator, stops at an object that would lower the budget, which indicates a stale decision. */
    private void apply(List<HasMetadata> objects) {
        for (HasMetadata object : objects) {
            if (VoterBudget.isLowered(object, world.objects.get(key(object)))) {
                return;
            }
            put(object);
        }
    }

    private void lower(Step.LowerBudget step) {
        int counted = VoterBudget.voters(step.budget()).orElseThrow();
        if (isLeader(step.leader()) && world.voters.size() <= counted && labelledVoters().size() <= counted) {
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
        world.objects.put(key(object), object);
    }

    private void delete(Step.DeleteObject step) {
        if (step.kind().equals("Pod")) {
            world.pods.values().removeIf(
                    member -> member.uid.equals(step.uid()) && (member.ended || !member.begun));
        } else {
            world.objects.remove(step.kind() + "/" + step.name());
        }
    }

    private void mark(Step.MarkFounded mark) {
        World.check(world.isFounded(), "Marked as bootstrapped before bootstrap");
        if (mark.ensemble()) {
            world.pods.values()
                    .forEach(member -> member.pod.getMetadata().getAnnotations().put(Labels.FOUNDED, "true"));
            world.founded = mark.clusterId();
        }
        mark.claims().forEach(name -> {
            if (world.claimOf(name) != null) {
                world.claim(name).foundedMark = mark.clusterId();
            }
        });
    }

    private void own(Step.OwnClaims.Ownership change) {
        ModelPvc claim = world.claimOf(change.claim());
        if (claim != null && Integer.toString(claim.version).equals(change.resourceVersion())) {
            claim.owned = change.owner() != null;
        }
    }

    private void note(Step.NoteNodes.Note note) {
        ModelPvc claim = world.claimOf(note.claim());
        if (claim == null || !claim.uid.equals(note.claimUid())) {
            return;
        }
        claim.node = note.node();
        claim.version++;
        if (note.waiting() != null && !claim.terminating) {
            put(Desired.admission(World.NAMES, note.waiting().admission(), note.waiting().pod(),
                    note.waiting().podUid()));
        }
    }

    private void note(String name, @Nullable PodInputs inputs, Owner owner) {
        ModelPvc claim = world.claimOf(name);
        if (claim != null) {
            world.inputs.put(owner.uid() + claim.uid, inputs == null ? "" : inputs.text());
        }
    }

    private void label(Step.LabelPods step) {
        Set<String> voters = labelledVoters();
        boolean more = voters.addAll(step.voters());
        Step.Contact leader = step.leader();
        if (leader != null && !step.dismissed().isEmpty() && (!isLeader(leader)
                || world.voters.stream().anyMatch(id -> step.dismissed().contains("zk-" + id)))) {
            return;
        }
        if (!more
                || VoterBudget.voters(world.objects.get("PodDisruptionBudget/zk-members")).orElse(0) >= voters.size()) {
            step.labelsByPod().forEach(this::label);
        }
    }

    private Set<String> labelledVoters() {
        var voters = new TreeSet<String>();
        world.pods.values().stream().filter(pod -> !pod.terminating && "true".equals(pod.voterLabel))
                .forEach(pod -> voters.add(pod.pod.getMetadata().getName()));
        return voters;
    }

    private void label(String pod, Map<String, @Nullable String> labels) {
        world.pods.values().stream().filter(member -> member.pod.getMetadata().getName().equals(pod))
                .forEach(member -> {
                    if (labels.containsKey(Labels.VOTER)) {
                        member.voterLabel = labels.get(Labels.VOTER);
                    }
                });
    }
}
