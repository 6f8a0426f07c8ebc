package dev.quorate.operator.desired;

import dev.quorate.crds.EnsembleNames;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.PodTemplate;
import dev.quorate.crds.ResourceSpec;
import dev.quorate.operator.desired.config.InputHash;
import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.desired.config.PodParts;
import dev.quorate.operator.desired.config.ServerConfig;
import dev.quorate.operator.desired.meta.CommonMetadata;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.pod.PodApi;
import dev.quorate.operator.desired.pod.PodNamespace;
import dev.quorate.operator.desired.pod.PodRuntime;
import dev.quorate.operator.desired.pod.PodTermination;
import dev.quorate.operator.desired.pod.SecurityContexts;
import dev.quorate.operator.desired.storage.LogVolumes;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.ContainerPortBuilder;
import io.fabric8.kubernetes.api.model.EnvFromSource;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.HostAlias;
import io.fabric8.kubernetes.api.model.KeyToPath;
import io.fabric8.kubernetes.api.model.KeyToPathBuilder;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodDNSConfig;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.ProbeBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import io.fabric8.kubernetes.api.model.WeightedPodAffinityTerm;
import io.fabric8.kubernetes.api.model.WeightedPodAffinityTermBuilder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the Pod of one member. */
public final class Pods {
    /** Incremented when the operator's part of the template changes. A member gets it when its Pod is next created. */
    static final int TEMPLATE_REVISION = 13;

    static final String CONTAINER = EnsembleNames.MEMBER_CONTAINER;

    private static final String PVC_UID = "QUORATE_CLAIM_UID";

    /** One hour, so that a member is not killed while it replays a long log. */
    private static final int STARTUP_PROBES = 3600;

    /**
     * Requests that apply if the spec sets none. Without a CPU request, a member on a busy node may stall for seconds
     * and be considered dead. Without a memory request, it is the first to be evicted.
     */
    private static final Map<String, Quantity> DEFAULT_REQUESTS =
            Map.of("cpu", new Quantity("100m"), "memory", new Quantity("256Mi"));

    /**
     * The lowest default memory limit. The heap is a fraction of the limit, and without one it would be a fraction of
     * the node's memory.
     */
    private static final Quantity DEFAULT_MEMORY_LIMIT = new Quantity("1Gi");

    private Pods() {}

    static Pod pod(DesiredState desired, int id, String pvcUid, boolean bootstrapped, List<Integer> leaving) {
        ResourceNames names = desired.names();
        EnsembleSpec spec = desired.spec();
        PodTemplate template = Objects.requireNonNullElse(spec.podTemplate(), PodTemplate.empty());
        PodParts parts = PodParts.of(names, spec);
        if (desired.separateLogs().contains(id)) {
            parts.volumes.add(LogVolumes.volume(names, id));
            parts.mounts.add(LogVolumes.mount());
        }
        ObjectMeta metadata = new ObjectMetaBuilder()
                .withName(names.pod(id))
                .withNamespace(names.namespace())
                .withLabels(labels(names, template, id))
                .withAnnotations(annotations(spec, template, bootstrapped))
                .addToAnnotations(parts.annotations)
                .withOwnerReferences(desired.owner().reference())
                .build();
        CommonMetadata common = desired.owner().common().without(template.labels(), template.annotations());
        PodRuntime runtime = PodRuntime.of(template);
        return new PodBuilder()
                .withMetadata(common.addTo(metadata))
                .withNewSpec()
                .withHostname(names.pod(id))
                .withSubdomain(names.members())
                .withServiceAccountName(
                        Objects.requireNonNullElse(template.serviceAccountName(), names.serviceAccount()))
                .withAutomountServiceAccountToken(Boolean.TRUE.equals(template.automountServiceAccountToken()))
                .withEnableServiceLinks(false)
                .withTerminationGracePeriodSeconds(PodTermination.of(spec).graceSeconds())
                .withSecurityContext(SecurityContexts.ofPod(template))
                .withRuntimeClassName(runtime.runtimeClassName())
                .withSchedulerName(runtime.schedulerName())
                .withHostUsers(runtime.hostUsers())
                .withAffinity(affinity(names, template, leaving))
                .withTolerations(orEmpty(template.tolerations()))
                .withNodeSelector(Objects.requireNonNullElse(template.nodeSelector(), Map.of()))
                .withPriorityClassName(runtime.priorityClassName())
                .withImagePullSecrets(orEmpty(template.imagePullSecrets()))
                .withTopologySpreadConstraints(orEmpty(template.topologySpreadConstraints()))
                .withDnsPolicy("ClusterFirst".equals(template.dnsPolicy()) ? null : template.dnsPolicy())
                .withDnsConfig(dnsConfig(template))
                .withHostAliases(PodApi.readAll(template.hostAliases(), HostAlias.class))
                .withInitContainers(initContainers(template))
                .withContainers(container(desired, template, parts, id, pvcUid))
                .withVolumes(volumes(desired, id))
                .addAllToVolumes(parts.volumes)
                .addAllToVolumes(PodApi.readAll(template.volumes(), Volume.class))
                .endSpec()
                .build();
    }

