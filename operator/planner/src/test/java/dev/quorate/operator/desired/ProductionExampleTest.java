package dev.quorate.operator.desired;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.Ensemble;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests that the manual's production example can be copied and scaled. {@code PlacementPageTest} schedules its Pods. */
class ProductionExampleTest {
    private final String example = Files.readString(Path.of("../../docs/examples/production.yaml"));

    ProductionExampleTest() throws IOException {}

    @Test
    void everyLineThatACopyMustNotShareIsMarked() {
        assertThat(example.lines().filter(line -> line.matches(".*(\\bzk\\b(?!-)|schedule:).*")))
                .filteredOn(line -> !line.equals("  name: zk"))
                .isNotEmpty()
                .allMatch(line -> line.contains("# CHANGE"));
    }

    @Test
    void membersMayShareAZoneButNoNode() {
        var spec = Serialization.unmarshal(example.split("\n---\n", -1)[0], Ensemble.class)
                .getSpec();
        var affinity = Objects.requireNonNull(
                Objects.requireNonNull(spec.podTemplate()).affinity());
        assertThat(affinity.getPodAntiAffinity().getRequiredDuringSchedulingIgnoredDuringExecution())
                .extracting(PodAffinityTerm::getTopologyKey)
                .containsExactly("kubernetes.io/hostname");
    }
}
