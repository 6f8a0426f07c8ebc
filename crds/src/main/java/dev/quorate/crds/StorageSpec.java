package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.ValidationRule;
import org.jspecify.annotations.Nullable;

/** The persistent volume of each member. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record StorageSpec(
        @JsonPropertyDescription("The size of each member's volume, for example 500Mi. Default: 10Gi.")
        @Default("10Gi")
        @ValidationRule(
                value = StorageSpec.IS_SIZE,
                message = "storage.size must be a quantity of bytes such as 500Mi or 10Gi")
        String size,

        @JsonPropertyDescription("The StorageClass of the PVCs. If omitted, the cluster's default class is used.")
        @Nullable
        String className,

        @JsonPropertyDescription("What happens to the PVCs when the Ensemble is deleted or a member is removed. "
                + "Retain keeps them, so an Ensemble recreated with the same name gets its data back. Delete deletes "
                + "them and their data. The policy can be changed at any time. Default: Retain.")
        @Default("Retain")
        ClaimPolicy claimPolicy,

        @JsonPropertyDescription("The access mode of PVCs created from now on. With ReadWriteOncePod, which most CSI "
                + "drivers support, Kubernetes itself prevents a second Pod from using the volume. If omitted, it is "
                + "ReadWriteOnce, which every driver supports.")
        @Nullable
        AccessMode accessMode,

        @JsonPropertyDescription("A separate volume for each member's transaction log. Adding or removing it, or "
                + "changing its class, replaces the members one at a time. If omitted, the log is on the data volume.")
        @Nullable
        LogVolumeSpec log) {

    /** The default of {@code size}. */
    public static final String DEFAULT_SIZE = "10Gi";

    /** The validation rule for the size of a volume. */
    static final String IS_SIZE = "self.matches('^[1-9][0-9]*([.][0-9]+)?(k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$')";

    /** What happens to a PVC when the Ensemble is deleted or its member is removed. */
    public enum ClaimPolicy {
        Retain,
        Delete
    }

    /** Whether the Pods of one node, or only one Pod, may use a volume at a time. */
    public enum AccessMode {
        ReadWriteOnce,
        ReadWriteOncePod
    }

    /** Returns the default size and StorageClass, with the policy {@code Retain}. */
    public static StorageSpec defaults() {
        return of(null, null, null);
    }

    /** Returns a spec with the default access mode, which every driver supports. Null selects the default. */
    public static StorageSpec of(@Nullable String size, @Nullable String className, @Nullable ClaimPolicy claimPolicy) {
        return new StorageSpec(size, className, claimPolicy, null, null);
    }

    /** Creates a spec. Null selects the default. */
    @SuppressWarnings("NullAway") // the parameters of a canonical constructor carry the types of the components
    public StorageSpec(
            @Nullable String size,
            @Nullable String className,
            @Nullable ClaimPolicy claimPolicy,
            @Nullable AccessMode accessMode,
            @Nullable LogVolumeSpec log) {
        this.size = size == null ? DEFAULT_SIZE : size;
        this.className = className;
        this.claimPolicy = claimPolicy == null ? ClaimPolicy.Retain : claimPolicy;
        this.accessMode = accessMode;
        this.log = log;
    }

    /** Returns a copy with another log volume, or with none. */
    public StorageSpec withLog(@Nullable LogVolumeSpec other) {
        return new StorageSpec(size, className, claimPolicy, accessMode, other);
    }
}
