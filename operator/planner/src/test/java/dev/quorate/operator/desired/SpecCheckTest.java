package dev.quorate.operator.desired;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.MaintenanceSpec;
import dev.quorate.crds.PodTemplate;
import dev.quorate.crds.PodTemplateBuilder;
import dev.quorate.crds.ResourceSpec;
import dev.quorate.crds.ServerSetting;
import dev.quorate.crds.StorageSpec;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Validation of an Ensemble's spec beyond its schema. */
class SpecCheckTest {
    @Test
    void validSpecHasNoProblems() {
        assertThat(problems(
                        Map.of("tickTime", "2000", "minSessionTimeout", "-1", "4lw.commands.whitelist", "ruok, mntr"),
                        new ResourceSpec(Map.of("cpu", "0.5", "memory", "1e9"), Map.of("memory", "2Gi")),
                        null))
                .isEmpty();
    }

    @Test
    void unknownSettingIsReportedWithTheSupportedOnes() {
        assertThat(problems(Map.of("dataDir", "/tmp"), null, null))
                .singleElement()
                .asString()
                .contains("'dataDir'", "remove it", "tickTime");
    }

    @Test
    void crdAcceptsEverySettingThatTheOperatorKnows() {
        assertThat(ServerSetting.ranges().keySet())
                .isNotEmpty()
                .allMatch(key -> Ensemble.definitionYaml().contains("'" + key + "'"));
    }

    @Test
    void memoryLimitWithWhichNoContainerStartsIsReported() {
        assertThat(problems(null, new ResourceSpec(null, Map.of("memory", "512m")), null))
                .singleElement()
                .asString()
                .contains("spec.resources.limits.memory: '512m'", "512Mi");
        assertThat(SpecCheck.problems(
                        SpecYaml.spec("podTemplate: {sidecars: [{name: s, resources: {limits: {memory: 64}}}]}")))
                .singleElement()
                .asString()
                .contains("spec.podTemplate.sidecars[0].resources.limits.memory: '64'");
        assertThat(problems(null, new ResourceSpec(Map.of("memory", "512m"), Map.of("memory", "0")), null))
                .as("members run with these")
                .isEmpty();
    }

    @Test
    void settingCannotInjectAnotherLine() {
        assertThat(problems(Map.of("tickTime", "1\ndataDir=/tmp"), null, null)).hasSize(1);
        assertThat(problems(Map.of("4lw.commands.whitelist", "ruok\nx=y"), null, null))
                .hasSize(1);
    }

    @Test
    void numberOutOfRangeIsReportedWithTheRange() {
        assertThat(problems(Map.of("jute.maxbuffer", "1"), null, null))
                .containsExactly("spec.config: '1' is not a "
                        + "valid value for jute.maxbuffer: use a number from 64 to 67108864 (bytes), in quotes");
        assertThat(problems(Map.of("tickTime", "0", "snapCount", "1", "maxClientCnxns", "many"), null, null))
                .hasSize(3);
        assertThat(problems(Map.of("snapCount", "99999999999999999999"), null, null))
                .hasSize(1);
    }

    @Test
    void minSessionTimeoutMustNotExceedMax() {
        assertThat(problems(Map.of("minSessionTimeout", "5000", "maxSessionTimeout", "4999"), null, null))
                .singleElement()
                .asString()
                .contains("minSessionTimeout (5000 ms)", "maxSessionTimeout (4999 ms)");
        assertThat(problems(Map.of("minSessionTimeout", "5000", "maxSessionTimeout", "5000"), null, null))
                .isEmpty();
        assertThat(problems(Map.of("tickTime", "100", "minSessionTimeout", "2001"), null, null))
                .singleElement()
                .asString()
                .contains("maxSessionTimeout (2000 ms)");
    }

    @Test
    void malformedQuantityIsReported() {
        assertThat(problems(null, new ResourceSpec(Map.of("memory", "1Gx"), Map.of("cpu", "")), null))
                .anyMatch(problem -> problem.contains("requests.memory: '1Gx'"))
                .anyMatch(problem -> problem.contains("limits.cpu: ''"));
        assertThat(problems(null, new ResourceSpec(Map.of("memory", "1e99999999"), Map.of("cpu", "1e-99999999")), null))
                .hasSize(2);
    }

    @Test
    void operatorLabelsAreReserved() {
        assertThat(problems(
                        null,
                        null,
                        PodTemplateBuilder.empty()
                                .labels(Map.of("quorate.dev/voter", "false"))
                                .annotations(Map.of("app.kubernetes.io/instance", "x"))
                                .build()))
                .hasSize(2);
    }

    @Test
    void unknownTimeZoneIsRejected() {
        var maintenance = new MaintenanceSpec("Europe/Atlantis", List.of());
        var spec = EnsembleSpec.of(3, "i", StorageSpec.defaults()).toBuilder()
                .levelSettleSeconds(0)
                .maintenance(maintenance)
                .build();
        assertThat(SpecCheck.problems(spec))
                .containsExactly("spec.maintenance.timeZone: 'Europe/Atlantis' is not a "
                        + "known time zone: use a name such as UTC or Europe/Berlin");
    }

    private static List<String> problems(
            @Nullable Map<String, String> config, @Nullable ResourceSpec resources, @Nullable PodTemplate template) {
        return SpecCheck.problems(EnsembleSpec.of(3, "i", StorageSpec.defaults()).toBuilder()
                .resources(resources)
                .config(config)
                .podTemplate(template)
                .levelSettleSeconds(0)
                .build());
    }
}
