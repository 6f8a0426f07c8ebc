package dev.quorate.operator.desired.backup;

import dev.quorate.crds.BackupStorage;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.PodTemplate;
import dev.quorate.crds.PvcStorage;
import dev.quorate.crds.S3Storage;
import dev.quorate.operator.desired.MemorySettings;
import dev.quorate.operator.desired.Pods;
import dev.quorate.operator.desired.config.JvmOptions;
import dev.quorate.operator.desired.meta.CommonMetadata;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.pod.PodRuntime;
import dev.quorate.operator.desired.pod.SecurityContexts;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EnvFromSource;
import io.fabric8.kubernetes.api.model.EnvFromSourceBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobSpec;
import io.fabric8.kubernetes.api.model.batch.v1.JobSpecBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.PodFailurePolicyRule;
import io.fabric8.kubernetes.api.model.batch.v1.PodFailurePolicyRuleBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Builds the Pod template and Job spec with which backup and restore Jobs run the command-line tool against S3 or a
 * PVC. The Pod has the members' security context, resources and node constraints, because the tool holds the whole
 * znode tree and may write the members' files.
 */
final class ToolsPod {
    private static final String PVC_DIRECTORY = "/backups";
    private static final int RETRIES = 2;
    /** The exit codes of the tool for a bad argument, and for a missing, denied, conflicting or damaged object. */
    private static final List<Integer> PERMANENT_FAILURES = List.of(2, 4, 5, 6, 7);

    /**
     * Up to this memory limit, a member's tree fills at most half of it, which the image's heap holds. Above, the tree
     * can fill two thirds, and the JVM's fixed costs are small enough for a larger heap.
     */
    private static final long LARGE_MEMORY_BYTES = 4L << 30;

    private final ResourceNames names;
    private final EnsembleSpec spec;
    private final PodTemplate template;
    private final BackupStorage storage;
    private final String image;
    private final List<Volume> volumes = new ArrayList<>();
    private final List<VolumeMount> mounts = new ArrayList<>();
    private final List<String> storageOptions = new ArrayList<>();
    private final List<String> keyOptions = new ArrayList<>();

    ToolsPod(ResourceNames names, EnsembleSpec spec, BackupStorage storage, String image) {
        this.names = names;
        this.spec = spec;
        this.template = Objects.requireNonNullElse(spec.podTemplate(), PodTemplate.empty());
        this.storage = storage;
        this.image = image;
        mount(
                new VolumeBuilder()
                        .withName("tmp")
                        .withNewEmptyDir()
                        .endEmptyDir()
                        .build(),
                "/tmp");
        S3Storage s3 = storage.s3();
        PvcStorage pvc = storage.pvc();
        if (s3 != null) {
            addS3Options(s3);
        } else if (pvc != null) {
            mountPvc("backups", pvc.claimName(), PVC_DIRECTORY);
        }
        String keySecret = storage.encryptionSecretName();
        if (keySecret != null) {
            keyOptions.add("--key-file=" + mountSecret("encryption", keySecret, "backup.key"));
        }
    }

    private void addS3Options(S3Storage s3) {
        if (s3.endpoint() != null) {
            storageOptions.add("--s3-endpoint=" + s3.endpoint());
        }
        if (s3.region() != null) {
            storageOptions.add("--s3-region=" + s3.region());
        }
        if (Boolean.TRUE.equals(s3.pathStyle())) {
            storageOptions.add("--s3-path-style");
        }
        String caSecret = s3.caSecretName();
        if (caSecret != null) {
            storageOptions.add("--s3-cacert=" + mountSecret("s3-ca", caSecret, "ca.crt"));
        }
    }

    /** Returns the storage's folder as the tool names it, with a slash at the end. */
    String folder() {
        S3Storage s3 = storage.s3();
        PvcStorage pvc = storage.pvc();
        return s3 != null
                ? "s3://" + s3.bucket() + withSlashes(s3.prefix())
                : PVC_DIRECTORY + withSlashes(pvc == null ? null : pvc.path());
    }

    private static String withSlashes(@Nullable String path) {
        return ("/" + Objects.requireNonNullElse(path, "") + "/").replaceAll("/+", "/");
    }

    /** Returns the options for the commands that encrypt or decrypt. */
    List<String> keyOptions() {
        return keyOptions;
    }

    /** Mounts one key of a Secret, and returns its file. */
    String mountSecret(String volume, String secret, String key) {
        mount(
                new VolumeBuilder()
                        .withName(volume)
                        .withNewSecret()
                        .withSecretName(secret)
                        .withDefaultMode(0440)
                        .addNewItem()
                        .withKey(key)
                        .withPath(key)
                        .endItem()
                        .endSecret()
                        .build(),
                "/etc/quorate/" + volume);
        return "/etc/quorate/" + volume + "/" + key;
    }

