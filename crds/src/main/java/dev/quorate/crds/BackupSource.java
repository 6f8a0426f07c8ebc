package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.ValidationRule;

/** One backup to restore. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record BackupSource(
        @JsonPropertyDescription("Where the backup is kept, as in the destination that it was written to.")
        @Required
        @ValidationRule(value = BackupStorage.RULE, message = BackupStorage.MESSAGE)
        BackupStorage source,

        @JsonPropertyDescription(
                "The backup's file, relative to the source's folder. It is status.file of an " + "EnsembleBackup.")
        @Required
        @Pattern("^[^/].*[^/]$")
        String file) {}
