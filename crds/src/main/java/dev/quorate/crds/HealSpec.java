package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.ValidationRule;
import org.jspecify.annotations.Nullable;

/** Configures the automatic replacement of lost members. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record HealSpec(
        @JsonPropertyDescription("How long a lost member may be down before the operator replaces it. A member is "
                + "lost if it is not serving and cannot come back by itself: its node or volume is gone, its data is "
                + "damaged, or it cannot reach the other members. The replacement gets a new id and an empty volume, "
                + "and synchronizes from the ensemble. If omitted, members are replaced only if their PVC is deleted, "
                + "or on request with the annotation quorate.dev/replace.")
        @Nullable
        @ValidationRule(
                value = "self >= 60 && self <= 31536000",
                message = "heal.replaceAfterSeconds must be from 60 to 31536000, because most lost "
                        + "members come back within minutes")
        Integer replaceAfterSeconds) {

    /** Returns the default, which replaces members only on request. */
    public static HealSpec defaults() {
        return new HealSpec(null);
    }
}
