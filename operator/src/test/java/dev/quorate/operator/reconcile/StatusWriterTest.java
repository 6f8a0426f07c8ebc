package dev.quorate.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.admin.AdminJson;
import dev.quorate.admin.MemberStatus;
import dev.quorate.crds.Condition;
import dev.quorate.crds.Condition.Status;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.crds.MaintenanceSpec;
import dev.quorate.crds.MaintenanceWindow;
import dev.quorate.crds.ProblemStatus;
import dev.quorate.crds.RecoverySpec;
import dev.quorate.crds.ServicesSpec;
import dev.quorate.crds.StorageSpec;
import dev.quorate.crds.TenantsSpec;
import dev.quorate.crds.ToleranceStatus;
import dev.quorate.operator.act.MemberStatusMapper;
import dev.quorate.operator.act.MemberStatuses;
import dev.quorate.operator.desired.config.Credentials;
import dev.quorate.operator.desired.config.InputHash;
import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.meta.Selectors;
import dev.quorate.operator.plan.Diagnosis;
import dev.quorate.operator.plan.Planner;
import dev.quorate.operator.plan.state.Explanation;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.MemberReport.Role;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPod.Flag;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.ObservedState.PlanningInputs;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.TestPod;
import dev.quorate.operator.plan.state.TestPvc;
import dev.quorate.operator.plan.state.TestReport;
import dev.quorate.operator.plan.state.TestState;
import dev.quorate.operator.plan.step.Decision;
import dev.quorate.operator.plan.step.RuleName;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.reconcile.shared.WatchedNamespaces;
import dev.quorate.operator.status.Notices;
import dev.quorate.operator.status.ProblemStatuses;
import dev.quorate.operator.status.StatusWriter;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the fields and conditions of an Ensemble's status. */
class StatusWriterTest {
    private static final ResourceNames NAMES = new ResourceNames("ns", "zk");
    private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");
    private static final Decision DONE = new Decision(RuleName.DONE, new Step.Done());
    private static final EnsembleSpec SPEC = EnsembleSpec.of(3, "i", StorageSpec.defaults());

    @Test
    void allMembersInSyncAreReady() {
        EnsembleStatus status = status(observed(SPEC, Set.of(1, 2, 3), 0), DONE, null);
        assertThat(status.leader()).isEqualTo("zk-1");
        assertThat(status.readyMembers()).isEqualTo(3);
        assertThat(status.version()).isEqualTo("0.9.0");
        assertThat(status.clusterId()).isEqualTo("cr");
        assertThat(status.binding()).as("its Secret is not there").isNull();
        assertThat(status.clientEndpoints()).hasSize(3).first().isEqualTo("zk-1.zk-members.ns.svc:2181");
        assertThat(status.members())
                .extracting(member -> member.role())
                .containsExactly("leader", "follower", "follower");
        assertCondition(status, "Available", Status.True, "QuorumServes");
        assertCondition(status, "Ready", Status.True, "AllMembersServe");
        assertCondition(status, "Progressing", Status.False, "Settled");
        assertCondition(status, "Degraded", Status.False, "Sound");
        assertCondition(status, "Initialized", Status.True, "Founded");
    }

    @Test
    void nodeWithAMajorityIsAWarningThatChangesNoCondition() {
        ObservedState crowded = observed(SPEC, Set.of(1, 2, 3), 0);
        var pods = new TreeMap<>(crowded.pods());
        pods.replaceAll((id, pod) -> new TestPod(pod).node("node-" + id).build());
        EnsembleStatus before = status(new TestState(crowded).pods(pods).build(), DONE, null);
        assertThat(before.problems()).isNull();
        assertThat(before.tolerance()).isEqualTo(new ToleranceStatus(1, 1, null));

        pods.put(3, new TestPod(pods.lastEntry().getValue()).node("node-1").build());
        EnsembleStatus after = status(new TestState(crowded).pods(pods).build(), DONE, before);

        assertThat(after.tolerance()).isEqualTo(new ToleranceStatus(1, 0, null));
        assertCondition(after, "Ready", Status.True, "AllMembersServe");
        assertCondition(after, "Degraded", Status.False, "Sound");
        assertThat(condition(after, "Degraded").message()).contains("Warning: Node node-1 has 2 of the 3 voters");
        assertThat(ProblemStatuses.begun(before, after))
                .map(ProblemStatus::code)
                .containsExactly("MajorityOnOneNode");
        assertThat(ProblemStatuses.begun(after, after)).isEmpty();
    }

