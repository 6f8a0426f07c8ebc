package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import java.util.List;
import java.util.Map;
import org.jilt.Builder;
import org.jspecify.annotations.Nullable;

/** The type and the metadata of a Service for clients. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
@Builder(factoryMethod = "empty", toBuilder = "from")
public record ServiceTemplate(
        @JsonPropertyDescription("The Service's type. If omitted, it is ClusterIP.") @Nullable
        Type type,

        @JsonPropertyDescription("Additional labels for the Service.") @Nullable
        Map<String, String> labels,

        @JsonPropertyDescription("Additional annotations for the Service.") @Nullable
        Map<String, String> annotations,

        @JsonPropertyDescription("The node port of the client port, for the types NodePort and LoadBalancer. If "
                + "omitted, Kubernetes assigns one.")
        @Nullable
        @Min(1)
        @Max(65535)
        Integer nodePort,

        @JsonPropertyDescription("The Service's spec.externalTrafficPolicy. With Local, members see the clients' own "
                + "addresses, which maxClientCnxns and ip ACLs need.")
        @Nullable
        TrafficPolicy externalTrafficPolicy,

        @JsonPropertyDescription("The Service's spec.loadBalancerClass.") @Nullable
        String loadBalancerClass,

        @JsonPropertyDescription("The CIDR ranges that may connect to the load balancer.") @Nullable
        List<String> loadBalancerSourceRanges,

        @JsonPropertyDescription("Sends each client to a member in its own zone, if one is Ready. Both values mean the "
                + "same. The Service always gets PreferClose, which Kubernetes accepts from 1.31 on.")
        @Nullable
        TrafficDistribution trafficDistribution) {

    /** The types of Service that select Pods. */
    public enum Type {
        ClusterIP,
        NodePort,
        LoadBalancer
    }

    /** Whether a node forwards external traffic to the members on all nodes, or only to its own. */
    public enum TrafficPolicy {
        Cluster,
        Local
    }

    /** Kubernetes' name for routing within a zone, and its older name. */
    public enum TrafficDistribution {
        PreferSameZone,
        PreferClose
    }

    /** Returns a builder that starts with this template's fields. */
    public ServiceTemplateBuilder toBuilder() {
        return ServiceTemplateBuilder.from(this);
    }

    /** Whether clients outside the cluster can reach the Service. */
    public boolean reachesOutside() {
        return type != null && type != Type.ClusterIP;
    }
}
