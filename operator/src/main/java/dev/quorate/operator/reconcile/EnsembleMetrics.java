package dev.quorate.operator.reconcile;

import dev.quorate.crds.Condition;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.crds.ProblemStatus;
import dev.quorate.operator.desired.meta.CommonMetadata;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.plan.state.CaSwitch;
import dev.quorate.operator.plan.state.IdentityResolver;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.step.Decision;
import dev.quorate.operator.plan.step.RuleName;
import dev.quorate.operator.plan.tls.TlsProgress;
import dev.quorate.operator.status.ProblemStatuses;
import io.prometheus.client.Collector;
import io.prometheus.client.CounterMetricFamily;
import io.prometheus.client.GaugeMetricFamily;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Exports the state of each ensemble to Prometheus. Deleted ensembles are dropped. Among several operator replicas,
 * only the active one exports any.
 */
final class EnsembleMetrics extends Collector implements Collector.Describable {
    private static final String PREFIX = "quorate_ensemble_";
    private static final double MS_PER_SECOND = 1000;
    static final List<String> LABELS = List.of("namespace", "ensemble");

    /** A gauge with one value per ensemble. */
    private record Gauge(String name, String help, ToDoubleFunction<View> value) {}

    private static final List<Gauge> GAUGES = List.of(
            new Gauge(
                    "desired_members",
                    "Number of members that the spec requests; 0 during hibernation.",
                    view -> view.counts.desired),
            new Gauge("members", "Number of members, including those that are joining.", view -> view.counts.members),
            new Gauge(
                    "ready_members",
                    "Number of members that are in sync with a quorum and whose Pod is Ready.",
                    view -> view.counts.ready),
            new Gauge(
                    "in_sync_members",
                    "Number of members that report being in sync with a quorum.",
                    view -> view.counts.inSync),
            new Gauge("voters", "Number of voters.", view -> view.counts.voters),
            new Gauge(
                    "updated_members",
                    "Number of members that run the current spec. It is below the number of members during a rolling update.",
                    view -> view.counts.updated),
            new Gauge("leader_id", "Id of the leader, or 0 if there is none.", view -> view.leader.id));

    /**
     * The state of an ensemble at its last reconciliation.
     *
     * @param sinceMs when the planner first selected the current rule
     * @param error the last problem that prevented a step
     */
    private record View(
            ResourceNames names,
            Counts counts,
            Leader leader,
            RuleName rule,
            long sinceMs,
            Map<String, Double> conditions,
            List<String> problems,
            @Nullable CaSwitch caSwitch,
            @Nullable LastError error) {}

    private record Counts(int desired, int members, int ready, int inSync, int voters, int updated) {}

    /** The current and the most recent leader, each 0 if there is none. */
    private record Leader(int id, int lastId, long changes) {
        static final Leader NONE = new Leader(0, 0, 0);

        Leader next(int now) {
            boolean changed = now != 0 && lastId != 0 && now != lastId;
            return new Leader(now, now == 0 ? lastId : now, changed ? changes + 1 : changes);
        }
    }

    private record LastError(String reason, double atSeconds) {}

    private final Supplier<Stream<Series>> ensembles;
    private final LongSupplier clockMs;

    /** @param clockMs the clock that timestamps the observed state */
    EnsembleMetrics(Supplier<Stream<Series>> ensembles, LongSupplier clockMs) {
        this.ensembles = ensembles;
        this.clockMs = clockMs;
    }

    /** The exported values of one ensemble. Its reconciliation writes them, and any thread may read them. */
    static final class Series {
        private volatile @Nullable View view;

        /** They outlast {@link #clear}, as the metrics of backups do. */
        private volatile Map<String, String> commonLabels = Map.of();

        Map<String, String> commonLabels() {
            return commonLabels;
        }

        /** Exports nothing until the next report. */
        void clear() {
            view = null;
        }

        /**
         * Records the result of a reconciliation.
         *
         * @param failure why the step was not executed, or empty
         */
        void report(
                ObservedState observed,
                Decision decision,
                EnsembleStatus status,
                Optional<Problem> failure,
                Instant now) {
            commonLabels = CommonMetadata.of(observed.spec()).labels();
            View before = view;
            boolean sameRule = before != null && before.rule() == decision.rule();
            var counts = new Counts(
                    Boolean.TRUE.equals(observed.spec().hibernated())
                            ? 0
                            : observed.spec().replicas(),
                    status.replicas(),
                    status.readyMembers(),
                    (int) observed.freshReports().stream()
                            .filter(MemberReport::inSync)
                            .count(),
                    voters(observed),
                    updated(observed));
            view = new View(
                    observed.names(),
                    counts,
                    (before == null ? Leader.NONE : before.leader()).next(leader(observed, status)),
                    decision.rule(),
                    before != null && sameRule ? before.sinceMs() : observed.nowMs(),
                    conditions(status),
                    ProblemStatuses.of(status)
                            .map(ProblemStatus::code)
                            .distinct()
                            .toList(),
                    TlsProgress.caSwitch(observed).orElse(null),
                    failure.map(problem -> new LastError(problem.reason().name(), now.toEpochMilli() / MS_PER_SECOND))
                            .orElse(before == null ? null : before.error()));
        }
    }

