package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import org.jspecify.annotations.Nullable;

/** A location for backups: a folder on an existing PVC. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record PvcStorage(
        @JsonPropertyDescription("The name of the PVC. The operator neither creates nor deletes it.") @Required
        String claimName,

        @JsonPropertyDescription("The folder on the volume. If omitted, its root.")
        @Pattern("^/?([-_A-Za-z0-9][-._A-Za-z0-9]*/?)*$")
        @Nullable
        String path) {}