    void mountPvc(String volume, String pvc, String directory) {
        mount(
                new VolumeBuilder()
                        .withName(volume)
                        .withNewPersistentVolumeClaim(pvc, false)
                        .build(),
                directory);
    }

    private void mount(Volume volume, String directory) {
        volumes.add(volume);
        mounts.add(new VolumeMountBuilder()
                .withName(volume.getName())
                .withMountPath(directory)
                .build());
    }

    /** Returns a container that runs one command, with everything that has been mounted so far. */
    Container container(String command, List<String> arguments) {
        var all = new ArrayList<>(List.of(command));
        all.addAll(arguments);
        all.addAll(storageOptions);
        all.add("--result-file=/dev/termination-log");
        // The kubelet would expand $(NAME), for example to a secret in the environment.
        all.replaceAll(argument -> argument.replace("$", "$$"));
        S3Storage s3 = storage.s3();
        String credentials = s3 == null ? null : s3.credentialsSecretName();
        return new ContainerBuilder()
                .withName(command)
                .withImage(image)
                .withImagePullPolicy("IfNotPresent")
                .withArgs(all)
                .withEnvFrom(credentials == null ? List.of() : List.of(fromSecret(credentials)))
                .withEnv(environment(credentials != null))
                .withResources(Pods.resources(spec.resources(), false))
                .withSecurityContext(SecurityContexts.ofContainer(template))
                .withVolumeMounts(mounts)
                .withTerminationMessagePolicy("FallbackToLogsOnError")
                .build();
    }

    private List<EnvVar> environment(boolean hasCredentials) {
        var variables = new ArrayList<EnvVar>();
        if (hasCredentials) {
            // A missing key must fail instead of selecting the node's identity.
            variables.add(new EnvVar("AWS_EC2_METADATA_DISABLED", "true", null));
        }
        if (MemorySettings.limitBytes(spec) > LARGE_MEMORY_BYTES) {
            variables.add(new EnvVar(JvmOptions.VARIABLE, "-XX:MaxRAMPercentage=85", null));
        }
        return variables;
    }

    private static EnvFromSource fromSecret(String name) {
        return new EnvFromSourceBuilder().withNewSecretRef(name, false).build();
    }

    /** The labels differ from the members', so that no Service, budget or member cache selects these objects. */
    ObjectMeta metadata(@Nullable String name) {
        return CommonMetadata.of(spec)
                .addTo(new ObjectMetaBuilder()
                        .withName(name)
                        .withNamespace(name == null ? null : names.namespace())
                        .withLabels(Map.of(Labels.COMPONENT, "backup", Labels.BACKUP_OF, names.ensemble()))
                        .build());
    }

    /** Returns a Job that runs the containers one after the other. */
    JobSpec job(List<Container> containers) {
        Affinity affinity = template.affinity();
        PodRuntime runtime = PodRuntime.of(template);
        return new JobSpecBuilder()
                .withBackoffLimit(RETRIES)
                .withNewPodFailurePolicy()
                .withRules(containers.stream().map(ToolsPod::failJob).toList())
                .endPodFailurePolicy()
                .withNewTemplate()
                .withMetadata(metadata(null))
                .withNewSpec()
                .withRestartPolicy("Never")
                .withServiceAccountName(storage.serviceAccountName())
                .withAutomountServiceAccountToken(false)
                .withEnableServiceLinks(false)
                .withSecurityContext(SecurityContexts.ofPod(template))
                .withPriorityClassName(runtime.priorityClassName())
                .withRuntimeClassName(runtime.runtimeClassName())
                .withSchedulerName(runtime.schedulerName())
                .withHostUsers(runtime.hostUsers())
                .withAffinity(affinity == null ? null : new Affinity(affinity.getNodeAffinity(), null, null))
                .withNodeSelector(Objects.requireNonNullElse(template.nodeSelector(), Map.of()))
                .withTolerations(Objects.requireNonNullElse(template.tolerations(), List.of()))
                .withImagePullSecrets(Objects.requireNonNullElse(template.imagePullSecrets(), List.of()))
                .withInitContainers(containers.subList(0, containers.size() - 1))
                .withContainers(containers.getLast())
                .withVolumes(volumes)
                .endSpec()
                .endTemplate()
                .build();
    }

    /** Without the container's name, the exit code of a mesh's sidecar would count too. */
    private static PodFailurePolicyRule failJob(Container container) {
        return new PodFailurePolicyRuleBuilder()
                .withAction("FailJob")
                .withNewOnExitCodes()
                .withContainerName(container.getName())
                .withOperator("In")
                .withValues(PERMANENT_FAILURES)
                .endOnExitCodes()
                .build();
    }
}
