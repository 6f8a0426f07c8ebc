package dev.quorate.cli.console;

import dev.quorate.admin.diagnosis.Tolerance;
import dev.quorate.cli.kube.OperatorView;
import dev.quorate.cli.kube.Verdict;
import dev.quorate.cli.operate.EnsembleReport;
import dev.quorate.crds.ProblemStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state that the Overview page shows.
 *
 * @param stale whether the next poll is overdue, so that all of this may be outdated
 * @param failure why no member could be asked, or null
 * @param tolerance null unless a quorum is known to serve
 * @param samples those that the page does not have yet
 * @param events the newest first
 * @param kubernetes null outside Kubernetes, and while its API cannot be reached
 */
record Overview(
        long timeMs,
        long watchedSinceMs,
        boolean stale,
        @Nullable Failure failure,
        List<Member> members,
        Verdict.Level level,
        String title,
        List<Finding> findings,
        @Nullable Tolerance tolerance,
        List<TenantUse> tenants,
        List<Sample> samples,
        List<Timeline.Event> events,
        @Nullable OperatorView kubernetes) {

    /**
     * A row of {@code status}, with what the metrics add.
     *
     * @param asked false if its admin port is unknown, and nothing shows that it is down
     * @param servesAnyway whether it was not asked, but another member says that it is in sync
     */
    record Member(
            EnsembleReport.Row row,
            boolean asked,
            boolean servesAnyway,
            @Nullable Double requestsPerSecond,
            @Nullable Double fsyncMs) {}

    /** A problem of the {@link Verdict} as the pages read it. */
    record Finding(
            String code,
            boolean critical,
            @Nullable Integer member,
            @Nullable String tenant,
            @Nullable String limit,
            String sentence,
            String nextStep) {
        static Finding of(ProblemStatus problem) {
            return new Finding(
                    problem.code(),
                    Verdict.isCritical(problem),
                    problem.member(),
                    problem.tenant(),
                    problem.limit(),
                    problem.message(),
                    problem.nextStep());
        }
    }

    /** One point of the charts. A value is null if it is not known, which leaves a gap. */
    record Sample(
            long timeMs,
            @Nullable Double readsPerSecond,
            @Nullable Double writesPerSecond,
            @Nullable Double refusedPerSecond,
            @Nullable Double delayedPerSecond,
            @Nullable Double p50Ms,
            @Nullable Double p99Ms,
            @Nullable Long sessions,
            @Nullable Long connections) {
        static Sample unknown(long timeMs) {
            return new Sample(timeMs, null, null, null, null, null, null, null, null);
        }
    }
}
