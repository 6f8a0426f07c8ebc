package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.ValidationRule;
import org.jspecify.annotations.Nullable;

/** The destination of an ensemble's backups, and their schedule. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record BackupSpec(
        @JsonPropertyDescription("Where backups are written. An EnsembleBackup can name another destination.")
        @Required
        @ValidationRule(value = BackupStorage.RULE, message = BackupStorage.MESSAGE)
        BackupStorage destination,

        @JsonPropertyDescription("When to take a backup, in the syntax of a CronJob. If omitted, backups are taken "
                + "only on request.")
        @Pattern("^ *(@[a-z]+( [0-9a-z]+)?|[^ ]+( +[^ ]+){4}) *$")
        @Nullable
        String schedule,

        @JsonPropertyDescription("The time zone of the schedule, such as Europe/Berlin. If omitted, UTC.") @Nullable
        String timeZone,

        @JsonPropertyDescription("How many scheduled backups to keep. Older ones are deleted after each new one has "
                + "been verified. Backups on request are never deleted. Default: 7.")
        @Default("7")
        @Min(1)
        @Max(1000)
        Integer keep,

        @JsonPropertyDescription("The age of the last good backup at which the alert QuorateBackupTooOld fires. It "
                + "applies only with a schedule. Default: 26.")
        @Default("26")
        @Min(1)
        @Max(8784)
        Integer maxAgeHours) {

    @SuppressWarnings("NullAway") // the decoder passes null for omitted fields
    public BackupSpec {
        keep = keep == null ? 7 : keep;
        maxAgeHours = maxAgeHours == null ? 26 : maxAgeHours;
    }
}
