package dev.quorate.operator.desired.meta;

import dev.quorate.crds.EnsembleNames;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The labels and annotations that the operator reads and writes. Durable state is kept on PVCs. */
public final class Labels {
    /** Label on every object of an ensemble: the Ensemble's name. */
    public static final String ENSEMBLE = "quorate.dev/ensemble";

    /** Label on Pods and PVCs: the member id. */
    public static final String MEMBER_ID = "quorate.dev/member-id";

    /** Label on the Pods of voters, with the value {@code true}. The PodDisruptionBudget selects it. */
    public static final String VOTER = "quorate.dev/voter";

    /** Label on Pods: the role that the member last reported. It is only a hint for people and selectors. */
    public static final String ROLE = "quorate.dev/role";

    /** The value of {@link #ROLE} that at most one Pod of an ensemble has. */
    public static final String LEADER = "leader";

    /** Annotation on PVCs: the id of the cluster whose data the volume holds. */
    public static final String CLUSTER_ID = "quorate.dev/cluster-id";

    /** Annotation on data PVCs: the {@link NamespaceId} of the ensemble that uses the volume. A copy inherits it. */
    public static final String NAMESPACE = "quorate.dev/namespace";

    /** Annotation on the data PVCs of a {@link Copy}: the name of the original's namespace, or empty if it is unknown. */
    public static final String COPY_OF = "quorate.dev/copy-of";

    /** Label on objects that would be harmful in a restored namespace, and that the operator creates again. */
    public static final String NOT_IN_BACKUPS = "velero.io/exclude-from-backup";

    /** Annotation on Pods: the Pod has been admitted and can start. */
    public static final String ADMITTED = "quorate.dev/admitted";

    /** Annotation on PVCs: the ids of the initial members, such as {@code 1,2,3}. */
    public static final String FOUNDERS = "quorate.dev/founders";

    /**
     * Annotation on Ensembles and PVCs: the id of the cluster that has bootstrapped, which prevents a second bootstrap.
     * On Pods the value is {@code true} or {@code false}, and the member reads it at every start.
     */
    public static final String FOUNDED = "quorate.dev/founded";

    /**
     * Annotation on PVCs: the member was removed from the configuration and must never start again. The value records
     * the PVC policy at the time of removal. A label with the same key repeats it for selectors.
     */
    public static final String REMOVED = "quorate.dev/removed";

    /** Values of {@link #REMOVED}: the PVC stays until an administrator deletes it, or the operator deletes it. */
    public static final String KEPT = "kept";

    public static final String TO_DELETE = "to-delete";

    /**
     * Value of {@link #REMOVED}: the PVC is being prepared for {@code spec.restore}, and belongs to no member yet. With
     * this key, an operator that does not know such PVCs ignores them too.
     */
    public static final String STAGED = "staged";

    /** Annotation on Ensembles and data PVCs: an epoch that members have reached after a recovery or a restore. */
    public static final String EPOCH = "quorate.dev/epoch";

    /** Annotation on Ensembles: the start, the waits and the end of the latest {@code spec.restore}, as JSON. */
    public static final String RESTORE_REQUEST = "quorate.dev/restore-request";

    /** Annotation on Ensembles and data PVCs: the keys of the requests that must not run again, separated by commas. */
    public static final String ENDED_RESTORES = "quorate.dev/ended-restores";

    /** Annotation on Ensembles: what became of the last {@code spec.restore}, as JSON. It outlives the request. */
    public static final String RESTORE_RESULT = "quorate.dev/restore-result";

    /** Annotation on Ensembles: when a restore has last replaced the data. */
    public static final String RESTORED_AT = "quorate.dev/restored-at";

    /** Annotation on PVCs: the node on which the member's process may be running. */
    public static final String NODE = "quorate.dev/node";

    /**
     * Annotation on PVCs: the uid of the PVC for which {@link #NODE} was written. A copied or restored PVC inherits
     * both annotations, although no process has run on it.
     */
    public static final String NODE_CLAIM = "quorate.dev/node-claim";

    /**
     * Annotation on PVCs: the StorageClass that the spec asked for. An admission webhook may substitute another class,
     * which must not trigger a replacement.
     */
    public static final String STORAGE_CLASS = "quorate.dev/storage-class";

    /**
     * Annotation on PVCs: the size, access mode and StorageClass that the spec asked for at their creation. An admission
     * webhook may change each of them, which must not make the operator create the PVC again and again.
     */
    public static final String STORAGE_REQUEST = "quorate.dev/storage-request";

