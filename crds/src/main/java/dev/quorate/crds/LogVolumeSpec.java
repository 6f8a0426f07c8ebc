package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.ValidationRule;
import org.jspecify.annotations.Nullable;

/** A separate volume for each member's transaction log. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record LogVolumeSpec(
        @JsonPropertyDescription("The size of each member's log volume, for example 5Gi.")
        @Required
        @ValidationRule(
                value = StorageSpec.IS_SIZE,
                message = "storage.log.size must be a quantity of bytes such as 500Mi or 10Gi")
        String size,

        @JsonPropertyDescription("The StorageClass of the log PVCs. If omitted, the cluster's default class is used.")
        @Nullable
        String className) {}