    @Test
    void terminatingMemberIsNoSpareVoter() {
        ObservedState healthy = observed(SPEC, Set.of(1, 2, 3), 0);
        var pods = new TreeMap<>(healthy.pods());
        pods.put(
                3,
                new TestPod(pods.lastEntry().getValue())
                        .flag(Flag.TERMINATING, true)
                        .build());

        assertThat(status(new TestState(healthy).pods(pods).build(), DONE, null).tolerance())
                .isEqualTo(new ToleranceStatus(0, 0, null));
    }

    @Test
    void failedHandshakesAreListedAndChangeNoCondition() {
        ObservedState healthy = observed(SPEC, Set.of(1, 2, 3), 0);
        var reports = new TreeMap<>(healthy.reports());
        reports.put(
                3,
                new TestReport(3)
                        .flag(MemberReport.Flag.CLIENT_HANDSHAKES_FAIL, true)
                        .build());
        EnsembleStatus before = status(healthy, DONE, null);
        EnsembleStatus after = status(new TestState(healthy).reports(reports).build(), DONE, before);

        assertThat(after.conditions()).isEqualTo(before.conditions());
        assertThat(ProblemStatuses.begun(before, after))
                .map(ProblemStatus::code)
                .containsExactly("ClientHandshakesFail");
        assertThat(status(healthy, DONE, after)).isEqualTo(before);
    }

    @Test
    void servingMembersListedAsLostAreMentionedInReady() {
        var spec = EnsembleSpec.of(3, "i", StorageSpec.defaults()).toBuilder()
                .levelSettleSeconds(0)
                .recovery(new RecoverySpec(List.of(3, 9)))
                .build();
        EnsembleStatus status = status(observed(spec, Set.of(1, 2, 3), 0), DONE, null);
        assertCondition(status, "Ready", Status.True, "AllMembersServe");
        assertThat(condition(status, "Ready").message()).contains("lostMembers authorizes giving up zk-3 as soon as");
    }

    @Test
    void clientAddressesThatTheSpecDoesNotAskForAreMentionedInReady() {
        EnsembleStatus byDefault = status(observed(SPEC, Set.of(1, 2, 3), 0), DONE, null);
        assertCondition(byDefault, "Ready", Status.True, "AllMembersServe");
        assertThat(condition(byDefault, "Ready").message()).contains("Curator before 5.6 drops its chroot");

        var spec = SPEC.toBuilder()
                .services(new ServicesSpec(null, null, null, null, true))
                .build();
        EnsembleStatus requested = status(observed(spec, Set.of(1, 2, 3), 0), DONE, null);
        assertThat(condition(requested, "Ready").message()).isEqualTo("All members are serving and match the spec");
    }

    @Test
    void featureLevelStaysWhileNoMemberReports() {
        EnsembleStatus serving = status(observed(SPEC, Set.of(1, 2, 3), 0), DONE, null);
        ObservedState silent =
                new TestState(observed(SPEC, Set.of(), 0)).reports(Map.of()).build();

        assertThat(serving.featureLevel()).isPositive();
        assertThat(status(silent, DONE, serving).featureLevel()).isEqualTo(serving.featureLevel());
        assertThat(status(silent, DONE, null).featureLevel()).isNull();
    }

    @Test
    void terminatingPodOfARemovedMemberIsNotAwaited() {
        ObservedState observed = observed(SPEC, Set.of(1, 2, 3), 0);
        var pods = new TreeMap<>(observed.pods());
        pods.put(9, new TestPod(9).flag(Flag.TERMINATING, true).build());

        EnsembleStatus status = status(new TestState(observed).pods(pods).build(), DONE, null);

        assertThat(condition(status, "Degraded").message()).startsWith("No member is broken");
    }

    @Test
    void memberWhoseReportPredatesTheLeaderIsNotSaidToServe() {
        ObservedState observed = observed(SPEC, Set.of(1, 2, 3), 0);
        var reports = new TreeMap<>(observed.reports());
        reports.replaceAll((id, report) -> new TestReport(report)
                .flag(MemberReport.Flag.IN_SYNC, true)
                .role(report.election().role(), report.election().leader())
                .history(id == 3 ? 7 : 8, 0)
                .build());

        EnsembleStatus status = status(new TestState(observed).reports(reports).build(), DONE, null);

        assertCondition(status, "Ready", Status.False, "LeaderChanging");
        assertThat(condition(status, "Ready").message()).isEqualTo("zk-3 has not reported since the leader changed");
        assertCondition(status, "Degraded", Status.False, "Sound");
    }