    /**
     * Annotation on Ensembles: authorizes a new bootstrap after all data was lost. The value is any word not used
     * before.
     */
    public static final String FOUND_AGAIN = "quorate.dev/found-again";

    /** Annotation on Ensembles: the ids of members to replace, such as {@code 2} or {@code 2,3}. */
    public static final String REPLACE = EnsembleNames.REPLACE_ANNOTATION;

    /** The prefix of a label on Pods. The rest of the key is the name of a Pod that this one replaces. */
    public static final String REPLACES = "quorate.dev/replaces-";

    /** Label on backup and restore Jobs, their Pods, CronJobs and scheduled EnsembleBackups: the Ensemble's name. */
    public static final String BACKUP_OF = "quorate.dev/backup-of";

    /** Annotation on finished EnsembleBackups: the name and the status, as JSON. */
    public static final String RESULT = "quorate.dev/result";

    /** Label that Velero puts on every object that it restores. */
    public static final String RESTORED_BY_VELERO = "velero.io/restore-name";

    /** Label on the Jobs and EnsembleBackups of a schedule, with the value {@code true}. */
    public static final String SCHEDULED = "quorate.dev/scheduled";

    /**
     * Annotation on PVCs: a backup must be restored before the member starts. The value is {@link #RESTORE_PENDING}, or
     * why the restore fails.
     */
    public static final String RESTORE = "quorate.dev/restore";

    public static final String RESTORE_PENDING = "pending";

    /**
     * Annotation on the PVCs of a cluster with one initial member: the file of the backup from which the cluster was
     * restored, or empty if it started without one. Operators before release 0.9.0 did not write it.
     */
    public static final String RESTORED_FROM = "quorate.dev/restored-from";

    /** Annotation on the leader's Pod: what {@code kubectl quorate plan} needs from the members, as JSON. */
    public static final String PLAN_HINTS = "quorate.dev/plan-hints";

    /** Annotation on Pods: the hash of the spec fields that require a restart. */
    public static final String INPUT_HASH = "quorate.dev/input-hash";

    /**
     * Annotation on Pods: the spec fields from which the Pod was created, as JSON. On PVCs: the fields with which the
     * member was last Ready. They are no more sensitive than the spec, and the same size limit applies to both objects.
     */
    public static final String INPUTS = "quorate.dev/inputs";

    /**
     * Annotation on PVCs: the uid of the Ensemble for which {@link #INPUTS} was written. Another Ensemble that adopts
     * the PVC ignores those inputs.
     */
    public static final String INPUTS_OF = "quorate.dev/inputs-of";

    /**
     * Annotation on PVCs: the image with which the member was last Ready. Unlike {@link #INPUTS}, it also counts for
     * another Ensemble that adopts the PVC.
     */
    public static final String IMAGE = "quorate.dev/image";

    /**
     * Annotation on data PVCs: the member's default memory request is its limit. Ensembles from before release 0.4.0 lack
     * it and keep their smaller request, because a larger one might not fit the node of their volume.
     */
    public static final String FULL_MEMORY_REQUEST = "quorate.dev/full-memory-request";

    /** Annotation on data PVCs and bootstrapped Ensembles: the ensemble's {@link Defaults}. It never changes. */
    public static final String DEFAULTS = "quorate.dev/defaults";

    /** Annotation on Ensembles: further namespaces that the default NetworkPolicy admits, or {@code *} for no policy. */
    public static final String CLIENT_NAMESPACES = EnsembleNames.CLIENT_NAMESPACES_ANNOTATION;

    /** Annotation on the default NetworkPolicy: it admits its namespace only until another policy selects the members. */
    public static final String TEMPORARY_ADMISSION = "quorate.dev/temporary-admission";

    /** Annotation on data PVCs: the member keeps its transaction log on a second PVC. It never changes. */
    public static final String SEPARATE_LOG = "quorate.dev/separate-log";

    /** Annotation on all objects: the keys of the common labels that they were given, separated by commas. */
    public static final String COMMON_LABELS = "quorate.dev/common-labels";

    /** Annotation on all objects: the keys of the common annotations that they were given, separated by commas. */
    public static final String COMMON_ANNOTATIONS = "quorate.dev/common-annotations";

    /** Annotation on Services: the hash of their entry in {@code spec.services}, which reveals a removed field. */
    public static final String SERVICE_HASH = "quorate.dev/service-hash";

