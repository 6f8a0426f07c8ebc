package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import org.jspecify.annotations.Nullable;

/** The settings of an ensemble's Services. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ServicesSpec(
        @JsonPropertyDescription("The Service NAME-client, which selects the Ready members.") @Nullable
        ServiceTemplate client,

        @JsonPropertyDescription("The Service NAME-leader, which selects the leader.") @Nullable
        ServiceTemplate leader,

        @JsonPropertyDescription("The headless Service NAME-members, through which members find each other.") @Nullable
        ServiceMetadata members,

        @JsonPropertyDescription("The headless Service NAME-metrics, through which members are scraped.") @Nullable
        ServiceMetadata metrics,

        @JsonPropertyDescription("Whether /zookeeper/config lists the members' client addresses. Curator replaces "
                + "its connect string with them, and before 5.6 drops its chroot. They resolve only inside the "
                + "cluster. If omitted, a new ensemble lists none. An ensemble that lists them keeps them, unless "
                + "a Service has the type NodePort or LoadBalancer, or the client Service has a "
                + "trafficDistribution. A change restarts no member.")
        @Nullable
        Boolean advertiseMembers) {}