    @Test
    void tenantNamespaceThatIsNotWatchedOrReadableIsAProblemButReadyStays() {
        var namespaces = new WatchedNamespaces(Set.of("ns", "shop", "gone"), Set.of("ns", "shop", "gone"));
        namespaces.setReadable(Set.of("ns", "shop"));
        ObservedState observed = observed(SPEC, Set.of(1, 2, 3), 0)
                .withUnreadableNamespaces(namespaces.unreadable(TenantsSpec.of(List.of("shop", "gone", "unlisted"))));

        EnsembleStatus status = status(observed, DONE, null);

        assertThat(status.problems())
                .filteredOn(problem -> problem.code().equals("TenantNamespaceUnreadable"))
                .singleElement()
                .asString()
                .contains("namespaces gone, unlisted of spec.tenants");
        assertCondition(status, "Ready", Status.True, "AllMembersServe");
    }

    @Test
    void tenantsByLabelAreAProblemUnlessAllNamespacesAreWatched() {
        var tenants = TenantsSpec.of(List.of()).toBuilder()
                .namespaceSelector(Selectors.of(Map.of("zk", "shared")))
                .build();
        assertThat(new WatchedNamespaces(Set.of(), Set.of()).unreadable(tenants))
                .isEmpty();
        ObservedState observed = observed(SPEC, Set.of(1, 2, 3), 0)
                .withUnreadableNamespaces(new WatchedNamespaces(Set.of("ns"), Set.of("ns")).unreadable(tenants));

        assertThat(status(observed, DONE, null).problems())
                .anyMatch(problem -> problem.nextStep().contains("watch.allNamespaces"));
    }

    @Test
    void missingMemberIsDegradedNotUnavailable() {
        EnsembleStatus status = status(observed(SPEC, Set.of(1, 2), 0), DONE, null);
        assertCondition(status, "Available", Status.True, "QuorumServes");
        assertCondition(status, "Ready", Status.False, "MemberNotReady");
        assertCondition(status, "Degraded", Status.True, "MemberNotReady");
        assertThat(status.readyOfDesired()).isEqualTo("2/3");
    }

    @Test
    void memberThatReportsItsRemovalFirstIsNotBroken() {
        assertCondition(status(thirdIsRemovedBy(2), DONE, null), "Degraded", Status.False, "Sound");
        assertCondition(status(thirdIsRemovedBy(2), DONE, null), "Ready", Status.False, "Scaling");
        assertCondition(status(thirdIsRemovedBy(0), DONE, null), "Degraded", Status.True, "MemberStaysOut");
    }

    @Test
    void ensembleThatAMigrationHasClosedIsReadyButNotAvailable() {
        assertCondition(status(leaderIn("importing"), DONE, null), "Available", Status.False, "ClosedToClients");
        assertCondition(status(leaderIn("importing"), DONE, null), "Ready", Status.True, "AllMembersServe");
        assertCondition(status(leaderIn("fenced"), DONE, null), "Available", Status.False, "ClosedToClients");
        assertCondition(status(leaderIn("imported"), DONE, null), "Available", Status.True, "QuorumServes");
    }

    private static ObservedState leaderIn(String phase) {
        String json = MemberStatuses.with("""
                {"clusterId":"cr","role":"leader","leader":1,"epoch":1,"inSync":true,"configVersion":"0x1","highestId":3,
                "voters":[1,2,3],"migration":{"phase":"%s","attempt":"0x1","batches":0,"sourceZxid":"0x0","empty":true,
                "contentDigest":"0x0","sessionsNotExportable":0}}""".formatted(phase));
        return withReport(1, MemberStatusMapper.toReport(AdminJson.readResponse(json, MemberStatus.class), "p1", 0));
    }

    /** The other members report configuration version 1, which still contains member 3. */
    private static ObservedState thirdIsRemovedBy(long version) {
        return withReport(
                3,
                new TestReport(3)
                        .role(Role.LOOKING, 0)
                        .excluded("removed")
                        .knowing(TestReport.committed(version, 4, List.of(1, 2, 4), List.of()))
                        .build());
    }