    /** Annotation on Pods: the revision of the operator's own Pod template. A new revision restarts no member. */
    public static final String TEMPLATE_REVISION = "quorate.dev/template-revision";

    /** Annotation on Pods: the version of the last changed Secret. Setting it makes the kubelet refresh the mounts. */
    public static final String SECRET_VERSION = "quorate.dev/secret-version";

    /**
     * Prefix of an annotation on Ensembles, followed by the name of a namespace: the uid that the namespace had when it
     * got its first tenant. A later namespace of the same name gets no access.
     */
    public static final String TENANT_NAMESPACE = "tenant-namespace.quorate.dev/";

    /**
     * Annotation on Ensembles: the namespaces that have had a {@link #TENANT_NAMESPACE} annotation, separated by commas. It
     * tells an annotation that was removed to admit a namespace from one that was lost with all the others.
     */
    public static final String TENANT_NAMESPACES = "quorate.dev/tenant-namespaces";

    /** Finalizer on EnsembleTenants whose data is deleted with them. */
    public static final String DELETE_DATA = "quorate.dev/delete-data";

    static final String APP = "app.kubernetes.io/name";
    static final String INSTANCE = "app.kubernetes.io/instance";
    public static final String COMPONENT = "app.kubernetes.io/component";
    static final String MANAGED_BY = "app.kubernetes.io/managed-by";

    /** Labels on which the operator's selectors rely. A Pod template must not set them. */
    public static final Set<String> RESERVED = Set.of(APP, INSTANCE, COMPONENT, MANAGED_BY);

    private Labels() {}

    /** Returns the label of an object that the operator creates, but that belongs to no ensemble. */
    public static Map<String, String> managed() {
        return Map.of(MANAGED_BY, "quorate-operator");
    }

    /** Returns the labels of every object that the operator creates for an ensemble, except PVCs. */
    public static Map<String, String> common(ResourceNames names) {
        var labels = new TreeMap<>(selector(names));
        labels.putAll(managed());
        labels.put(ENSEMBLE, names.ensemble());
        return labels;
    }

    /**
     * Returns the id of the member to which a Pod or PVC belongs. The name must match too, because a copy under another
     * name has the same labels.
     *
     * @param nameOf maps a member id to the expected object name
     */
    public static Optional<Integer> memberId(HasMetadata object, IntFunction<String> nameOf) {
        try {
            return Optional.ofNullable(object.getMetadata().getLabels().get(MEMBER_ID))
                    .map(Integer::valueOf)
                    .filter(id -> nameOf.apply(id).equals(object.getMetadata().getName()));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** Returns the node on which the member's process may be running, or null if none is recorded for this PVC. */
    public static @Nullable String node(PersistentVolumeClaim pvc) {
        Map<String, String> annotations =
                Objects.requireNonNullElse(pvc.getMetadata().getAnnotations(), Map.of());
        String notedFor = annotations.get(NODE_CLAIM);
        return notedFor == null || notedFor.equals(pvc.getMetadata().getUid()) ? annotations.get(NODE) : null;
    }

    /** Returns {@link #selector} as a label selector string. */
    public static String selectorText(ResourceNames names) {
        return selector(names).entrySet().stream()
                .map(label -> label.getKey() + "=" + label.getValue())
                .collect(Collectors.joining(","));
    }

    /** Returns the labels that Services select. They never change during an ensemble's lifetime. */
    public static Map<String, String> selector(ResourceNames names) {
        return new TreeMap<>(EnsembleNames.memberLabels(names.ensemble()));
    }

    public static Optional<String> annotation(HasMetadata object, String key) {
        return Optional.ofNullable(object.getMetadata().getAnnotations()).map(all -> all.get(key));
    }

    /** Whether the object has this value in {@link #FOUNDED}. */
    public static boolean isBootstrappedAs(HasMetadata object, String value) {
        return annotation(object, FOUNDED).filter(value::equals).isPresent();
    }

    /** Reads {@link #RESTORED_AT}. An edited value counts as none. */
    public static Optional<Instant> restoredAt(HasMetadata ensemble) {
        try {
            return annotation(ensemble, RESTORED_AT).map(Instant::parse);
        } catch (DateTimeParseException edited) {
            return Optional.empty();
        }
    }

    public static boolean isStaged(PersistentVolumeClaim pvc) {
        return annotation(pvc, REMOVED).filter(STAGED::equals).isPresent();
    }
}
