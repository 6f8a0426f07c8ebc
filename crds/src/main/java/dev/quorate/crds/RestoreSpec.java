package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Required;
import org.jilt.Builder;
import org.jspecify.annotations.Nullable;

/** A request to replace the data of an existing ensemble with a backup. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
@Builder(factoryMethod = "empty", toBuilder = "from")
public record RestoreSpec(
        @JsonPropertyDescription("The backup to restore.") @Required
        BackupSource fromBackup,

        @JsonPropertyDescription("The status.clusterId whose data the backup replaces. The request is ignored for any "
                + "other cluster. A restore gives the ensemble a new cluster id, so the request acts only once.")
        @Required
        String replacesClusterId,

        @JsonPropertyDescription(
                "When you asked, such as 2026-03-01T12:00:00Z. It only tells requests apart: a request that "
                        + "has ended never runs again, so change this value for another try.")
        @Nullable
        String requestedAt) {
    /** Returns a builder that starts with this spec's fields. */
    public RestoreSpecBuilder toBuilder() {
        return RestoreSpecBuilder.from(this);
    }
}
