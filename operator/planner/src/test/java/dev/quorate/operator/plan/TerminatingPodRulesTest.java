package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.forecast.Forecast;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.step.Step;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the steps while a deleted Pod's member is still in sync. {@link ModelActuator} checks the quorum after each. */
class TerminatingPodRulesTest {
    private static final long PRE_STOP_MS = 600_000;

    private final ClusterModel cluster = new ClusterModel(3, new Owner("zk", "cr"));

    private void start(int replicas, String image) {
        cluster.spec = Specs.spec(replicas, image);
        cluster.reconcile();
        cluster.preStopMs = PRE_STOP_MS;
        assertThat(cluster.leader).isEqualTo(1);
    }

    private List<Step> afterPodsAreGone() {
        cluster.nowMs += PRE_STOP_MS;
        return cluster.reconcile();
    }

    @Test
    void scalingDownWaitsWhileTheRemainingVoterIsTerminating() {
        start(3, "i:1");
        cluster.deletePod(1);
        cluster.deletePod(2);
        cluster.spec = Specs.spec(1, "i:1");
        assertThat(cluster.reconcile()).noneMatch(Step.ChangeMembers.class::isInstance);
        afterPodsAreGone();
        assertThat(cluster.voters).hasSize(1);
    }

    @Test
    void scalingDownGoesOnIfOnlyALeavingVoterIsTerminating() {
        start(5, "i:1");
        cluster.deletePod(2);
        cluster.spec = Specs.spec(3, "i:1");
        cluster.reconcile();
        assertThat(cluster.voters).hasSize(3).doesNotContain(2);
    }

    @Test
    void unreadyMemberIsNotRestartedBesideATerminatingOne() {
        start(3, ClusterModel.UNREADY);
        cluster.deletePod(2);
        cluster.spec = Specs.spec(3, "i:1");
        assertThat(cluster.reconcile()).noneMatch(Step.RestartUnready.class::isInstance);
    }

    @Test
    void memberThatIsOutOfSyncIsNotRestartedWhileTheQuorumNeedsATerminatingOne() {
        start(3, "i:1");
        cluster.deletePod(2);
        cluster.cutOff.add(3);
        cluster.spec = Specs.spec(3, "i:2");
        assertThat(cluster.reconcile()).noneMatch(Step.RestartBroken.class::isInstance);
        assertThat(afterPodsAreGone()).anyMatch(Step.RestartBroken.class::isInstance);
    }

    @Test
    void rollingUpdateIsNoFaultWhileAPodTerminates() {
        start(3, "i:1");
        cluster.spec = Specs.spec(3, "i:2");
        assertThat(cluster.reconcile())
                .filteredOn(Step.EvictMember.class::isInstance)
                .hasSize(1);
        ObservedState observed = cluster.observe();
        assertThat(observed.isInSync(3)).isTrue();
        assertThat(Diagnosis.of(observed)).extracting(Problem::reason).containsOnly(Problem.Reason.Rolling);
    }

    @Test
    void nextReplacementWaitsUntilTheReplacedMemberHasStopped() {
        start(3, "i:1");
        cluster.replace.addAll(List.of(2, 3));
        cluster.reconcile();
        assertThat(cluster.voters).containsExactly(1, 2, 4);
        afterPodsAreGone();
        assertThat(cluster.voters).containsExactly(1, 4, 5);
    }

    @Test
    void terminatingLeaderHandsOverOnce() {
        start(3, "i:1");
        cluster.deletePod(1);
        assertThat(cluster.reconcile())
                .filteredOn(Step.HandOverLeader.class::isInstance)
                .hasSize(1);
        assertThat(cluster.leader).isNotEqualTo(1);
    }

    @Test
    void leadershipIsNotPassedBetweenTerminatingVoters() {
        start(5, "i:1");
        cluster.deletePod(1);
        cluster.deletePod(2);
        assertThat(cluster.reconcile()).noneMatch(Step.HandOverLeader.class::isInstance);
    }

    @Test
    void loneVoterIsNotAskedToHandOver() {
        start(1, "i:1");
        cluster.deletePod(1);
        assertThat(cluster.reconcile()).noneMatch(Step.HandOverLeader.class::isInstance);
    }

    @Test
    void forecastDoesNotCountATerminatingVoter() {
        start(3, "i:1");
        cluster.deletePod(2);
        Forecast forecast = ModelExport.forecast(cluster, Specs.spec(3, "i:2"));
        assertThat(forecast.tolerance()).isZero();
        assertThat(forecast.steps())
                .filteredOn(step -> !step.stops().isEmpty())
                .isNotEmpty()
                .allMatch(Forecast.Action::held);
    }
}
