package dev.quorate.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.e2e.Clusters;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

/**
 * Outside events hit an Ensemble and its operator while clients read and write: evictions, drains, lost nodes, an
 * unreachable API server, and operators that are killed, upgraded or run twice.
 */
@Tag("cluster")
@Tag("timed")
@Tag("full")
class DisturbancesUnderLoadTest extends UnderLoadTestBase {
    private static final Duration API_OUTAGE = Duration.ofMinutes(1);
    private static final Duration LONG_DNS_CACHE = Duration.ofSeconds(30);
    /** Restored for later tests on the same cluster. */
    private static final Duration DEFAULT_DNS_CACHE = Duration.ofSeconds(5);

    private static final int CLIENTS = 4;

    DisturbancesUnderLoadTest(@TempDir Path folder) {
        super(folder, "zk");
    }

    @BeforeAll
    void start() {
        cluster.startOperator();
        ensemble.start(3, CLIENTS);
    }

    @Test
    @Order(1)
    void evictedLeaderHandsOver() {
        ensemble.scenario("the leader's Pod evicted", () -> {
            List<String> before = ensemble.uids();
            evict(ensemble.leader());
            await().atMost(LoadedEnsemble.LIMIT).until(() -> !before.containsAll(ensemble.uids()));
            ensemble.awaitSettled(3);
        });
    }

    @Test
    @Order(1)
    void deletedFollowerIsRecreated() {
        ensemble.scenario("a follower's Pod deleted", () -> {
            List<String> before = ensemble.uids();
            String leader = ensemble.leader();
            String follower = ensemble.pods().stream()
                    .map(pod -> pod.getMetadata().getName())
                    .filter(name -> !name.equals(leader))
                    .findFirst()
                    .orElseThrow();
            ensemble.pod(follower).delete();
            await().atMost(LoadedEnsemble.LIMIT).until(() -> !before.containsAll(ensemble.uids()));
            ensemble.awaitSettled(3);
        });
    }

    @Test
    @Order(2)
    void killedLeaderIsReplaced() {
        ensemble.fault("the leader's process killed", () -> {
            String leader = ensemble.leader();
            cluster.killProcess(leader);
            await().atMost(LoadedEnsemble.LIMIT)
                    .until(() -> restarts(ensemble.pod(leader).require()) > 0);
            ensemble.awaitSettled(3);
        });
    }

    @Test
    @Order(3)
    void operatorUpgradeRestartsNoMember() {
        Map<String, Integer> before = restarts();
        ensemble.scenario("the operator upgraded", () -> {
            cluster.upgradeOperator();
            // Affects no member, but shows that the operator is working.
            ensemble.change("{\"readyTimeoutSeconds\":301}");
            ensemble.awaitSettled(3);
        });
        ensemble.scenario("the operator uninstalled, and installed again", () -> {
            cluster.reinstallOperator();
            ensemble.change("{\"readyTimeoutSeconds\":302}");
            ensemble.awaitSettled(3);
        });
        assertThat(restarts()).isEqualTo(before);
    }

    @Test
    @Order(4)
    void standbyOperatorFinishesAScale() {
        ensemble.scenario("the operator killed while it scales to 5 and back", () -> {
            for (int replicas : new int[] {5, 3}) {
                int members = ensemble.pods().size();
                ensemble.resource().scale(replicas);
                await().atMost(LoadedEnsemble.LIMIT).until(() -> ensemble.pods().size() != members);
                cluster.replaceOperator();
                ensemble.awaitSettled(replicas);
            }
        });
        assertThat(ensemble.voters()).hasSize(3);
    }

    @Test
    @Order(5)
    void standbyOperatorFinishesARollingUpdate() {
        duringRollingUpdate("the active operator killed during a rolling update", "4", cluster::replaceOperator);
    }

    @Test
    @Order(6)
    void twoActiveOperatorsAreSafe() {
        List<String> before = ensemble.uids();
        ensemble.scenario("two operators scale to 5 and back, then restart all members", () -> {
            cluster.startSecondOperator();
            try {
                ensemble.scale(5);
                ensemble.scale(3);
                ensemble.change("{\"config\":{\"autopurge.snapRetainCount\":\"5\"}}");
                ensemble.awaitSettled(3);
            } finally {
                cluster.stopSecondOperator();
            }
        });
        assertThat(ensemble.uids()).hasSize(3).doesNotContainAnyElementsOf(before);
        assertThat(ensemble.voters()).hasSize(3);
    }

