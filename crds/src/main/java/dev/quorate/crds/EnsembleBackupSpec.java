package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.ValidationRule;
import org.jspecify.annotations.Nullable;

/** A request for one backup. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record EnsembleBackupSpec(
        @JsonPropertyDescription("The name of the Ensemble, in the same namespace.")
        @Required
        @Pattern("^[a-z]([-a-z0-9]{0,38}[a-z0-9])?$")
        String ensemble,

        @JsonPropertyDescription("Where the backup is written. If omitted, spec.backup.destination of the Ensemble.")
        @ValidationRule(value = BackupStorage.RULE, message = BackupStorage.MESSAGE)
        @Nullable
        BackupStorage destination,

        @JsonPropertyDescription("Backs up the tree as it was at this RFC 3339 time or hexadecimal zxid. The members "
                + "must still have their log from then. If omitted, the current tree.")
        @Pattern("^(0x[0-9a-fA-F]{1,16}|[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:.]+(Z|[-+][0-9:]+))$")
        @Nullable
        String at) {}
