package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import org.jspecify.annotations.Nullable;

/** Who can reach an Ensemble, in sentences for people. A refused client sees only a timeout. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record AccessStatus(
        @JsonPropertyDescription("Which clients the operator's NetworkPolicy admits and how to add a namespace, or "
                + "why there is no such policy.")
        String clients,

        @JsonPropertyDescription("How to encrypt the peer and admin ports of an Ensemble from before release 0.9.0. "
                + "Absent if spec.tls is set, or TLS is its default.")
        @Nullable
        String encryption) {}
