package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Additional labels and annotations for a headless Service. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ServiceMetadata(
        @JsonPropertyDescription("Additional labels for the Service.") @Nullable
        Map<String, String> labels,

        @JsonPropertyDescription("Additional annotations for the Service.") @Nullable
        Map<String, String> annotations) {}
