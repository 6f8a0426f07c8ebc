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
import org.jspecify.annotations.Nullable;

/** Additional metadata, scheduling and security settings for the member Pods. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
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

        @JsonPropertyDescription("The Pods' spec.securityContext, replacing the operator's default. An empty one ({}) "
                + "lets the cluster assign the user and group, as OpenShift requires.")
        @Nullable
        PodSecurityContext securityContext) {

    /** Returns a template that adds nothing to the operator's defaults. */
    public static PodTemplate empty() {
        return new PodTemplate(null, null, null, null, null, null, null, null, null, null);
    }
}
