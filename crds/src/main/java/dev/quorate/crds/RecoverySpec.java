package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Authorizes recovery after a majority of the voters is permanently lost. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RecoverySpec(
        @JsonPropertyDescription("The ids of permanently lost members, which are the numbers at the end of their Pod "
                + "names. The field only authorizes recovery, and has no effect while a quorum exists. Without a "
                + "quorum, the surviving member with the newest data becomes the only voter, and new members replace "
                + "the listed ones. Writes that only the listed members hold are lost. Ids are never reused, so the "
                + "list can stay in the spec. Remove the id of any member that came back, or a later recovery may "
                + "remove that member without confirmation.")
        @Required
        @ValidationRule(
                value = "self.all(id, id >= 1)",
                message = "recovery.lostMembers must contain member ids, which are the numbers at the "
                        + "end of the Pod names")
        List<Integer> lostMembers) {

    @SuppressWarnings("NullAway") // the decoder passes null for omitted fields
    public RecoverySpec(@Nullable List<Integer> lostMembers) {
        this.lostMembers = lostMembers == null ? List.of() : List.copyOf(lostMembers);
    }
}
