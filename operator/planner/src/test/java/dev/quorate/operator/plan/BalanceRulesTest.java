package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.MaintenanceSpec;
import dev.quorate.crds.MaintenanceWindow;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.plan.balance.LeaderPreference;
import dev.quorate.operator.plan.state.IdentityResolver;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.testkit.SeededTest;
import dev.quorate.testkit.Seeds;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests zones, the preferred leader and rebalancing on a {@link ClusterModel}. Members 1, 2 and 3 start in the zones a,
 * b and c, and member 1 leads.
 */
class BalanceRulesTest {
    private static final int SEEDS = 8;
    private static final int STEP_SECONDS = 10;
    private static final Map<String, String> ZONES = Map.of("node1", "a", "node2", "b", "node0", "c");

    private final ClusterModel cluster = start("i:1");

    private static ClusterModel start(String image) {
        return start(new ClusterModel(3, new Owner("zk", "first")), image);
    }

    private static ClusterModel start(ClusterModel cluster, String image) {
        cluster.spec = Specs.withImage(cluster.spec, image);
        cluster.zones.putAll(ZONES);
        cluster.reconcile();
        assertThat(cluster.leader).isEqualTo(1);
        return cluster;
    }

    private static void prefer(ClusterModel cluster, String... zones) {
        cluster.spec =
                cluster.spec.toBuilder().preferredLeaderZones(List.of(zones)).build();
    }

    /** Lets time pass with one reconciliation every ten seconds, and returns the steps that act. */
    private static List<Step> run(ClusterModel cluster, int seconds) {
        var steps = new ArrayList<Step>();
        for (int passed = 0; passed < seconds; passed += STEP_SECONDS) {
            pass(cluster);
            if (new ModelActuator(cluster).round() instanceof Step.Action action) {
                steps.add(action);
            }
        }
        return steps;
    }

    private static void pass(ClusterModel cluster) {
        cluster.nowMs += (STEP_SECONDS - 1) * 1000L;
        cluster.settle();
    }

    private List<Step> run(int seconds) {
        return run(cluster, seconds);
    }

    private static String whyNotPreferred(ClusterModel cluster) {
        Problem problem = Diagnosis.of(cluster.observe()).getLast();
        assertThat(problem.reason()).isEqualTo(Problem.Reason.LeaderNotPreferred);
        assertThat(problem.severity()).isEqualTo(Problem.Severity.DEFERRED);
        return problem.message();
    }

    private static Map<String, String> settings(ClusterModel cluster, int id) {
        return Objects.requireNonNull(cluster.pods.get(id)).settings;
    }

    @Test
    void eachMemberGetsItsZoneAgainAfterARestartAndKeepsItIfNodesBecomeUnreadable() {
        cluster.spec = Specs.with(cluster.spec, Map.of("snapCount", "500"));
        cluster.deletePod(2);
        cluster.reconcile();
        assertThat(settings(cluster, 1)).isEqualTo(Map.of("quorate.zone", "a", "snapCount", "500"));
        assertThat(settings(cluster, 2)).isEqualTo(Map.of("quorate.zone", "b", "snapCount", "500"));

        cluster.zones.clear();
        assertThat(run(30)).isEmpty();
        assertThat(settings(cluster, 3)).containsEntry("quorate.zone", "c");
    }

    @Test
    void leaderMovesOnceToTheBestZoneAfterAMinuteAndNoMemberRestarts() {
        prefer(cluster, "elsewhere", "c", "b");
        assertThat(run(40)).isEmpty();
        assertThat(whyNotPreferred(cluster)).contains("zk-3 in the preferred zone c", "served for 60 s");

        assertThat(run(900)).singleElement().isInstanceOf(Step.MoveLeader.class);
        assertThat(cluster.leader).isEqualTo(3);
        assertThat(Diagnosis.of(cluster.observe())).isEmpty();
    }

    @Test
    void leaderReturnsOnlyAfterTheRollingRestart() {
        prefer(cluster, "c");
        run(100);
        cluster.spec = cluster.spec.toBuilder().restartedAt("now").build();

        List<Step> steps = run(400).stream()
                .filter(step -> step instanceof Step.EvictMember
                        || step instanceof Step.HandOverLeader
                        || step instanceof Step.MoveLeader)
                .toList();

        assertThat(steps)
                .hasExactlyElementsOfTypes(
                        Step.EvictMember.class,
                        Step.EvictMember.class,
                        Step.HandOverLeader.class,
                        Step.EvictMember.class,
                        Step.MoveLeader.class);
        assertThat(cluster.leader).isEqualTo(3);
    }