    private static ObservedState withReport(int id, MemberReport report) {
        ObservedState observed = observed(SPEC, Set.of(1, 2, 3), 0);
        var reports = new TreeMap<>(observed.reports());
        reports.put(id, report);
        return new TestState(observed).reports(reports).build();
    }

    @Test
    void withoutAQuorumThereIsNoLeader() {
        EnsembleStatus status = status(observed(SPEC, Set.of(1), 0), DONE, null);
        assertThat(status.leader()).isNull();
        assertCondition(status, "Available", Status.False, "NoQuorum");
    }

    @Test
    void commandInAMessageIsNotFollowedByAPeriod() {
        ObservedState observed = observed(SPEC, Set.of(1), 0);
        Problem other = Diagnosis.of(observed).getFirst();
        String command = NAMES.kubectl() + "delete pod zk-1";
        var problem = new Problem(other.reason(), Explanation.of("Run ").thenCommand(command));

        EnsembleStatus status = StatusWriter.status(observed, DONE, Optional.of(problem), null, 1, NOON, null);

        assertThat(condition(status, "Ready").message()).startsWith("Run " + command + " # Also: " + other.message());
    }

    /** The Service routes clients only to Ready Pods. */
    @Test
    void quorumWithoutAReadyPodIsNotAvailable() {
        ObservedState observed = observed(SPEC, Set.of(1, 2, 3), 0);
        EnsembleStatus status = status(with(observed, Set.of()), DONE, null);
        assertThat(status.leader()).isEqualTo("zk-1");
        assertCondition(status, "Available", Status.False, "NoReadyPod");
        assertCondition(status(with(observed, Set.of(3)), DONE, null), "Available", Status.True, "QuorumServes");
    }

    private static ObservedState with(ObservedState observed, Set<Integer> ready) {
        var pods = new TreeMap<>(observed.pods());
        pods.replaceAll((id, pod) ->
                new TestPod(pod).flag(Flag.READY, ready.contains(id)).build());
        return new TestState(observed).pods(pods).build();
    }

