package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import java.util.List;
import java.util.Map;
import org.jilt.Builder;
import org.jspecify.annotations.Nullable;

/**
 * Additional settings for the member Pods. Containers, volumes and similar parts of the Pod API are plain maps: their
 * schemas would make the CRD too large for {@code kubectl apply}, so the operator validates them.
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
@Builder(factoryMethod = "empty", toBuilder = "from")
public record PodTemplate(
        @JsonPropertyDescription("Additional labels for the Pods.") @Nullable
        Map<String, String> labels,

        @JsonPropertyDescription("Additional annotations for the Pods.") @Nullable
        Map<String, String> annotations,

        @JsonPropertyDescription("The Pods' spec.affinity.") @Nullable
        Affinity affinity,

        @JsonPropertyDescription("The Pods' spec.tolerations.") @Nullable
        List<Toleration> tolerations,

        @JsonPropertyDescription("The Pods' spec.nodeSelector.") @Nullable
        Map<String, String> nodeSelector,

        @JsonPropertyDescription("The Pods' spec.topologySpreadConstraints. If omitted, the Pods are spread over "
                + "zones and nodes where possible.")
        @Nullable
        List<TopologySpreadConstraint> topologySpreadConstraints,

        @JsonPropertyDescription("The Pods' PriorityClass.") @Nullable
        String priorityClassName,

        @JsonPropertyDescription("The Pods' spec.imagePullSecrets.") @Nullable
        List<LocalObjectReference> imagePullSecrets,

        @JsonPropertyDescription("Always, IfNotPresent or Never. If omitted, it is IfNotPresent.") @Nullable
        String imagePullPolicy,

        @JsonPropertyDescription("The Pods' spec.securityContext, merged with the operator's default. The default "
                + "runs as user, group and fsGroup 10001 with the seccomp profile RuntimeDefault. An empty one ({}) "
                + "sets nothing. If OpenShift refuses the default ids, the operator lets it assign them.")
        @Nullable
        PodSecurityContext securityContext,

        @JsonPropertyDescription("The member container's securityContext, merged with the operator's default. The "
                + "default drops all capabilities, forbids privilege escalation and makes the root "
                + "file system read-only.")
        @Nullable
        Map<String, Object> containerSecurityContext,

        @JsonPropertyDescription("Additional environment variables for the member container. Names that start with "
                + "QUORATE_ are reserved.")
        @Nullable
        List<Map<String, Object>> env,

        @JsonPropertyDescription(
                "ConfigMaps and Secrets whose keys become environment variables of the member " + "container.")
        @Nullable
        List<Map<String, Object>> envFrom,

        @JsonPropertyDescription("Additional volumes for the Pods.") @Nullable
        List<Map<String, Object>> volumes,

        @JsonPropertyDescription("Additional volume mounts for the member container.") @Nullable
        List<Map<String, Object>> volumeMounts,

        @JsonPropertyDescription("Containers that run to completion before the sidecars and the member start.")
        @Nullable
        List<Map<String, Object>> initContainers,

        @JsonPropertyDescription("Containers that run beside the member. They are native sidecars: they start before "
                + "the member and stop after it.")
        @Nullable
        List<Map<String, Object>> sidecars,

        @JsonPropertyDescription("An existing ServiceAccount for the Pods. If omitted, they use NAME-members, which "
                + "the operator creates.")
        @Nullable
        String serviceAccountName,

        @JsonPropertyDescription(
                "Whether the ServiceAccount's token is mounted, for sidecars that need it. If " + "omitted, it is not.")
        @Nullable
        Boolean automountServiceAccountToken,

        @JsonPropertyDescription("The Pods' spec.dnsPolicy. Members must still resolve the cluster's Service names.")
        @Nullable
        String dnsPolicy,

        @JsonPropertyDescription("The Pods' spec.dnsConfig.") @Nullable
        Map<String, Object> dnsConfig,

        @JsonPropertyDescription("The Pods' spec.hostAliases.") @Nullable
        List<Map<String, Object>> hostAliases,

        @JsonPropertyDescription("The Pods' RuntimeClass.") @Nullable
        String runtimeClassName,

        @JsonPropertyDescription("The scheduler that places the Pods. If omitted, it is the default scheduler.")
        @Nullable
        String schedulerName,

        @JsonPropertyDescription(
                "If false, the Pods run in a user namespace, which their nodes and volumes must support.")
        @Nullable
        Boolean hostUsers) {

    /** Returns a template that adds nothing to the operator's defaults. */
    public static PodTemplate empty() {
        return PodTemplateBuilder.empty().build();
    }

    /** Returns a builder that starts with this template's fields. */
    public PodTemplateBuilder toBuilder() {
        return PodTemplateBuilder.from(this);
    }
}
