package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.execute.StepExecutor;
import dev.quorate.operator.execute.ViewCheck;
import dev.quorate.operator.issuer.CertificateIssuer;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.step.RuleName;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.step.Step.ChangeMembers;
import io.fabric8.kubernetes.api.model.Secret;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/**
 * Runs the shipped {@link StepExecutor} on a {@link ClusterModel}. It fails the test if a step violates an invariant,
 * above all if it costs the quorum.
 */
final class ModelActuator implements StepExecutor.Generator {
    private static final int MAX_ROUNDS = 100;
    private static final int QUIET = 3;

    private final ClusterModel cluster;

    ModelActuator(ClusterModel cluster) {
        this.cluster = cluster;
    }

    /** Reconciles until the planner is idle and returns the steps. */
    List<Step> rounds() {
        return roundsWithout();
    }

    /** Like {@link #rounds}, but the API server rejects the steps of the given rules. */
    List<Step> roundsWithout(RuleName... refused) {
        var steps = new ArrayList<Step>();
        for (int quiet = 0; quiet < QUIET; ) {
            assertThat(steps).as("the steps of a planner that must converge").hasSizeLessThan(MAX_ROUNDS);
            cluster.settle();
            cluster.restore.reconcileJob();
            ObservedState view = cluster.observe();
            cluster.restore.results.record(view);
            Step step = Planner.plan(view, Set.of(refused)).step();
            perform(step);
            quiet = step instanceof Step.Wait || step instanceof Step.Done ? quiet + 1 : 0;
            steps.add(step);
        }
        return steps;
    }

    /** Observes the cluster and performs one step. */
    Step round() {
        Step step = Planner.plan(cluster.observe()).step();
        perform(step);
        return step;
    }

    /** Performs a step for the current Ensemble. */
    void perform(Step step) {
        perform(step, cluster.owner, () -> {});
    }

    /** Performs a step that was planned from this view, which may be stale. */
    void perform(Step step, ObservedState view) {
        perform(step, view.owner(), new ViewCheck(cluster.api, cluster.ensembleIn(view), view, () -> true));
    }

    /**
     * Also kills the operator at random. The cluster may change just after the check of the view, so half of the steps
     * do without it. Only a stop of all members has no other precondition.
     */
    void perform(Step step, ObservedState view, Random random) {
        cluster.api.maybeKill(random);
        if (random.nextBoolean() || step instanceof Step.StopMembers) {
            perform(step, view);
        } else {
            perform(step, view.owner(), () -> {});
        }
    }

    private void perform(Step step, Owner decidedFor, Runnable viewCheck) {
        Set<Integer> before = cluster.serving();
        boolean quorum = cluster.quorumRuns();
        boolean quorumStayed = cluster.quorumStays();
        Set<Integer> votersBefore = Set.copyOf(cluster.voters);
        long running = cluster.pods.values().stream()
                .filter(member -> !member.terminating)
                .count();
        ClusterModel.check(!step.summary().isBlank(), "A step has no message");
        cluster.api.run(
                () -> new StepExecutor(cluster.api, new ModelMembers(cluster), this, ClusterModel.NAMES, decidedFor)
                        .perform(step, viewCheck));
        if (step instanceof Step.StopMembers) {
            if (!Boolean.TRUE.equals(cluster.spec.hibernated())
                    && cluster.pods.values().stream()
                                    .filter(member -> !member.terminating)
                                    .count()
                            < running) {
                if (cluster.restore.committed().isEmpty()) {
                    cluster.restore.checkAsked();
                }
            }
            return;
        }
        var lost = new TreeSet<>(before);
        lost.removeAll(cluster.serving());
        boolean restarts = step instanceof Step.EvictMember || step instanceof Step.RestartUnready;
        int most = restarts ? 1 : 0;
        boolean left = step instanceof ChangeMembers;
        boolean alone = restarts && cluster.voters.size() == 1;
        ClusterModel.check(
                left || alone || lost.size() <= most,
                step + " stopped too many members: " + before + " became " + cluster.serving());
        ClusterModel.check(!quorum || cluster.quorumRuns() || alone, step + " cost the quorum");
        boolean newVoters = left && !votersBefore.equals(cluster.voters);
        ClusterModel.check(
                !(quorumStayed || newVoters) || cluster.quorumStays() || alone,
                step + " left a quorum that depends on a terminating Pod");
        ClusterModel.check(
                cluster.voters.isEmpty() || cluster.voters.size() % 2 == 1, "Even number of voters: " + cluster.voters);
    }

    @Override
    public String secret() {
        return cluster.uid();
    }

    @Override
    public String uniqueName() {
        return cluster.uid();
    }

    @Override
    public Secret issue(Step.IssueCertificate step) {
        return CertificateIssuer.issue(step);
    }
}
