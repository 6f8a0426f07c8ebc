package dev.quorate.ensemble.admin;

import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.diagnosis.Health;
import dev.quorate.ensemble.member.refusal.LimitReport;
import io.prometheus.client.Collector;
import io.prometheus.client.Collector.MetricFamilySamples;
import io.prometheus.client.Collector.MetricFamilySamples.Sample;
import java.util.List;
import java.util.Objects;

/** Lists the problems that the member sees in its own status, for the alerts, and its refusals. */
final class ProblemMetrics {
    private static final String PROBLEM = "quorate_problem";
    private static final String REFUSALS = "limit_refusals";

    private ProblemMetrics() {}

    static List<MetricFamilySamples> of(MemberStatus status, LimitReport limits) {
        List<Sample> problems = Health.seenBy(status).stream()
                .map(problem -> List.of(
                        problem.code().name(),
                        Objects.requireNonNullElse(problem.limit(), ""),
                        Objects.requireNonNullElse(problem.tenant(), "")))
                .distinct()
                .map(labels -> new Sample(PROBLEM, List.of("code", "limit", "tenant"), labels, 1))
                .toList();
        List<Sample> refusals = limits.totals().entrySet().stream()
                .map(total -> new Sample(
                        REFUSALS,
                        List.of("limit", "tenant"),
                        List.of(total.getKey().limit().id(), total.getKey().tenant()),
                        (double) total.getValue()))
                .toList();
        return List.of(
                new MetricFamilySamples(
                        PROBLEM,
                        Collector.Type.GAUGE,
                        "1 for each problem that this member sees, by code, limit and tenant.",
                        problems),
                new MetricFamilySamples(
                        REFUSALS,
                        Collector.Type.UNKNOWN,
                        "Number of requests and connections refused because of a limit, by limit and tenant.",
                        refusals));
    }
}
