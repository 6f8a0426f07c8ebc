package dev.quorate.cli.console;

import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.diagnosis.Lag;
import dev.quorate.admin.diagnosis.Problem;
import dev.quorate.admin.diagnosis.Tolerance;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.connect.MemberReport;
import dev.quorate.cli.kube.OperatorView;
import dev.quorate.cli.kube.Verdict;
import dev.quorate.cli.operate.EnsembleReport;
import dev.quorate.cli.operate.Observations;
import dev.quorate.cli.terminal.CliException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Polls the members for as long as the console runs, so that every tab shares one poll, and the charts and the
 * timeline have no gaps while another page is open. Only the thread in {@link #run} changes its state.
 */
final class Monitor {
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final Duration KEPT = Duration.ofHours(1);
    private static final Duration METRICS_WAIT = Duration.ofSeconds(2);

    /** A poll and the pause before it take less, even while members hang. */
    private static final Duration OVERDUE = Duration.ofSeconds(15);

    private final Connections connections;
    private final long startedMs = System.currentTimeMillis();
    private final Timeline timeline = new Timeline();
    private final Deque<Overview.Sample> samples = new ArrayDeque<>();
    private final CountDownLatch polled = new CountDownLatch(1);
    private Map<Integer, MemberMetrics> lastMetrics = Map.of();
    private List<TenantUse> tenants = List.of();
    private long lastCommittedZxid;
    private volatile @Nullable State state;

    private record State(Overview overview, List<MemberReport> reports) {}

    Monitor(Connections connections) {
        this.connections = connections;
    }

    /** Polls until the thread is interrupted. */
    void run() {
        try {
            while (true) {
                state = poll();
                polled.countDown();
                Thread.sleep(INTERVAL);
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the last poll, with the samples after a time. */
    Overview overview(long afterMs) throws InterruptedException {
        Overview all = state().overview();
        return new Overview(
                all.timeMs(),
                all.watchedSinceMs(),
                System.currentTimeMillis() - all.timeMs() > OVERDUE.toMillis(),
                all.failure(),
                all.members(),
                all.level(),
                all.title(),
                all.findings(),
                all.tolerance(),
                all.tenants(),
                all.samples().stream()
                        .filter(sample -> sample.timeMs() > afterMs)
                        .toList(),
                all.events(),
                all.kubernetes());
    }

    /** Returns the reports of the last poll. It fails unless a member has responded. */
    List<MemberReport> reports() throws InterruptedException {
        State last = state();
        Failure failure = last.overview().failure();
        if (failure != null) {
            throw new CliException(failure.code(), failure.message());
        }
        return last.reports();
    }

    private State state() throws InterruptedException {
        polled.await();
        return Objects.requireNonNull(state);
    }

    private State poll() {
        List<Problem> findings = null;
        Tolerance tolerance = null;
        var members = new ArrayList<Overview.Member>();
        OperatorView kubernetes = null;
        List<MemberReport> reports = List.of();
        Failure failure = null;
        try {
            kubernetes = connections.operatorView();
            Admin admin = connections.admin();
            reports = admin.poll();
            EnsembleReport report = examine(admin, reports, members);
            Admin.requireResponse(reports);
            findings = report.findings();
            tolerance = report.tolerance();
        } catch (RuntimeException e) {
            failure = Failure.of(e);
            addSample(Overview.Sample.unknown(System.currentTimeMillis()));
        }
        long nowMs = System.currentTimeMillis();
        if (kubernetes != null) {
            timeline.onOperatorView(nowMs, kubernetes);
        }
        Verdict verdict = kubernetes == null
                ? Verdict.of(findings, null, null)
                : Verdict.of(findings, kubernetes.ensemble(), kubernetes.operatorAbsence());
        return new State(
                new Overview(
                        nowMs,
                        startedMs,
                        false,
                        failure,
                        members,
                        verdict.level(),
                        verdict.title(),
                        verdict.problems().stream().map(Overview.Finding::of).toList(),
                        tolerance,
                        failure == null ? tenants : List.of(),
                        List.copyOf(samples),
                        timeline.events(),
                        kubernetes),
                reports);
    }

    private EnsembleReport examine(Admin admin, List<MemberReport> reports, List<Overview.Member> members) {
        List<Admin.Member> responding = Admin.responding(reports);
        Map<Integer, MemberMetrics> metrics = scrape(admin, responding);
        Map<Integer, MemberMetrics.Interval> intervals = intervalsUntil(metrics);
        tenants = TenantUse.of(metrics.values(), intervals.values());
        MemberStatus leader = EnsembleReport.leader(responding);
        long nowMs = System.currentTimeMillis();
        if (!responding.isEmpty()) {
            addSample(sample(nowMs, responding, intervals.values()));
        }

        var lags = new HashMap<Integer, Lag>();
        if (leader != null) {
            for (Admin.Member member : responding) {
                MemberMetrics.Interval interval = intervals.get(member.status().id());
                Lag lag = Lag.of(
                        member.status(),
                        leader,
                        lastCommittedZxid,
                        interval == null ? Lag.Work.UNKNOWN : interval.work());
                if (lag != null) {
                    lags.put(member.status().id(), lag);
                }
            }
        }
        EnsembleReport report = EnsembleReport.diagnose(admin, reports, lags);
        Set<Integer> unasked = report.members().stream()
                .filter(row -> !row.wasAsked())
                .flatMap(row -> Stream.ofNullable(row.id()))
                .collect(Collectors.toSet());
        timeline.onPoll(nowMs, reports, unasked, leader, metrics);
        if (leader != null) {
            timeline.onLag(nowMs, lags.keySet());
        }
        // A silent endpoint may be that of a configured member, whose row then stands for both.
        boolean hasOwnRows = Observations.withoutDuplicates(reports).size() == reports.size();
        for (EnsembleReport.Row row : report.members()) {
            MemberMetrics.Interval interval = row.id() == null ? null : intervals.get(row.id());
            if (row.id() != null || hasOwnRows) {
                members.add(new Overview.Member(
                        row,
                        row.wasAsked(),
                        row.silence() != null
                                && !row.wasAsked()
                                && row.silence().servesAnyway(),
                        interval == null ? null : interval.perSecond("packets_received"),
                        interval == null ? null : interval.fsyncMs()));
            }
        }
        lastCommittedZxid = leader == null ? 0 : leader.committedZxid();
        return report;
    }

    /** Leaves out a member whose metrics do not arrive. */
    private static Map<Integer, MemberMetrics> scrape(Admin admin, List<Admin.Member> members) {
        var metrics = new ConcurrentHashMap<Integer, MemberMetrics>();
        CompletableFuture.allOf(members.stream()
                        .map(member -> admin.client()
                                .metrics(member.endpoint().uri())
                                .thenAccept(text -> metrics.put(
                                        member.status().id(), MemberMetrics.parse(System.currentTimeMillis(), text))))
                        .toArray(CompletableFuture[]::new))
                .orTimeout(METRICS_WAIT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(incomplete -> null)
                .join();
        return Map.copyOf(metrics);
    }

    private Map<Integer, MemberMetrics.Interval> intervalsUntil(Map<Integer, MemberMetrics> metrics) {
        var intervals = new HashMap<Integer, MemberMetrics.Interval>();
        metrics.forEach((id, later) -> {
            MemberMetrics earlier = lastMetrics.get(id);
            if (earlier != null
                    && earlier.get("uptime") < later.get("uptime")
                    && later.timeMs() - earlier.timeMs() <= OVERDUE.toMillis()) {
                intervals.put(id, new MemberMetrics.Interval(earlier, later));
            }
        });
        lastMetrics = metrics;
        return intervals;
    }

    private static Overview.Sample sample(
            long nowMs, List<Admin.Member> members, Collection<MemberMetrics.Interval> intervals) {
        return new Overview.Sample(
                nowMs,
                rate(intervals, "readlatency_count"),
                rate(intervals, "updatelatency_count"),
                intervals.isEmpty()
                        ? null
                        : intervals.stream()
                                .mapToDouble(each -> each.perSecond("limit_refusals"))
                                .sum(),
                rate(intervals, "tenant_requests_delayed"),
                MemberMetrics.latencyMs(intervals, 0.5),
                MemberMetrics.latencyMs(intervals, 0.99),
                members.stream()
                        .map(Admin.Member::status)
                        .max(Comparator.comparingLong(MemberStatus::appliedZxid))
                        .orElseThrow()
                        .sessions(),
                members.stream()
                        .mapToLong(member -> member.status().connections())
                        .sum());
    }

    private static @Nullable Double rate(Collection<MemberMetrics.Interval> intervals, String counter) {
        return intervals.isEmpty()
                ? null
                : intervals.stream()
                        .mapToDouble(each -> each.perSecond(counter))
                        .sum();
    }

    private void addSample(Overview.Sample sample) {
        samples.removeIf(each -> each.timeMs() > sample.timeMs()); // the clock was set back
        if (!samples.isEmpty() && sample.timeMs() - samples.getLast().timeMs() > OVERDUE.toMillis()) {
            samples.add(Overview.Sample.unknown(sample.timeMs() - 1)); // the console was stopped
        }
        samples.add(sample);
        while (samples.getFirst().timeMs() < sample.timeMs() - KEPT.toMillis()) {
            samples.removeFirst();
        }
    }
}
