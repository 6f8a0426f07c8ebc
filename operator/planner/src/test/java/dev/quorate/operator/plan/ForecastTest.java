package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.operator.access.AccessPolicy;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.forecast.Footprint;
import dev.quorate.operator.forecast.Forecast;
import dev.quorate.operator.forecast.Forecast.Obstacle;
import dev.quorate.operator.forecast.Forecast.Verdict;
import dev.quorate.operator.plan.step.Effect;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.step.StepReason;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the forecasts that {@link ForecastPropertyTest} seldom or never reaches. */
class ForecastTest {
    private ClusterModel cluster = running(3);

    /** Returns a settled ensemble at feature level 2, whose tree has half its size limit. */
    static ClusterModel running(int replicas) {
        return running(new ClusterModel(replicas, new Owner("zk", "cr")));
    }

    static ClusterModel running(ClusterModel cluster) {
        cluster.spec =
                SpecChange.set(Specs.spec(cluster.spec.replicas(), ClusterModel.LATER), "storage/className", "slow");
        cluster.level = 2;
        cluster.treePercent = 50;
        cluster.tls.put(new SecretBuilder()
                .withNewMetadata()
                .withName("users")
                .endMetadata()
                .build());
        cluster.reconcile();
        return cluster;
    }

    private Forecast forecast(String pointer, String yaml) {
        return ModelExport.forecast(cluster, SpecChange.set(cluster.spec, pointer, yaml));
    }

    private List<Step> apply(String pointer, String yaml) {
        cluster.spec = SpecChange.set(cluster.spec, pointer, yaml);
        return cluster.reconcile();
    }

    private static List<String> stops(Forecast forecast) {
        return forecast.steps().stream().flatMap(step -> step.stops().stream()).toList();
    }

