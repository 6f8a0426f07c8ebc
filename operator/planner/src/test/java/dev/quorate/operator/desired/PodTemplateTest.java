package dev.quorate.operator.desired;

import static dev.quorate.operator.desired.SpecYaml.NAMES;
import static dev.quorate.operator.desired.SpecYaml.pod;
import static dev.quorate.operator.desired.SpecYaml.spec;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.desired.config.InputHash;
import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.desired.pod.PodStartGate;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the Pod template and the JVM settings reach a member's Pod. */
class PodTemplateTest {
    @ParameterizedTest
    @ValueSource(strings = {"{runAsNonRoot: true}", "{runAsUser: 10001, runAsGroup: 10001}"})
    void securityContextKeepsTheDefaultsThatItDoesNotSet(String context) {
        assertThat(securityContext(context)).isEqualTo(pod("").getSpec().getSecurityContext());
    }

    @Test
    void securityContextOverridesDefaults() {
        PodSecurityContext merged = securityContext("{runAsUser: 0, fsGroup: 7}");
        assertThat(merged.getFsGroup()).isEqualTo(7);
        assertThat(merged.getRunAsNonRoot()).isNull();
        assertThat(merged.getSeccompProfile().getType()).isEqualTo("RuntimeDefault");
    }

    @Test
    void emptySecurityContextLeavesTheIdsToTheCluster() {
        assertThat(securityContext("{}")).isEqualTo(new PodSecurityContext());
    }

    @Test
    void containerSecurityContextIsMerged() {
        SecurityContext merged = member("podTemplate: {containerSecurityContext: "
                        + "{readOnlyRootFilesystem: false, capabilities: {add: [NET_RAW]}}}")
                .getSecurityContext();
        assertThat(merged.getReadOnlyRootFilesystem()).isFalse();
        assertThat(merged.getAllowPrivilegeEscalation()).isFalse();
        assertThat(merged.getCapabilities().getDrop()).containsExactly("ALL");
        assertThat(merged.getCapabilities().getAdd()).containsExactly("NET_RAW");
    }

    @Test
    void templateReachesThePod() {
        var pod = pod("""
                podTemplate: {
                  env: [{name: TZ, value: UTC}], envFrom: [{secretRef: {name: s}}],
                  volumes: [{name: extra, emptyDir: {sizeLimit: 1Gi}}], volumeMounts: [{name: extra, mountPath: /x}],
                  initContainers: [{name: first, image: a}],
                  sidecars: [{name: side, image: b, resources: {limits: {cpu: 1}}}],
                  serviceAccountName: own, automountServiceAccountToken: true, dnsPolicy: None,
                  dnsConfig: {nameservers: [10.0.0.10]}, hostAliases: [{ip: 10.0.0.1, hostnames: [kdc]}]}
                """).getSpec();
        Container member = pod.getContainers().getFirst();
        assertThat(member.getEnv()).contains(new EnvVar("TZ", "UTC", null));
        assertThat(member.getEnvFrom().getFirst().getSecretRef().getName()).isEqualTo("s");
        assertThat(member.getVolumeMounts())
                .extracting(VolumeMount::getMountPath)
                .contains("/data", "/x");
        assertThat(pod.getVolumes()).extracting(Volume::getName).contains("data", "extra");
        assertThat(pod.getInitContainers())
                .extracting(container -> container.getName() + " " + container.getRestartPolicy())
                .containsExactly("first null", "side Always");
        assertThat(pod.getServiceAccountName()).isEqualTo("own");
        assertThat(pod.getAutomountServiceAccountToken()).isTrue();
        assertThat(pod.getDnsPolicy()).isEqualTo("None");
        assertThat(pod.getDnsConfig().getNameservers()).containsExactly("10.0.0.10");
        assertThat(pod.getHostAliases().getFirst().getHostnames()).containsExactly("kdc");
    }

    @Test
    void initContainerThatMountsTheDataWaitsForAdmission() {
        Pod pod = pod("podTemplate: {initContainers: [{name: a, image: a}, "
                + "{name: b, image: b, volumeMounts: [{name: data, mountPath: /d}]}]}");
        assertThat(PodStartGate.addTo(pod, "gate").getSpec().getInitContainers())
                .extracting(container -> container.getEnv().size())
                .containsExactly(0, 1);
        assertThat(pod.getSpec().getInitContainers().getLast().getEnv()).isEmpty();
    }

