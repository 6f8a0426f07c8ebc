package dev.quorate.operator.plan;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.operator.access.AccessCheck;
import dev.quorate.operator.access.AccessPolicy;
import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.Defaults;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.plan.state.ObservedPvc.NodeState;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A model of Kubernetes, its nodes and the members, as far as the planner can observe them. It fails the test on any
 * violated invariant, whatever caused it.
 */
final class ClusterModel {
    static final ResourceNames NAMES = new ResourceNames("ns", "zk");

    /** A controller that is no Ensemble, and that keeps existing. */
    static final OwnerReference OTHER_OWNER = new OwnerReference("apps/v1", true, true, "StatefulSet", "zk", "other");

    static final class Member {
        final String uid;
        final Pod pod;

        @Nullable
        String node;
        /** Whether the Pod's process has ever run. */
        boolean started;

        boolean terminal;
        boolean terminating;
        /** When a deleted Pod on a healthy node is gone. */
        long goneAtMs = Long.MAX_VALUE;

        long unreadySinceMs;
        long readySinceMs;
        long createdAtMs;

        /** Whether required anti-affinity ruled out a node at the last attempt to schedule the Pod. */
        boolean repelled;

        SortedMap<String, String> settings;

        /** Creates a member's Pod with the dynamic settings from its ConfigMap. */
        Member(String uid, Pod pod, SortedMap<String, String> settings) {
            this.settings = settings;
            this.uid = uid;
            this.pod = pod;
        }

        @Nullable
        String voterLabel() {
            return pod.getMetadata().getLabels().get(Labels.VOTER);
        }
    }

    /** An image whose server does not start. */
    static final String BAD = "bad";
    /** An image whose server serves, but whose Pod never becomes Ready, as with a failing sidecar. */
    static final String UNREADY = "unready";
    /** An image that supports feature level 2. */
    static final String LATER = "i:later";
    /** An image that supports feature level 3. */
    static final String LATEST = "i:latest";
    /** An image whose status the operator cannot read. Its members and those of all other images refuse each other. */
    static final String OLD = "i:old";
    /** A StorageClass that does not support expansion. */
    static final String FIXED = "fixed";

    /** A StorageClass that does not exist. */
    static final String MISSING = "missing";

    /** A size that no StorageClass can provide. */
    static final String HUGE = "9Pi";

    EnsembleSpec spec;
    Owner owner;
    final SortedSet<Integer> voters = new TreeSet<>();
    final SortedSet<Integer> observers = new TreeSet<>();
    int nodeCount = 3;
    int highestId;
    long configVersion;
    int level = 1;
    final SortedSet<Integer> replace = new TreeSet<>();
    /** The zone of each node. */
    final SortedMap<String, String> zones = new TreeMap<>();

    /** The annotations of the Ensemble. */
    final Map<String, String> annotations = new TreeMap<>();

    /** What the operator chooses for a new ensemble. {@code NONE} stands for an operator that knows no defaults. */
    Defaults newDefaults = Defaults.NONE;

    /** The Ensemble as each observation has seen it. */
    private final IdentityHashMap<ObservedState, Ensemble> ensembles = new IdentityHashMap<>();

    AccessPolicy policy = AccessPolicy.NONE;

    final ModelTls tls = new ModelTls(this);
    final ModelCredentials keys = new ModelCredentials(this);
    final ModelApi api = new ModelApi(this);
    final ModelObserver observer = new ModelObserver(this);
    final ModelBalance balance = new ModelBalance(this);
    final ModelRestore restore = new ModelRestore(this);
    int leader;

    @Nullable
    String bootstrapped;

    final SortedMap<Integer, ModelPvc> pvcs = new TreeMap<>();
    final SortedMap<Integer, ModelPvc> logPvcs = new TreeMap<>();
    /** Members whose line in the configuration has no client address. */
    final SortedSet<Integer> unadvertised = new TreeSet<>();

    final SortedMap<Integer, Member> pods = new TreeMap<>();
    final Map<String, HasMetadata> objects = new TreeMap<>();

    @Nullable
    HasMetadata credentials;

    private final Set<String> downNodes = new TreeSet<>();
    final Set<String> cordoned = new TreeSet<>();
    private final Set<String> goneNodes = new TreeSet<>();
    /** Members whose Pods every node rejects. */
    final Set<Integer> rejected = new TreeSet<>();

    final Set<Integer> unschedulable = new TreeSet<>();
    /** Members that run but cannot reach the others. */
    final Set<Integer> cutOff = new TreeSet<>();

