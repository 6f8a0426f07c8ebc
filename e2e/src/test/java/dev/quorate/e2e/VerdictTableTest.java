package dev.quorate.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorate.admin.diagnosis.Health;
import dev.quorate.cli.kube.Verdict;
import dev.quorate.crds.Condition;
import dev.quorate.crds.Condition.Status;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.crds.ProblemStatus;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.state.Problem.Severity;
import dev.quorate.operator.status.ProblemStatuses;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Takes each reason of the planner from an Ensemble's list of problems to the verdict. The members report nothing. */
class VerdictTableTest {
    private static final Duration LIMIT = Duration.ofMinutes(5);

    @ParameterizedTest
    @EnumSource
    void verdictHasTheProblemsOfTheEnsemble(Reason reason) {
        List<ProblemStatus> listed = listed(reason);

        Verdict verdict = Verdict.of(List.of(), ensemble(reason, listed), null);

        if (needsPerson(reason)) {
            assertThat(listed).extracting(ProblemStatus::code).containsExactly(reason.name());
            assertThat(verdict.problems()).isEqualTo(listed);
            assertThat(verdict.level().text()).isEqualTo(listed.getFirst().severity());
        } else {
            assertThat(listed).isEmpty();
            assertThat(verdict.level())
                    .isEqualTo(
                            switch (reason.severity()) {
                                case DEFERRED ->
                                    reason == Reason.Hibernated ? Verdict.Level.UNREADY : Verdict.Level.HEALTHY;
                                case PLANNED -> Verdict.Level.UNREADY;
                                default -> Verdict.Level.WARNING;
                            });
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"InvalidSpec", "CertificateExpiring"})
    void conditionsOfAnOlderOperatorCountToo(Reason reason) {
        assertThat(Verdict.of(List.of(), ensemble(reason, List.of()), null).problems())
                .extracting(ProblemStatus::code)
                .containsExactly(reason.name());
    }

    @Test
    void hibernationIsNoFaultAlthoughNoMemberResponds() {
        assertThat(Verdict.of(null, ensemble(Reason.Hibernated, List.of()), null))
                .isEqualTo(new Verdict(Verdict.Level.UNREADY, "Hibernated", List.of()));
    }

    @Test
    @Tag("cluster")
    @Tag("full")
    @EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
    void pluginAndConsoleShowThatVerdict() throws Exception {
        try (var cluster = KubernetesCluster.open()) {
            cluster.startOperator();
            var resource = cluster.client().resource(Clusters.ensemble(cluster, "zk", 1));
            resource.create();
            var plugin = new KubectlQuorate(cluster);
            await().atMost(LIMIT).until(() -> plugin.run("status", "zk").exitCode() == 0);
            try (RunningConsole console = plugin.console("zk")) {
                cluster.stopOperator();
                awaitVerdict(plugin, console, "warning", List.of("NoOperator"));
                assertThat(plugin.run("status", "zk").err()).startsWith("No operator has been active since 2");

                for (Reason reason : Reason.values()) {
                    Ensemble expected = ensemble(reason, listed(reason));
                    Ensemble live = resource.require();
                    live.setStatus(expected.getStatus());
                    cluster.client().resource(live).updateStatus();

                    Verdict verdict = Verdict.of(List.of(), expected, null);
                    awaitVerdict(
                            plugin,
                            console,
                            verdict.level().text(),
                            verdict.problems().stream().map(ProblemStatus::code).toList());
                    assertThat(plugin.run("status", "zk").exitCode() == 0)
                            .as("success of status with " + reason)
                            .isEqualTo(verdict.level() == Verdict.Level.HEALTHY);
                }
            }
        }
    }

    private static void awaitVerdict(KubectlQuorate plugin, RunningConsole console, String level, List<String> codes)
            throws IOException {
        await().atMost(LIMIT).untilAsserted(() -> {
            JsonNode overview = console.overview();
            assertThat(overview.path("level").asText()).isEqualTo(level);
            assertThat(overview.path("findings").findValuesAsText("code")).isEqualTo(codes);
        });
        JsonNode printed = new ObjectMapper()
                .readTree(plugin.run("status", "zk", "-o", "json").out())
                .path("verdict");
        assertThat(printed.path("level").asText()).isEqualTo(level);
        assertThat(printed.findValuesAsText("code")).isEqualTo(codes);
    }

    private static boolean needsPerson(Reason reason) {
        return reason.severity() == Severity.BROKEN || reason.severity() == Severity.NEEDS_ACTION;
    }

    private static List<ProblemStatus> listed(Reason reason) {
        return Objects.requireNonNullElse(
                ProblemStatuses.problems(new Health(List.of(), null), List.of(new Problem(reason, "The cause")), false),
                List.of());
    }

    private static Ensemble ensemble(Reason reason, List<ProblemStatus> problems) {
        Severity severity = reason.severity();
        List<Condition> conditions = List.of(
                condition("Ready", severity == Severity.DEFERRED && reason != Reason.Hibernated, reason.name()),
                condition("Progressing", false, severity == Severity.NEEDS_ACTION ? "WaitsForHuman" : reason.name()),
                condition("Degraded", severity == Severity.BROKEN || severity == Severity.TRANSIENT, reason.name()));
        var ensemble = new Ensemble();
        ensemble.setMetadata(new ObjectMetaBuilder().withGeneration(1L).build());
        ensemble.setStatus(new EnsembleStatus(
                1,
                null,
                null,
                3,
                3,
                null,
                null,
                List.of(),
                null,
                List.of(),
                conditions,
                null,
                null,
                null,
                null,
                null,
                null,
                problems,
                null,
                null,
                null,
                null,
                null));
        return ensemble;
    }

    private static Condition condition(String type, boolean value, String reason) {
        return new Condition(type, value ? Status.True : Status.False, reason, "The cause", "2026-01-01T00:00:00Z", 1);
    }
}
