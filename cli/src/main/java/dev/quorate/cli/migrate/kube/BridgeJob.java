package dev.quorate.cli.migrate.kube;

import dev.quorate.cli.kube.KubeTarget;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.crds.EnsembleNames;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.KeyToPathBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.rbac.PolicyRule;
import io.fabric8.kubernetes.api.model.rbac.PolicyRuleBuilder;
import io.fabric8.kubernetes.api.model.rbac.RoleBindingBuilder;
import io.fabric8.kubernetes.api.model.rbac.RoleBuilder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** Builds the Job that runs the live migration ({@link BridgeCommand}), and its ServiceAccount and RBAC objects. */
record BridgeJob(MigrationNames names, MigrationPlan plan) {
    static final String CONTAINER = "bridge";

    /** With these codes the bridge has left nothing half done. After any other, and after a crash, it runs again. */
    static final List<ExitCode> FINAL_FAILURES = Arrays.stream(ExitCode.values())
            .filter(code -> code != ExitCode.OK && code != ExitCode.OUTCOME_UNKNOWN)
            .toList();

    /** Covers an abort, which waits for ZooKeeper to have a leader again. */
    static final long TERMINATION_GRACE_SECONDS = 300;

    private static final int RETRIES = 5;
    private static final String SECRETS = "/etc/quorate/";

    /** Returns the ServiceAccount, and a Role in which every rule is limited to the objects of the plan. */
    List<HasMetadata> access() {
        List<String> pods =
                plan.source().pods().stream().map(ZooKeeperPod::name).toList();
        var services = new ArrayList<>(plan.allServices());
        plan.source().pods().forEach(pod -> services.add(names.alias(pod)));
        var slices = new ArrayList<>(List.of(names.slice(plan.source().headlessService(), names.bridge())));
        plan.headlessServices().forEach(service -> pods.forEach(pod -> slices.add(names.slice(service, pod))));
        var rules = new ArrayList<>(List.of(
                rule("", "configmaps", List.of(names.bridge()), "get", "patch"),
                rule(
                        "apps",
                        "statefulsets",
                        List.of(plan.source().name()),
                        "get",
                        "list",
                        "watch",
                        "create",
                        "patch",
                        "delete"),
                rule("", "pods", pods, "get", "list", "watch", "delete"),
                rule("", "pods", plan.keepsPods() ? pods : List.of(), "patch"),
                rule("", "services", services, "get", "patch"),
                rule("", "persistentvolumeclaims", plan.pvcs(), "get", "patch"),
                rule("discovery.k8s.io", "endpointslices", slices, "create", "patch", "delete")));
        rules.removeIf(rule -> rule.getResourceNames().isEmpty()); // such a rule would cover all objects
        return List.of(
                new ServiceAccountBuilder()
                        .withMetadata(names.metadata(names.bridge()))
                        .build(),
                new RoleBuilder()
                        .withMetadata(names.metadata(names.bridge()))
                        .withRules(rules)
                        .build(),
                new RoleBindingBuilder()
                        .withMetadata(names.metadata(names.bridge()))
                        .withNewRoleRef("rbac.authorization.k8s.io", "Role", names.bridge())
                        .addNewSubject(null, "ServiceAccount", names.bridge(), names.namespace())
                        .build());
    }

    private static PolicyRule rule(String group, String resource, List<String> objects, String... verbs) {
        return new PolicyRuleBuilder()
                .withApiGroups(group)
                .withResources(resource)
                .withResourceNames(objects)
                .withVerbs(verbs)
                .build();
    }

    /**
     * @param members the members' Pods; the bridge gets the user and the nodes of the first
     * @param options further arguments of the command
     */
    Job job(List<Pod> members, List<String> options) {
        PodSpec member = members.getFirst().getSpec();
        Affinity affinity = member.getAffinity();
        var volumes = new ArrayList<Volume>();
        var arguments = new ArrayList<>(List.of(BridgeCommand.NAME, names.ensemble()));
        arguments.addAll(connectionOptions(members, volumes));
        arguments.addAll(options);
        var mounts = new ArrayList<>(volumes.stream()
                .map(volume -> mount(volume.getName(), SECRETS + volume.getName()))
                .toList());
        volumes.add(new VolumeBuilder()
                .withName("tmp")
                .withNewEmptyDir()
                .endEmptyDir()
                .build());
        mounts.add(mount("tmp", "/tmp"));
        return new JobBuilder()
                .withMetadata(names.metadata(names.bridge()))
                .withNewSpec()
                .withBackoffLimit(RETRIES)
                // With this policy, a Pod is replaced only after it has terminated, so two bridges never run.
                .withNewPodFailurePolicy()
                .addNewRule()
                .withAction("FailJob")
                .withNewOnExitCodes()
                .withContainerName(CONTAINER)
                .withOperator("In")
                .withValues(FINAL_FAILURES.stream().map(ExitCode::code).toList())
                .endOnExitCodes()
                .endRule()
                .endPodFailurePolicy()
                .withNewTemplate()
                .withNewMetadata()
                .withLabels(names.bridgeLabels())
                .addToAnnotations("cluster-autoscaler.kubernetes.io/safe-to-evict", "false")
                .addToAnnotations(EvictionGuard.DO_NOT_DISRUPT, "true")
                .endMetadata()
                .withNewSpec()
                .withRestartPolicy("Never")
                .withServiceAccountName(names.bridge())
                .withEnableServiceLinks(false)
                .withTerminationGracePeriodSeconds(TERMINATION_GRACE_SECONDS)
                .withSecurityContext(member.getSecurityContext())
                .withAffinity(affinity == null ? null : new Affinity(affinity.getNodeAffinity(), null, null))
                .withNodeSelector(member.getNodeSelector())
                .withTolerations(member.getTolerations())
                .withPriorityClassName(member.getPriorityClassName())
                .withRuntimeClassName(member.getRuntimeClassName())
                .withSchedulerName(member.getSchedulerName())
                .withHostUsers(member.getHostUsers())
                .withImagePullSecrets(member.getImagePullSecrets())
                .withContainers(container(memberContainer(members.getFirst()), arguments, mounts))
                .withVolumes(volumes)
                .endSpec()
                .endTemplate()
                .endSpec()
                .build();
    }

