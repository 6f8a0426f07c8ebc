package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Required;
import org.jilt.Builder;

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
        String replacesClusterId) {
    /** Returns a builder that starts with this spec's fields. */
    public RestoreSpecBuilder toBuilder() {
        return RestoreSpecBuilder.from(this);
    }
}