    private static int leader(ObservedState observed, EnsembleStatus status) {
        return observed.pods().values().stream()
                .filter(pod -> pod.name().equals(status.leader()))
                .map(ObservedPod::id)
                .findFirst()
                .orElse(0);
    }

    private static int voters(ObservedState observed) {
        return IdentityResolver.of(observed)
                .map(identity -> Membership.of(observed, identity).voters().size())
                .orElse(0);
    }

    private static int updated(ObservedState observed) {
        return (int) observed.pods().values().stream()
                .filter(pod -> pod.ours() && observed.isCurrent(pod))
                .count();
    }

    private static Map<String, Double> conditions(EnsembleStatus status) {
        var conditions = new TreeMap<String, Double>();
        for (Condition condition : status.conditions()) {
            conditions.put(
                    condition.type(),
                    switch (condition.status()) {
                        case True -> 1.0;
                        case False -> 0.0;
                        case Unknown -> -1.0;
                    });
        }
        return conditions;
    }

    @Override
    public List<MetricFamilySamples> collect() {
        return families(sorted());
    }

    /** Describes the metrics even if there is no ensemble yet. */
    @Override
    public List<MetricFamilySamples> describe() {
        return families(Map.of());
    }

    private Map<ResourceNames, View> sorted() {
        var sorted = new TreeMap<ResourceNames, View>(
                Comparator.comparing(ResourceNames::namespace).thenComparing(ResourceNames::ensemble));
        ensembles
                .get()
                .flatMap(series -> Stream.ofNullable(series.view))
                .forEach(view -> sorted.put(view.names(), view));
        return sorted;
    }

    private List<MetricFamilySamples> families(Map<ResourceNames, View> byEnsemble) {
        var families = new ArrayList<MetricFamilySamples>();
        for (Gauge gauge : GAUGES) {
            var family = new GaugeMetricFamily(PREFIX + gauge.name(), gauge.help(), LABELS);
            byEnsemble.forEach((names, view) ->
                    family.addMetric(labels(names), gauge.value().applyAsDouble(view)));
            families.add(family);
        }
        var changes = new CounterMetricFamily(
                PREFIX + "leader_changes", "Number of leader changes that this operator process has observed.", LABELS);
        var conditions =
                gaugeWithLabel("condition", "1 if the condition is True, 0 if False, -1 if Unknown.", "condition");
        var problems = gaugeWithLabel("problem", "1 for each code in the Ensemble's status.problems.", "code");
        var step = gaugeWithLabel(
                "step_seconds",
                "Seconds since the planner selected the current rule, including the rules wait and done.",
                "rule");
        var error = gaugeWithLabel(
                "last_error_timestamp_seconds",
                "Time of the last step that failed or was refused, in seconds since the Unix epoch.",
                "reason");
        var caSwitch = new GaugeMetricFamily(
                PREFIX + "ca_switch_timestamp_seconds",
                "Time by which TLS clients must load a new CA, in seconds since the Unix epoch. Absent unless they must.",
                LABELS);
        byEnsemble.forEach((names, view) -> {
            if (view.caSwitch != null && !view.caSwitch.done()) {
                caSwitch.addMetric(labels(names), (double) view.caSwitch.time().getEpochSecond());
            }
            changes.addMetric(labels(names), (double) view.leader.changes);
            view.conditions().forEach((type, value) -> conditions.addMetric(labels(names, type), value));
            view.problems().forEach(code -> problems.addMetric(labels(names, code), 1));
            step.addMetric(labels(names, view.rule().label()), (clockMs.getAsLong() - view.sinceMs()) / MS_PER_SECOND);
            if (view.error != null) {
                error.addMetric(labels(names, view.error.reason), view.error.atSeconds);
            }
        });
        families.addAll(List.of(changes, conditions, problems, step, error, caSwitch));
        return families;
    }

    private static GaugeMetricFamily gaugeWithLabel(String name, String help, String label) {
        return new GaugeMetricFamily(PREFIX + name, help, List.of("namespace", "ensemble", label));
    }

    private static List<String> labels(ResourceNames names, String... more) {
        var labels = new ArrayList<>(List.of(names.namespace(), names.ensemble()));
        labels.addAll(List.of(more));
        return labels;
    }
}
