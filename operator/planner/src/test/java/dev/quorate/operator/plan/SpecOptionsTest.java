package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.operator.desired.SpecYaml;
import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.plan.membership.Replacements;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/**
 * Tests how the planner applies optional spec fields: restart requests, hibernation, Services and log volumes. Also
 * tests that it reports a setting that needs a higher feature level.
 */
class SpecOptionsTest {

    private final ClusterModel cluster = new ClusterModel(3, new Owner("zk", "cr"));

    @Test
    void specThatDefinesTheSamePodRestartsNoMemberWhicheverCameFirst() {
        apply("podTemplate: {}");
        List<String> pods = podUids();
        apply("");
        apply("podTemplate: {imagePullPolicy: IfNotPresent}, resources: {}");
        assertThat(podUids()).isEqualTo(pods);
        assertThat(Diagnosis.of(cluster.observe())).isEmpty();
    }

    @Test
    void restartRequestRestartsEachMemberOnce() {
        apply("");
        assertThat(apply("restartedAt: first"))
                .filteredOn(Step.EvictMember.class::isInstance)
                .hasSize(3);
        List<String> pods = podUids();
        apply("");
        assertThat(podUids()).isEqualTo(pods);
    }

    @Test
    void hibernationStopsAllMembersAndKeepsTheirData() {
        apply("");
        apply("hibernated: true, config: {no: setting}");
        assertThat(cluster.pods).isEmpty();
        apply("hibernated: true");
        assertThat(Diagnosis.of(cluster.observe())).extracting(Problem::reason).containsExactly(Reason.Hibernated);
        apply("hibernated: false");
        assertThat(cluster.serving()).containsExactly(1, 2, 3);
    }

    @Test
    void newEnsembleListsClientAddressesOnlyOnRequest() {
        apply("");
        cluster.spec = cluster.spec.toBuilder().replicas(5).build();
        cluster.reconcile();
        assertThat(cluster.unadvertised).containsExactly(1, 2, 3, 4, 5);
        apply("services: {advertiseMembers: true}");
        assertThat(cluster.unadvertised).doesNotContainAnyElementsOf(cluster.members());
    }

    @Test
    void ensembleThatListsClientAddressesKeepsThemAlsoForNewMembers() {
        apply("");
        cluster.unadvertised.clear();
        assertThat(apply("")).noneMatch(Step.ChangeMembers.class::isInstance);
        cluster.spec = cluster.spec.toBuilder().replicas(5).build();
        cluster.reconcile();
        assertThat(cluster.members()).hasSize(5);
        assertThat(cluster.unadvertised).isEmpty();
    }

    @Test
    void externalServiceRemovesTheClientAddressesWithoutRestart() {
        apply("");
        cluster.unadvertised.clear();
        List<String> pods = podUids();
        apply("services: {client: {type: LoadBalancer, annotations: {a: b}}}");
        assertThat(cluster.unadvertised).containsExactly(1, 2, 3);
        assertThat(clientService().getSpec().getType()).isEqualTo("LoadBalancer");
        apply("");
        assertThat(cluster.unadvertised).containsExactly(1, 2, 3);
        assertThat(clientService().getSpec().getType()).isNull();
        assertThat(podUids()).isEqualTo(pods);
    }

    @Test
    void logVolumeComesAndGoesByReplacement() {
        apply("storage: {size: 1Gi, claimPolicy: Delete}");
        apply("storage: {size: 1Gi, claimPolicy: Delete, log: {size: 1Gi}}");
        assertThat(cluster.serving()).containsExactly(4, 5, 6);
        assertThat(cluster.logPvcs)
                .containsOnlyKeys(4, 5, 6)
                .allSatisfy((id, log) -> assertThat(log.owned()).isTrue());
        apply("storage: {size: 1Gi, claimPolicy: Delete, log: {size: 2Gi}}");
        assertThat(cluster.logPvcs.values()).allMatch(log -> log.size().equals("2Gi"));
        assertThat(cluster.pvcs.values()).allMatch(data -> data.size().equals("1Gi"));
        apply("storage: {size: 1Gi, claimPolicy: Delete}");
        assertThat(cluster.serving()).containsExactly(7, 8, 9);
        assertThat(cluster.logPvcs).isEmpty();
    }

    @Test
    void memberThatLostItsLogIsReplacedAndNeverRestarted() {
        apply("storage: {size: 1Gi, log: {size: 1Gi}}");
        cluster.logPvcDeleted(2);
        cluster.podDeleted(2);
        cluster.reconcile();
        assertThat(cluster.pods).doesNotContainKey(2);
        assertThat(problem().message()).contains("log-zk-2");
        cluster.nowMs += Replacements.PVC_GRACE_SECONDS * 1000L;
        cluster.reconcile();
        assertThat(cluster.serving()).containsExactly(1, 3, 4);
    }

    @Test
    void settingWaitsForItsFeatureLevel() {
        cluster.spec = Specs.withImage(spec(""), ClusterModel.LATER);
        cluster.reconcile();
        cluster.spec = Specs.with(cluster.spec, Map.of("enforceQuota", "true"));
        cluster.reconcile();
        assertThat(configs()).containsOnly(Map.of("enforceQuota", "true"));
        assertThat(problem().reason()).isEqualTo(Reason.UpgradePending);
        assertThat(problem().message()).contains("feature level 2", "enforceQuota", "when they have served for");

        cluster.treeFull = true;
        cluster.spec = cluster.spec.toBuilder().levelSettleSeconds(0).build();
        cluster.reconcile();
        assertThat(problem().message()).contains("enforceQuota", "stays at feature level 1", "Delete znodes");

        cluster.treeFull = false;
        assertThat(cluster.reconcile()).noneMatch(Step.EvictMember.class::isInstance);
        assertThat(Diagnosis.of(cluster.observe())).isEmpty();
    }

    private static EnsembleSpec spec(String fields) {
        return SpecYaml.spec(fields);
    }

    private List<Step> apply(String fields) {
        cluster.spec = spec(fields);
        return cluster.reconcile();
    }

    private Problem problem() {
        return Diagnosis.of(cluster.observe()).getFirst();
    }

    private List<String> podUids() {
        return cluster.pods.values().stream().map(member -> member.uid).toList();
    }

    private List<Map<String, String>> configs() {
        return cluster.pods.values().stream().map(member -> config(member.pod)).toList();
    }

    private static Map<String, String> config(Pod pod) {
        return PodInputs.parse(pod.getMetadata().getAnnotations().get(Labels.INPUTS))
                .map(PodInputs::config)
                .orElse(Map.of());
    }

    private Service clientService() {
        return (Service) Objects.requireNonNull(cluster.objects.get("Service/zk-client"));
    }
}
