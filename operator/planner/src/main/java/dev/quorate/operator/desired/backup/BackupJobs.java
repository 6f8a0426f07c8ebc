package dev.quorate.operator.desired.backup;

import dev.quorate.admin.IssuedPasswords;
import dev.quorate.crds.BackupSource;
import dev.quorate.crds.BackupSpec;
import dev.quorate.crds.BackupStorage;
import dev.quorate.crds.EnsembleSpec;
import dev.quorate.operator.desired.MemorySettings;
import dev.quorate.operator.desired.config.Credentials;
import dev.quorate.operator.desired.config.ServerConfig;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.Copy;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.network.BindingSecret;
import dev.quorate.operator.desired.network.ServiceTemplates;
import dev.quorate.operator.desired.pod.PodNamespace;
import dev.quorate.operator.desired.storage.LogVolumes;
import dev.quorate.operator.desired.tls.TlsObjects;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Builds the Jobs that back up and restore an ensemble.
 *
 * @param image the tools image
 */
public record BackupJobs(ResourceNames names, EnsembleSpec spec, String image) {
    /** The names of the containers, which are also the tool's commands. */
    public static final String BACKUP = "backup";

    public static final String PRUNE = "prune";
    public static final String RESTORE = "restore";

    private static final String PASSWORDS = "passwords";

    /** The subfolder of scheduled backups. Retention looks nowhere else. */
    public static final String SCHEDULED_FOLDER = "scheduled/";

    /** A backup that hangs would otherwise hold up all later ones of its schedule. */
    private static final Duration BACKUP_DEADLINE = Duration.ofHours(1);

    /** With a small CPU request on a full node, the tool's own TLS handshake can outlast its default timeout. */
    private static final Duration MEMBER_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration KEEP_FINISHED_JOB = Duration.ofDays(1);

    /**
     * The running ensemble that a backup is taken from.
     *
     * @param https whether the admin API requires HTTPS
     * @param copy null unless the ensemble is a copy
     */
    public record Members(
            String clusterId,
            List<Integer> ids,
            boolean https,
            @Nullable Copy copy) {
        private String subfolder() {
            return copy == null ? "" : copy.backupFolder();
        }
    }

    /** @param at a time or zxid, or null for the current tree */
    public Job backup(String name, OwnerReference owner, Members members, BackupStorage storage, @Nullable String at) {
        var pod = new ToolsPod(names, spec, storage, image);
        JobSpec job =
                backupJob(pod, members, List.of(backupContainer(pod, pod.folder() + members.subfolder(), members, at)));
        job.setTtlSecondsAfterFinished((int) KEEP_FINISHED_JOB.toSeconds());
        return job(pod, name, owner, job);
    }

    /** Kubernetes runs the schedule, so backups continue while the operator is down. */
    public CronJob schedule(OwnerReference owner, Members members, BackupSpec backup) {
        var pod = new ToolsPod(names, spec, backup.destination(), image);
        String folder = pod.folder() + SCHEDULED_FOLDER + members.subfolder();
        // The cluster id protects the backups of other ensembles, also of the one that this was restored from.
        Container prune = pod.container(
                PRUNE, List.of(folder, "--keep=" + backup.keep(), clusterIdOption(members.clusterId()), "--yes"));
        JobSpec job = backupJob(pod, members, List.of(backupContainer(pod, folder, members, null), prune));
        return new CronJobBuilder()
                .withNewMetadataLike(pod.metadata(names.backupSchedule()))
                .withOwnerReferences(owner)
                .endMetadata()
                .withNewSpec()
                .withSchedule(backup.schedule())
                .withTimeZone(Objects.requireNonNullElse(backup.timeZone(), "Etc/UTC"))
                .withSuspend(Boolean.TRUE.equals(spec.hibernated()))
                .withConcurrencyPolicy("Forbid")
                .withSuccessfulJobsHistoryLimit(1)
                .withFailedJobsHistoryLimit(1)
                .withNewJobTemplate()
                .withNewMetadataLike(pod.metadata(null))
                .addToLabels(Labels.SCHEDULED, "true")
                .endMetadata()
                .withSpec(job)
                .endJobTemplate()
                .endSpec()
                .build();
    }

    private static JobSpec backupJob(ToolsPod pod, Members members, List<Container> containers) {
        JobSpec job = pod.job(containers);
        job.setActiveDeadlineSeconds(BACKUP_DEADLINE.toSeconds());
        if (members.copy() != null) {
            // The tool looks for a silent member at its host in the configuration.
            job.getTemplate().getSpec().setHostAliases(members.copy().hostAliases());
        }
        return job;
    }