    /** Searches all containers, because admission webhooks may add their own. */
    static @Nullable String pvcUid(Pod pod) {
        return pod.getSpec().getContainers().stream()
                .flatMap(container -> container.getEnv().stream())
                .filter(env -> env.getName().equals(PVC_UID))
                .map(EnvVar::getValue)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private static <T> List<T> orEmpty(@Nullable List<T> list) {
        return Objects.requireNonNullElse(list, List.of());
    }

    private static Map<String, String> labels(ResourceNames names, PodTemplate template, int id) {
        var labels = new TreeMap<>(Objects.requireNonNullElse(template.labels(), Map.of()));
        labels.putAll(Labels.common(names));
        labels.put(Labels.MEMBER_ID, Integer.toString(id));
        return labels;
    }

    private static Map<String, String> annotations(EnsembleSpec spec, PodTemplate template, boolean bootstrapped) {
        var annotations = new TreeMap<String, String>();
        // The data is on a PVC and the PodDisruptionBudget protects the quorum, so the autoscaler may evict the Pod.
        annotations.put("cluster-autoscaler.kubernetes.io/safe-to-evict", "true");
        // A webhook may put its sidecar first, where kubectl logs and exec would select it.
        annotations.put("kubectl.kubernetes.io/default-container", CONTAINER);
        annotations.putAll(Objects.requireNonNullElse(template.annotations(), Map.of()));
        annotations.put(Labels.FOUNDED, Boolean.toString(bootstrapped));
        annotations.put(Labels.INPUT_HASH, InputHash.of(spec));
        annotations.put(Labels.INPUTS, PodInputs.of(spec).text());
        annotations.put(Labels.TEMPLATE_REVISION, Integer.toString(TEMPLATE_REVISION));
        return annotations;
    }

    /** Sidecars are init containers that keep running, so they outlive the member and never keep its Pod alive. */
    private static List<Container> initContainers(PodTemplate template) {
        List<Container> sidecars = PodApi.readAll(template.sidecars(), Container.class);
        sidecars.forEach(sidecar -> sidecar.setRestartPolicy("Always"));
        return Stream.concat(PodApi.readAll(template.initContainers(), Container.class).stream(), sidecars.stream())
                .toList();
    }

    private static @Nullable PodDNSConfig dnsConfig(PodTemplate template) {
        Map<String, Object> given = template.dnsConfig();
        return given == null || given.isEmpty() ? null : PodApi.read(given, PodDNSConfig.class);
    }

    /**
     * Prefers zones and nodes without other members, unless the spread constraints are an empty list. The default is
     * anti-affinity rather than such constraints, because the scheduler ignores all of them on nodes that lack one of
     * the topology labels, and usually only cloud nodes have a zone label.
     */
    private static @Nullable Affinity affinity(ResourceNames names, PodTemplate template, List<Integer> leaving) {
        if (template.topologySpreadConstraints() != null
                && template.topologySpreadConstraints().isEmpty()) {
            return template.affinity();
        }
        var members = new LabelSelectorBuilder().withMatchLabels(Labels.selector(names));
        if (!leaving.isEmpty()) {
            members.addNewMatchExpression()
                    .withKey(Labels.MEMBER_ID)
                    .withOperator("NotIn")
                    .withValues(leaving.stream().map(String::valueOf).toList())
                    .endMatchExpression();
        }
        LabelSelector others = members.build();
        List<WeightedPodAffinityTerm> apart = Stream.of("topology.kubernetes.io/zone", "kubernetes.io/hostname")
                .map(key -> new WeightedPodAffinityTermBuilder()
                        .withWeight(100)
                        .withNewPodAffinityTerm()
                        .withTopologyKey(key)
                        .withLabelSelector(others)
                        .endPodAffinityTerm()
                        .build())
                .toList();
        return new AffinityBuilder(Objects.requireNonNullElseGet(template.affinity(), Affinity::new))
                .editOrNewPodAntiAffinity()
                .addAllToPreferredDuringSchedulingIgnoredDuringExecution(apart)
                .endPodAntiAffinity()
                .build();
    }

    private static Container container(
            DesiredState desired, PodTemplate template, PodParts parts, int id, String pvcUid) {
        return new ContainerBuilder()
                .withName(CONTAINER)
                .withImage(desired.spec().image())
                .withImagePullPolicy(Objects.requireNonNullElse(template.imagePullPolicy(), "IfNotPresent"))
                .withEnv(
                        env("QUORATE_ID", Integer.toString(id)),
                        env("QUORATE_CLUSTER_ID", desired.identity().clusterId()),
                        env(PVC_UID, pvcUid),
                        bootstrapped(),
                        PodNamespace.variable())
                .addAllToEnv(parts.env)
                .addAllToEnv(PodApi.readAll(template.env(), EnvVar.class))
                .withEnvFrom(PodApi.readAll(template.envFrom(), EnvFromSource.class))
                .withPorts(
                        port("client", ServerConfig.CLIENT_PORT),
                        port("peer", ServerConfig.PEER_PORT),
                        port("admin", ServerConfig.ADMIN_PORT))
                .addAllToPorts(parts.ports)
                .withResources(resources(desired.spec().resources(), desired.fullMemoryRequest()))
                .withSecurityContext(SecurityContexts.ofContainer(template))
                .withVolumeMounts(mounts(configKey(desired, id)))
                .addAllToVolumeMounts(parts.mounts)
                .addAllToVolumeMounts(PodApi.readAll(template.volumeMounts(), VolumeMount.class))
                .withLifecycle(PodTermination.of(desired.spec()).lifecycle())
                .withStartupProbe(probe("/livez", 1, 2, STARTUP_PROBES))
                .withLivenessProbe(livenessProbe())
                .withReadinessProbe(probe("/readyz", 2, 1, 2))
                .withTerminationMessagePolicy("FallbackToLogsOnError")
                .build();
    }

    private static EnvVar env(String name, String value) {
        return new EnvVar(name, value, null);
    }

    /**
     * Reads the annotation at every container start. By then the ensemble may have bootstrapped and the disk may be
     * empty.
     */
    private static EnvVar bootstrapped() {
        return new EnvVarBuilder()
                .withName("QUORATE_FOUNDED")
                .withNewValueFrom()
                .withNewFieldRef()
                .withFieldPath("metadata.annotations['" + Labels.FOUNDED + "']")
                .endFieldRef()
                .endValueFrom()
                .build();
    }

    static ContainerPort port(String name, int port) {
        return new ContainerPortBuilder()
                .withName(name)
                .withContainerPort(port)
                .withProtocol("TCP")
                .build();
    }

    /** @param fullMemoryRequest whether the default memory request is the default limit, most of which the heap takes */
    public static ResourceRequirements resources(@Nullable ResourceSpec spec, boolean fullMemoryRequest) {
        Map<String, Quantity> limits = quantities(spec == null ? null : spec.limits());
        Map<String, Quantity> requests = quantities(spec == null ? null : spec.requests());
        if (fullMemoryRequest && !limits.containsKey("memory")) {
            requests.putIfAbsent("memory", DEFAULT_MEMORY_LIMIT);
        }
        DEFAULT_REQUESTS.forEach((resource, quantity) -> {
            if (!limits.containsKey(resource)) { // Kubernetes uses a limit as the default request
                requests.putIfAbsent(resource, quantity);
            }
        });
        Quantity requested = requests.getOrDefault("memory", DEFAULT_MEMORY_LIMIT);
        limits.putIfAbsent(
                "memory",
                requested.getNumericalAmount().compareTo(DEFAULT_MEMORY_LIMIT.getNumericalAmount()) > 0
                        ? requested
                        : DEFAULT_MEMORY_LIMIT);
        return new ResourceRequirementsBuilder()
                .withRequests(requests)
                .withLimits(limits)
                .build();
    }

    private static Map<String, Quantity> quantities(@Nullable Map<String, String> texts) {
        var quantities = new TreeMap<String, Quantity>();
        if (texts != null) {
            texts.forEach((resource, quantity) -> quantities.put(resource, Quantity.parse(quantity)));
        }
        return quantities;
    }

    /** The shortest grace period cuts the preStop sleep short. A member that hangs has left the Services long ago. */
    private static Probe livenessProbe() {
        return probe("/livez", 10, 5, 6)
                .edit()
                .withTerminationGracePeriodSeconds(1L)
                .build();
    }

    private static Probe probe(String path, int periodSeconds, int timeoutSeconds, int failures) {
        return new ProbeBuilder()
                .withNewHttpGet()
                .withPath(path)
                .withNewPort(ServerConfig.ADMIN_PORT)
                .endHttpGet()
                .withPeriodSeconds(periodSeconds)
                .withTimeoutSeconds(timeoutSeconds)
                .withFailureThreshold(failures)
                .build();
    }

    static List<VolumeMount> mounts(String configKey) {
        return List.of(
                new VolumeMountBuilder()
                        .withName("data")
                        .withMountPath(ServerConfig.DATA_DIRECTORY)
                        .build(),
                new VolumeMountBuilder()
                        .withName("config")
                        .withMountPath(ServerConfig.CONFIG_FILE)
                        .withSubPathExpr(PodNamespace.REFERENCE + "/" + configKey)
                        .withReadOnly(true)
                        .build(),
                new VolumeMountBuilder()
                        .withName("credentials")
                        .withMountPath(ServerConfig.CREDENTIALS_DIRECTORY)
                        .withReadOnly(true)
                        .build(),
                new VolumeMountBuilder().withName("tmp").withMountPath("/tmp").build());
    }

    private static String configKey(DesiredState desired, int id) {
        return desired.separateLogs().contains(id) ? LogVolumes.CONFIG_KEY : ConfigMaps.KEY;
    }

    /**
     * The member's file is in a folder with the namespace's name. A copy of the Pod in another namespace finds no file and
     * exits, instead of joining the original. The other files are for sidecars.
     */
    private static List<KeyToPath> configFiles(DesiredState desired, int id) {
        String own = configKey(desired, id);
        return Stream.concat(
                        Stream.of(file(own, desired.names().namespace() + "/" + own)),
                        Stream.of(ConfigMaps.KEY, own).distinct().map(key -> file(key, key)))
                .toList();
    }

    private static KeyToPath file(String key, String path) {
        return new KeyToPathBuilder().withKey(key).withPath(path).build();
    }

    private static List<Volume> volumes(DesiredState desired, int id) {
        return List.of(
                new VolumeBuilder()
                        .withName("data")
                        .withNewPersistentVolumeClaim(desired.names().pvc(id), false)
                        .build(),
                new VolumeBuilder()
                        .withName("config")
                        .withNewConfigMap()
                        .withName(desired.config().getMetadata().getName())
                        .withItems(configFiles(desired, id))
                        .endConfigMap()
                        .build(),
                new VolumeBuilder()
                        .withName("credentials")
                        .withNewSecret()
                        .withSecretName(desired.names().credentials())
                        .withDefaultMode(0440)
                        .endSecret()
                        .build(),
                new VolumeBuilder()
                        .withName("tmp")
                        .withNewEmptyDir()
                        .endEmptyDir()
                        .build());
    }
}
