package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Required;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Restricts when the operator may disrupt serving members to apply a spec change. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record MaintenanceSpec(
        @JsonPropertyDescription("The time zone of the windows, for example Europe/Berlin. Default: UTC.")
        @Default("UTC")
        String timeZone,

        @JsonPropertyDescription("The maintenance windows. A step that starts in a window may finish after it. The "
                + "remaining steps wait for the next window.")
        @Required
        List<MaintenanceWindow> windows) {

    @SuppressWarnings("NullAway") // the decoder passes null for omitted fields
    public MaintenanceSpec(@Nullable String timeZone, @Nullable List<MaintenanceWindow> windows) {
        this.timeZone = timeZone == null ? "UTC" : timeZone;
        this.windows = windows == null ? List.of() : List.copyOf(windows);
    }
}
