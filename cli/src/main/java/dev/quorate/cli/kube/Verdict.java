package dev.quorate.cli.kube;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.quorate.admin.diagnosis.Problem;
import dev.quorate.cli.terminal.Units;
import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.ProblemStatus;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state of an ensemble in a word, with everything that needs a person. The plugin and the console both show this.
 *
 * @param problems a missing operator first, and then the most urgent
 */
public record Verdict(Level level, String title, List<ProblemStatus> problems) {
    static final String NO_OPERATOR_STEP =
            "Start the operator. Until then the conditions are outdated, and nothing recreates a lost Pod.";

    private static final String CRITICAL = Problem.Severity.CRITICAL.text();

    /** The worst that applies. {@code UNREADY} is an Ensemble that is not Ready, but needs no person. */
    public enum Level {
        HEALTHY,
        UNREADY,
        WARNING,
        CRITICAL;

        @JsonValue
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * @param findings what the members report, or null if none could be asked
     * @param ensemble null outside Kubernetes
     * @param operatorAbsence the sentence that no operator is active, or null
     */
    public static Verdict of(
            @Nullable List<Problem> findings, @Nullable Ensemble ensemble, @Nullable String operatorAbsence) {
        var problems = new ArrayList<ProblemStatus>();
        if (findings != null) {
            findings.forEach(each -> problems.add(new ProblemStatus(
                    each.code().name(),
                    each.severity().text(),
                    each.member(),
                    each.tenant(),
                    each.limit(),
                    each.message(),
                    each.nextStep())));
        }
        if (operatorAbsence != null) {
            problems.addFirst(warning("NoOperator", operatorAbsence, NO_OPERATOR_STEP));
            return new Verdict(
                    findings == null || problems.stream().anyMatch(Verdict::isCritical)
                            ? Level.CRITICAL
                            : Level.WARNING,
                    "No operator",
                    problems);
        }
        if (ensemble != null) {
            problems.addAll(ofOperator(ensemble, findings));
            problems.sort(Comparator.comparing(problem -> !isCritical(problem)));
        }
        if (!problems.isEmpty()) {
            boolean noQuorum = problems.stream().anyMatch(each -> each.code().equals(Problem.Code.NoQuorum.name()));
            return new Verdict(
                    isCritical(problems.getFirst()) ? Level.CRITICAL : Level.WARNING,
                    noQuorum ? "No quorum" : Units.count(problems.size(), "problem"),
                    problems);
        }
        if (ensemble != null && !EnsembleStatusCommand.isReady(ensemble)) {
            boolean hibernated = KubeCommand.conditions(ensemble).stream()
                    .anyMatch(condition -> condition.reason().equals("Hibernated"));
            return new Verdict(Level.UNREADY, hibernated ? "Hibernated" : "Not ready", problems);
        }
        // If the operator reaches the members, the fault lies on this user's way to them.
        return findings == null
                ? new Verdict(ensemble == null ? Level.CRITICAL : Level.WARNING, "No status", problems)
                : new Verdict(Level.HEALTHY, "Healthy", problems);
    }

    public static boolean isCritical(ProblemStatus problem) {
        return CRITICAL.equals(problem.severity());
    }

    /** Returns what only the operator knows. The members' own reports are newer than its copy of them. */
    private static List<ProblemStatus> ofOperator(Ensemble ensemble, @Nullable List<Problem> findings) {
        List<ProblemStatus> listed = ensemble.getStatus() == null
                ? List.of()
                : Objects.requireNonNullElse(ensemble.getStatus().problems(), List.of());
        Optional<Condition> fault = KubeCommand.condition(ensemble, "Degraded", Condition.Status.True)
                .or(() -> KubeCommand.condition(ensemble, "Progressing", Condition.Status.False)
                        .filter(progressing -> progressing.reason().equals("WaitsForHuman"))
                        .flatMap(waits -> KubeCommand.condition(ensemble, "Ready", Condition.Status.False)));
        List<ProblemStatus> own = listed.stream()
                .filter(problem -> findings == null || !isFromMembers(problem))
                .toList();
        if (!own.isEmpty()
                || fault.isEmpty()
                || (findings != null && findings.stream().anyMatch(Problem::failsStatus))) {
            return own;
        }
        // An operator that cannot read the spec writes its fault only into the conditions.
        String reason = fault.get().reason();
        return List.of(listed.stream()
                .filter(problem -> problem.code().equals(reason))
                .findFirst()
                .orElseGet(() -> warning(reason, fault.get().message(), "Look up " + reason + " in the manual.")));
    }

    private static boolean isFromMembers(ProblemStatus problem) {
        return Arrays.stream(Problem.Code.values())
                .anyMatch(code -> code != Problem.Code.TenantNamespaceUnreadable
                        && code.name().equals(problem.code()));
    }

    private static ProblemStatus warning(String code, String message, String nextStep) {
        return new ProblemStatus(code, Problem.Severity.WARNING.text(), null, null, null, message, nextStep);
    }
}