    /** Returns a backup's file relative to the destination's folder. */
    public static String file(String location, boolean scheduled) {
        int name = location.lastIndexOf('/') + 1;
        int folder = location.lastIndexOf('/', name - 2) + 1;
        return (scheduled ? SCHEDULED_FOLDER : "")
                + location.substring(Copy.isBackupFolder(location.substring(folder, name)) ? folder : name);
    }

    private Container backupContainer(ToolsPod pod, String folder, Members members, @Nullable String at) {
        var arguments = new ArrayList<>(List.of(
                folder,
                "--token-file=" + pod.mountSecret("credentials", names.credentials(), Credentials.ADMIN_TOKEN)));
        if (members.https()) {
            arguments.add("--cacert=" + pod.mountSecret("member-ca", names.memberCertificates(), TlsObjects.CA));
        }
        arguments.add("--timeout=" + MEMBER_TIMEOUT.toSeconds() + "s");
        if (at != null) {
            arguments.add("--at=" + at);
        }
        arguments.addAll(pod.keyOptions());
        // A restored Job or CronJob may run before the operator sees it, and must not reach the original.
        var local = new ResourceNames(PodNamespace.REFERENCE, names.ensemble());
        return pod.container(BACKUP, arguments)
                .edit()
                .addToEnv(PodNamespace.variable())
                .addToArgs(
                        2,
                        members.ids().stream()
                                .map(id -> local.host(id) + ":" + ServerConfig.ADMIN_PORT)
                                .collect(Collectors.joining(",", "--endpoints=", "")))
                .build();
    }

    /**
     * Returns the Job that fills the volumes of a cluster's only initial member. It is safe to run it again.
     *
     * @param afterEpoch an epoch that clients may have seen besides the backup's, or 0
     */
    public Job restore(
            OwnerReference owner, ClusterIdentity identity, boolean separateLog, BackupSource backup, long afterEpoch) {
        int id = identity.initialMembers().getFirst();
        var pod = new ToolsPod(names, spec, backup.source(), image);
        pod.mountPvc("data", names.pvc(id), ServerConfig.DATA_DIRECTORY);
        var arguments = new ArrayList<>(List.of(
                pod.folder() + backup.file(),
                "--data-dir=" + ServerConfig.DATA_DIRECTORY,
                "--id=" + id,
                clusterIdOption(identity.clusterId()),
                "--member="
                        + ServerConfig.memberLine(names, id, true, ServiceTemplates.advertisesMembers(spec, false))
                                .text(),
                "--if-absent"));
        if (afterEpoch > 0) {
            arguments.add("--after-zxid=0x" + Long.toHexString(afterEpoch << Integer.SIZE));
        }
        if (MemorySettings.followsLimit(spec) && MemorySettings.heapPercent(spec) == null) {
            arguments.add("--member-memory=" + MemorySettings.limitBytes(spec));
        }
        if (separateLog) {
            pod.mountPvc("txnlog", names.logPvc(id), LogVolumes.mount().getMountPath());
            arguments.add("--data-log-dir=" + LogVolumes.directory(identity));
        }
        arguments.addAll(pod.keyOptions());
        // An older tools image ignores these variables, and would refuse options.
        var variables = new ArrayList<>(List.of(new EnvVar("QUORATE_TENANT_CREDENTIALS", "drop-issued", null)));
        if (spec.tenants() != null) {
            String file = pod.mountSecret("tenants", names.restorePasswords(owner.getUid()), PASSWORDS);
            variables.add(new EnvVar(IssuedPasswords.VARIABLE, file, null));
        }
        Container container =
                pod.container(RESTORE, arguments).edit().addAllToEnv(variables).build();
        JobSpec job = pod.job(List.of(container));
        // Most volumes are provisioned where their first Pod runs.
        job.getTemplate().getSpec().setAffinity(RestorePlacement.affinity(names, spec, id));
        return job(pod, names.restoreJob(), owner, job);
    }

    /** Returns the Secret that the restore Job of an Ensemble with {@code spec.tenants} mounts. */
    public Secret restorePasswords(Owner owner, IssuedPasswords passwords) {
        return BindingSecret.notInBackups(new SecretBuilder()
                .withMetadata(owner.metadata(names, names.restorePasswords(owner.uid())))
                .withData(Map.of(PASSWORDS, BindingSecret.encode(passwords.text())))
                .build());
    }

    public static String clusterIdOption(String clusterId) {
        return "--cluster-id=" + clusterId;
    }

    private static Job job(ToolsPod pod, String name, OwnerReference owner, JobSpec spec) {
        return new JobBuilder()
                .withNewMetadataLike(pod.metadata(name))
                .withOwnerReferences(owner)
                .endMetadata()
                .withSpec(spec)
                .build();
    }

    /** Returns the command after which a failed {@code spec.bootstrap} starts again. */
    public static String retryRestoreCommand(ResourceNames names) {
        return names.kubectl() + "delete job " + names.restoreJob();
    }
}
