package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;

/** Names the Secret that tells applications how to connect, as defined by the Service Binding Specification. */
@JsonIgnoreProperties(ignoreUnknown = true)
public record BindingStatus(
        @JsonPropertyDescription("The name of the Secret in the Ensemble's namespace. It has the keys type, provider, "
                + "host, port, uri and connection-string.")
        String name) {}
