package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.TlsSpec;
import dev.quorate.crds.TlsSpec.AdminMode;
import dev.quorate.crds.TlsSpec.ClientMode;
import dev.quorate.crds.TlsSpec.PeerMode;
import dev.quorate.operator.desired.tls.TlsAnnotations;
import dev.quorate.operator.desired.tls.TlsModes;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.testkit.SeededTest;
import dev.quorate.testkit.Seeds;
import java.time.Duration;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;

/**
 * Runs the planner against seeded random TLS changes, rotations and faults. {@link ModelTls} checks after every round
 * that any two running members can connect, and {@link ModelActuator} that no step costs the quorum. The planner has no
 * memory, so every round is also a restart of the operator.
 */
@Tag("integration")
class TlsPropertyTest {
    private static final int ROUNDS = 150;
    private static final int MAX_ROUNDS = 500;

    private final Set<PeerMode> reached = ConcurrentHashMap.newKeySet();

    @SeededTest(fixed = 3)
    void membersAlwaysConnectAndTheSpecIsReached(Seeds seeds) {
        seeds.runInParallel(seed -> play(new Random(seed * 7919)));
        assertThat(reached).containsExactlyInAnyOrder(PeerMode.values());
    }

    private void play(Random random) {
        ClusterModel cluster =
                TlsRulesTest.running(ClusterModel.of(random.nextInt(4) == 0 ? 1 : 3, random), tls(random));
        cluster.spec = cluster.spec.toBuilder().tls(tls(random)).build();
        var actuator = new ModelActuator(cluster);
        for (int round = 0; round < ROUNDS; round++) {
            // The cluster may change between the observation and the step, and the step may be lost.
            ObservedState observed = cluster.observe();
            if (Diagnosis.of(observed).isEmpty()) {
                assertThat(cluster.tls.modesOfMembers())
                        .as("TLS modes while no problem keeps the Ensemble from being Ready")
                        .containsOnly(wantedModes(cluster));
            }
            injectFault(cluster, random);
            if (random.nextInt(10) > 0) {
                actuator.perform(Planner.plan(observed).step(), observed, random);
            }
            cluster.settle();
            cluster.tls.modes().forEach(modes -> reached.add(modes.peers()));
        }
        converge(cluster);
    }

    private static TlsModes wantedModes(ClusterModel cluster) {
        return TlsModes.of(cluster.newDefaults.applyTo(cluster.spec).tls());
    }

    private static void injectFault(ClusterModel cluster, Random random) {
        int id = Math.max(1, cluster.highestId + 1 - random.nextInt(4));
        switch (random.nextInt(90)) {
            case 0, 1, 2 ->
                cluster.spec = cluster.spec.toBuilder().tls(tls(random)).build();
            case 3, 4, 5 -> cluster.podDeleted(id);
            case 6 -> cluster.podTerminates(id);
            case 7 -> cluster.nodeFails(random.nextInt(3));
            case 8, 9, 10, 11, 12 -> cluster.nodesReturn();
            case 13 -> cluster.drain();
            case 14 -> cluster.replace.add(id);
            case 15 ->
                cluster.spec =
                        cluster.spec.toBuilder().replicas(random.nextInt(3) + 3).build();
            case 16 ->
                cluster.spec =
                        cluster.spec.toBuilder().paused(random.nextInt(3) == 0).build();
            case 17, 18, 19 -> cluster.annotations.put(TlsAnnotations.ROTATE_CA, cluster.uid());
            case 20 -> cluster.annotations.put(TlsAnnotations.RENEW, cluster.uid());
            case 21, 22, 23, 24 -> cluster.tls.stale.add(id);
            case 25, 26 -> cluster.tls.stale.clear();
            case 27 -> cluster.nowMs += Duration.ofDays(1).toMillis();
            case 28 -> cluster.objects.remove("Secret/" + ClusterModel.NAMES.operatorCa());
            case 29 -> cluster.tls.plaintextClients = random.nextBoolean();
            case 30 -> cluster.tls.tlsClients = random.nextBoolean();
            default -> {}
        }
    }

    private static @Nullable TlsSpec tls(Random random) {
        return switch (random.nextInt(5)) {
            case 0 -> null;
            // Under a new Ensemble's defaults, only this switches TLS off.
            case 1 -> TlsRulesTest.tls("{peers: Disabled, admin: Disabled, clients: Disabled}");
            case 2, 3 -> TlsRulesTest.tls("{caOverlapSeconds: 0}");
            default ->
                TlsRulesTest.tls("{peers: %s, admin: %s, clients: %s, caOverlapSeconds: 5}"
                        .formatted(
                                any(PeerMode.values(), random),
                                any(AdminMode.values(), random),
                                any(ClientMode.values(), random)));
        };
    }

    private static <T> T any(T[] choices, Random random) {
        return choices[random.nextInt(choices.length)];
    }

    private static void converge(ClusterModel cluster) {
        cluster.nodesReturn();
        cluster.tls.stale.clear();
        cluster.tls.plaintextClients = false;
        cluster.tls.tlsClients = false;
        cluster.spec = cluster.spec.toBuilder().paused(false).build();
        var actuator = new ModelActuator(cluster);
        Step last = null;
        for (int round = 0; !(last instanceof Step.Done); round++) {
            assertThat(round).as(last == null ? "" : last.summary()).isLessThan(MAX_ROUNDS);
            cluster.settle();
            last = actuator.round();
            if (last instanceof Step.Wait wait && wait.until().reason() == Reason.CaOverlap) {
                cluster.nowMs += Duration.ofDays(1).toMillis();
            }
        }
        assertThat(cluster.tls.modes()).containsExactly(wantedModes(cluster));
        assertThat(cluster.serving()).hasSize(cluster.spec.replicas());
        if (wantedModes(cluster).usesTls()) {
            assertThat(cluster.tls.mounted().authorities()).hasSize(1);
            assertThat(cluster.serving()).allMatch(id -> cluster.tls.loaded(id).equals(cluster.tls.mounted()));
        }
    }
}
