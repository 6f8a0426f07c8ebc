package dev.quorate.operator.plan;

import static dev.quorate.operator.plan.ClusterModel.check;

import dev.quorate.crds.Condition;
import dev.quorate.crds.Condition.Status;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.crds.RestoreStatus;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.step.Decision;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.status.Notice;
import dev.quorate.operator.status.Notices;
import dev.quorate.operator.status.StatusWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Computes the shipped status and Events of a {@link ClusterModel}, and checks Stalled against the table in the runbooks. */
final class ModelStatus {
    private static final Set<String> AFTER_A_MINUTE = Set.of(
            "ForeignObject", "AuthSecretUnusable", "CertificateUnusable", "RestoreFailed", "StepFailed", "RollHalted");
    private static final Set<String> ONCE_IDLE = Set.of("DiskShort", "TreeFull", "QuorumLost");
    private static final Set<String> AFTER_THE_TIMEOUT_IF_IDLE =
            Set.of("PodTrouble", "OldProcessMayRun", "MemberStaysOut", "ClaimLost", "ClaimTerminating");
    private static final Set<String> AFTER_THE_TIMEOUT = Set.of("WaitingForClients");
    private static final Set<String> NEVER = Set.of("CertificateExpiring");

    final List<Notice> notices = new ArrayList<>();

    private final ClusterModel cluster;
    private @Nullable EnsembleStatus status;

    ModelStatus(ClusterModel cluster) {
        this.cluster = cluster;
    }

    /** Runs one reconciliation, and returns its step. */
    Step reconcile() {
        ObservedState view = cluster.observe();
        List<RestoreStatus> ends = cluster.restore.results.ends;
        int known = ends.size();
        ObservedState updated = cluster.restore.results.record(view).orElseThrow();
        cluster.restore.results.checkIsCurrent();
        List<Notice> published = ends.stream().skip(known).map(Notices::of).toList();
        Decision decision = Planner.plan(updated);
        new ModelActuator(cluster).perform(decision.step());
        notices.addAll(published);
        Notices.of(updated, decision.step()).ifPresent(notices::add);
        report(updated, decision, published);
        return decision.step();
    }

    void report(ObservedState view, Decision decision, List<Notice> published) {
        EnsembleStatus before = status;
        status = StatusWriter.status(view, decision, Optional.empty(), before, 1, cluster.now(), null);
        notices.addAll(Notices.between(before, status, published));
        checkStalled(view);
    }

    EnsembleStatus current() {
        return Objects.requireNonNull(status);
    }

    static Optional<Condition> ifTrue(EnsembleStatus status, String type) {
        return status.conditions().stream()
                .filter(condition -> condition.type().equals(type) && condition.status() == Status.True)
                .findFirst();
    }

    private void checkStalled(ObservedState view) {
        List<String> faults = Diagnosis.of(view).stream()
                .filter(problem -> problem.severity().compareTo(Problem.Severity.NEEDS_ACTION) <= 0)
                .map(problem -> problem.reason().name())
                .filter(reason -> !NEVER.contains(reason))
                .toList();
        boolean idle = ifTrue(current(), "Progressing").isEmpty();
        long faultSeconds = Math.min(seconds("Ready"), seconds("Degraded"));
        long timeout = view.spec().readyTimeoutSeconds();
        Condition stalled = ifTrue(current(), "Stalled").orElse(null);
        if (stalled != null) {
            String reason = stalled.reason();
            boolean overdue = reason.equals("DiskShort") && stalled.message().contains("has not grown");
            check(
                    faults.contains(reason)
                            && faultSeconds >= earliestSeconds(reason, timeout)
                            && (idle || overdue || !needsIdle(reason)),
                    "Stalled too early: " + current().conditions());
        }
        // These two may also wait for a node.
        Set<String> mayAwaitNode = Set.of("RollHalted", "QuorumLost");
        for (String reason : faults) {
            long latest = mayAwaitNode.contains(reason) ? timeout : earliestSeconds(reason, timeout);
            check(
                    stalled != null
                            || faultSeconds < latest
                            || (needsIdle(reason) && (!idle || seconds("Progressing") < 15)),
                    "Not Stalled despite " + reason + ": " + current().conditions());
        }
    }

    private static boolean needsIdle(String reason) {
        return ONCE_IDLE.contains(reason) || AFTER_THE_TIMEOUT_IF_IDLE.contains(reason);
    }

    private static long earliestSeconds(String reason, long timeoutSeconds) {
        return AFTER_A_MINUTE.contains(reason)
                ? 60
                : AFTER_THE_TIMEOUT.contains(reason) || AFTER_THE_TIMEOUT_IF_IDLE.contains(reason) ? timeoutSeconds : 0;
    }

    private long seconds(String type) {
        return current().conditions().stream()
                .filter(condition -> condition.type().equals(type))
                .mapToLong(condition -> Duration.between(Instant.parse(condition.lastTransitionTime()), cluster.now())
                        .toSeconds())
                .sum();
    }
}
