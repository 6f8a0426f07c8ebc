package dev.quorate.operator.desired;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.PodTemplate;
import dev.quorate.crds.PodTemplateBuilder;
import dev.quorate.crds.ResourceSpec;
import dev.quorate.crds.StorageSpec;
import dev.quorate.crds.StorageSpec.AccessMode;
import dev.quorate.crds.StorageSpec.ClaimPolicy;
import dev.quorate.operator.desired.config.Credentials;
import dev.quorate.operator.desired.config.InputHash;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.pod.PodStartGate;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.TolerationBuilder;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Compares the generated manifests with golden files. {@code bin/regenerate} rewrites them. */
class ManifestsTest {
    private static final Path GOLDEN = Path.of("src/test/resources/golden");
    private static final ResourceNames NAMES = new ResourceNames("prod", "zk");
    private static final Owner OWNER = new Owner("zk", "uid-of-zk");

    @Test
    void threeMembersMatchGoldenFile() throws IOException {
        golden("three-members", desired(spec(3, null, null, null)), true);
    }

    @Test
    void oneMemberWithAllOptionsMatchesGoldenFile() throws IOException {
        var template = PodTemplateBuilder.empty()
                .labels(Map.of("team", "a"))
                .annotations(Map.of("note", "b"))
                .tolerations(List.of(new TolerationBuilder()
                        .withKey("dedicated")
                        .withOperator("Exists")
                        .build()))
                .nodeSelector(Map.of("disk", "ssd"))
                .topologySpreadConstraints(List.of())
                .priorityClassName("high")
                .imagePullPolicy("Always")
                .securityContext(new PodSecurityContext())
                .build();
        var resources = new ResourceSpec(Map.of("cpu", "500m", "memory", "1Gi"), Map.of("memory", "1Gi"));
        golden("one-member", desired(spec(1, Map.of("tickTime", "3000"), resources, template)), false);
    }

    @Test
    void antiAffinityIsAddedUnlessSpreadConstraintsAreEmpty() {
        Affinity own = new AffinityBuilder()
                .withNewPodAntiAffinity()
                .addNewRequiredDuringSchedulingIgnoredDuringExecution()
                .withTopologyKey("kubernetes.io/hostname")
                .withNewLabelSelector()
                .addToMatchLabels("app", "kafka")
                .endLabelSelector()
                .endRequiredDuringSchedulingIgnoredDuringExecution()
                .endPodAntiAffinity()
                .build();
        Affinity both = affinity(own, null);
        assertThat(both.getPodAntiAffinity().getRequiredDuringSchedulingIgnoredDuringExecution())
                .hasSize(1);
        assertThat(both.getPodAntiAffinity().getPreferredDuringSchedulingIgnoredDuringExecution())
                .extracting(apart -> apart.getPodAffinityTerm().getTopologyKey())
                .containsExactly("topology.kubernetes.io/zone", "kubernetes.io/hostname");
        assertThat(affinity(own, List.of(new TopologySpreadConstraint()))).isEqualTo(both);
        assertThat(affinity(own, List.of())).isEqualTo(own);
    }

    private static Affinity affinity(Affinity own, @Nullable List<TopologySpreadConstraint> spread) {
        var template = PodTemplateBuilder.empty()
                .affinity(own)
                .topologySpreadConstraints(spread)
                .build();
        return desired(spec(3, null, null, template))
                .pod(1, "pvc-uid", true, List.of())
                .getSpec()
                .getAffinity();
    }

    /** Kubernetes uses a limit as the default request. */
    @Test
    void defaultRequestsApplyToResourcesWithoutLimit() {
        var limited = desired(spec(3, null, new ResourceSpec(null, Map.of("memory", "1Gi")), null))
                .pod(1, "pvc-uid", true, List.of());
        var resources = limited.getSpec().getContainers().getFirst().getResources();
        assertThat(resources.getRequests()).isEqualTo(Map.of("cpu", new Quantity("100m")));
        assertThat(resources.getLimits()).isEqualTo(Map.of("memory", new Quantity("1Gi")));
    }

