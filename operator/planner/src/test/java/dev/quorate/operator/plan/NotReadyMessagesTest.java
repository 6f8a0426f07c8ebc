package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.admin.MemberStatus.DialFailure;
import dev.quorate.crds.EnsembleNames;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.observe.ObservedStateMapper;
import dev.quorate.operator.plan.membership.ReplacementAdvice;
import dev.quorate.operator.plan.pods.PodCauses;
import dev.quorate.operator.plan.state.Explanation;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.TestPod;
import dev.quorate.operator.plan.state.TestReport;
import dev.quorate.operator.plan.state.TestState;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the message about a member that is not Ready gives the reported cause, and no advice that cannot help. */
class NotReadyMessagesTest {
    private static final String DELETED = "deletionTimestamp: '2020-01-01T00:00:00Z'";

    private final ClusterModel cluster = new ClusterModel(3, new Owner("zk", "cr"));

    private String message(String metadata, String spec, String status, long unreadyMs, boolean reports) {
        Pod pod = Serialization.unmarshal(
                "metadata: {name: zk-2, uid: u, %s}\nspec: {%s}\nstatus: {%s}"
                        .formatted(metadata, spec, status.replace("SERVER", EnsembleNames.MEMBER_CONTAINER)),
                Pod.class);
        ObservedState observed = cluster.observe();
        return PodCauses.notReady(
                        reports
                                ? observed
                                : new TestState(observed).reports(Map.of()).build(),
                        ObservedStateMapper.pod(2, pod, cluster.owner, unreadyMs))
                .text();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            false | containerStatuses: [{name: SERVER, lastState: {terminated: {exitCode: 137, reason: OOMKilled}}}] | OOMKilled
            false | containerStatuses: [{name: SERVER, lastState: {terminated: {exitCode: 10}}}]        | a disk error
            false | initContainerStatuses: [{name: vault, state: {running: {}}}]                        | container vault is not ready
            false | conditions: [{type: Ready, status: 'True'}]                                         | to the operator on port 8080
            true  | containerStatuses: [{name: proxy, state: {running: {}}}]                            | container proxy is not ready
            true  | conditions: [{type: Ready, status: 'False', reason: ReadinessGatesNotReady, message: gate lb}] | gate lb
            true  | containerStatuses: [{name: SERVER, lastState: {terminated: {exitCode: 10}}}]        | is in sync
            """)
    void statusOfThePodGivesTheCause(boolean reports, String status, String cause) {
        cluster.reconcile();
        assertThat(message("", "nodeName: n1", status, 0, reports)).contains(cause);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            conditions: [{type: DisruptionTarget, status: 'True', reason: PreemptionByScheduler}] | PreemptionByScheduler
            containerStatuses: [{name: SERVER, state: {terminated: {exitCode: 0}}}]               | finalizer example.com/hold
            """)
    void terminationGivesItsCause(String status, String cause) {
        cluster.reconcile();
        assertThat(message(DELETED + ", finalizers: [example.com/hold]", "nodeName: n1", status, 0, true))
                .startsWith("is terminating")
                .contains(cause);
    }

    @Test
    void schedulerThatSaysNothingIsNamed() {
        cluster.reconcile();
        assertThat(message("", "schedulerName: volcano", "", 0, false)).contains("its scheduler is volcano");
    }

    @Test
    void pvcThatStaysPendingIsNamedAlthoughTheSchedulerReportsNothing() {
        cluster.spec = SpecChange.set(cluster.spec, "storage/className", ClusterModel.MISSING);
        cluster.reconcile();
        assertThat(message("", "", "", 5_000, false)).isEqualTo("is waiting to be scheduled");
        assertThat(message("", "", "", 60_000, false)).contains("PVC data-zk-2", "StorageClass missing");
    }

    @Test
    void replacementIsNotAdvisedWithoutAQuorum() {
        cluster.reconcile();
        cluster.nodeFails(1);
        cluster.nodeFails(2);
        assertThat(PodCauses.notReady(cluster.observe(), pod(2)).command()).isNull();
    }

    @Test
    void networkIsNotBlamedWhileTooFewMembersHaveAPod() {
        cluster.spec = Specs.spec(5, "i:1");
        cluster.reconcile();
        List.of(3, 4, 5).forEach(cluster::deletePod);
        cluster.nowMs += 60_000;
        assertThat(PodCauses.notReady(cluster.observe(), pod(2)).text()).isEqualTo("is looking for the leader");
    }

    @ParameterizedTest
    @CsvSource({
        "UNRESOLVED, check the cluster's DNS, false",
        "REFUSED, the cause, false",
        "UNREACHABLE, port 2888, true"
    })
    void memberWithoutALeaderGivesItsCause(DialFailure.Kind kind, String advice, boolean replacementMayHelp) {
        cluster.reconcile();
        int id = cluster.leader == 3 ? 2 : 3;
        ObservedState observed = failing(id, new DialFailure(1, kind, "the cause"));

        assertThat(PodCauses.notReady(observed, pod(id)).text())
                .startsWith("is looking for the leader. It cannot connect to zk-1: the cause")
                .contains(advice);
        assertThat(PodCauses.cutOff(observed, pod(id)).text()).contains("cannot connect to zk-1: the cause", advice);
        assertThat(PodCauses.cutOff(observed, pod(id)).command() != null).isEqualTo(replacementMayHelp);
    }

    @Test
    void nameOfAMemberThatIsDownIsNotBlamedOnDns() {
        cluster.reconcile();
        cluster.deletePod(1);
        ObservedState observed = failing(2, new DialFailure(1, DialFailure.Kind.UNRESOLVED, "the cause"));
        assertThat(PodCauses.notReady(observed, pod(2)).text()).isEqualTo("is looking for the leader");
    }

    @Test
    void onlyMemberIsPromisedNoReplacement() {
        ClusterModel single = ForecastTest.running(1);
        single.nodeFails(1);
        single.nowMs += 60_000;
        assertThat(ReplacementAdvice.of(single.observe(), 1).text()).startsWith("The only member cannot be replaced");
    }

    @Test
    void memberThatFindsNoZoneOfItsOwnIsToldTheWayOut() {
        cluster.spec = SpecChange.set(cluster.spec, "podTemplate/affinity", """
                {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: topology.kubernetes.io/zone}]}}""");
        ObservedPod pending = new TestPod(4)
                .node(null)
                .flag(ObservedPod.Flag.REPELLED, true)
                .build()
                .withTrouble(Explanation.of("cannot be scheduled"));
        assertThat(Objects.requireNonNull(PodCauses.trouble(cluster.observe(), pending))
                        .text())
                .contains("kubernetes.io/hostname");
    }

    private ObservedState failing(int id, DialFailure failure) {
        ObservedState observed = cluster.observe();
        var reports = new TreeMap<>(observed.reports());
        reports.put(
                id,
                new TestReport(observed.report(id).orElseThrow())
                        .failing(failure)
                        .build());
        return new TestState(observed).reports(reports).build();
    }

    private ObservedPod pod(int id) {
        return Objects.requireNonNull(cluster.observe().pods().get(id));
    }
}
