package dev.quorate.operator.plan;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.operator.desired.Desired;
import dev.quorate.operator.desired.Labels;
import dev.quorate.operator.desired.Names;
import dev.quorate.operator.desired.Owner;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.ObservedPvc.NodeSeen;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A model of a cluster: what Kubernetes, nodes and members do, as far as the planner can tell. It fails on what must
 * never happen, whoever did it.
 */
final class World {
    static final Names NAMES = new Names("ns", "zk");
    private static final int NODES = 3;

    static final class Member {
        final String uid;
        final Pod pod;
        @Nullable
        String node;
        /** Whether a process of it has run. */
        boolean begun;
        boolean ended;
        boolean terminating;
        long unreadySinceMs;
        @Nullable
        String voterLabel;
        SortedMap<String, String> settings;

        /** @param settings those of its configuration that may be changed while it runs */
        Member(String uid, Pod pod, SortedMap<String, String> settings) {
            this.settings = settings;
            this.uid = uid;
            this.pod = pod;
        }
    }

    /** The image of a server that does not start. */
    static final String BAD = "bad";
    /** The image of a server that serves in a Pod that never gets Ready, for a container beside it. */
    static final String UNREADY = "unready";
    /** The image of a release that knows level 2. */
    static final String LATER = "i:later";
    /** A StorageClass whose volumes can't grow. */
    static final String FIXED = "fixed";

    EnsembleSpec spec;
    Owner owner;
    final SortedSet<Integer> voters = new TreeSet<>();
    final SortedSet<Integer> observers = new TreeSet<>();
    int highestId;
    long configVersion;
    int level = 1;
    final SortedSet<Integer> replace = new TreeSet<>();
    /** By node. */
    final SortedMap<String, String> zones = new TreeMap<>();
    private final Picture picture = new Picture(this);
    int leader;
    @Nullable
    String founded;
    final SortedMap<Integer, ModelPvc> claims = new TreeMap<>();
    /** With what members were Ready, by the uids of the Ensemble and of the claim. */
    final Map<String, String> inputs = new TreeMap<>();
    final SortedMap<Integer, Member> pods = new TreeMap<>();
    final Map<String, HasMetadata> objects = new TreeMap<>();
    @Nullable
    HasMetadata credentials;
    private final Set<String> downNodes = new TreeSet<>();
    private final Set<String> goneNodes = new TreeSet<>();
    /** Members whose Pods no node takes. */
    final Set<Integer> rejected = new TreeSet<>();
    final Set<Integer> unschedulable = new TreeSet<>();
    /** They run, and reach none of the others. */
    final Set<Integer> cutOff = new TreeSet<>();

    /** Ids of members that speak a version of the admin API which is newer than the operator. */
    final Set<Integer> newer = new TreeSet<>();
    /** Ids of members with hardly any room on their disks. */
    final Set<Integer> full = new TreeSet<>();
    private final List<String> foundings = new ArrayList<>();
    private final Set<String> lostClaims = new TreeSet<>();
    long nowMs;
    private int counter;

    World(int replicas, Owner owner) {
        this.spec = Specs.spec(replicas, "i:1");
        this.owner = owner;
    }

    String uid() {
        return "uid" + ++counter;
    }

    // What happens by itself.

    /** Pods get nodes, members found the ensemble. */
    void settle() {
        nowMs += 1000;
        collectGarbage();
        removeUnusedClaims();
        pods.forEach((id, member) -> {
            ModelPvc claim = claims.get(id);
            if (claim != null && !member.ended && !member.terminating) {
                schedule(id, member, claim);
                begin(member, claim);
            }
        });
        claims.values().forEach(claim -> claim.capacity = claim.size);
        found();
        learn();
        elect();
        pods.forEach((id, member) -> {
            if (inSync(id)) {
                Objects.requireNonNull(claims.get(id)).logged = nowMs;
            }
            if (isReady(id)) {
                member.unreadySinceMs = nowMs;
            }
        });
    }

    private void schedule(int id, Member member, ModelPvc claim) {
        // A volume keeps its Pod on its node, as local volumes do; a new one is where there is room.
        String home = claim.home != null ? claim.home : roomFor(id);
        if (member.node == null && rejected.contains(id)) {
            member.ended = true;
        } else if (member.node == null && !unschedulable.contains(id) && !downNodes.contains(home)) {
            member.node = home;
            claim.home = home;
        }
    }

    private void begin(Member member, ModelPvc claim) {
        if (member.node != null && !member.begun && !downNodes.contains(member.node) && isAdmitted(member)) {
            check(claim.processNode == null, "a second process on " + claim.uid);
            check(claim.uid.equals(Desired.claimUid(member.pod)), "votes with the data of " + claim.uid);
            check(member.node.equals(claim.node), "runs where nobody knows of it");
            member.begun = true;
            claim.processNode = member.node;
        }
    }