    @Test
    @Order(7)
    void rollingUpdateResumesAfterAnApiServerOutage() {
        duringRollingUpdate(
                "the API server unreachable for 60 s during a rolling update",
                "6",
                () -> cluster.cutOffApi(API_OUTAGE));
    }

    @Test
    @Order(8)
    void nodesAreDrainedInTurn() {
        List<String> nodes = spareNodes();
        for (String node : nodes) {
            ensemble.scenario("a node drained and uncordoned", () -> {
                cordon(node, true);
                evictAllFrom(node);
                cordon(node, false);
                ensemble.awaitSettled(3);
            });
        }
    }

    @Test
    @Order(9)
    void secondDrainWaitsForTheFirstNode() {
        List<String> nodes = spareNodes();
        ensemble.scenario("two nodes drained at once", () -> {
            nodes.forEach(node -> cordon(node, true));
            evictAllFrom(nodes.getFirst());
            for (Pod pod : podsOn(nodes.getLast())) {
                assertThat(ensemble.pod(pod.getMetadata().getName()).evict())
                        .as("an eviction beyond the budget")
                        .isFalse();
            }
            cordon(nodes.getFirst(), false);
            evictAllFrom(nodes.getLast());
            cordon(nodes.getLast(), false);
            ensemble.awaitSettled(3);
        });
    }

    @Test
    @Order(10)
    void drainDuringARollingUpdateKeepsTheQuorum() {
        String node = spareNodes().getFirst();
        duringRollingUpdate("a node drained during a rolling update", "7", () -> {
            cordon(node, true);
            try {
                evictAllFrom(node);
            } finally {
                cordon(node, false);
            }
        });
    }

    @Test
    @Order(11)
    void memberWithALostVolumeIsReplacedAutomatically() {
        ensemble.change("{\"heal\":{\"replaceAfterSeconds\":60}}");
        String lost = ensemble.pods().getLast().getMetadata().getName();
        ensemble.scenario("a volume lost, its member replaced automatically", () -> {
            cluster.pvc("data-" + lost).delete();
            ensemble.pod(lost).withGracePeriod(1).delete(); // While it serves, it could be replaced.
            ensemble.awaitStatus(status ->
                    status.members().stream().noneMatch(member -> member.pod().equals(lost)));
            ensemble.awaitSettled(3);
        });
        assertThat(ensemble.voters()).hasSize(3);
        ensemble.change("{\"heal\":{\"replaceAfterSeconds\":null}}");
    }

    @Test
    @Order(12)
    void ensembleServesWhileANodeIsFrozen() {
        String node = spareNodes().getFirst();
        ensemble.fault("a node frozen until it is NotReady, then resumed", () -> {
            cluster.freeze(node);
            try {
                ensemble.awaitStatus(status -> status.readyMembers() == 2);
                ensemble.awaitWrites();
            } finally {
                cluster.thaw(node);
            }
            ensemble.awaitSettled(3);
        });
    }

    @Test
    @Order(12)
    void ensembleServesWhileANodeIsCutOff() {
        String node = nodeOfOneMember();
        ensemble.fault("a node cut off until it is NotReady, then reconnected", () -> {
            cluster.cutOff(node);
            try {
                ensemble.awaitStatus(status -> status.conditions().stream()
                        .anyMatch(condition -> condition.message().contains(node + ", which is not Ready")));
                ensemble.awaitWrites();
            } finally {
                cluster.reconnect(node);
            }
            ensemble.awaitSettled(3);
        });
    }

    @Test
    @Order(12)
    void memberReturnsWhenItsKilledNodeRestarts() {
        String node = nodeOfOneMember();
        List<Integer> voters = ensemble.voters();
        ensemble.fault("a node killed, and started again", () -> {
            cluster.switchOff(node);
            try {
                ensemble.awaitStatus(status -> status.readyMembers() == 2);
                ensemble.awaitWrites();
            } finally {
                cluster.switchOn(node);
            }
            ensemble.awaitSettled(3);
        });
        assertThat(ensemble.voters()).isEqualTo(voters);
    }

