package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.Condition;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.operator.forecast.Forecast;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.status.StatusWriter;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what a healthy Ensemble reports about a spec that probably does not say what its author means. */
class AdviceTest {
    private final ClusterModel cluster = ForecastTest.running(3);

    @Test
    void pvcThatAnAutoscalerHasGrownIsNoFault() {
        growSecondPvc();
        assertThat(ready().reason()).isEqualTo("StorageDiffers");
        assertThat(ready().message())
                .contains("data-zk-2 (5Gi)", "Raise spec.storage.size to 5Gi")
                .doesNotContain("kubectl");

        apply("storage/size", "5Gi");
        assertThat(ready().reason()).isEqualTo("AllMembersServe");
    }

    @Test
    void forecastRefusesOnlyALowerSize() {
        growSecondPvc();
        assertThat(forecastOfSize("3Gi").refusals()).isEmpty();
        assertThat(forecastOfSize("500Mi").refusals())
                .extracting(Forecast.Obstacle::reason)
                .containsExactly("StorageDiffers");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {matchLabels: {quorate.dev/ensemble: zk}}                           | false | false
            {matchLabels: {team: shop}}                                         | false | false
            {matchExpressions: [{key: quorate.dev/ensemble, operator: Exists}]} | false | false
            {matchLabels: {app: kafka}}                                         | true  | false
            {matchLabels: {quorate.dev/ensemble: other}}                        | true  | true
            {matchLabels: {app: zk}}                                            | true  | true
            {matchExpressions: [{key: app, operator: In, values: [zookeeper]}]} | true  | true
            null                                                                | true  | true""")
    void selectorThatMatchesNoMemberIsReported(String selector, boolean inConstraint, boolean inAntiAffinity) {
        String rule = "{topologyKey: a, labelSelector: " + selector + "}";
        apply("podTemplate", "{labels: {team: shop}, topologySpreadConstraints: [" + rule + "]}");
        assertReported(inConstraint, "topologySpreadConstraints[0]");

        apply(
                "podTemplate",
                "{labels: {team: shop}, affinity: {podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: "
                        + rule + "}]}}}");
        assertReported(inAntiAffinity, "affinity.podAntiAffinity");
    }

    @Test
    void membersMayAlsoAvoidAnotherEnsemble() {
        String pointer = "podTemplate/affinity";
        String terms = "{podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [TERMS]}}";
        String other = "{topologyKey: a, labelSelector: {matchLabels: {quorate.dev/ensemble: other}}}";
        apply(pointer, terms.replace("TERMS", other));
        assertReported(true, "affinity.podAntiAffinity");

        apply(pointer, terms.replace("TERMS", other + ", " + other.replace("other", "zk")));
        assertReported(false, "affinity.podAntiAffinity");
    }

    @Test
    void forecastWarnsOfTheSelectorOfACopiedManifest() {
        String terms = """
                {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [
                  {topologyKey: a, labelSelector: {matchLabels: {quorate.dev/ensemble: NAME}}}]}}""";
        for (ClusterModel target : List.of(cluster, new ClusterModel(3, cluster.owner))) {
            var stale = SpecChange.set(target.spec, "podTemplate/affinity", terms.replace("NAME", "other"));
            var own = SpecChange.set(target.spec, "podTemplate/affinity", terms.replace("NAME", "zk"));
            assertThat(ModelExport.forecast(target, stale).warnings()).anyMatch(text -> text.contains("labelSelector"));
            assertThat(ModelExport.forecast(target, own).warnings()).noneMatch(text -> text.contains("labelSelector"));
        }
    }

    private void assertReported(boolean expected, String field) {
        assertThat(ready().reason()).isEqualTo(expected ? "SelectorMatchesNoMember" : "AllMembersServe");
        assertThat(ready().message().contains(field)).isEqualTo(expected);
    }

    private void growSecondPvc() {
        cluster.pvc("data-zk-2").setSize("5Gi");
        cluster.reconcile();
    }

    private Forecast forecastOfSize(String size) {
        return ModelExport.forecast(cluster, SpecChange.set(cluster.spec, "storage/size", size));
    }

    private void apply(String pointer, String yaml) {
        cluster.spec = SpecChange.set(cluster.spec, pointer, yaml);
        cluster.reconcile();
    }

    /** Returns the condition Ready, after checking that the Ensemble is healthy. */
    private Condition ready() {
        ObservedState observed = cluster.observe();
        EnsembleStatus status =
                StatusWriter.status(observed, Planner.plan(observed), Optional.empty(), null, 1, Instant.EPOCH, null);
        assertThat(status.conditions())
                .filteredOn(condition -> condition.status() == Condition.Status.True)
                .extracting(Condition::type)
                .containsExactly("Available", "Ready", "Initialized");
        return status.conditions().get(1);
    }
}
