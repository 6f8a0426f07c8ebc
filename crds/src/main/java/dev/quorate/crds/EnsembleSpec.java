package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jilt.Builder;
import org.jspecify.annotations.Nullable;

/**
 * The desired state of an Ensemble. The API server fills in the schema's defaults for omitted fields. The constructor
 * applies the same defaults for callers that build a spec without an API server.
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
@ValidationRule(
        value = "!(has(self.image) && has(self.rolloutName))",
        message = "spec must have at most one of image and rolloutName: remove image to follow the rollout")
@ValidationRule(
        value =
                "!(has(self.tenants) && has(self.config) && 'skipACL' in self.config && self.config['skipACL'] == 'yes')",
        message = "tenants must not be combined with config.skipACL, which lets every client use all data")
@Builder(factoryMethod = "empty", toBuilder = "from")
public record EnsembleSpec(
        @JsonPropertyDescription("The number of members. The largest odd number of them, up to maxVoters, are voters. "
                + "The rest are observers, which serve clients but do not vote. The ensemble is available while a "
                + "majority of the voters is up, so 3 tolerate the loss of one and 5 the loss of two. It can be "
                + "changed at any time, also with kubectl scale. Default: 3.")
        @Default("3")
        @ValidationRule(
                value = "self >= 1 && self <= 99",
                message = "replicas must be from 1 to 99: choose 3 to tolerate the loss of one member, "
                        + "or 5 to tolerate the loss of two. To stop all members, set hibernated: true")
        Integer replicas,

        @JsonPropertyDescription("The maximum number of voters. Additional members are observers. The limit is 7, "
                + "because each write waits for a majority of the voters. An even number is rounded down to an odd "
                + "one. Default: 7.")
        @Default("7")
        @ValidationRule(
                value = "self >= 1 && self <= 7",
                message = "maxVoters must be from 1 to 7, because each write waits for a majority of the " + "voters")
        Integer maxVoters,

        @JsonPropertyDescription("The members' container image, as REGISTRY/ensemble:VERSION. If omitted, a new "
                + "ensemble gets the server image of the operator's release, and an existing one keeps the image that "
                + "its members last ran. An operator upgrade never changes it: set this field or rolloutName to upgrade the "
                + "members.")
        @JsonInclude(JsonInclude.Include.NON_EMPTY)
        @ValidationRule(
                value = "self.size() > 0 && self.size() <= 1024",
                message = "image must name a container image of at most 1024 characters, as "
                        + "REGISTRY/ensemble:VERSION")
        String image,

        @JsonPropertyDescription("The persistent volume of each member. It holds all of the member's durable state.")
        @Default("{}")
        StorageSpec storage,

        @JsonPropertyDescription("The CPU and memory of each member, as in a container. A resource with neither a "
                + "request nor a limit gets a request of 100m CPU or 1Gi memory, because a busy node can otherwise "
                + "stall or evict a member. An ensemble that an operator before 0.4.0 created keeps 256Mi. The default memory limit is 1Gi, or the request if that is higher. "
                + "The member derives its heap from the limit, unless jvm.heapPercent is set.")
        @Nullable
        ResourceSpec resources,

        @JsonPropertyDescription("Server settings by their names in zoo.cfg. Every setting is allowed, except for "
                + "files, ports, addresses, secrets and those that the operator manages. Values are strings, so quote "
                + "numbers and booleans. Running members apply maxClientCnxns, snapCount, 4lw.commands.whitelist, "
                + "quorate.logLevel, quorate.onDivergence and quorate.slowRequestMs immediately. "
                + "Changing any other setting causes a "
                + "rolling restart.")
        @Nullable
        @ValidationRule(
                value = SettingsRules.TIMEOUTS,
                message = "config.minSessionTimeout must not be greater than config.maxSessionTimeout")
        Map<String, String> config,

        @JsonPropertyDescription(
                "Additional metadata, scheduling, security settings and containers for the member " + "Pods.")
        @Nullable
        PodTemplate podTemplate,

        @JsonPropertyDescription("Stops the operator from adding, removing or restarting members to apply a spec "
                + "change. A change in progress stays where it is. Lost members are still restarted. Default: false.")
        @Default("false")
        Boolean paused,

        @JsonPropertyDescription("How long a member may take to become Ready after a restart for a spec change. After "
                + "this many seconds the rolling update is reported as halted. No other member is restarted until "
                + "the member is Ready or the spec changes. Default: 600.")
        @Default("600")
        @ValidationRule(
                value = "self >= 10 && self <= 86400",
                message = "readyTimeoutSeconds must be from 10 to 86400: allow enough time for a member "
                        + "to replay its log and catch up")
        Integer readyTimeoutSeconds,

        @JsonPropertyDescription("How long all members must serve on a new release before its feature level is "
                + "activated. Until then you can roll back to the previous image. Activation cannot be undone. "
                + "Default: 3600.")
        @Default("3600")
        @ValidationRule(
                value = "self >= 0 && self <= 31536000",
                message = "levelSettleSeconds must be from 0 to 31536000 (one year)")
        Integer levelSettleSeconds,

        @JsonPropertyDescription("Automatic replacement of lost members.") @Default("{}")
        HealSpec heal,

        @JsonPropertyDescription("When the operator may restart or replace serving members and expand volumes. If "
                + "omitted, it may do so at any time. Scaling and the recovery of lost members never wait for a "
                + "window.")
        @Nullable
        MaintenanceSpec maintenance,

        @JsonPropertyDescription("Authorizes recovery after a majority of the voters is permanently lost.") @Nullable
        RecoverySpec recovery,

        @JsonPropertyDescription("The heap size and other options of the members' JVM.") @Nullable
        JvmSpec jvm,

        @JsonPropertyDescription("Requests a rolling restart whenever it gets a new value, for example the current "
                + "time. Removing it restarts no member.")
        @Nullable
        String restartedAt,

        @JsonPropertyDescription(
                "Stops all members and keeps their data. Set it to false or remove it to start them " + "again.")
        @Nullable
        Boolean hibernated,

        @JsonPropertyDescription("The type, labels and annotations of the Services.") @Nullable
        ServicesSpec services,

        @JsonPropertyDescription(
                "Labels for every object of the ensemble, including Pods and PVCs. A change " + "restarts no member.")
        @Nullable
        Map<String, String> commonLabels,

        @JsonPropertyDescription("Annotations for every object of the ensemble, including Pods and PVCs. A change "
                + "restarts no member.")
        @Nullable
        Map<String, String> commonAnnotations,

        @JsonPropertyDescription("Encrypts the connections of members, clients and the operator. An empty value ({}) "
                + "requires TLS on every port, with certificates from a CA that the operator runs. A running "
                + "ensemble switches TLS on or off in up to four rolling updates. If omitted, a new Ensemble "
                + "requires TLS on the peer and admin ports.")
        @Nullable
        @ValidationRule(
                value = "!(has(self.secretName) && has(self.issuerRef))",
                message = "tls must have at most one of secretName and issuerRef")
        @ValidationRule(
                value = "self.clientAuth != 'Need' || has(self.secretName) || has(self.issuerRef)",
                message = "tls.clientAuth Need must be combined with secretName or issuerRef, because the "
                        + "operator's CA issues no client certificates")
        TlsSpec tls,

        @JsonPropertyDescription("Creates a NetworkPolicy that blocks all connections to the members except the "
                + "listed ones and those that the ensemble itself needs. If omitted, a new Ensemble admits clients from its own "
                + "namespace and its tenants'. See status.access.")
        @Nullable
        NetworkPolicySpec networkPolicy,

        @JsonPropertyDescription(
                "The destination and the schedule of backups. Deleting the Ensemble deletes no backup.")
        @Nullable
        BackupSpec backup,

        @JsonPropertyDescription(
                "The data with which a new ensemble starts. It has no effect once the ensemble has " + "PVCs.")
        @Nullable
        BootstrapSpec bootstrap,

        @JsonPropertyDescription("The superuser, the SASL users and Kerberos, and whether clients must authenticate. "
                + "A change of these fields causes a rolling restart.")
        @Nullable
        AuthSpec auth,

        @JsonPropertyDescription("The zones in which the leader should run, the best first. They are values of the "
                + "Node label topology.kubernetes.io/zone. Once all members have served for a minute, the operator "
                + "hands leadership over to a healthy voter in a better zone. Elections ignore the list, and it does "
                + "not affect where Pods run. A change restarts no member.")
        @Nullable
        List<String> preferredLeaderZones,

        @JsonPropertyDescription("Whether the operator evens out the client connections after a member has restarted "
                + "or joined. Members with too many connections close a few at a time, and those clients reconnect "
                + "with their sessions. Leave it off for clients that give up their session at a disconnect, such as "
                + "Vitess. A change restarts no member.")
        @Nullable
        Boolean rebalanceClients,

        @JsonPropertyDescription("The EnsembleRollout, in the operator's namespace, that chooses the image instead of "
                + "spec.image. It also decides when the feature level may be raised.")
        @Nullable
        @ValidationRule(
                value = "self.matches('^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$')",
                message = "rolloutName must be the name of an EnsembleRollout, without a namespace")
        String rolloutName,

        @JsonPropertyDescription("Which namespaces may share this ensemble through EnsembleTenants, and their largest "
                + "limits. If omitted, none may. A change restarts no member.")
        @Nullable
        TenantsSpec tenants,

        @JsonPropertyDescription("Replaces all data with a backup, once. kubectl quorate restore sets it. The members "
                + "serve until the backup is verified, and their PVCs are kept. All sessions expire.")
        @Nullable
        RestoreSpec restore) {

    /** The default of {@code replicas}. */
    public static final int DEFAULT_REPLICAS = 3;

    /** The default of {@code readyTimeoutSeconds}. */
    public static final int DEFAULT_READY_TIMEOUT_SECONDS = 600;

    /** The default of {@code levelSettleSeconds}. */
    public static final int DEFAULT_LEVEL_SETTLE_SECONDS = 3600;

    /** The default of {@code maxVoters}. */
    public static final int DEFAULT_MAX_VOTERS = 7;

    @SuppressWarnings("NullAway") // the decoder passes null for omitted fields
    public EnsembleSpec {
        replicas = replicas == null ? DEFAULT_REPLICAS : replicas;
        maxVoters = maxVoters == null ? DEFAULT_MAX_VOTERS : maxVoters;
        image = image == null ? "" : image;
        storage = storage == null ? StorageSpec.defaults() : storage;
        paused = paused != null && paused;
        readyTimeoutSeconds = readyTimeoutSeconds == null ? DEFAULT_READY_TIMEOUT_SECONDS : readyTimeoutSeconds;
        levelSettleSeconds = levelSettleSeconds == null ? DEFAULT_LEVEL_SETTLE_SECONDS : levelSettleSeconds;
        heal = heal == null ? HealSpec.defaults() : heal;
    }

    /** Returns a spec with the given fields and defaults for all others. */
    public static EnsembleSpec of(int replicas, String image, StorageSpec storage) {
        return EnsembleSpecBuilder.empty()
                .replicas(replicas)
                .image(image)
                .storage(storage)
                .build();
    }

    /** Returns a builder that starts with this spec's fields. */
    public EnsembleSpecBuilder toBuilder() {
        return EnsembleSpecBuilder.from(this);
    }

    /** Returns the number of voters: the largest odd number up to {@code replicas} and {@code maxVoters}. */
    public int voters() {
        int most = Math.min(replicas, maxVoters);
        return most - (most + 1) % 2;
    }

    /** Returns the backup from which a new ensemble starts. */
    public Optional<BackupSource> backupToRestore() {
        return Optional.ofNullable(bootstrap).map(BootstrapSpec::fromBackup);
    }

    /** Returns the ids of the members that quorum recovery is authorized to remove. */
    public List<Integer> lostMembers() {
        return recovery == null ? List.of() : recovery.lostMembers();
    }
}