    /** Members whose admin API version is newer than the operator. */
    final Set<Integer> newer = new TreeSet<>();
    /** Members that are low on disk space. */
    final Set<Integer> full = new TreeSet<>();
    /** The members whose trees differ from the majority's. */
    final Set<Integer> differing = new TreeSet<>();

    /** How long a running member keeps serving after its Pod's deletion. */
    long preStopMs;

    boolean treeFull;

    /** Whether the operator still reads the status of {@link #OLD}. */
    boolean operatorIsOld;

    /** The size of the tree as a share of its limit. */
    int treePercent;

    private final List<String> bootstraps = new ArrayList<>();
    private final Set<String> lostPvcs = new TreeSet<>();
    long nowMs;
    private int counter;

    ClusterModel(int replicas, Owner owner) {
        this.spec = Specs.spec(replicas, "i:1");
        this.owner = owner;
    }

    /** Returns a model whose new ensembles get one of the defaults. */
    static ClusterModel of(int replicas, RandomGenerator random) {
        var cluster = new ClusterModel(replicas, new Owner("zk", "first"));
        cluster.drawDefaults(random);
        return cluster;
    }

    void drawDefaults(RandomGenerator random) {
        newDefaults = List.of(Defaults.values()).get(random.nextInt(Defaults.values().length));
    }

    /** Returns an ensemble that an earlier operator has started on {@link #OLD}. */
    static ClusterModel ofOldRelease(int replicas, Defaults defaults) {
        var cluster = new ClusterModel(replicas, new Owner("zk", "cr"));
        cluster.newDefaults = defaults;
        cluster.spec = Specs.spec(replicas, OLD);
        cluster.level = supportedLevel(OLD);
        cluster.operatorIsOld = true;
        cluster.reconcile();
        cluster.operatorIsOld = false;
        return cluster;
    }

    String uid() {
        return "uid" + ++counter;
    }

    Instant now() {
        return Instant.ofEpochMilli(nowMs);
    }

    Stream<ModelPvc> allPvcs() {
        return Stream.concat(pvcs.values().stream(), logPvcs.values().stream());
    }

    /** Returns the Ensemble as the API server has it. */
    Ensemble ensemble() {
        var ensemble = new Ensemble();
        ensemble.setMetadata(new ObjectMetaBuilder()
                .withNamespace(NAMES.namespace())
                .withName(NAMES.ensemble())
                .withUid(owner.uid())
                .withResourceVersion(uid())
                .withManagedFields(restore.managedFields())
                .addToAnnotations(annotations)
                .addToAnnotations(Labels.FOUNDED, bootstrapped)
                .build());
        ensemble.setSpec(spec);
        return ensemble;
    }

    Ensemble ensembleIn(ObservedState view) {
        return Objects.requireNonNull(ensembles.get(view));
    }

    // What Kubernetes and the members do by themselves.