    @Test
    void availabilityIsUnknownIfRunningMembersDoNotRespond() {
        EnsembleStatus status =
                status(observed(SPEC, Set.of(1, 2, 3), ObservedState.REPORT_MAX_AGE_MS + 1), DONE, null);
        assertCondition(status, "Available", Status.Unknown, "NoContact");
        assertThat(status.members()).allMatch(member -> member.role().equals("unknown") && !member.ready());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void causeOfAnInvalidReplyIsNamed(boolean othersRespond) {
        ObservedState observed = observed(SPEC, Set.of(1, 2, 3), 0);
        var pods = new TreeMap<>(observed.pods());
        pods.computeIfPresent(3, (id, pod) -> pod.withInvalidReply("the response is larger than 512 KiB", null));
        var reports = new TreeMap<>(observed.reports());
        reports.keySet().removeIf(id -> id == 3 || !othersRespond);

        EnsembleStatus status =
                status(new TestState(observed).pods(pods).reports(reports).build(), DONE, null);
        assertThat(status.conditions())
                .filteredOn(condition -> condition.type().equals("Ready"))
                .singleElement()
                .satisfies(ready -> assertThat(ready.message())
                        .contains("zk-3 sends no valid status (the response is larger than 512 KiB)"));
    }

    @Test
    void unreachableReadyMemberMayCompleteAQuorum() {
        assertCondition(
                status(with(observed(SPEC, Set.of(1), 0), Set.of(1, 2)), DONE, null),
                "Available",
                Status.Unknown,
                "NoContact");
    }

    @Test
    void pausedEnsembleIsAvailableButNotReady() {
        var spec = EnsembleSpec.of(5, "other", StorageSpec.defaults()).toBuilder()
                .paused(true)
                .levelSettleSeconds(0)
                .build();
        ObservedState observed = observed(spec, Set.of(1, 2, 3), 0);
        EnsembleStatus status = status(observed, Planner.plan(observed), null);
        assertCondition(status, "Available", Status.True, "QuorumServes");
        assertCondition(status, "Ready", Status.False, "Paused");
        assertCondition(status, "Degraded", Status.False, "Sound");
    }

    @Test
    void waitingForAMaintenanceWindowKeepsReadyTrue() {
        var closed = new MaintenanceSpec("UTC", List.of(new MaintenanceWindow(null, "12:00", 1)));
        var spec = EnsembleSpec.of(3, "other", StorageSpec.defaults()).toBuilder()
                .levelSettleSeconds(0)
                .maintenance(closed)
                .build();
        ObservedState observed = observed(spec, Set.of(1, 2, 3), 0);
        EnsembleStatus status = status(observed, Planner.plan(observed), null);
        assertCondition(status, "Ready", Status.True, "MaintenanceWindow");
        assertCondition(
                status(observed(spec, Set.of(1, 2), 0), Planner.plan(observed), null),
                "Ready",
                Status.False,
                "MemberNotReady");
    }

    @Test
    void refusedStepIsReportedAsDegraded() {
        var failure = new Problem(Problem.Reason.StepFailed, "The API server refused: quota");
        EnsembleStatus status = StatusWriter.status(
                observed(SPEC, Set.of(1, 2, 3), 0), DONE, Optional.of(failure), null, 1, NOON, null);
        assertCondition(status, "Degraded", Status.True, "StepFailed");
    }

    @Test
    void overriddenFieldIsReportedWithoutDegrading() {
        var held = Optional.of(new Problem(Problem.Reason.FieldHeld, "Another writer overrides a label"));
        EnsembleStatus status =
                StatusWriter.status(observed(SPEC, Set.of(1, 2, 3), 0), DONE, held, null, 1, NOON, null);
        assertCondition(status, "Ready", Status.True, "FieldHeld");
        assertCondition(status, "Degraded", Status.False, "Sound");
        assertCondition(
                StatusWriter.status(observed(SPEC, Set.of(1, 2), 0), DONE, held, null, 1, NOON, null),
                "Ready",
                Status.False,
                "MemberNotReady");
    }

    @Test
    void transitionTimeChangesOnlyWithTheStatus() {
        EnsembleStatus before = status(observed(SPEC, Set.of(1, 2, 3), 0), DONE, null);
        EnsembleStatus same = StatusWriter.status(
                observed(SPEC, Set.of(1, 2, 3), 0), DONE, Optional.empty(), before, 1, NOON.plusSeconds(60), null);
        assertThat(same).isEqualTo(before);
        EnsembleStatus after = StatusWriter.status(
                observed(SPEC, Set.of(1, 2), 0), DONE, Optional.empty(), before, 1, NOON.plusSeconds(60), null);
        assertThat(condition(after, "Ready").lastTransitionTime()).isEqualTo("2026-01-01T12:01:00Z");
        assertThat(condition(after, "Available").lastTransitionTime()).isEqualTo("2026-01-01T12:00:00Z");
    }

    @Test
    void handOverIsNoOutageUntilThePodsLeaveTheService() {
        ObservedState settled = observed(SPEC, Set.of(1, 2, 3), 0);
        EnsembleStatus before = status(settled, DONE, null);
        ObservedState electing = new TestState(settled)
                .reports(Map.of(
                        1,
                                new TestReport(1)
                                        .role(Role.LOOKING, 0)
                                        .flag(MemberReport.Flag.IN_SYNC, false)
                                        .build(),
                        2, new TestReport(2).role(Role.LEADER, 2).build(),
                        3, new TestReport(3).role(Role.FOLLOWER, 1).build()))
                .build();

        assertCondition(status(electing, DONE, before), "Available", Status.True, "QuorumServes");
        assertCondition(status(with(electing, Set.of(2, 3)), DONE, before), "Available", Status.True, "QuorumServes");

        EnsembleStatus outage = status(with(electing, Set.of(2)), DONE, before);
        assertCondition(outage, "Available", Status.False, "NoQuorum");
        assertCondition(status(electing, DONE, outage), "Available", Status.False, "NoQuorum");
        assertCondition(status(observed(SPEC, Set.of(1), 0), DONE, before), "Available", Status.False, "NoQuorum");
    }

    @Test
    void newEnsembleWhosePodDoesNotStartIsNotCalledUnbroken() {
        EnsembleStatus starting = status(newWith(new TestPod(1).unreadyFor(1_000)), DONE, null);
        assertCondition(starting, "Degraded", Status.False, "Sound");
        assertThat(condition(starting, "Degraded").message()).doesNotContain("Nothing is broken");

        for (TestPod failing : List.of(
                new TestPod(1).unreadyFor(601_000),
                new TestPod(1).unreadyFor(1_000).flag(Flag.CRASHING, true))) {
            assertCondition(status(newWith(failing), DONE, null), "Degraded", Status.True, "MemberNotReady");
        }
    }

    private static ObservedState newWith(TestPod pod) {
        return new TestState(observed(SPEC, Set.of(), 0))
                .bootstrapped(null, null)
                .pvcs(Map.of(1, new TestPvc(1).cluster("cr", null).build()))
                .pods(Map.of(
                        1, pod.createdFrom(InputHash.of(SPEC), null, "config").build()))
                .build();
    }

    @Test
    void imageIsThatOfThePods() {
        ObservedState observed = observed(SPEC, Set.of(1, 2, 3), 0);
        var pods = new TreeMap<>(observed.pods());
        pods.replaceAll((id, pod) -> new TestPod(pod)
                .createdFrom(
                        null,
                        PodInputs.of(
                                SPEC.toBuilder().image(id == 1 ? "i:2" : "i:1").build()),
                        "config")
                .build());

        assertThat(status(new TestState(observed).pods(pods).build(), DONE, null)
                        .image())
                .isEqualTo("i:1, i:2");
    }

    @Test
    void replaceAnnotationIsEchoedOnceItsMembersHaveLeft() {
        EnsembleStatus done = status(replacing(4, Set.of(1, 2, 3)), DONE, null);
        assertThat(done.replaced()).isEqualTo("zk-4");
        assertThat(status(replacing(4, Set.of()), DONE, done).replaced())
                .as("in an outage")
                .isEqualTo("zk-4");

        assertThat(status(replacing(2, Set.of(1, 2, 3)), DONE, done).replaced())
                .as("a member")
                .isNull();
        assertThat(status(replacing(2, Set.of()), DONE, done).replaced()).isNull();
        assertThat(status(replacing(9, Set.of(1, 2, 3)), DONE, done).replaced())
                .as("never a member")
                .isNull();
    }

    /** Member 4 has left the ensemble. */
    private static ObservedState replacing(int id, Set<Integer> inSync) {
        ObservedState observed = observed(SPEC, inSync, 0);
        var reports = new TreeMap<>(observed.reports());
        reports.replaceAll((member, report) -> new TestReport(member)
                .knowing(TestReport.committed(2, 4, List.of(1, 2, 3), List.of()))
                .build());
        PlanningInputs none = PlanningInputs.NONE;
        return new TestState(observed)
                .reports(reports)
                .build()
                .with(new PlanningInputs(
                        NOON,
                        new TreeSet<>(Set.of(id)),
                        none.timers(),
                        none.nodes(),
                        Map.of(Labels.REPLACE, "zk-" + id),
                        "default",
                        none.logPvcs(),
                        none.refusals()));
    }

    @Test
    void invalidSpecIsStalledAtOnceAndACorrectedOneIsNot() {
        EnsembleSpec invalid = SPEC.toBuilder().config(Map.of("no", "setting")).build();
        EnsembleStatus stalled = status(observed(invalid, Set.of(1, 2, 3), 0), DONE, null);
        assertCondition(stalled, "Stalled", Status.True, "InvalidSpec");
        assertThat(stalled.problems()).extracting(ProblemStatus::code).contains("InvalidSpec");
        assertThat(ProblemStatuses.begun(null, stalled))
                .extracting(ProblemStatus::code)
                .doesNotContain("InvalidSpec");
        assertThat(Notices.between(null, stalled, List.of()))
                .noneMatch(notice -> notice.message().startsWith("Stalled"));

        assertThat(isStalled(status(observed(SPEC, Set.of(1, 2, 3), 0), DONE, stalled)))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "DataLost, 0",
        "RollHalted, 60",
        "WaitingForClients, 600",
        "DiskShort, 0",
        "VolumeCannotGrow, 0",
        "AuthSecretUnusable, 60",
        "PodTrouble, 600"
    })
    void faultIsStalledOnceNoOtherControllerCanBeExpectedToRepairIt(Problem.Reason reason, int seconds) {
        EnsembleStatus first = failing(reason, null, 0);
        assertThat(isStalled(failing(reason, first, seconds - 1))).isEqualTo(seconds == 0);
        assertCondition(failing(reason, first, seconds), "Stalled", Status.True, reason.name());
    }