    /** The model performs no step here, as when the PodDisruptionBudget keeps refusing the eviction. */
    @Test
    void leaderStaysWhileAnUpdateIsDueButNotWhileItWaitsForItsWindow() {
        run(100);
        prefer(cluster, "c");
        cluster.spec = cluster.spec.toBuilder().restartedAt("now").build();
        var input = cluster.observe();
        assertThat(LeaderPreference.move(input, DesiredStates.of(input).orElseThrow(), membership(input)))
                .isEmpty();

        var noon = new MaintenanceSpec("UTC", List.of(new MaintenanceWindow(null, "12:00", 1)));
        cluster.spec = cluster.spec.toBuilder().maintenance(noon).build();
        assertThat(run(20)).singleElement().isInstanceOf(Step.MoveLeader.class);
    }

    private static Membership membership(ObservedState observed) {
        return Membership.of(observed, IdentityResolver.of(observed).orElseThrow());
    }

    @Test
    void leaderAvoidsACordonedNodeAndTakesTheNextZone() {
        prefer(cluster, "c", "b");
        cluster.cordoned.add("node0");
        run(900);
        assertThat(cluster.leader).isEqualTo(2);
        assertThat(whyNotPreferred(cluster)).contains("node node0 is cordoned");

        cluster.cordoned.clear();
        run(20);
        assertThat(cluster.leader).isEqualTo(3);
    }

    @Test
    void leaderStaysWhileNodesAreDrainedInTurn() {
        prefer(cluster, "c");
        for (int id : List.of(3, 2, 3, 2)) {
            assertThat(cluster.evict(id)).isTrue();
            assertThat(run(70)).noneMatch(Step.MoveLeader.class::isInstance);
        }
        assertThat(run(70)).singleElement().isInstanceOf(Step.MoveLeader.class);
    }

    @Test
    void leaderDoesNotReturnToASlowOrFullDisk() {
        prefer(cluster, "a");
        run(100);
        cluster.balance.slow.add(1);
        assertThat(run(1200)).isEmpty();
        assertThat(cluster.leader).isEqualTo(2);
        assertThat(whyNotPreferred(cluster)).contains("disk has been slow");

        cluster.balance.slow.clear();
        cluster.full.add(1);
        assertThat(run(50)).isEmpty();

        cluster.full.clear();
        assertThat(run(20)).singleElement().isInstanceOf(Step.MoveLeader.class);
    }

    @Test
    void memberWithSlowLinksIsNeitherRestartedNorMadeTheLeader() {
        prefer(cluster, "a");
        run(100);
        cluster.balance.slowLinks.add(1);
        cluster.leader = 2;
        assertThat(run(1200)).isEmpty();
        assertThat(whyNotPreferred(cluster)).contains("links are slow");

        cluster.balance.slowLinks.clear();
        assertThat(run(20)).singleElement().isInstanceOf(Step.MoveLeader.class);
    }

    @Test
    void handOverByAnAdministratorLastsTenMinutes() {
        prefer(cluster, "a");
        run(100);
        cluster.leader = 2;
        assertThat(run(590)).isEmpty();
        assertThat(whyNotPreferred(cluster)).contains("10 minutes");
        assertThat(run(30)).singleElement().isInstanceOf(Step.MoveLeader.class);
    }

    @Test
    void failedHandOverIsRepeatedOnlyEveryTenMinutes() {
        prefer(cluster, "c");
        cluster.balance.refusing.add(3);
        assertThat(run(1000)).hasSize(2).allMatch(Step.MoveLeader.class::isInstance);
    }

    @Test
    void pausedEnsembleAndUnknownZonesAreExplained() {
        prefer(cluster, "c");
        cluster.spec = cluster.spec.toBuilder().paused(true).build();
        assertThat(run(100)).isEmpty();
        assertThat(whyNotPreferred(cluster)).contains("spec.paused");

        prefer(cluster, "typo");
        assertThat(whyNotPreferred(cluster)).endsWith("The voters' zones are a, b, c");
        cluster.zones.clear();
        assertThat(whyNotPreferred(cluster)).contains("topology.kubernetes.io/zone", "rbac.readNodes");
    }

    @Test
    void clientsAreRebalancedOnlyOnRequestAndAMinuteAfterARestart() {
        cluster.balance.connections.putAll(Map.of(1, 150, 2, 150));
        assertThat(run(100)).isEmpty();

        cluster.spec = cluster.spec.toBuilder().rebalanceClients(true).build();
        cluster.deletePod(3);
        assertThat(run(70)).noneMatch(Step.RebalanceClients.class::isInstance);
        assertThat(run(240)).isNotEmpty().allMatch(Step.RebalanceClients.class::isInstance);
        assertThat(cluster.balance.connections.values())
                .hasSize(3)
                .allSatisfy(count -> assertThat(count).isBetween(85, 115));
    }