    /**
     * Advances the model by one second: Pods are scheduled and started, and members bootstrap, synchronize and elect.
     */
    void settle() {
        restore.pass(Duration.ofSeconds(1));
        List.copyOf(pods.entrySet()).stream()
                .filter(pod -> pod.getValue().goneAtMs <= nowMs)
                .filter(pod -> !downNodes.contains(pod.getValue().node))
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::podDeleted);
        collectGarbage();
        removeUnusedPvcs();
        pods.forEach((id, member) -> {
            ModelPvc pvc = pvcs.get(id);
            if (pvc != null && !member.terminal && !member.terminating) {
                schedule(id, member, pvc);
                begin(member, pvc);
            }
        });
        allPvcs().forEach(ModelPvc::grow);
        tls.settle();
        bootstrap();
        learn();
        elect();
        balance.settle();
        restore.settle();
        pods.forEach((id, member) -> {
            if (inSync(id)) {
                Objects.requireNonNull(pvcs.get(id)).logged = nowMs;
            }
            if (isReady(id)) {
                member.unreadySinceMs = nowMs;
            } else {
                member.readySinceMs = nowMs;
            }
        });
    }

    private void schedule(int id, Member member, ModelPvc pvc) {
        // A volume pins its Pod to one node, as local volumes do. A new volume is placed on any available node.
        String home = pvc.home != null ? pvc.home : availableNode(id, member);
        member.repelled = member.node == null && isRepelled(member, home);
        if (member.node == null && rejected.contains(id)) {
            member.terminal = true;
        } else if (member.node == null
                && !unschedulable.contains(id)
                && !awaitsVolume(id)
                && !downNodes.contains(home)
                && !cordoned.contains(home)
                && !member.repelled) {
            member.node = home;
            pvc.home = home;
        }
    }

    /** Whether a member that has never been scheduled lacks one of its volumes. */
    boolean awaitsVolume(int id) {
        ModelPvc data = pvcs.get(id);
        ModelPvc log = logPvcs.get(id);
        return data != null
                && data.home == null
                && (data.pending() || (data.separateLog() && (log == null || log.pending())));
    }

    private void begin(Member member, ModelPvc pvc) {
        if (member.node != null
                && !member.started
                && !downNodes.contains(member.node)
                && isAdmitted(member)
                && tls.canStart(member)) {
            check(pvc.processNode == null, "Second process on PVC " + pvc.uid);
            check(
                    pvc.uid.equals(DesiredState.pvcUid(member.pod)),
                    "A member votes with the data of another PVC: " + pvc.uid);
            check(member.node.equals(pvc.node()), "A member runs on a node that is not recorded on its PVC");
            member.started = true;
            pvc.processNode = member.node;
        }
    }

    private boolean isAdmitted(Member member) {
        return objects.containsKey("ConfigMap/" + DesiredState.admission(member.pod));
    }

    /** Like the scheduler, checks terms in both directions and counts terminating Pods. Each node is a zone. */
    private boolean isRepelled(Member member, String node) {
        return pods.values().stream()
                .filter(other -> node.equals(other.node) && !other.terminal)
                .anyMatch(other -> ModelAntiAffinity.repels(member.pod, other.pod)
                        || ModelAntiAffinity.repels(other.pod, member.pod));
    }

    private String availableNode(int id, Member member) {
        return IntStream.range(id, id + nodeCount)
                .mapToObj(n -> "node" + n % nodeCount)
                .filter(node -> !downNodes.contains(node))
                .min(Comparator.comparing(node -> isRepelled(member, node)))
                .orElse("node" + id % nodeCount);
    }

    /** Synchronizes joining members and members with an empty volume from the quorum. */
    private void learn() {
        pvcs.forEach((id, pvc) -> {
            if (pvc.diskOf == null && runs(id) && quorumRuns()) {
                pvc.diskOf = pvc.identity().clusterId();
            }
        });
    }

    private void elect() {
        if (!quorumRuns()) {
            leader = 0;
        } else if (!voters.contains(leader) || !inSync(leader)) {
            leader = voters.stream().filter(this::inSync).findFirst().orElse(0);
        }
    }

    /** Also collects objects that a stale decision created for a deleted Ensemble. */
    private void collectGarbage() {
        Set<String> living = Stream.concat(
                        pods.values().stream().map(member -> member.uid),
                        allPvcs().map(pvc -> pvc.uid))
                .collect(Collectors.toCollection(TreeSet::new));
        living.addAll(List.of(owner.uid(), OTHER_OWNER.getUid()));
        objects.values().removeIf(object -> {
            List<OwnerReference> owners = object.getMetadata().getOwnerReferences();
            var left = owners.stream()
                    .filter(each -> living.contains(each.getUid()))
                    .toArray(OwnerReference[]::new);
            if (left.length < owners.size()) {
                setOwners(object, left);
            }
            return left.length == 0 && !owners.isEmpty();
        });
        List.copyOf(pods.entrySet()).stream()
                .filter(pod -> pod.getValue().pod.getMetadata().getOwnerReferences().stream()
                        .anyMatch(reference -> !reference.equals(OTHER_OWNER)
                                && !reference.getUid().equals(owner.uid())))
                .forEach(pod -> deletePod(pod.getKey()));
    }

    private void bootstrap() {
        ModelPvc any =
                pvcs.values().stream().filter(pvc -> !pvc.removed()).findFirst().orElse(null);
        if (any == null) {
            return;
        }
        boolean unanimous = any.identity().initialMembers().stream()
                .allMatch(id -> runs(id)
                        && Objects.requireNonNull(pvcs.get(id)).diskOf == null
                        && "false"
                                .equals(Objects.requireNonNull(pods.get(id))
                                        .pod
                                        .getMetadata()
                                        .getAnnotations()
                                        .get(Labels.FOUNDED)));
        if (unanimous) {
            bootstraps.add(any.identity().clusterId());
            unadvertised.clear();
            unadvertised.addAll(any.identity().initialMembers());
            any.identity()
                    .initialMembers()
                    .forEach(id -> Objects.requireNonNull(pvcs.get(id)).diskOf =
                            any.identity().clusterId());
            voters.addAll(any.identity().initialMembers());
            highestId = voters.last();
            configVersion = 1;
        }
        check(bootstraps.size() <= 1, "Bootstrapped twice: " + bootstraps);
    }

    /** Replaces the configuration with that of a restored cluster. */
    void continueAs(ClusterIdentity restored) {
        Stream.of(bootstraps, voters, observers, unadvertised).forEach(Collection::clear);
        bootstraps.add(restored.clusterId());
        voters.addAll(restored.initialMembers());
        unadvertised.addAll(voters);
        highestId = voters.last();
        configVersion++;
        leader = 0;
    }

    boolean runs(int id) {
        Member member = pods.get(id);
        return member != null
                && member.started
                && !member.terminal
                && !downNodes.contains(member.node)
                && !isBad(member);
    }

    static String image(Member member) {
        return member.pod.getSpec().getContainers().getFirst().getImage();
    }

    static int supportedLevel(String image) {
        // A suffix names another build of the same level.
        return switch (image.replaceFirst("-.*", "")) {
            case LATEST, OLD -> 3;
            case LATER -> 2;
            default -> 1;
        };
    }

    /** Whether all members support the feature level. */
    boolean supports(int wanted) {
        return members().stream()
                .allMatch(id -> inSync(id) && supportedLevel(image(Objects.requireNonNull(pods.get(id)))) >= wanted);
    }

    /** Joining members can be in sync. Removed members cannot. */
    boolean inSync(int id) {
        ModelPvc pvc = pvcs.get(id);
        return runs(id)
                && pvc != null
                && pvc.diskOf != null
                && quorumRuns()
                && !cutOff.contains(id)
                && !isRefused(id)
                && (isMember(id) || id > highestId);
    }

    boolean runsOldRelease(int id) {
        return runs(id) && image(Objects.requireNonNull(pods.get(id))).equals(OLD);
    }

    /** Whether the member is on the other side of {@link #OLD} than a possible quorum. */
    private boolean isRefused(int id) {
        return runsOldRelease(id)
                != (voters.stream().filter(this::runsOldRelease).count() > voters.size() / 2);
    }

    boolean isReady(int id) {
        return inSync(id) && !image(Objects.requireNonNull(pods.get(id))).equals(UNREADY);
    }

    boolean isMember(int id) {
        return voters.contains(id) || observers.contains(id);
    }

    boolean quorumRuns() {
        return !voters.isEmpty() && upOf(voters) > voters.size() / 2;
    }

    boolean isTerminating(int id) {
        Member member = pods.get(id);
        return member != null && member.terminating;
    }

    /** Whether a quorum is left once the terminating Pods are gone. */
    boolean quorumStays() {
        return upOf(voters.stream().filter(id -> !isTerminating(id)).toList()) > voters.size() / 2;
    }

    long upOf(Collection<Integer> ids) {
        return ids.stream()
                .filter(id -> runs(id)
                        && pvcs.containsKey(id)
                        && !cutOff.contains(id)
                        && !isRefused(id)
                        && Objects.requireNonNull(pvcs.get(id)).diskOf != null)
                .count();
    }

    /** Returns the members that are serving. */
    Set<Integer> serving() {
        var serving = new TreeSet<Integer>();
        pvcs.keySet().stream().filter(id -> isMember(id) && inSync(id)).forEach(serving::add);
        return serving;
    }

    Set<Integer> members() {
        var members = new TreeSet<>(voters);
        members.addAll(observers);
        return members;
    }

    /** Returns the images that the members run. */
    Set<String> images() {
        var images = new TreeSet<String>();
        pods.forEach((id, member) -> {
            if (isMember(id)) {
                images.add(image(member));
            }
        });
        return images;
    }

    /** Evicts as many voters as the PodDisruptionBudget allows. */
    void drain() {
        boolean counted = quorumStays()
                && voters.stream()
                        .filter(id -> pods.containsKey(id))
                        .allMatch(id -> "true"
                                .equals(Objects.requireNonNull(pods.get(id)).voterLabel()));
        if (!counted || voters.size() < 3 || !objects.containsKey("PodDisruptionBudget/zk-members")) {
            return;
        }
        boolean any = true;
        String before = "voters " + voters + " of " + pods.keySet() + ", labeled "
                + pods.entrySet().stream()
                        .filter(pod -> "true".equals(pod.getValue().voterLabel()))
                        .map(Map.Entry::getKey)
                        .toList()
                + ", "
                + objects.get("PodDisruptionBudget/zk-members");
        while (any) {
            any = List.copyOf(pods.keySet()).stream()
                    .filter(id -> voters.contains(id) && runs(id) && !isTerminating(id) && evict(id))
                    .findFirst()
                    .isPresent();
        }
        check(quorumStays(), "The budget allowed a drain to break the quorum: " + before);
    }

    /** Returns false if the PodDisruptionBudget refuses the eviction. */
    boolean evict(int id) {
        HasMetadata budget = objects.get("PodDisruptionBudget/zk-members");
        if (budget instanceof PodDisruptionBudget limits
                && "true".equals(Objects.requireNonNull(pods.get(id)).voterLabel())) {
            long healthy = pods.entrySet().stream()
                    .filter(pod -> "true".equals(pod.getValue().voterLabel()) && isReady(pod.getKey()))
                    .filter(pod -> !pod.getValue().terminating)
                    .count();
            if (healthy - (isReady(id) ? 1 : 0)
                    < limits.getSpec().getMinAvailable().getIntVal()) {
                return false;
            }
        }
        deletePod(id);
        return true;
    }

    /** Deletes a Pod as the API server does: on an unresponsive node it stays terminating. */
    void deletePod(int id) {
        Member member = pods.get(id);
        if (member != null && member.node != null && !member.terminal && downNodes.contains(member.node)) {
            member.terminating = true;
        } else if (member != null && preStopMs > 0 && runs(id)) {
            member.terminating = true;
            member.goneAtMs = Math.min(member.goneAtMs, nowMs + preStopMs);
        } else {
            podDeleted(id);
        }
    }

    // Faults and administrator actions.

    void nodeFails(int node) {
        downNodes.add("node" + node);
    }

    /** Fails a node and deletes its Node object. */
    void nodeDeleted(int node) {
        nodeFails(node);
        goneNodes.add("node" + node);
    }

    void nodesReturn() {
        downNodes.clear();
        goneNodes.clear();
        pods.values().removeIf(member -> member.terminating && member.goneAtMs == Long.MAX_VALUE);
        // A kubelet that comes back kills the processes that belong to no Pod.
        pvcs.forEach((id, pvc) -> {
            if (!runs(id)) {
                pvc.processNode = null;
            }
        });
    }

    /** Force-deletes a Pod. On a healthy node its process exits first. On a failed node it may keep running. */
    void podDeleted(int id) {
        Member member = pods.remove(id);
        ModelPvc pvc = pvcs.get(id);
        if (member != null && pvc != null && member.started && !downNodes.contains(member.node)) {
            pvc.processNode = null;
        }
    }

    void podTerminates(int id) {
        Member member = pods.get(id);
        ModelPvc pvc = pvcs.get(id);
        if (member != null && pvc != null && runs(id)) {
            member.terminal = true;
            pvc.processNode = null;
        }
    }

    /** Models the Pod garbage collector failing a Pod on an unresponsive node. The process may keep running. */
    void podGarbageCollected(int id) {
        Member member = pods.get(id);
        if (member != null && member.node != null && downNodes.contains(member.node)) {
            member.terminal = true;
        }
    }

    /** Deletes a PVC. It stays terminating while a scheduled Pod uses it. */
    void pvcDeleted(int id) {
        ModelPvc pvc = pvcs.get(id);
        if (pvc != null) {
            pvc.terminate();
        }
        removeUnusedPvcs();
    }

    /** Deletes the log PVC of a member of a bootstrapped ensemble. */
    void logPvcDeleted(int id) {
        ModelPvc log = logPvcs.get(id);
        if (log != null && isMember(id)) {
            log.terminate();
            lostPvcs.add(log.uid);
        }
    }

    private void removeUnusedPvcs() {
        logPvcs.entrySet().removeIf(log -> log.getValue().terminating() && !pods.containsKey(log.getKey()));
        pvcs.entrySet().removeIf(pvc -> {
            Member user = pods.get(pvc.getKey());
            boolean goes = pvc.getValue().terminating()
                    && (user == null || user.node == null)
                    && !restore.job.holds(pvc.getValue());
            if (goes && (isMember(pvc.getKey()) || !isBootstrapped())) {
                lostPvcs.add(pvc.getValue().uid);
            }
            return goes;
        });
        resetIfNoPvcIsLeft();
    }

    /** A new Ensemble without any member's PVC is a different cluster that only shares the name. */
    private void resetIfNoPvcIsLeft() {
        if (bootstrapped == null && isBootstrapped() && pvcs.values().stream().allMatch(pvc -> pvc.removed())) {
            bootstraps.clear();
            voters.clear();
            observers.clear();
            leader = 0;
        }
    }

    /** Restores the credentials Secret from a backup. */
    void credentialsReturn() {
        if (credentials != null) {
            objects.putIfAbsent("Secret/" + NAMES.credentials(), credentials);
        }
    }

    void objectDeleted(int index) {
        if (!objects.isEmpty()) {
            objects.remove(List.copyOf(objects.keySet()).get(index % objects.size()));
        }
    }

    /** Deletes the Ensemble with everything it owns and recreates it under the same name. */
    void ensembleRecreated() {
        List.copyOf(pods.keySet()).forEach(this::deletePod);
        objects.clear();
        newEnsemble();
        if (pvcs.values().stream().allMatch(pvc -> pvc.removed())) { // no member of the previous cluster remains
            bootstraps.clear();
            voters.clear();
            observers.clear();
            highestId = 0;
            level = 1;
        }
    }

    /** Deletes the Ensemble with {@code --cascade=orphan} and recreates it under the same name. */
    void ensembleOrphaned() {
        Stream.concat(pods.values().stream().map(member -> member.pod), objects.values().stream())
                .filter(object -> owner.controls(object.getMetadata()))
                .forEach(ClusterModel::setOwners);
        newEnsemble();
    }

    /** The manifest has none of the operator's annotations. */
    private void newEnsemble() {
        allPvcs().filter(ModelPvc::owned).forEach(ModelPvc::setOwners);
        restore.onEnsembleDeleted();
        owner = new Owner("zk", uid());
        bootstrapped = null;
        annotations
                .keySet()
                .removeAll(Set.of(
                        Labels.DEFAULTS,
                        Labels.EPOCH,
                        Labels.RESTORE_REQUEST,
                        Labels.RESTORE_RESULT,
                        Labels.ENDED_RESTORES,
                        Labels.RESTORED_AT));
    }

    /** The operator loses what it keeps in memory. */
    void operatorRestarts() {
        observer.forgetTimers();
    }

    static void setOwners(HasMetadata object, OwnerReference... owners) {
        object.setMetadata(new ObjectMetaBuilder(object.getMetadata())
                .withOwnerReferences(owners)
                .build());
    }

    boolean anyPvcLost() {
        return !lostPvcs.isEmpty();
    }

    boolean isBootstrapped() {
        return !bootstraps.isEmpty();
    }

    // What the operator observes.

    ObservedState observe() {
        ObservedState observed = observer.take();
        var access = new AccessCheck(policy, name -> Optional.ofNullable(tls.secret(name)));
        ObservedState view = CordonHold.addTo(
                observed.with(access.ofMembers(spec, observed)),
                pod -> pod.node() != null && cordoned.contains(pod.node()));
        ensembles.put(view, ensemble());
        return view;
    }

    boolean isBad(Member member) {
        return image(member).equals(BAD) || isTooOld(image(member));
    }

    boolean isTooOld(String image) {
        return supportedLevel(image) < level;
    }

    NodeState nodeState(@Nullable String node) {
        return node == null
                ? NodeState.NOT_READY
                : goneNodes.contains(node)
                        ? NodeState.GONE
                        : downNodes.contains(node) ? NodeState.NOT_READY : NodeState.READY;
    }

    ModelPvc pvc(String name) {
        return Objects.requireNonNull(findPvc(name), name);
    }

    @Nullable
    ModelPvc findPvc(String name) {
        boolean isLog = name.startsWith("log-");
        return (isLog ? logPvcs : pvcs)
                .entrySet().stream()
                        .filter(entry ->
                                (isLog ? NAMES.logPvc(entry.getKey()) : NAMES.pvc(entry.getKey())).equals(name))
                        .map(Map.Entry::getValue)
                        .findFirst()
                        .orElse(null);
    }

    static void check(boolean condition, String message) {
        if (!condition) {
            throw new AssertionError(message);
        }
    }

    /** Plans and performs steps until none is left, and returns them. */
    List<Step> reconcile() {
        return new ModelActuator(this).rounds();
    }
}