    /** The heap is a fraction of the memory limit. Without a limit it would be a fraction of the node's memory. */
    @Test
    void defaultMemoryLimitCoversTheRequest() {
        assertThat(memoryLimit("512Mi")).isEqualTo(new Quantity("1Gi"));
        assertThat(memoryLimit("4Gi")).isEqualTo(new Quantity("4Gi"));
    }

    private static @Nullable Quantity memoryLimit(String requested) {
        var pod = desired(spec(3, null, new ResourceSpec(Map.of("memory", requested), null), null))
                .pod(1, "pvc-uid", true, List.of());
        return pod.getSpec()
                .getContainers()
                .getFirst()
                .getResources()
                .getLimits()
                .get("memory");
    }

    @Test
    void inputHashCoversOnlyFieldsThatRequireRestart() {
        String hash = InputHash.of(spec(3, null, null, null));
        assertThat(InputHash.of(spec(5, null, null, null))).isEqualTo(hash);
        assertThat(InputHash.of(spec(3, Map.of("tickTime", "1"), null, null))).isNotEqualTo(hash);
        assertThat(InputHash.of(spec(3, Map.of("snapCount", "500"), null, null)))
                .isEqualTo(hash);
        assertThat(InputHash.of(spec(3, Map.of(), null, null))).isEqualTo(hash);
        assertThat(InputHash.of(spec(3, null, new ResourceSpec(Map.of("cpu", "1"), null), null)))
                .isNotEqualTo(hash);
        assertThat(InputHash.of(spec(
                        3,
                        null,
                        null,
                        PodTemplateBuilder.empty().labels(Map.of("a", "b")).build())))
                .isNotEqualTo(hash);
    }

    @Test
    void namesStayWithinTheLimitOfADnsLabel() {
        var names = new ResourceNames("prod", "a".repeat(40));
        assertThat(List.of(
                        names.members(),
                        names.client(),
                        names.credentials(),
                        names.leader(),
                        names.metrics(),
                        names.binding(),
                        names.config("0123456789"),
                        names.pod(2_000_000_000),
                        names.pvc(2_000_000_000)))
                .allMatch(name -> name.length() <= 63);
    }

    private static DesiredState desired(EnsembleSpec spec) {
        ClusterIdentity identity = ClusterIdentity.ofNew("cluster", spec.voters(), Set.of());
        return new DesiredState(NAMES, OWNER, spec, identity, identity.initialMembers(), List.of(), false);
    }

    private static EnsembleSpec spec(
            int replicas,
            @Nullable Map<String, String> config,
            @Nullable ResourceSpec resources,
            @Nullable PodTemplate template) {
        var storage = replicas == 1
                ? new StorageSpec("1Gi", "fast", ClaimPolicy.Delete, AccessMode.ReadWriteOncePod, null)
                : StorageSpec.of("1Gi", "fast", ClaimPolicy.Retain);
        return EnsembleSpec.of(replicas, "quorate/ensemble:0.1.0", storage).toBuilder()
                .resources(resources)
                .config(config)
                .podTemplate(template)
                .levelSettleSeconds(0)
                .build();
    }

    private static void golden(String name, DesiredState desired, boolean bootstrapped) throws IOException {
        var objects = new ArrayList<HasMetadata>();
        objects.add(desired.pvc(1));
        objects.addAll(desired.prerequisites());
        objects.addAll(
                desired.supportingObjects(desired.identity().initialMembers().size()));
        objects.add(desired.binding());
        objects.add(PodStartGate.addTo(desired.pod(1, "uid-of-pvc", bootstrapped, List.of()), "zk-admission-1"));
        objects.add(PodStartGate.configMap(NAMES, "zk-admission-1", NAMES.pod(1), "uid-of-pod"));
        objects.add(Credentials.secret(NAMES, OWNER, "key", "token"));
        String yaml = objects.stream().map(Serialization::asYaml).collect(Collectors.joining());
        Path file = GOLDEN.resolve(name + ".yaml");
        if (Boolean.getBoolean("quorate.update")) {
            Files.createDirectories(GOLDEN);
            Files.writeString(file, yaml, StandardCharsets.UTF_8);
        }
        assertThat(file).content().isEqualTo(yaml);
    }
}
