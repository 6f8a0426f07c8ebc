package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.Condition;
import dev.quorate.crds.EnsembleBackup;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.crds.MaintenanceSpec;
import dev.quorate.crds.MaintenanceWindow;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.plan.fleet.Assignment;
import dev.quorate.operator.plan.fleet.Observation;
import dev.quorate.operator.plan.fleet.Observations;
import dev.quorate.operator.plan.state.LevelHold;
import dev.quorate.operator.plan.state.MemberReport.Flag;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.state.TestReport;
import dev.quorate.operator.plan.state.TestState;
import dev.quorate.operator.plan.step.RuleName;
import dev.quorate.operator.plan.step.Step;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the planner of one ensemble follows its rollout. */
class FleetRulesTest {
    private static final Assignment URGENT_RETURN = new Assignment("i:1", true, false, "i:1", null, null);
    private static final LevelHold MISSING_ROLLOUT =
            new LevelHold(new Problem(Reason.RolloutNotFound, "missing"), null);

    private final ClusterModel cluster = new ClusterModel(3, new Owner("zk", "cr"));

    @Test
    void heldLevelIsReportedAndNotRaised() {
        cluster.reconcile();
        cluster.spec = cluster.spec.toBuilder().image(ClusterModel.LATER).build();
        cluster.reconcile();
        ObservedState due = cluster.observe()
                .with(cluster.spec.toBuilder().levelSettleSeconds(0).build());
        assertThat(Planner.plan(due).step()).isInstanceOf(Step.RaiseFeatureLevel.class);
        assertThat(Planner.dueLevel(due)).contains(2);

        var hold = new Problem(Reason.LevelHeld, "held");

        assertThat(Planner.plan(due.holdingLevel(new LevelHold(hold, null))).step())
                .isEqualTo(new Step.Wait(hold));

        var backup = new EnsembleBackup();
        ObservedState withoutBackup = due.holdingLevel(new LevelHold(hold, backup));
        assertThat(Planner.plan(withoutBackup).step()).isEqualTo(new Step.RequestBackup(2, backup));
        assertThat(Planner.plan(withoutBackup, Set.of(RuleName.REQUEST_BACKUP)).step())
                .as("after a refusal")
                .isEqualTo(new Step.Wait(hold));
    }

    @Test
    void holdWithoutAHigherLevelIsSilentUnlessTheRolloutIsMissing() {
        cluster.reconcile();
        ObservedState observed = cluster.observe();

        assertThat(Diagnosis.of(observed.holdingLevel(LevelHold.because("held"))))
                .isEmpty();
        assertThat(Diagnosis.of(observed.holdingLevel(MISSING_ROLLOUT))).hasSize(1);
    }

    @Test
    void memberThatDoesNotStartBecomesAFaultOfItsImage() {
        cluster.reconcile();
        cluster.spec = cluster.spec.toBuilder().image(ClusterModel.UNREADY).build();
        cluster.reconcile();
        assertThat(observation().members().faults()).isEmpty();

        cluster.nowMs += 601_000;

        assertThat(observation().images()).containsExactlyInAnyOrder("i:1", ClusterModel.UNREADY);
        assertThat(observation().health().state()).isEqualTo(Observation.State.FAULTY);
        assertThat(observation().members().faults())
                .containsExactly(new Observation.Fault(ClusterModel.UNREADY, null, "zk-3 was not Ready within 600 s"));
    }

    @Test
    void newEpochCountsOnlyOnceTheOldLeaderHasReportedIt() {
        cluster.reconcile();
        ObservedState observed = cluster.observe().holdingLevel(MISSING_ROLLOUT);
        var reports = new TreeMap<>(observed.reports());
        reports.replaceAll((id, report) -> new TestReport(report)
                .flag(Flag.IN_SYNC, true)
                .history(id == 1 ? 7 : 8, 0)
                .build());
        assertThat(observation(new TestState(observed).reports(reports).build())
                        .members()
                        .epoch())
                .isZero();

        reports.put(
                1,
                new TestReport(observed.report(1).orElseThrow())
                        .flag(Flag.IN_SYNC, true)
                        .history(8, 0)
                        .handedOver(7)
                        .build());

        assertThat(observation(new TestState(observed).reports(reports).build()).members())
                .extracting(Observation.Members::epoch, Observation.Members::handedOverEpoch)
                .containsExactly(8L, 7L);
    }

    private Observation observation() {
        return observation(cluster.observe());
    }

    private Observation observation(ObservedState observed) {
        Problem first = Diagnosis.of(observed).getFirst();
        var ready = new Condition(
                "Ready", Condition.Status.False, first.reason().name(), first.message(), Instant.EPOCH.toString(), 1);
        var status = new EnsembleStatus(
                1,
                null,
                null,
                2,
                3,
                null,
                null,
                List.of(),
                null,
                List.of(),
                List.of(ready),
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null);
        return Observations.of(observed, cluster.spec, status, Instant.EPOCH);
    }

    @ParameterizedTest
    @ValueSource(strings = {ClusterModel.BAD, ClusterModel.UNREADY, "i:2"})
    void failedEnsembleReturnsOutsideItsWindow(String image) {
        cluster.reconcile();
        cluster.spec = cluster.spec.toBuilder().image(image).build();
        cluster.reconcile();
        assertThat(cluster.images()).contains(image);
        var closed = new MaintenanceSpec("UTC", List.of(new MaintenanceWindow(null, "12:00", 1)));
        EnsembleSpec previous =
                cluster.spec.toBuilder().image("i:1").maintenance(closed).build();

        cluster.spec = URGENT_RETURN.applyTo(cluster.observe().with(previous)).spec();
        cluster.reconcile();

        assertThat(cluster.images()).containsExactly("i:1");
        assertThat(cluster.serving()).hasSize(3).allMatch(cluster::isReady);
        assertThat(URGENT_RETURN
                        .applyTo(cluster.observe().with(previous))
                        .spec()
                        .maintenance())
                .as("the window holds again")
                .isEqualTo(closed);
    }

    @Test
    void rollingUpdateNamesItsImage() {
        cluster.reconcile();
        cluster.spec = cluster.spec.toBuilder().image("i:2").build();

        assertThat(Diagnosis.of(cluster.observe()).getFirst().message()).contains("to apply image i:2");
    }
}
