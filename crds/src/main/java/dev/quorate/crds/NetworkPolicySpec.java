package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The sources that may connect to the members. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record NetworkPolicySpec(
        @JsonPropertyDescription("The sources that may connect to the client port, as in the from list of a "
                + "NetworkPolicy. The namespaces in spec.tenants always may. No other client can connect.")
        @Nullable
        List<NetworkPolicyPeer> clients,

        @JsonPropertyDescription("The sources that may connect to the admin port, such as Prometheus. The operator "
                + "and the backup Jobs always may.")
        @Nullable
        List<NetworkPolicyPeer> admin) {}
