package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import org.jspecify.annotations.Nullable;

/** The progress of a TLS change, and the members' certificate. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record TlsStatus(
        @JsonPropertyDescription(
                "The value of spec.tls.peers that members run with. While they differ, it is the least "
                        + "strict one.")
        String peers,

        @JsonPropertyDescription("The same for spec.tls.admin.")
        String admin,

        @JsonPropertyDescription("The same for spec.tls.clients.")
        String clients,

        @JsonPropertyDescription("The state of the certificate. Missing: there is none yet. TrustingNewCa: members "
                + "and clients are given a new CA. Loading: members are loading a new certificate or CA bundle. "
                + "RetiringOldCa: the old CA is still trusted. Current: nothing is left to do.")
        String certificate,

        @JsonPropertyDescription("When the members' certificate or its CA expires.") @Nullable
        String notAfter,

        @JsonPropertyDescription("The CAs of the admin port's certificate, in PEM. Absent if the binding Secret "
                + "holds them, as it does with client TLS.")
        @Nullable
        String adminCa) {}
