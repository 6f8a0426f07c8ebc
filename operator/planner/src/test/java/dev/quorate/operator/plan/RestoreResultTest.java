package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.Condition;
import dev.quorate.crds.RestoreSpec;
import dev.quorate.crds.RestoreStatus;
import dev.quorate.crds.RestoreStatus.Phase;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.execute.RestoreReporter;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.status.Notice;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what is reported of each {@code spec.restore}. {@link RestorePropertyTest} adds faults and stale views. */
class RestoreResultTest {
    private final ClusterModel cluster = new ClusterModel(1, new Owner("zk", "cr"));
    private final ModelRestore restore = cluster.restore;
    private final ModelStatus status = new ModelStatus(cluster);

    @BeforeEach
    void start() {
        run();
    }

    @Test
    void syncWithdrawsARunningRequestWhichMayBeMadeAgain() {
        RestoreSpec inGit = request();
        finish(null);
        RestoreSpec urgent = request();

        restore.set(inGit);
        run();
        assertThat(result())
                .returns(Phase.Withdrawn, RestoreStatus::phase)
                .returns(urgent.requestedAt(), RestoreStatus::requestedAt)
                .returns(urgent.replacesClusterId(), RestoreStatus::replacesClusterId);

        restore.set(urgent);
        finish(null);
        restore.set(null);
        run();
        assertThat(result().phase()).isEqualTo(Phase.Succeeded);
        assertThat(events()).containsExactly("Restored", "RestoreWithdrawn", "Restored");
    }

    @Test
    void anotherTryAtASuccessIsIgnoredOnce() {
        request();
        finish(null);

        restore.retry();
        run();

        assertThat(result().phase()).isEqualTo(Phase.Ignored);
        assertThat(events()).containsExactly("Restored", "RestoreIgnored");
        assertThat(ModelStatus.ifTrue(status.current(), "Ready"))
                .map(Condition::reason)
                .contains("RestoreIgnored");
    }

    @Test
    void failedRequestThatComesBackIsNoNews() {
        RestoreSpec failed = request();
        finish("The key is wrong");
        assertThat(result().message()).contains("The key is wrong");
        assertThat(events()).containsExactly("RestoreFailed");
        request();

        restore.set(failed);
        run();

        assertThat(result().phase()).isEqualTo(Phase.Withdrawn);
        assertThat(ModelStatus.ifTrue(status.current(), "Ready")).isEmpty();
        restore.set(null);
        run();
        restore.set(failed);
        run();
        assertThat(events()).containsExactly("RestoreFailed", "RestoreWithdrawn");
    }

    @Test
    void withdrawalAfterTheCommitIsASuccessAlsoInAStaleView() {
        request();
        restore.finishJob(null);
        Step step = Planner.plan(cluster.observe()).step();
        while (!(step instanceof Step.SwitchCluster)) {
            new ModelActuator(cluster).perform(step);
            step = Planner.plan(cluster.observe()).step();
        }
        restore.set(null);
        ObservedState beforeCommit = cluster.observe();
        cluster.pvc("data-zk-2").annotate(Labels.FOUNDED, ((Step.SwitchCluster) step).clusterId());

        new RestoreReporter(cluster.api)
                .update(cluster.ensembleIn(beforeCommit), beforeCommit, cluster.now(), end -> {});

        assertThat(restore.results.stored()).map(RestoreStatus::phase).contains(Phase.Succeeded);
    }

    /** An operator of 0.10.0 writes no result. */
    @Test
    void requestForTheLastFileStaysSilentWithoutARecordOfTheSuccess() {
        request();
        finish(null);
        cluster.annotations.remove(Labels.RESTORE_RESULT);
        status.notices.clear();

        restore.retry();
        run();

        assertThat(status.current().restore()).isNull();
        assertThat(status.notices).isEmpty();
    }

    @Test
    void failureUnderAnOperatorWithoutResultsIsShownButNotAnnouncedAgain() {
        request();
        finish("The key is wrong");
        cluster.annotations.remove(Labels.RESTORE_RESULT);
        restore.results.onEnsembleDeleted();
        restore.results.ends.clear();
        status.notices.clear();

        run();

        assertThat(result().phase()).isEqualTo(Phase.Failed);
        assertThat(status.notices).isEmpty();
    }

    @Test
    void sidecarDoesNotStopTheHour() {
        restore.job.hasSidecar = true;
        restore.job.imageMissing = true;
        request();

        restore.pass(Duration.ofMinutes(61));
        run();

        assertThat(result().message()).contains("waited for an hour", "ImagePullBackOff");
    }

    @Test
    void podOnALostNodeIsNamedUntilItIsGone() {
        cluster.nodeCount = 5;
        request();
        String pod = restore.job.pods().getFirst().getMetadata().getName();
        cluster.nodeFails(2);
        cluster.pvcDeleted(2);
        run();
        restore.pass(Duration.ofMinutes(1));

        run();
        assertThat(Diagnosis.of(cluster.observe()).getFirst().message())
                .contains("is held", "node2")
                .endsWith("delete pod --force " + pod);

        restore.job.forcePodOut();
        finish(null);
        assertThat(result().phase()).isEqualTo(Phase.Succeeded);
    }

    private RestoreSpec request() {
        restore.request("a.qbk");
        restore.retry();
        run();
        return Objects.requireNonNull(cluster.spec.restore());
    }

    private void finish(@Nullable String failure) {
        run();
        restore.finishJob(failure);
        run();
    }

    private void run() {
        for (int quiet = 0; quiet < 4; ) {
            cluster.settle();
            restore.reconcileJob();
            quiet = status.reconcile() instanceof Step.Action ? 0 : quiet + 1;
        }
    }

    private RestoreStatus result() {
        return Objects.requireNonNull(status.current().restore());
    }

    private List<String> events() {
        return status.notices.stream()
                .map(Notice::reason)
                .filter(reason -> reason.startsWith("Restore"))
                .toList();
    }
}
