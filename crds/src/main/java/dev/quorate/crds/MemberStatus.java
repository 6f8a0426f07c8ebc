package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Required;
import org.jspecify.annotations.Nullable;

/** The observed state of one member. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record MemberStatus(
        @JsonPropertyDescription("The member's id, which is never reused.") @Required
        int id,

        @JsonPropertyDescription("The name of the member's Pod.") @Required
        String pod,

        @JsonPropertyDescription("The role that the member reports. One of leader, follower, observer, looking, "
                + "founding (bootstrapping) or stopped, or unknown if the member does not respond.")
        @Required
        String role,

        @JsonPropertyDescription("Whether the member is in sync with a quorum and its Pod is Ready.") @Required
        boolean ready,

        @JsonPropertyDescription("The zone of the member's node. It is absent if the operator does not know one.")
        @Nullable
        String zone) {}