    @ParameterizedTest
    @EnumSource(names = {"MemberNotReady", "Rolling", "MaintenanceWindow", "Hibernated", "CertificateExpiring"})
    void waitThatNeedsNoPersonIsNeverStalled(Problem.Reason reason) {
        assertThat(isStalled(failing(reason, failing(reason, null, 0), 86_400))).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void problemsListEachReasonThatNeedsAPerson(Problem.Reason reason) {
        boolean needsPerson =
                reason.severity() == Problem.Severity.BROKEN || reason.severity() == Problem.Severity.NEEDS_ACTION;

        assertThat(ProblemStatuses.of(failing(reason, null, 0))
                        .anyMatch(problem -> problem.code().equals(reason.name())))
                .isEqualTo(needsPerson);
    }

    @Test
    void ensembleWithoutAServingMemberHasACriticalProblem() {
        assertThat(status(observed(SPEC, Set.of(), 0), DONE, null).problems())
                .first()
                .returns("NoQuorum", ProblemStatus::code)
                .returns("critical", ProblemStatus::severity);
    }

    @ParameterizedTest
    @CsvSource({"10000, false", "60000, true"})
    void membersThatFindNoLeaderForLongPointToTheNetwork(long unreadyMs, boolean advised) {
        ObservedState down = observed(SPEC, Set.of(), 0);
        var pods = new TreeMap<>(down.pods());
        pods.replaceAll((id, pod) -> new TestPod(pod).unreadyFor(unreadyMs).build());
        var reports = new TreeMap<Integer, MemberReport>();
        pods.keySet()
                .forEach(id -> reports.put(
                        id,
                        new TestReport(id)
                                .role(Role.LOOKING, 0)
                                .flag(MemberReport.Flag.IN_SYNC, false)
                                .build()));

        EnsembleStatus status =
                status(new TestState(down).pods(pods).reports(reports).build(), DONE, null);

        assertThat(condition(status, "Ready").message().contains("NetworkPolicies"))
                .isEqualTo(advised);
    }

    private static EnsembleStatus failing(Problem.Reason reason, @Nullable EnsembleStatus before, int afterSeconds) {
        return StatusWriter.status(
                observed(SPEC, Set.of(1, 2, 3), 0),
                DONE,
                Optional.of(new Problem(reason, "The cause")),
                before,
                1,
                NOON.plusSeconds(afterSeconds),
                null);
    }

    private static boolean isStalled(EnsembleStatus status) {
        return status.conditions().stream()
                .anyMatch(condition -> condition.type().equals("Stalled"));
    }

    private static EnsembleStatus status(ObservedState observed, Decision decision, @Nullable EnsembleStatus before) {
        return StatusWriter.status(observed, decision, Optional.empty(), before, 1, NOON, null);
    }

    private static void assertCondition(EnsembleStatus status, String type, Status value, String reason) {
        Condition condition = condition(status, type);
        assertThat(condition.status()).as(type).isEqualTo(value);
        assertThat(condition.reason()).as(type).isEqualTo(reason);
        assertThat(condition.message()).isNotBlank();
    }

    private static Condition condition(EnsembleStatus status, String type) {
        return status.conditions().stream()
                .filter(condition -> condition.type().equals(type))
                .findFirst()
                .orElseThrow();
    }

    static ObservedState allServing() {
        return observed(SPEC, Set.of(1, 2, 3), 0);
    }

    /** Returns three members, of which the given ones are in sync, with reports of the given age. */
    private static ObservedState observed(EnsembleSpec spec, Set<Integer> inSync, long ageMs) {
        var pvcs = new TreeMap<Integer, ObservedPvc>();
        var pods = new TreeMap<Integer, ObservedPod>();
        var reports = new TreeMap<Integer, MemberReport>();
        for (int id = 1; id <= 3; id++) {
            boolean in = inSync.contains(id);
            pvcs.put(id, new TestPvc(id).build());
            pods.put(
                    id,
                    new TestPod(id)
                            .ip("10.0.0." + id)
                            .createdFrom(InputHash.of(SPEC), null, "config")
                            .flag(Flag.READY, in)
                            .build());
            if (in) {
                reports.put(
                        id,
                        new TestReport(id)
                                .role(id == 1 ? Role.LEADER : Role.FOLLOWER, 1)
                                .build());
            }
        }
        return new TestState(spec)
                .at(ageMs)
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
