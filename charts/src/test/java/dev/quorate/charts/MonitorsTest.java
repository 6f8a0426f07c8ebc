package dev.quorate.charts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.StorageSpec;
import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the chart's PodMonitor and ServiceMonitor match the objects that the operator creates. */
class MonitorsTest {
    private static final ClusterIdentity IDENTITY = ClusterIdentity.ofNew("cluster", 3, Set.of());
    private static final DesiredState DESIRED = new DesiredState(
            new ResourceNames("ns", "zk"),
            new Owner("zk", "uid"),
            EnsembleSpec.of(3, "i", StorageSpec.defaults()),
            IDENTITY,
            IDENTITY.initialMembers(),
            List.of(),
            false);

    @Test
    void podMonitorSelectsMembersByAnExistingPort() {
        var monitor = members("PodMonitor");
        var pod = DESIRED.pod(1, "pvc-uid", true, List.of());
        assertThat(pod.getMetadata().getLabels()).containsAllEntriesOf(selector(monitor));
        assertThat(pod.getSpec().getContainers().getFirst().getPorts())
                .extracting(port -> port.getName())
                .contains(port(monitor, "podMetricsEndpoints"));
    }

    @Test
    void serviceMonitorSelectsExactlyOneService() {
        var monitor = members("ServiceMonitor");
        List<HasMetadata> made = Stream.concat(DESIRED.prerequisites().stream(), DESIRED.supportingObjects(3).stream())
                .toList();
        assertThat(made)
                .filteredOn(object -> object instanceof Service service
                        && service.getMetadata()
                                .getLabels()
                                .entrySet()
                                .containsAll(selector(monitor).entrySet())
                        && service.getSpec().getPorts().stream()
                                .anyMatch(port -> port.getName().equals(port(monitor, "endpoints"))))
                .extracting(object -> object.getMetadata().getName())
                .containsExactly("zk-metrics");
    }

    @Test
    void alertLabelsReachBothMonitorsAndTheOperator() {
        for (String kind : List.of("PodMonitor", "ServiceMonitor")) {
            assertThat(members(kind).<List<String>>get("spec", "podTargetLabels"))
                    .containsExactly("quorate.dev/ensemble", "quorate.dev/member-id", "team");
        }
        assertThat(Chart.render("metrics.alertLabels[0]=team", "metrics.alertLabels[1]=tier"))
                .containsPattern("name: QUORATE_ALERT_LABELS\\s+value: \"team,tier\"");
    }

    private static GenericKubernetesResource members(String kind) {
        return Chart.objects(Chart.render(
                        "metrics.memberPodMonitor.enabled=true",
                        "metrics.memberServiceMonitor.enabled=true",
                        "metrics.alertLabels[0]=team"))
                .stream()
                .filter(object -> object.getKind().equals(kind))
                .findFirst()
                .orElseThrow();
    }

    private static Map<String, String> selector(GenericKubernetesResource monitor) {
        return monitor.get("spec", "selector", "matchLabels");
    }

    private static String port(GenericKubernetesResource monitor, String endpoints) {
        return monitor.get("spec", endpoints, 0, "port");
    }
}