    @Test
    void jvmOptionsStayText() {
        assertThat(member("jvm: {heapPercent: 60, options: [\"-Da=it's b\", '-Dc=$(HOME)']}")
                        .getEnv())
                .contains(new EnvVar(
                        "JAVA_TOOL_OPTIONS", "-XX:MaxRAMPercentage=60 '-Da=it'\"'\"'s b' -Dc=$$(HOME)", null));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            podTemplate: {sidecars: [{name: a, imag: b}]}                  | sidecars[0].imag is not a field
            podTemplate: {sidecars: [{name: a, ports: [{containerPort: 3000000000}]}]} | ports[0].containerPort has a
            podTemplate: {sidecars: [{name: a, resources: {limits: {cpu: 1x}}}]} | sidecars[0]
            podTemplate: {sidecars: [{image: b}]}                          | sidecars[0].name is missing
            podTemplate: {initContainers: [{name: member}]}                | is reserved
            podTemplate: {env: [{name: QUORATE_ID}]}                       | is reserved
            podTemplate: {volumes: [{name: data}]}                         | is reserved
            podTemplate: {volumeMounts: [{name: a, mountPath: /data}]}     | is reserved
            podTemplate: {dnsConfig: {options: ndots}}                     | dnsConfig.options has a value
            jvm: {heapPercent: 50}, podTemplate: {env: [{name: JAVA_TOOL_OPTIONS}]} | move its options
            jvm: {options: [Xmx1g]}                                        | is not a JVM option
            resources: {limits: {cpu: "1e999999999"}}                      | is not a valid quantity
            config: {ensembleAuthName: "a\\nskipACL=yes"}                   | is not a valid value
            config: {reconfigEnabled: "true"}                              | is not a supported setting
            config: {DigestAuthenticationProvider.superDigest: "a:b"}      | is not a supported setting
            """)
    void mistakeIsNamed(String fields, String message) {
        assertThat(SpecCheck.problems(spec(fields))).singleElement().asString().contains(message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "podTemplate: {}",
                "podTemplate: {labels: {}, tolerations: [], nodeSelector: {}, affinity: {}, sidecars: []}",
                "podTemplate: {imagePullPolicy: IfNotPresent, serviceAccountName: zk-members, dnsConfig: {}}",
                "podTemplate: {priorityClassName: '', dnsPolicy: ClusterFirst}",
                "podTemplate: {securityContext: {runAsNonRoot: true}, containerSecurityContext: {}}",
                "resources: {}",
                "resources: {requests: {cpu: '0.1'}, limits: {}}",
                "jvm: {options: []}",
                "config: {snapCount: '500'}"
            })
    void specThatDefinesTheSamePodNeedsNoRestart(String fields) {
        assertThat(needsRestart("", fields)).isFalse();
        assertThat(needsRestart(fields, "")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "podTemplate: {securityContext: {}}",
                "podTemplate: {topologySpreadConstraints: []}",
                "podTemplate: {annotations: {a: b}}",
                "podTemplate: {env: [{name: A}]}",
                "jvm: {heapPercent: 50}",
                "config: {tickTime: '2000'}",
                "restartedAt: now"
            })
    void specThatChangesThePodNeedsRestart(String fields) {
        assertThat(needsRestart("", fields)).isTrue();
        assertThat(InputHash.of(spec(fields))).isNotEqualTo(InputHash.of(spec("")));
    }

    @Test
    void removingTheRestartRequestNeedsNoRestart() {
        assertThat(needsRestart("restartedAt: a", "")).isFalse();
        assertThat(needsRestart("restartedAt: a", "restartedAt: b")).isTrue();
    }

    private static boolean needsRestart(String before, String after) {
        PodInputs recorded = PodInputs.parse(PodInputs.of(spec(before)).text()).orElseThrow();
        return !PodEquivalence.holds(NAMES, recorded, spec(after), false);
    }

    private static PodSecurityContext securityContext(String given) {
        return pod("podTemplate: {securityContext: " + given + "}").getSpec().getSecurityContext();
    }

    private static Container member(String fields) {
        return pod(fields).getSpec().getContainers().getFirst();
    }

    @Test
    void runtimeFieldsReachThePod() {
        var spec = pod("podTemplate: {runtimeClassName: gvisor, schedulerName: volcano, hostUsers: false}")
                .getSpec();
        assertThat(spec.getRuntimeClassName()).isEqualTo("gvisor");
        assertThat(spec.getSchedulerName()).isEqualTo("volcano");
        assertThat(spec.getHostUsers()).isFalse();
    }

    @Test
    void runtimeFieldsThatSpellOutTheDefaultsChangeNoPod() {
        assertThat(pod("podTemplate: {runtimeClassName: '', schedulerName: default-scheduler, hostUsers: true}")
                        .getSpec())
                .isEqualTo(pod("").getSpec());
    }

    @ParameterizedTest
    @CsvSource({"0, 30", "500, 31", "12000, 42", "600000, 630"})
    void drainReplacesTheSleepAndExtendsTheGracePeriod(String drainMs, long graceSeconds) {
        Pod pod = pod("config: {quorate.drainMs: '" + drainMs + "'}");
        assertThat(pod.getSpec().getContainers().getFirst().getLifecycle()).isNull();
        assertThat(pod.getSpec().getTerminationGracePeriodSeconds()).isEqualTo(graceSeconds);
    }

    @Test
    void failedLivenessProbeDoesNotWaitForTheSleep() {
        assertThat(member("").getLifecycle().getPreStop().getSleep().getSeconds())
                .isEqualTo(15);
        assertThat(member("").getLivenessProbe().getTerminationGracePeriodSeconds())
                .isOne();
    }
}