    private boolean isAdmitted(Member member) {
        return objects.containsKey("ConfigMap/" + Desired.admission(member.pod));
    }

    private String roomFor(int id) {
        return IntStream.range(id, id + NODES).mapToObj(n -> "node" + n % NODES)
                .filter(node -> !downNodes.contains(node)).findFirst().orElse("node" + id % NODES);
    }

    /** Newcomers, and members with an empty volume, are given the data by a quorum. */
    private void learn() {
        claims.forEach((id, claim) -> {
            if (claim.diskOf == null && runs(id) && quorumRuns()) {
                claim.diskOf = claim.identity.clusterId();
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

    /** What an old picture made for an Ensemble that is gone goes too. */
    private void collectGarbage() {
        Set<String> living = pods.values().stream().map(member -> member.uid).collect(Collectors.toSet());
        objects.values().removeIf(object -> !owner.controls(object.getMetadata()) && object.getMetadata()
                .getOwnerReferences().stream().noneMatch(reference -> living.contains(reference.getUid())));
        List.copyOf(pods.entrySet()).stream().filter(pod -> !owner.controls(pod.getValue().pod.getMetadata()))
                .forEach(pod -> deletePod(pod.getKey()));
    }

    private void found() {
        ModelPvc any = claims.values().stream().filter(claim -> !claim.removed).findFirst().orElse(null);
        if (any == null) {
            return;
        }
        boolean unanimous = any.identity.founders().stream().allMatch(id -> runs(id)
                && Objects.requireNonNull(claims.get(id)).diskOf == null
                && "false".equals(Objects.requireNonNull(pods.get(id)).pod.getMetadata().getAnnotations()
                        .get(Labels.FOUNDED)));
        if (unanimous) {
            foundings.add(any.identity.clusterId());
            any.identity.founders().forEach(id -> Objects.requireNonNull(claims.get(id)).diskOf = any.identity
                    .clusterId());
            voters.addAll(any.identity.founders());
            highestId = voters.last();
            configVersion = 1;
        }
        check(foundings.size() <= 1, "founded twice: " + foundings);
    }

    boolean runs(int id) {
        Member member = pods.get(id);
        return member != null && member.begun && !member.ended && !downNodes.contains(member.node)
                && !isBad(member);
    }

    static String image(Member member) {
        return member.pod.getSpec().getContainers().getFirst().getImage();
    }

    static int supportedLevel(String image) {
        return image.equals(LATER) ? 2 : 1;
    }

    /** Whether the level can be raised: by the word of all members. */
    boolean supports(int wanted) {
        return members().stream().allMatch(id -> inSync(id)
                && supportedLevel(image(Objects.requireNonNull(pods.get(id)))) >= wanted);
    }

    /** Newcomers are in sync, too; whoever was removed is not. */
    boolean inSync(int id) {
        ModelPvc claim = claims.get(id);
        return runs(id) && claim != null && claim.diskOf != null && quorumRuns() && !cutOff.contains(id)
                && (isMember(id) || id > highestId);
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

    long upOf(Collection<Integer> ids) {
        return ids.stream().filter(id -> runs(id) && claims.containsKey(id) && !cutOff.contains(id)
                && Objects.requireNonNull(claims.get(id)).diskOf != null).count();
    }

    /** The members that serve. */
    Set<Integer> serving() {
        var serving = new TreeSet<Integer>();
        claims.keySet().stream().filter(id -> isMember(id) && inSync(id)).forEach(serving::add);
        return serving;
    }

    Set<Integer> members() {
        var members = new TreeSet<>(voters);
        members.addAll(observers);
        return members;
    }

    /** Images of the members. */
    Set<String> images() {
        var images = new TreeSet<String>();
        pods.forEach((id, member) -> {
            if (isMember(id)) {
                images.add(image(member));
            }
        });
        return images;
    }

    /** Somebody empties nodes of all that the disruption budget allows. */
    void drain() {
        boolean counted = quorumRuns() && voters.stream().filter(id -> pods.containsKey(id))
                .allMatch(id -> "true".equals(Objects.requireNonNull(pods.get(id)).voterLabel));
        if (!counted || voters.size() < 3 || !objects.containsKey("PodDisruptionBudget/zk-members")) {
            return;
        }
        boolean any = true;
        String before = "voters " + voters + " of " + pods.keySet() + ", labelled " + pods.entrySet().stream()
                .filter(pod -> "true".equals(pod.getValue().voterLabel)).map(Map.Entry::getKey).toList() + ", "
                + objects.get("PodDisruptionBudget/zk-members");
        while (any) {
            any = List.copyOf(pods.keySet()).stream()
                    .filter(id -> voters.contains(id) && runs(id) && evict(id)).findFirst().isPresent();
        }
        check(quorumRuns(), "the budget let a drain take the quorum: " + before);
    }

    /** False where the budget refuses. */
    boolean evict(int id) {
        HasMetadata budget = objects.get("PodDisruptionBudget/zk-members");
        if (budget instanceof PodDisruptionBudget limits
                && "true".equals(Objects.requireNonNull(pods.get(id)).voterLabel)) {
            long healthy = pods.entrySet().stream()
                    .filter(pod -> "true".equals(pod.getValue().voterLabel) && isReady(pod.getKey())).count();
            if (healthy - (isReady(id) ? 1 : 0) < limits.getSpec().getMinAvailable().getIntVal()) {
                return false;
            }
        }
        deletePod(id);
        return true;
    }

    /** As the API server does it: the Pod of a node that does not answer stays. */
    void deletePod(int id) {
        Member member = pods.get(id);
        if (member != null && member.node != null && !member.ended && downNodes.contains(member.node)) {
            member.terminating = true;
        } else {
            podDeleted(id);
        }
    }

    // What somebody does.

    void nodeFails(int node) {
        downNodes.add("node" + node);
    }

    /** It will never be back. */
    void nodeGoes(int node) {
        nodeFails(node);
        goneNodes.add("node" + node);
    }

    void nodesReturn() {
        downNodes.clear();
        goneNodes.clear();
        pods.values().removeIf(member -> member.terminating);
        // A kubelet that comes back ends what belongs to no Pod.
        claims.forEach((id, claim) -> {
            if (!runs(id)) {
                claim.processNode = null;
            }
        });
    }

    /** Deleted by hand: with a node that answers the process ends first, by force it may live on. */
    void podDeleted(int id) {
        Member member = pods.remove(id);
        ModelPvc claim = claims.get(id);
        if (member != null && claim != null && member.begun && !downNodes.contains(member.node)) {
            claim.processNode = null;
        }
    }

    void podEnds(int id) {
        Member member = pods.get(id);
        ModelPvc claim = claims.get(id);
        if (member != null && claim != null && runs(id)) {
            member.ended = true;
            claim.processNode = null;
        }
    }

    /** The garbage collector of Pods gives up what was on a node that does not answer; the process may live on. */
    void podGivenUp(int id) {
        Member member = pods.get(id);
        if (member != null && member.node != null && downNodes.contains(member.node)) {
            member.ended = true;
        }
    }

    /** It stays as long as a Pod uses it that has a node. */
    void claimDeleted(int id) {
        ModelPvc claim = claims.get(id);
        if (claim != null) {
            claim.terminating = true;
        }
        removeUnusedClaims();
    }

    private void removeUnusedClaims() {
        claims.entrySet().removeIf(claim -> {
            Member user = pods.get(claim.getKey());
            boolean goes = claim.getValue().terminating && (user == null || user.node == null);
            if (goes && (isMember(claim.getKey()) || !isFounded())) {
                lostClaims.add(claim.getValue().uid);
            }
            return goes;
        });
        beginAnewWhereNothingIsLeft();
    }

    /** A new Ensemble without the volume of any member is another one: its name is all that it has in common. */
    private void beginAnewWhereNothingIsLeft() {
        if (founded == null && isFounded() && claims.values().stream().allMatch(claim -> claim.removed)) {
            foundings.clear();
            voters.clear();
            observers.clear();
            leader = 0;
        }
    }

    /** From a backup. */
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

    /** Deleted with all that it owns, and made again under the same name. */
    void ensembleMadeAgain() {
        List.copyOf(pods.keySet()).forEach(this::deletePod);
        objects.clear();
        claims.values().forEach(claim -> claim.owned = false);
        owner = new Owner("zk", uid());
        founded = null;
        if (claims.isEmpty()) { // nothing tells any more that there was another one
            foundings.clear();
            voters.clear();
            observers.clear();
            highestId = 0;
            level = 1;
        }
    }

    boolean anyClaimLost() {
        return !lostClaims.isEmpty();
    }

    boolean isFounded() {
        return !foundings.isEmpty();
    }

    // What the operator sees and does.

    Observed look() {
        return picture.take();
    }

    boolean isBad(Member member) {
        return image(member).equals(BAD) || isTooOld(image(member));
    }

    boolean isTooOld(String image) {
        return supportedLevel(image) < level;
    }

    NodeSeen nodeSeen(@Nullable String node) {
        return node == null
                ? NodeSeen.NOT_READY
                : goneNodes.contains(node)
                        ? NodeSeen.GONE
                        : downNodes.contains(node) ? NodeSeen.NOT_READY : NodeSeen.READY;
    }

    ModelPvc claim(String name) {
        return Objects.requireNonNull(claimOf(name), name);
    }

    @Nullable
    ModelPvc claimOf(String name) {
        return claims.entrySet().stream().filter(entry -> NAMES.claim(entry.getKey()).equals(name))
                .map(Map.Entry::getValue).findFirst().orElse(null);
    }

    static void check(boolean condition, String message) {
        if (!condition) {
            throw new AssertionError(message);
        }
    }
}