    /** Admission webhooks may put their containers first. */
    static Container memberContainer(Pod member) {
        return member.getSpec().getContainers().stream()
                .filter(each -> each.getName().equals(EnsembleNames.MEMBER_CONTAINER))
                .findFirst()
                .orElseThrow();
    }

    private List<String> connectionOptions(List<Pod> members, List<Volume> volumes) {
        var options = new ArrayList<String>();
        options.add(members.stream()
                .map(pod -> pod.getMetadata().getName() + "." + pod.getSpec().getSubdomain() + "." + names.namespace()
                        + ".svc:" + EnsembleNames.ADMIN_PORT)
                .collect(Collectors.joining(",", "--endpoints=", "")));
        String credentials = EnsembleNames.credentialsSecret(names.ensemble());
        String token = EnsembleNames.ADMIN_TOKEN_KEY;
        options.add("--token-file=" + addSecret(volumes, "credentials", credentials, token) + "/" + token);
        if (members.stream().anyMatch(KubeTarget::usesHttps)) {
            String certificates = EnsembleNames.memberCertificatesSecret(names.ensemble());
            String ca = EnsembleNames.CA_BUNDLE_KEY;
            options.add("--cacert=" + addSecret(volumes, "member-ca", certificates, ca) + "/" + ca);
        }
        BridgeSpec bridge = plan.bridge();
        if (bridge.tlsSecret() != null) {
            options.add("--quorum-tls-dir=" + addSecret(volumes, "quorum-tls", bridge.tlsSecret()));
        }
        if (bridge.tlsPasswordSecret() != null) {
            options.add("--quorum-tls-password-dir="
                    + addSecret(volumes, "quorum-tls-passwords", bridge.tlsPasswordSecret()));
        }
        if (bridge.jaasSecret() != null) {
            options.add("--quorum-jaas-dir=" + addSecret(volumes, "quorum-jaas", bridge.jaasSecret()));
        }
        return options;
    }

    /** Adds a volume with these keys of a Secret, or with all if none is named. Returns its directory. */
    private static String addSecret(List<Volume> volumes, String volume, String secret, String... keys) {
        volumes.add(new VolumeBuilder()
                .withName(volume)
                .withNewSecret()
                .withSecretName(secret)
                .withDefaultMode(0440)
                .withItems(Arrays.stream(keys)
                        .map(key -> new KeyToPathBuilder()
                                .withKey(key)
                                .withPath(key)
                                .build())
                        .toList())
                .endSecret()
                .build());
        return SECRETS + volume;
    }

    private static VolumeMount mount(String volume, String directory) {
        return new VolumeMountBuilder()
                .withName(volume)
                .withMountPath(directory)
                .build();
    }

    private Container container(Container member, List<String> arguments, List<VolumeMount> mounts) {
        var memory = new Quantity(Long.toString(plan.bridge().memoryBytes()));
        ResourceRequirements resources = new ResourceRequirementsBuilder(member.getResources())
                .addToRequests("memory", memory)
                .addToLimits("memory", memory)
                .build();
        return new ContainerBuilder()
                .withName(CONTAINER)
                .withImage(plan.bridge().image())
                .withImagePullPolicy("IfNotPresent")
                .withArgs(arguments)
                // The migration aborts cleanly on a full heap, unless the JVM exits first.
                .addNewEnv()
                .withName("JAVA_TOOL_OPTIONS")
                .withValue("-XX:-ExitOnOutOfMemoryError")
                .endEnv()
                .addNewEnv()
                .withName(BridgeCommand.POD_IP)
                .withNewValueFrom()
                .withNewFieldRef("v1", "status.podIP")
                .endValueFrom()
                .endEnv()
                .withResources(resources)
                .withSecurityContext(member.getSecurityContext())
                .withVolumeMounts(mounts)
                .build();
    }
}
