package dev.quorate.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.crds.StorageSpec;
import dev.quorate.operator.desired.config.Credentials;
import dev.quorate.operator.desired.config.InputHash;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.MemberReport.Role;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPod.Flag;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.TestPod;
import dev.quorate.operator.plan.state.TestPvc;
import dev.quorate.operator.plan.state.TestReport;
import dev.quorate.operator.plan.state.TestState;
import dev.quorate.operator.plan.step.Decision;
import dev.quorate.operator.plan.step.RuleName;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.status.StatusWriter;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.prometheus.client.CollectorRegistry;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the metrics that the operator exports for each ensemble. */
class EnsembleMetricsTest {
    private static final ResourceNames NAMES = new ResourceNames("ns", "zk");
    private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");
    private static final EnsembleSpec SPEC = EnsembleSpec.of(5, "i", StorageSpec.defaults());

    private final CollectorRegistry registry = new CollectorRegistry();
    private long nowMs = 1000;
    private final EnsembleMetrics.Series metrics = new EnsembleMetrics.Series();

    @BeforeEach
    void register() {
        registry.register(new EnsembleMetrics(() -> Stream.of(metrics), () -> nowMs));
    }

    @Test
    void ensembleIsExportedUntilItIsCleared() {
        report(1, RuleName.DONE, Optional.empty());
        assertThat(value("desired_members")).isEqualTo(5);
        assertThat(value("members")).isEqualTo(3);
        assertThat(value("ready_members")).isEqualTo(3);
        assertThat(value("in_sync_members")).isEqualTo(3);
        assertThat(value("voters")).isEqualTo(3);
        assertThat(value("updated_members")).isEqualTo(2);
        assertThat(value("leader_id")).isEqualTo(1);
        assertThat(value("condition", "condition", "Available")).isEqualTo(1);
        metrics.clear();
        assertThat(value("members")).isNull();
    }

    @Test
    void leaderChangeCountsWithOrWithoutALeaderlessGap() {
        report(1, RuleName.DONE, Optional.empty());
        report(1, RuleName.DONE, Optional.empty());
        assertThat(value("leader_changes_total")).isZero();
        report(2, RuleName.DONE, Optional.empty());
        assertThat(value("leader_changes_total")).isEqualTo(1);
        report(0, RuleName.WAIT, Optional.empty());
        assertThat(value("leader_id")).isZero();
        report(3, RuleName.DONE, Optional.empty());
        assertThat(value("leader_changes_total")).isEqualTo(2);
    }

    @Test
    void stepTimeGrowsUntilAnotherRuleIsSelected() {
        report(1, RuleName.RESTART_NEXT, Optional.empty());
        nowMs += 4000;
        report(1, RuleName.RESTART_NEXT, Optional.empty());
        nowMs += 1500;
        assertThat(value("step_seconds", "rule", "restart-next")).isEqualTo(5.5);
        report(1, RuleName.DONE, Optional.empty());
        assertThat(value("step_seconds", "rule", "restart-next")).isNull();
        assertThat(value("step_seconds", "rule", "done")).isZero();
    }

    @Test
    void lastErrorIsRemembered() {
        report(1, RuleName.OBJECTS, Optional.of(new Problem(Problem.Reason.StepFailed, "quota")));
        report(1, RuleName.DONE, Optional.empty());
        assertThat(value("last_error_timestamp_seconds", "reason", "StepFailed"))
                .isEqualTo((double) NOON.getEpochSecond());
    }

    @Test
    void chosenCommonLabelsAreAddedUnlessTheSeriesHasTheName() {
        report(1, RuleName.DONE, Optional.empty());
        var labels = Map.of("example.com/team", "shop", "condition", "new", "other", "x");
        var exported = new CollectorRegistry();
        exported.register(new CommonLabelMetrics(
                registry,
                List.of("example.com/team", "absent", "condition"),
                names -> names.equals(NAMES) ? labels : Map.of()));

        assertThat(exported.getSampleValue(
                        "quorate_ensemble_condition",
                        new String[] {"namespace", "ensemble", "condition", "example_com_team"},
                        new String[] {"ns", "zk", "Available", "shop"}))
                .isEqualTo(1);
    }

    private void report(int leader, RuleName rule, Optional<Problem> failure) {
        ObservedState observed = observed(leader);
        var decision = new Decision(rule, new Step.Done());
        EnsembleStatus status = StatusWriter.status(observed, decision, failure, null, 1, NOON, null);
        metrics.report(observed, decision, status, failure, NOON);
    }

    private @Nullable Double value(String name, String... label) {
        String[] names = label.length == 0
                ? new String[] {"namespace", "ensemble"}
                : new String[] {"namespace", "ensemble", label[0]};
        String[] values = label.length == 0 ? new String[] {"ns", "zk"} : new String[] {"ns", "zk", label[1]};
        return registry.getSampleValue("quorate_ensemble_" + name, names, values);
    }

    /** Returns three members, one of them on an older spec, and a Pod left by an earlier Ensemble. */
    private ObservedState observed(int leader) {
        var pvcs = new TreeMap<Integer, ObservedPvc>();
        var pods = new TreeMap<Integer, ObservedPod>();
        var reports = new TreeMap<Integer, MemberReport>();
        for (int id = 1; id <= 3; id++) {
            pvcs.put(id, new TestPvc(id).build());
            pods.put(
                    id,
                    new TestPod(id)
                            .createdFrom(id == 3 ? "old" : InputHash.of(SPEC), null, "config")
                            .build());
            reports.put(
                    id,
                    new TestReport(id)
                            .at(nowMs)
                            .role(id == leader ? Role.LEADER : Role.FOLLOWER, leader)
                            .build());
        }
        pods.put(
                4,
                new TestPod(4)
                        .node("lost")
                        .createdFrom(InputHash.of(SPEC), null, "config")
                        .unreadyFor(0)
                        .flag(Flag.OURS, false)
                        .flag(Flag.TERMINATING, true)
                        .build());
        return new TestState(SPEC)
                .at(nowMs)
                .bootstrapped("cr", null)
                .pvcs(pvcs)
                .pods(pods)
                .reports(reports)
                .objects(List.of(new SecretBuilder(Credentials.secret(NAMES, new Owner("zk", "cr"), "k", "t"))
                        .withData(Map.of(Credentials.PEER_KEY, "", Credentials.ADMIN_TOKEN, ""))
                        .build()))
                .build();
    }
}
