package dev.quorate.operator.status;

import dev.quorate.admin.Releases;
import dev.quorate.admin.diagnosis.Health;
import dev.quorate.crds.BindingStatus;
import dev.quorate.crds.Condition;
import dev.quorate.crds.Condition.Status;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.crds.MemberStatus;
import dev.quorate.crds.StorageSpec.ClaimPolicy;
import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.backup.RestoreResult;
import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.plan.Diagnosis;
import dev.quorate.operator.plan.membership.AddressRules;
import dev.quorate.operator.plan.rollout.RollingUpdate;
import dev.quorate.operator.plan.state.IdentityResolver;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.MemberReport.Role;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedHealth;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Severity;
import dev.quorate.operator.plan.step.Decision;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.storage.BootstrapRules;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes an Ensemble's status from the observed state, as a pure function. No field depends on load, so an unchanged
 * ensemble has an unchanged status. The previous status supplies the transition times, and bridges the time without a leader.
 */
public record StatusWriter(
        ObservedState observed,
        Decision decision,
        List<Problem> problems,
        @Nullable EnsembleStatus before,
        long generation,
        Instant now,
        @Nullable String lease) {
    /**
     * Returns the status to report.
     *
     * @param failure why the step was not executed, or empty
     * @param before the previous status
     * @param lease the operator's Lease, or null
     */
    public static EnsembleStatus status(
            ObservedState observed,
            Decision decision,
            Optional<Problem> failure,
            @Nullable EnsembleStatus before,
            long generation,
            Instant now,
            @Nullable String lease) {
        List<Problem> problems = new ArrayList<>(Diagnosis.of(observed));
        // A refused backup has the fuller explanation of the same hold.
        failure.map(Problem::reason)
                .filter(Problem.Reason.LevelHeld::equals)
                .ifPresent(reason -> problems.removeIf(problem -> problem.reason() == reason));
        // A deferred problem blocks nothing, so it goes last.
        failure.ifPresent(
                problem -> problems.add(problem.severity() == Severity.DEFERRED ? problems.size() : 0, problem));
        return ProblemStatuses.adding(
                new StatusWriter(observed, decision, problems, before, generation, now, lease).write(),
                ProblemStatuses.failedHandshakes(observed));
    }

    private EnsembleStatus write() {
        List<Integer> ids = membership().map(Membership::running).orElse(List.of());
        List<MemberStatus> members = ids.stream().map(this::member).toList();
        int ready = (int) members.stream().filter(MemberStatus::ready).count();
        Optional<Integer> leader = leader();
        Health health = ObservedHealth.of(observed);
        Condition available = available(leader);
        boolean lacksQuorum = observed.isBootstrapped() && available.reason().equals(StatusReason.NoQuorum.name());
        return new EnsembleStatus(
                generation,
                identity().map(ClusterIdentity::clusterId).orElse(null),
                leader.map(observed.names()::pod).orElse(null),
                ready,
                ids.size(),
                Labels.selectorText(observed.names()),
                version(),
                ids.stream()
                        .map(id -> DesiredState.clientEndpoint(observed.names(), id))
                        .toList(),
                binding(),
                members,
                withStalled(
                        List.of(available, ready(ready, ids.size()), progressing(), degraded(health), initialized())),
                Diagnosis.tls(observed),
                ready + "/" + observed.spec().replicas(),
                null, // BackupHealth adds it
                image(),
                replaced(),
                featureLevel(),
                ProblemStatuses.problems(health, problems, lacksQuorum),
                ProblemStatuses.tolerance(health),
                lease,
                claimPolicy(),
                identity().isEmpty() ? null : AccessStatuses.of(observed),
                RestoreResult.of(observed.planningInputs().annotations())
                        .map(RestoreResult::status)
                        .orElse(null));
    }

    /** The chart's admission policy refuses to delete an Ensemble while this is Delete and the spec says Retain. */
    private ClaimPolicy claimPolicy() {
        return BootstrapRules.releasePvcs(observed).isPresent()
                ? ClaimPolicy.Delete
                : observed.spec().storage().claimPolicy();
    }

    /** As kstatus recommends, the condition is absent unless it is True. */
    private List<Condition> withStalled(List<Condition> others) {
        var all = new ArrayList<>(others);
        StalledCondition.cause(observed, problems, others, now)
                .map(cause -> condition(
                        StalledCondition.TYPE, Status.True, cause.reason().name(), cause.message()))
                .ifPresent(all::add);
        return all;
    }

    /** Keeps the last known level while no member reports, because it decides which images can bring them back. */
    private @Nullable Integer featureLevel() {
        Optional<Integer> reported =
                membership().filter(Membership::known).map(Membership::level).filter(level -> level > 0);
        return reported.or(() -> Optional.ofNullable(before)
                        .filter(old ->
                                identity().map(ClusterIdentity::clusterId).equals(Optional.ofNullable(old.clusterId())))
                        .map(EnsembleStatus::featureLevel))
                .orElse(null);
    }

    private Optional<ClusterIdentity> identity() {
        return IdentityResolver.of(observed);
    }

    private Optional<Membership> membership() {
        return identity().map(identity -> Membership.of(observed, identity));
    }

    private MemberStatus member(int id) {
        Role role = observed.report(id).map(report -> report.election().role()).orElse(Role.UNKNOWN);
        return new MemberStatus(
                id,
                observed.names().pod(id),
                role.text(),
                observed.isReady(id),
                observed.zone(id).orElse(null));
    }

    private @Nullable BindingStatus binding() {
        String name = observed.names().binding();
        return observed.live("Secret", name).isPresent() ? new BindingStatus(name) : null;
    }

    private @Nullable String version() {
        String versions = Stream.concat(
                        observed.freshReports().stream()
                                .map(report -> report.release().version()),
                        observed.pods().values().stream()
                                .filter(ObservedPod::runsOldRelease)
                                .flatMap(pod -> Stream.ofNullable(pod.status().oldRelease())))
                .distinct()
                .sorted(Releases.ORDER)
                .collect(Collectors.joining(", "));
        return versions.isEmpty() ? null : versions;
    }

    private @Nullable String image() {
        String images = observed.pods().values().stream()
                .filter(ObservedPod::ours)
                .flatMap(pod -> Stream.ofNullable(pod.origin().inputs()))
                .map(PodInputs::image)
                .distinct()
                .sorted()
                .collect(Collectors.joining(", "));
        return images.isEmpty() ? null : images;
    }

    /** An annotation does not change the generation, so no condition tells a script that it has been seen. */
    private @Nullable String replaced() {
        String requested = observed.planningInputs().annotations().get(Labels.REPLACE);
        Set<Integer> ids = observed.planningInputs().replace();
        boolean done = membership()
                .filter(membership -> membership.known() && !membership.changing())
                .map(membership -> !ids.isEmpty()
                        && ids.stream()
                                .allMatch(id -> id <= membership.highestId()
                                        && !membership.all().contains(id)))
                .orElseGet(() -> before != null && Objects.equals(requested, before.replaced()));
        return done ? requested : null;
    }

    /** Returns the leader that a quorum of voters reports being in sync with. */
    private Optional<Integer> leader() {
        Membership membership = membership().orElse(null);
        return membership == null
                ? Optional.empty()
                : membership.voters().stream()
                        .filter(id -> followers(membership, id) >= membership.quorum())
                        .findFirst();
    }

    private long followers(Membership membership, int leader) {
        return membership.voters().stream()
                .flatMap(id -> observed.report(id).stream())
                .filter(report -> report.inSync() && report.election().leader() == leader)
                .count();
    }

    private Condition available(Optional<Integer> leader) {
        if (leader.flatMap(observed::report)
                .filter(MemberReport::closedToClients)
                .isPresent()) {
            return condition(
                    "Available",
                    Status.False,
                    StatusReason.ClosedToClients.name(),
                    "A quorum is in sync, but a migration from or to ZooKeeper has closed the ensemble to clients");
        }
        if (leader.isPresent()) {
            // Services route clients only to Ready Pods.
            return observed.pods().keySet().stream().anyMatch(id -> observed.isReady(id))
                    ? condition("Available", Status.True, StatusReason.QuorumServes.name(), "A quorum serves clients")
                    : condition(
                            "Available",
                            Status.False,
                            StatusReason.NoReadyPod.name(),
                            "A quorum is in sync, but no member's Pod is Ready, so Service "
                                    + observed.names().client() + " has no endpoints");
        }
        if (Boolean.TRUE.equals(observed.spec().hibernated())) {
            return condition("Available", Status.False, Problem.Reason.Hibernated.name(), "spec.hibernated is true");
        }
        Membership membership = membership().orElse(null);
        if (membership == null) {
            return condition(
                    "Available",
                    Status.Unknown,
                    StatusReason.NoContact.name(),
                    "The members of the ensemble are unknown");
        }
        if (isChangingLeader(membership)) {
            return condition(
                    "Available",
                    Status.True,
                    StatusReason.QuorumServes.name(),
                    "A quorum holds its clients' requests while the leader changes");
        }
        long unreachable =
                membership.voters().stream().filter(this::isReadyButUnreachable).count();
        long mostFollowers = membership.voters().stream()
                .mapToLong(id -> followers(membership, id))
                .max()
                .orElse(0);
        return unreachable + mostFollowers >= membership.quorum()
                ? condition(
                        "Available",
                        Status.Unknown,
                        StatusReason.NoContact.name(),
                        "Members are running but "
                                + (membership.voters().stream().anyMatch(observed::isUnsupported)
                                        ? "the operator cannot read their status"
                                        : "do not respond to the operator")
                                + ", so their availability is unknown")
                : condition(
                        "Available", Status.False, StatusReason.NoQuorum.name(), "No quorum of members serves clients");
    }

    /**
     * Members are polled at different moments, so their reports disagree around a hand-over, although clients notice
     * only a pause. The readiness probe ends this state after three seconds without a leader.
     */
    private boolean isChangingLeader(Membership membership) {
        boolean wasAvailable = before != null
                && before.conditions().stream()
                        .anyMatch(old -> old.type().equals("Available") && old.status() == Status.True);
        long ready = membership.voters().stream()
                .flatMap(id -> Stream.ofNullable(observed.pods().get(id)))
                .filter(pod -> pod.ready() && !pod.terminating())
                .flatMap(pod -> observed.report(pod.id()).stream())
                .filter(report -> report.election().exclusionReason() == null)
                .count();
        return wasAvailable && ready >= membership.quorum();
    }

    /** Returns whether a member's Pod is Ready although the member does not respond to the operator. */
    private boolean isReadyButUnreachable(int id) {
        ObservedPod pod = observed.pods().get(id);
        return pod != null && pod.ours() && pod.ready() && observed.report(id).isEmpty();
    }

    private Condition ready(int ready, int members) {
        Problem first = problems.stream().findFirst().orElse(null);
        if (first != null && first.severity() == Severity.DEFERRED && members > 0 && ready == members) {
            return condition(
                    "Ready",
                    Status.True,
                    first.reason().name(),
                    "All members are serving" + addressWarning() + ". " + first.message());
        }
        if (first != null) {
            return condition(
                    "Ready",
                    Status.False,
                    first.reason().name(),
                    messages(problems.stream()
                            .filter(problem -> problem.severity() == first.severity())
                            .toList()));
        }
        return members > 0 && ready == members
                ? allServing()
                : condition(
                        "Ready",
                        Status.False,
                        Problem.Reason.MembersStarting.name(),
                        "Ready members: " + ready + " of " + members);
    }

    private Condition allServing() {
        List<Problem> advice = Diagnosis.advice(observed);
        String warnings = addressWarning() + lostMembersWarning();
        return advice.isEmpty()
                ? condition(
                        "Ready",
                        Status.True,
                        StatusReason.AllMembersServe.name(),
                        "All members are serving and match the spec" + warnings)
                : condition(
                        "Ready",
                        Status.True,
                        advice.getFirst().reason().name(),
                        "All members are serving. " + messages(advice) + warnings);
    }

    private String addressWarning() {
        return membership()
                        .filter(members -> AddressRules.areListedByDefault(observed, members))
                        .isEmpty()
                ? ""
                : ". Warning: /zookeeper/config lists the members' client addresses, so Curator before 5.6 drops its "
                        + "chroot when its session expires. Set spec.services.advertiseMembers to false to remove "
                        + "them, or to true to keep them";
    }

    /**
     * Warns if the spec lists current members as lost. That is harmless now, but the next loss of quorum would trigger
     * a recovery at once.
     */
    private String lostMembersWarning() {
        String names = membership().map(Membership::all).orElse(List.of()).stream()
                .filter(observed.spec().lostMembers()::contains)
                .map(observed.names()::pod)
                .collect(Collectors.joining(", "));
        return names.isEmpty()
                ? ""
                : ". However, spec.recovery.lostMembers authorizes giving up " + names
                        + " as soon as the quorum is lost. Clear the list: "
                        + observed.names().kubectl() + "patch ensemble "
                        + observed.names().ensemble() + " --type=merge -p '{\"spec\":{\"recovery\":null}}'";
    }

    private Condition progressing() {
        return switch (decision.step()) {
            case Step.Done done ->
                condition("Progressing", Status.False, StatusReason.Settled.name(), "There is nothing to do");
            case Step.Wait wait -> waiting(wait.until());
            case Step.Action action ->
                condition("Progressing", Status.True, action.reason().name(), action.summary());
        };
    }

    private Condition waiting(Problem until) {
        return switch (until.severity()) {
            case TRANSIENT, PLANNED ->
                condition("Progressing", Status.True, until.reason().name(), until.message());
            case NEEDS_ACTION ->
                condition("Progressing", Status.False, StatusReason.WaitsForHuman.name(), until.message());
            case BROKEN, DEFERRED ->
                condition("Progressing", Status.False, until.reason().name(), until.message());
        };
    }

    /** An ensemble is degraded if it has a severe problem, or a transient one outside a healthy first start. */
    private Condition degraded(Health health) {
        boolean starting = !observed.isBootstrapped()
                && observed.pods().values().stream().noneMatch(pod -> RollingUpdate.isStuck(observed, pod));
        List<Problem> severe = problems.stream()
                .filter(problem -> problem.severity() == Severity.BROKEN
                        || (problem.severity() == Severity.TRANSIENT && !starting))
                .toList();
        if (severe.isEmpty()) {
            boolean allReady = membership().stream()
                    .flatMap(members -> members.running().stream())
                    .allMatch(observed::isReady);
            String warnings = ProblemStatuses.warnings(health);
            String sound = warnings.isEmpty() ? "Nothing is broken" : "No member is broken";
            return condition(
                    "Degraded",
                    Status.False,
                    StatusReason.Sound.name(),
                    (allReady && !starting ? sound : "No fault is known, but not all members are Ready yet")
                            + warnings);
        }
        return condition("Degraded", Status.True, severe.getFirst().reason().name(), messages(severe));
    }

    /** What follows a message with a command is a shell comment, so that a copied command does not end in a period. */
    private static String messages(List<Problem> problems) {
        var text = new StringBuilder();
        String separator = "";
        for (Problem problem : problems) {
            text.append(separator).append(problem.message());
            separator = problem.explanation().command() != null ? " # Also: " : ". ";
        }
        return text.toString();
    }

    private Condition initialized() {
        if (problems.stream().anyMatch(problem -> problem.reason() == Problem.Reason.DataLost)) {
            return condition(
                    "Initialized", Status.False, Problem.Reason.DataLost.name(), "The ensemble's data is lost");
        }
        return observed.isBootstrapped()
                ? condition("Initialized", Status.True, StatusReason.Founded.name(), "The ensemble is bootstrapped")
                : condition(
                        "Initialized",
                        Status.False,
                        StatusReason.Founding.name(),
                        "The first configuration is not committed yet");
    }

    private Condition condition(String type, Status status, String reason, String message) {
        String since = before == null
                ? now.toString()
                : before.conditions().stream()
                        .filter(old -> old.type().equals(type) && old.status() == status)
                        .map(Condition::lastTransitionTime)
                        .findFirst()
                        .orElse(now.toString());
        return new Condition(type, status, reason, message, since, generation);
    }
}
