package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Required;
import org.jspecify.annotations.Nullable;

/** A reference to a cert-manager issuer, as in a Certificate. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record IssuerRef(
        @JsonPropertyDescription("The issuer's name.") @Required
        String name,

        @JsonPropertyDescription("The issuer's kind, such as ClusterIssuer. If omitted, it is Issuer.") @Nullable
        String kind,

        @JsonPropertyDescription("The API group of an external issuer. If omitted, it is cert-manager.io.") @Nullable
        String group) {}
