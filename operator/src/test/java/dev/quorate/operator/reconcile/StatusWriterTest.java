package dev.quorate.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.Condition;
import dev.quorate.crds.Condition.Status;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.crds.HealSpec;
import dev.quorate.crds.MaintenanceSpec;
import dev.quorate.crds.MaintenanceWindow;
import dev.quorate.crds.RecoverySpec;
import dev.quorate.crds.StorageSpec;
import dev.quorate.operator.desired.Credentials;
import dev.quorate.operator.desired.ClusterIdentity;
import dev.quorate.operator.desired.InputHash;
import dev.quorate.operator.desired.ResourceNames;
import dev.quorate.operator.desired.Owner;
import dev.quorate.operator.plan.Planner;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.MemberReport.Committed;
import dev.quorate.operator.plan.state.MemberReport.Role;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedPvc.PvcOwner;
import dev.quorate.operator.plan.state.ObservedPvc.NodeState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.step.Decision;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StatusWriterTest {
    private static final ResourceNames NAMES = new ResourceNames("ns", "zk");
    private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");
    private static final Decision DONE = new Decision("done", new Step.Done());
    private static final EnsembleSpec SPEC = EnsembleSpec.of(3, "i", StorageSpec.defaults());

    @Test
    void allMembersInSyncAreReady() {
        EnsembleStatus status = status(seen(SPEC, Set.of(1, 2, 3), 0), DONE, null);
        assertThat(status.leader()).isEqualTo("zk-1");
        assertThat(status.readyMembers()).isEqualTo(3);
        assertThat(status.version()).isEqualTo("0.1.0");
        assertThat(status.clusterId()).isEqualTo("cr");
        assertThat(status.binding()).as("its Secret is not there").isNull();
        assertThat(status.clientEndpoints()).hasSize(3).first().isEqualTo("zk-1.zk-members.ns.svc:2181");
        assertThat(status.members()).extracting(member -> member.role())
                .containsExactly("leader", "follower", "follower");
        is(status, "Available", Status.True, "QuorumServes");
        is(status, "Ready", Status.True, "AllMembersServe");
        is(status, "Progressing", Status.False, "Settled");
        is(status, "Degraded", Status.False, "Sound");
        is(status, "Initialized", Status.True, "Founded");
    }

    @Test
    void aConsentThatNamesServingMembersIsSaidWhereNobodyIsAlarmed() {
        var spec = new EnsembleSpec(3, 7, "i", StorageSpec.defaults(), null, null, null, false, 600, 0,
                HealSpec.defaults(), null, new RecoverySpec(List.of(3, 9)));
        EnsembleStatus status = status(seen(spec, Set.of(1, 2, 3), 0), DONE, null);
        is(status, "Ready", Status.True, "AllMembersServe");
        assertThat(condition(status, "Ready").message()).contains("lostMembers may give up zk-3 as soon as");
    }

    @Test
    void aMissingMemberIsDegradedNotUnavailable() {
        EnsembleStatus status = status(seen(SPEC, Set.of(1, 2), 0), DONE, null);
        is(status, "Available", Status.True, "QuorumServes");
        is(status, "Ready", Status.False, "MemberNotReady");
        is(status, "Degraded", Status.True, "MemberNotReady");
    }

    @Test
    void aMemberThatTellsOfItsRemovalBeforeTheOthersDoIsNotBroken() {
        is(status(thirdIsRemovedBy(2), DONE, null), "Degraded", Status.False, "Sound");
        is(status(thirdIsRemovedBy(2), DONE, null), "Ready", Status.False, "Scaling");
        is(status(thirdIsRemovedBy(0), DONE, null), "Degraded", Status.True, "MemberStaysOut");
    }

    /** The others tell of version 1, in which it is a member. */
    private static ObservedState thirdIsRemovedBy(long version) {
        ObservedState seen = seen(SPEC, Set.of(1, 2, 3), 0);
        var answers = new TreeMap<>(seen.reports());
        answers.put(3, new MemberReport(0, "p3", "v1", "0.1.0", "cr", Role.LOOKING, 0, 1, 0,
                new Committed(version, 1, 4, List.of(1, 2, 4), List.of(), false, List.of()), true, false, "removed", 1,
                null));
        return new ObservedState(seen.nowMs(), seen.names(), seen.owner(), seen.spec(), seen.bootstrappedClusterId(), null, seen.pvcs(),
                seen.pods(), answers, seen.objects());
    }

    @Test
    void withoutAQuorumThereIsNoLeader() {
        EnsembleStatus status = status(seen(SPEC, Set.of(1), 0), DONE, null);
        assertThat(status.leader()).isNull();
        is(status, "Available", Status.False, "NoQuorum");
    }

    /** The Service leads clients to Pods that are Ready and to no other. */
    @Test
    void aQuorumWithoutAReadyPodIsNotAvailable() {
        ObservedState seen = seen(SPEC, Set.of(1, 2, 3), 0);
        EnsembleStatus status = status(with(seen, Set.of()), DONE, null);
        assertThat(status.leader()).isEqualTo("zk-1");
        is(status, "Available", Status.False, "NoReadyPod");
        is(status(with(seen, Set.of(3)), DONE, null), "Available", Status.True, "QuorumServes");
    }

    private static ObservedState with(ObservedState seen, Set<Integer> ready) {
        var pods = new TreeMap<>(seen.pods());
        pods.replaceAll((id, pod) -> new ObservedPod(id, pod.name(), pod.uid(), pod.ip(), pod.node(), true, false,
                false,
                false, ready.contains(id), pod.inputHash(), pod.config(), pod.voterLabel(), null, 0, false, null, null,
                null));
        return new ObservedState(seen.nowMs(), seen.names(), seen.owner(), seen.spec(), seen.bootstrappedClusterId(), null, seen.pvcs(),
                pods, seen.reports(), seen.objects());
    }

    @Test
    void membersThatRunButDoNotAnswerAreUnknown() {
        EnsembleStatus status = status(seen(SPEC, Set.of(1, 2, 3), ObservedState.REPORT_MAX_AGE_MS + 1), DONE, null);
        is(status, "Available", Status.Unknown, "NoContact");
        assertThat(status.members()).allMatch(member -> member.role().equals("unknown") && !member.ready());
    }

    @Test
    void aMemberThatRunsButDoesNotAnswerMayCompleteAQuorum() {
        is(status(with(seen(SPEC, Set.of(1), 0), Set.of(1, 2)), DONE, null), "Available", Status.Unknown, "NoContact");
    }

    @Test
    void whatAsksForAHumanIsNotReadyButServes() {
        var spec = new EnsembleSpec(5, 7, "other", StorageSpec.defaults(), null, null, null, true, 600, 0,
                HealSpec.defaults(), null, null);
        ObservedState seen = seen(spec, Set.of(1, 2, 3), 0);
        EnsembleStatus status = status(seen, Planner.plan(seen), null);
        is(status, "Available", Status.True, "QuorumServes");
        is(status, "Ready", Status.False, "Paused");
        is(status, "Degraded", Status.False, "Sound");
    }

    @Test
    void whatWaitsForItsWindowKeepsNobodyFromBeingReady() {
        var closed = new MaintenanceSpec("UTC", List.of(new MaintenanceWindow(null, "12:00", 1)));
        var spec = new EnsembleSpec(3, 7, "other", StorageSpec.defaults(), null, null, null, false, 600, 0,
                HealSpec.defaults(), closed, null);
        ObservedState seen = seen(spec, Set.of(1, 2, 3), 0);
        EnsembleStatus status = status(seen, Planner.plan(seen), null);
        is(status, "Ready", Status.True, "MaintenanceWindow");
        is(status(seen(spec, Set.of(1, 2), 0), Planner.plan(seen), null), "Ready", Status.False, "MemberNotReady");
    }

    @Test
    void aRefusedStepIsSaid() {
        var failure = new Problem(Problem.Reason.StepFailed, "The API server refused: quota");
        EnsembleStatus status = StatusWriter.status(seen(SPEC, Set.of(1, 2, 3), 0), DONE, Optional.of(failure), null, 1,
                NOON);
        is(status, "Degraded", Status.True, "StepFailed");
    }

    @Test
    void aFieldThatSomebodyElseHoldsIsSaidWhereNobodyIsAlarmed() {
        var held = Optional.of(new Problem(Problem.Reason.FieldHeld, "Somebody else holds a label"));
        EnsembleStatus status = StatusWriter.status(seen(SPEC, Set.of(1, 2, 3), 0), DONE, held, null, 1, NOON);
        is(status, "Ready", Status.True, "FieldHeld");
        is(status, "Degraded", Status.False, "Sound");
        is(StatusWriter.status(seen(SPEC, Set.of(1, 2), 0), DONE, held, null, 1, NOON), "Ready", Status.False,
                "MemberNotReady");
    }

    @Test
    void timesMoveOnlyWithTheStatusOfACondition() {
        EnsembleStatus before = status(seen(SPEC, Set.of(1, 2, 3), 0), DONE, null);
        EnsembleStatus same = StatusWriter.status(seen(SPEC, Set.of(1, 2, 3), 0), DONE, Optional.empty(), before, 1,
                NOON.plusSeconds(60));
        assertThat(same).isEqualTo(before);
        EnsembleStatus after = StatusWriter.status(seen(SPEC, Set.of(1, 2), 0), DONE, Optional.empty(), before, 1,
                NOON.plusSeconds(60));
        assertThat(condition(after, "Ready").lastTransitionTime()).isEqualTo("2026-01-01T12:01:00Z");
        assertThat(condition(after, "Available").lastTransitionTime()).isEqualTo("2026-01-01T12:00:00Z");
    }

    private static EnsembleStatus status(ObservedState seen, Decision decision, @Nullable EnsembleStatus before) {
        return StatusWriter.status(seen, decision, Optional.empty(), before, 1, NOON);
    }

    private static void is(EnsembleStatus status, String type, Status value, String reason) {
        Condition condition = condition(status, type);
        assertThat(condition.status()).as(type).isEqualTo(value);
        assertThat(condition.reason()).as(type).isEqualTo(reason);
        assertThat(condition.message()).isNotBlank();
    }

    private static Condition condition(EnsembleStatus status, String type) {
        return status.conditions().stream().filter(condition -> condition.type().equals(type)).findFirst()
                .orElseThrow();
    }

    /** Three members of which some are in sync, with answers of the given age. */
    private static ObservedState seen(EnsembleSpec spec, Set<Integer> inSync, long ageMs) {
        var claims = new TreeMap<Integer, ObservedPvc>();
        var pods = new TreeMap<Integer, ObservedPod>();
        var answers = new TreeMap<Integer, MemberReport>();
        for (int id = 1; id <= 3; id++) {
            boolean in = inSync.contains(id);
            claims.put(id,
                    new ObservedPvc(id, NAMES.pvc(id), "c" + id, "1", new ClusterIdentity("cr", List.of(1, 2, 3)), "cr",
                            false, false, false, PvcOwner.NONE, null, NodeState.READY, "10Gi",
                            "10Gi", null));
            pods.put(id,
                    new ObservedPod(id, NAMES.pod(id), "p" + id, "10.0.0." + id, "n", true, false, false, false, in,
                            InputHash.of(SPEC), "config", "true", null, 0, false, null, null, null));
            if (in) {
                answers.put(id,
                        new MemberReport(0, "p" + id, "v1", "0.1.0", "cr", id == 1 ? Role.LEADER : Role.FOLLOWER, 1,
                                1, 0, new Committed(1, 1, 3, List.of(1, 2, 3), List.of(), false, List.of()), true, true,
                                null,
                                1,
                                null));
            }
        }
        return new ObservedState(ageMs, NAMES, new Owner("zk", "cr"), spec, "cr", null, claims, pods, answers,
                List.of(new SecretBuilder(Credentials.secret(NAMES, new Owner("zk", "cr"), "k", "t"))
                        .withData(Map.of(Credentials.PEER_KEY, "", Credentials.ADMIN_TOKEN, "")).build()));
    }
}