    @Test
    void rebalancingGivesUpOnClientsThatComeBack() {
        cluster.spec = cluster.spec.toBuilder().rebalanceClients(true).build();
        cluster.balance.connections.put(1, 300);
        cluster.balance.clientsInsist = true;
        assertThat(run(300)).isNotEmpty();
        assertThat(run(600)).isEmpty();
    }

    /**
     * Under random faults, spec changes and stale observations, each move goes to a better zone in an ensemble at rest.
     * Afterwards the leader reaches the best zone, and stays there.
     */
    @SeededTest(fixed = SEEDS)
    @Tag("integration")
    void leaderNeverMovesBackAndForth(Seeds seeds) {
        var moves = new LongAdder();
        seeds.runInParallel(seed -> play(new Random(seed), moves));
        assertThat(moves.sum()).isGreaterThanOrEqualTo(SEEDS);
    }

    private static void play(Random random, LongAdder moves) {
        ClusterModel cluster = start(ClusterModel.of(3, random), "i:1");
        prefer(cluster, "c", "b");
        Deque<ObservedState> views = new ArrayDeque<>();
        long lastMoveMs = Long.MIN_VALUE / 2;
        for (int round = 0; round < 150; round++) {
            disturb(cluster, random);
            pass(cluster);
            views.addFirst(cluster.observe());
            boolean stale = views.size() > 2 && random.nextInt(5) == 0;
            ObservedState view = views.stream().skip(stale ? 2 : 0).findFirst().orElseThrow();
            Step step = Planner.plan(view).step();
            if (step instanceof Step.MoveLeader move && !stale) {
                checkMove(cluster, move);
            }
            long epoch = cluster.balance.epoch();
            new ModelActuator(cluster).perform(step);
            if (step instanceof Step.MoveLeader && cluster.balance.epoch() != epoch) {
                assertThat(cluster.nowMs - lastMoveMs).as("time between moves").isGreaterThanOrEqualTo(60_000);
                lastMoveMs = cluster.nowMs;
                moves.increment();
            }
        }
        heal(cluster);
        cluster.reconcile();
        run(cluster, 1400);
        assertThat(rank(cluster, cluster.leader))
                .isEqualTo(cluster.voters.stream()
                        .mapToInt(id -> rank(cluster, id))
                        .min()
                        .orElseThrow());
        assertThat(run(cluster, 100)).isEmpty();
    }

    private static void disturb(ClusterModel cluster, Random random) {
        int id = List.copyOf(cluster.voters).get(random.nextInt(cluster.voters.size()));
        switch (random.nextInt(150)) {
            case 0 ->
                cluster.spec =
                        cluster.spec.toBuilder().restartedAt(cluster.uid()).build();
            case 1 ->
                cluster.spec = cluster.spec.toBuilder()
                        .replicas(3 + 2 * random.nextInt(2))
                        .build();
            case 2 -> cluster.replace.add(id);
            case 3 -> cluster.drain();
            case 4 -> cluster.nodeFails(random.nextInt(3));
            case 5, 6 -> cluster.cordoned.add("node" + random.nextInt(3));
            case 7, 8 -> cluster.balance.slow.add(id);
            case 9 -> cluster.full.add(id);
            case 10 -> cluster.balance.refusing.add(id);
            case 11 -> cluster.leader = cluster.inSync(id) ? id : cluster.leader;
            case 12, 13, 14, 15, 16, 17, 18, 19, 20, 21 -> heal(cluster);
            default -> {}
        }
    }

    private static void heal(ClusterModel cluster) {
        cluster.nodesReturn();
        cluster.cordoned.clear();
        cluster.full.clear();
        cluster.balance.slow.clear();
        cluster.balance.refusing.clear();
    }

    private static void checkMove(ClusterModel cluster, Step.MoveLeader move) {
        int successor = move.successor().id();
        ObservedState now = cluster.observe();
        assertThat(rank(cluster, successor)).isLessThan(rank(cluster, cluster.leader));
        assertThat(cluster.voters).contains(successor);
        assertThat(cluster.balance.slow).doesNotContain(successor);
        assertThat(cluster.full).doesNotContain(successor);
        assertThat(cluster.cordoned).doesNotContain(Objects.requireNonNull(cluster.pods.get(successor)).node);
        assertThat(cluster.members())
                .hasSize(cluster.spec.replicas())
                .noneMatch(id -> cluster.replace.contains(id))
                .allMatch(cluster::isReady)
                .allMatch(id -> now.planningInputs().steadyMs(id) >= 60_000, "has served for a minute");
        assertThat(now.pods().values()).allMatch(now::isCurrent, "needs no restart");
    }

    private static int rank(ClusterModel cluster, int id) {
        return "cba".indexOf(cluster.balance.zone(id).orElseThrow());
    }
}