    @Test
    void sameSpecHasNoStep() {
        apply("networkPolicy", "{}");
        Forecast forecast = forecast("replicas", "3");
        assertThat(forecast.verdict()).isEqualTo(Verdict.Unchanged);
        assertThat(forecast.steps()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            networkPolicy         | ''                                           | {}                                         | no client
            networkPolicy         | ''                                           | {clients: [{podSelector: {}}]}             | only
            networkPolicy/clients | [{podSelector: {}}]                          | [{podSelector: {matchLabels: {a: b}}}]     | no longer
            networkPolicy/clients | [{podSelector: {}, namespaceSelector: {}}]   | [{podSelector: {}}]                        | no longer
            networkPolicy/clients | [{podSelector: {}}, {ipBlock: {cidr: "::/0"}}] | [{podSelector: {}}]                        | no longer
            tenants/namespaces    | [a, b]                                       | [a]                                        | namespace b
            tenants/namespaceSelector | {matchLabels: {a: b}}                    | {matchLabels: {a: b, c: d}}                | no longer selects
            tenants               | {namespaces: [a]}                            | {namespaces: [a], maxLimits: {connections: 5}} | 5 connections
            config/maxClientCnxns | ''                                           | "7"                                        | 7 connections
            config/maxClientCnxns | "0"                                          | ''                                         | 60 connections
            services/client/type  | LoadBalancer                                 | NodePort                                   | load balancer
            services/leader/type  | NodePort                                     | ''                                         | node port
            services/client       | {type: NodePort}                             | {type: NodePort, nodePort: 30001}          | node port
            services/client       | {type: LoadBalancer}                         | {type: LoadBalancer, loadBalancerSourceRanges: [192.0.2.0/24]} | outside
            tls/dnsNames          | [a.example]                                  | []                                         | a.example
            tls/clients           | Optional                                     | Required                                   | without TLS
            tls/clients           | Optional                                     | Disabled                                   | with TLS
            tls/clientAuth        | Want                                         | Need                                       | without a certificate
            auth                  | {usersSecret: users}                         | {usersSecret: users, required: true}       | authenticate
            auth                  | {usersSecret: users}                         | ''                                         | usersSecret
            """)
    @Tag("integration")
    void narrowerAccessIsDisruptiveAndWiderAccessShutsNoClientOut(
            String field, String wide, String narrow, String lockout) {
        apply(field, wide);
        Forecast narrowing = forecast(field, narrow);
        assertThat(narrowing.verdict()).as("%s", narrowing).isEqualTo(Verdict.Disruptive);
        assertThat(narrowing.lockouts()).singleElement().asString().contains(lockout);
        apply(field, narrow);
        assertThat(forecast(field, wide).lockouts()).isEmpty();
        assertThat(forecast("readyTimeoutSeconds", "900").lockouts()).isEmpty();
    }

    @Test
    void defaultPolicyShutsClientsOutButItsOwnersAreNoStep() {
        cluster.annotations.put(Labels.CLIENT_NAMESPACES, "shop");
        apply("auth", "{usersSecret: users, required: true}");
        assertThat(forecast("auth", "{usersSecret: users}").lockouts())
                .containsExactly("The default NetworkPolicy admits only clients in the namespaces ns, shop");
        apply("auth", "{usersSecret: users}");
        Forecast larger = forecast("replicas", "5");
        assertThat(larger.lockouts()).isEmpty();
        assertThat(larger.steps()).isNotEmpty().noneMatch(step -> step.message().contains("NetworkPolicy"));
    }

    @Test
    void anotherCertificateSourceIsDisruptiveWithoutARestart() {
        apply("tls", "{}");
        Forecast forecast = forecast("tls/issuerRef", "{name: corporate}");
        assertThat(stops(forecast)).isEmpty();
        assertThat(forecast.verdict()).isEqualTo(Verdict.Disruptive);
    }

    @ParameterizedTest
    @CsvSource({"replicas, 2, 0", "replicas, 5, 2", "restartedAt, now, 1", "hibernated, true,"})
    void toleranceAtTheEnd(String field, String value, @Nullable Integer expected) {
        assertThat(forecast(field, value).finalTolerance()).isEqualTo(expected);
    }

    @Test
    void idsOfDeletedPvcsAreNotUsedAgain() {
        apply("storage/claimPolicy", "Delete");
        assertThat(forecast("replicas", "2").irreversible())
                .singleElement()
                .asString()
                .contains("Deleting PVC data-zk-3");
        apply("replicas", "2");
        Forecast forecast = forecast("replicas", "3");
        assertThat(forecast.steps()).extracting(Forecast.Action::message).contains("Starting zk-4");
        assertThat(forecast.verdict()).isEqualTo(Verdict.Live);
    }

    @Test
    void endOfAPauseIsDisruptiveAndTakingTheChangeBackIsNot() {
        apply("paused", "true");
        apply("image", ClusterModel.LATEST);
        assertThat(forecast("paused", "false").verdict()).isEqualTo(Verdict.Disruptive);
        Forecast back = forecast("image", ClusterModel.LATER);
        assertThat(back.verdict()).isEqualTo(Verdict.Live);
        assertThat(back.fields()).extracting(Forecast.Field::effect).containsExactly(Effect.None);
    }

    @Test
    void revertOfABadImageRestartsOnlyItsMember() {
        apply("image", ClusterModel.BAD);
        assertThat(stops(forecast("image", ClusterModel.LATER))).containsExactly("zk-3");
    }

    @Test
    void shorterSettleTimeRaisesTheLevel() {
        apply("image", ClusterModel.LATEST);
        assertThat(forecast("levelSettleSeconds", "0").irreversible())
                .containsExactly("Activating feature level 3, which all members support");
        assertThat(forecast("image", ClusterModel.LATER).steps())
                .extracting(Forecast.Action::reason)
                .doesNotContain(StepReason.RaiseLevel);
    }

    @Test
    void joiningARolloutRestartsUnlessItIsKnownToHaveTheSameImage() {
        Map.of("main", Verdict.Live, "next", Verdict.Disruptive, "unknown", Verdict.Disruptive)
                .forEach((name, verdict) -> {
                    EnsembleSpec joined =
                            cluster.spec.toBuilder().image("").rolloutName(name).build();
                    assertThat(ModelExport.forecast(cluster, joined).verdict())
                            .as(name)
                            .isEqualTo(verdict);
                });
    }

    @Test
    void existingProblemRefusesOnlyWhatItBlocks() {
        cluster.pvc("data-zk-1").setSize("2Gi");
        assertThat(forecast("replicas", "3").verdict()).isEqualTo(Verdict.Unchanged);
        assertThat(forecast("restartedAt", "now").verdict()).isEqualTo(Verdict.Disruptive);
        apply("config/tickTime", "'0'");
        assertThat(forecast("restartedAt", "now").refusals())
                .extracting(Obstacle::reason)
                .containsExactly("InvalidSpec");
    }

    @Test
    void memberThatIsDownAndHibernationHoldAChange() {
        cluster.cutOff.add(3);
        cluster.reconcile();
        assertThat(forecast("networkPolicy", "{}").holds()).isEmpty();
        assertThat(forecast("restartedAt", "now").holds())
                .extracting(Obstacle::reason)
                .containsExactly("MemberNotInSync");
        apply("hibernated", "true");
        assertThat(forecast("storage/className", "fast").holds())
                .extracting(Obstacle::reason)
                .containsExactly("Hibernated");
    }

    @Test
    void storageClassMayBeMissingOrUnableToExpand() {
        assertThat(forecast("storage/className", ClusterModel.MISSING).holds())
                .singleElement()
                .asString()
                .contains("StorageClass missing does not exist");
        apply("storage/className", ClusterModel.FIXED);
        assertThat(forecast("storage/size", "2Gi").refusals())
                .extracting(Obstacle::reason)
                .containsExactly("VolumeCannotGrow");
    }

    @Test
    void restrictionsOfTheOperatorRefuse() {
        cluster.policy = new AccessPolicy("operators", List.of(), List.of(), List.of("jvm.options"), List.of());
        assertThat(forecast("jvm/options", "[-Xss1m]").refusals())
                .singleElement()
                .asString()
                .contains("spec.jvm.options is forbidden");
    }

    @Test
    void leaderMovesToAPreferredZone() {
        cluster.zones.putAll(Map.of("node0", "a", "node1", "b", "node2", "c"));
        cluster.reconcile();
        assertThat(forecast("preferredLeaderZones", "[a]").steps())
                .singleElement()
                .asString()
                .contains("member 3 in the preferred zone a");
    }

    @Test
    void lostQuorumHoldsAChangeAndItsRecoveryCannotBeUndone() {
        cluster.nodeFails(0);
        cluster.nodeFails(2);
        cluster.nowMs += 600_000;
        cluster.reconcile();
        assertThat(forecast("replicas", "5").steps()).isNotEmpty().allMatch(Forecast.Action::held);
        assertThat(forecast("recovery", "{lostMembers: [2, 3]}").irreversible())
                .anyMatch(text -> text.contains("gives up"));
    }

    @Test
    void newEnsembleListsWhatThePlannerCreates() {
        cluster = new ClusterModel(4, new Owner("zk", "cr"));
        cluster.spec = SpecChange.set(Specs.spec(4, ClusterModel.LATER), "storage/log", "{size: 2Gi}");
        Footprint footprint = Objects.requireNonNull(forecast("tls", "{}").creates());
        apply("tls", "{}");
        assertThat(footprint.objects())
                .contains("Pod/zk-4", "PersistentVolumeClaim/log-zk-4", "NetworkPolicy/zk-default-ingress")
                .filteredOn(name -> !name.matches("(Pod|PersistentVolumeClaim|NetworkPolicy)/.*"))
                .containsExactlyElementsOf(cluster.objects.keySet().stream()
                        .filter(name -> !name.startsWith("ConfigMap/zk-admission-"))
                        .toList());
        assertThat(footprint).isEqualTo(new Footprint(footprint.objects(), 400, 4L << 30, 12L << 30));
    }
}