    @Test
    @Order(14)
    void membersFindEachOtherDespiteStaleDnsRecords() {
        assumeTrue(cluster.setDnsCache(LONG_DNS_CACHE), "skipped: this cluster has no DNS of its own");
        try {
            duringRollingUpdate("a rolling update with a DNS cache of 30 s", "8", () -> {});
            ensemble.outage("all Pods deleted with a DNS cache of 30 s", () -> {
                List<String> before = ensemble.uids();
                ensemble.pods()
                        .forEach(
                                pod -> ensemble.pod(pod.getMetadata().getName()).delete());
                await().atMost(LoadedEnsemble.LIMIT)
                        .until(() -> ensemble.uids().stream().noneMatch(before::contains));
                ensemble.awaitSettled(3);
            });
        } finally {
            cluster.setDnsCache(DEFAULT_DNS_CACHE);
        }
    }

    /** The node counts as lost. When it returns, its member has been removed. */
    @Test
    @Order(13)
    void memberOnALostNodeIsReplacedAutomatically() {
        String node = nodeOfOneMember();
        String lost = podsOn(node).getFirst().getMetadata().getName();
        ensemble.change("{\"heal\":{\"replaceAfterSeconds\":60}}");
        ensemble.fault("a node lost, its member replaced automatically after 60 s", () -> {
            cluster.freeze(node);
            try {
                ensemble.awaitStatus(status -> status.readyMembers() == 3
                        && status.members().stream()
                                .noneMatch(member -> member.pod().equals(lost)));
                ensemble.awaitWrites();
            } finally {
                cluster.thaw(node);
            }
            ensemble.awaitSettled(3);
        });
        assertThat(ensemble.voters()).hasSize(3);
        ensemble.change("{\"heal\":{\"replaceAfterSeconds\":null}}");
    }

    /** Starts a rolling update and runs the action once the first member has been restarted. */
    private void duringRollingUpdate(String what, String retained, LoadedEnsemble.Action meanwhile) {
        List<String> before = ensemble.uids();
        ensemble.scenario(what, () -> {
            ensemble.change("{\"config\":{\"autopurge.snapRetainCount\":\"" + retained + "\"}}");
            await().atMost(LoadedEnsemble.LIMIT).until(() -> !before.containsAll(ensemble.uids()));
            try {
                meanwhile.run();
            } catch (TestAbortedException notOnThisCluster) {
                ensemble.awaitSettled(3); // Leave the ensemble settled for the next test.
                throw notOnThisCluster;
            }
            ensemble.awaitSettled(3);
        });
        assertThat(ensemble.uids()).hasSize(3).doesNotContainAnyElementsOf(before);
    }

    /** Retries the eviction, as kubectl drain does. */
    private void evict(String pod) {
        await().atMost(LoadedEnsemble.LIMIT).until(() -> ensemble.pod(pod).evict());
    }

    private void evictAllFrom(String node) {
        for (Pod pod : podsOn(node)) {
            evict(pod.getMetadata().getName());
        }
        await().atMost(LoadedEnsemble.LIMIT).until(() -> podsOn(node).isEmpty());
    }

    private List<Pod> podsOn(String node) {
        return ensemble.pods().stream()
                .filter(pod -> node.equals(pod.getSpec().getNodeName()))
                .toList();
    }

    private void cordon(String node, boolean cordoned) {
        Clusters.edit(
                cluster.client().nodes().withName(node),
                current -> new NodeBuilder(current)
                        .editSpec()
                        .withUnschedulable(cordoned)
                        .endSpec()
                        .build());
    }

    private List<String> spareNodes() {
        List<String> nodes = cluster.spareNodes();
        assumeFalse(nodes.isEmpty(), "skipped: this cluster has no spare node");
        return nodes;
    }

    private String nodeOfOneMember() {
        return spareNodes().stream()
                .filter(node -> podsOn(node).size() == 1)
                .findFirst()
                .orElseThrow();
    }

    private Map<String, Integer> restarts() {
        return ensemble.pods().stream()
                .collect(Collectors.toMap(pod -> pod.getMetadata().getUid(), DisturbancesUnderLoadTest::restarts));
    }

    private static int restarts(Pod pod) {
        return pod.getStatus().getContainerStatuses().stream()
                .mapToInt(status -> Objects.requireNonNullElse(status.getRestartCount(), 0))
                .sum();
    }
}
