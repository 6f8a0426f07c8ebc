package dev.quorate.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Which connections use TLS, and where the members' certificate comes from. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record TlsSpec(
        @JsonPropertyDescription("Mutual TLS between members. Required: members use only TLS. Disabled: they use "
                + "only plain text. The operator passes through the other two values by itself. With both, members "
                + "accept TLS and plain text; they connect in plain text with Optional, and with TLS with Preferred. "
                + "Default: Required.")
        @Default("Required")
        PeerMode peers,

        @JsonPropertyDescription("HTTPS on the admin port. With Required, only /livez, /readyz and /metrics still "
                + "answer plain HTTP. Default: Required.")
        @Default("Required")
        AdminMode admin,

        @JsonPropertyDescription("TLS on the client port. Required: only TLS. Optional: TLS and plain text. "
                + "Disabled: only plain text. A running ensemble stays at Optional while clients are connected that "
                + "the new value would lock out. Default: Required.")
        @Default("Required")
        ClientMode clients,

        @JsonPropertyDescription("Whether TLS clients present a certificate, which a CA in ca.crt must have issued. "
                + "None: they are not asked. Want: they may. Need: they must. Default: None.")
        @Default("None")
        ClientAuth clientAuth,

        @JsonPropertyDescription("A Secret with the keys tls.crt, tls.key and ca.crt, which you keep up to date. If "
                + "this and issuerRef are omitted, the operator runs a CA for the ensemble.")
        @Nullable
        @ValidationRule(
                value = "self.size() <= 253 && self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')",
                message = "tls.secretName must be the name of a Secret in the Ensemble's namespace")
        String secretName,

        @JsonPropertyDescription("The cert-manager issuer from which the operator requests the certificate. The "
                + "issuer must provide ca.crt.")
        @Nullable
        IssuerRef issuerRef,

        @JsonPropertyDescription("Additional DNS names for a certificate from the operator's CA or from issuerRef, "
                + "such as that of a load balancer. The names of the ensemble's Services and members are always "
                + "included.")
        @Nullable
        List<String> dnsNames,

        @JsonPropertyDescription("How long a certificate from the operator's CA or from issuerRef is valid. It is "
                + "renewed after two thirds of that time. Default: 90.")
        @Default("90")
        @ValidationRule(
                value = "self >= 1 && self <= 3650",
                message = "tls.certificateValidityDays must be from 1 to 3650")
        Integer certificateValidityDays,

        @JsonPropertyDescription(
                "How long the operator's CA is valid. It is rotated after two thirds of that time. " + "Default: 1825.")
        @Default("1825")
        @ValidationRule(value = "self >= 1 && self <= 7300", message = "tls.caValidityDays must be from 1 to 7300")
        Integer caValidityDays,

        @JsonPropertyDescription("How long a new CA is published before members present a certificate from it, and "
                + "how long the old CA stays trusted afterward. Clients must load the new ca.crt within this time. "
                + "Default: 604800 (7 days).")
        @Default("604800")
        @ValidationRule(
                value = "self >= 0 && self <= 31536000",
                message = "tls.caOverlapSeconds must be from 0 to 31536000 (one year)")
        Integer caOverlapSeconds) {

    /** The default of {@code certificateValidityDays}. */
    public static final int DEFAULT_CERTIFICATE_VALIDITY_DAYS = 90;

    /** The default of {@code caValidityDays}. */
    public static final int DEFAULT_CA_VALIDITY_DAYS = 1825;

    /** The default of {@code caOverlapSeconds}. */
    public static final int DEFAULT_CA_OVERLAP_SECONDS = 604_800;

    /** How members connect to each other. Members in adjacent modes can talk to each other. */
    public enum PeerMode {
        Disabled,
        Optional,
        Preferred,
        Required
    }

    /** Whether the admin port speaks HTTPS. */
    public enum AdminMode {
        Disabled,
        Required
    }

    /** What the client port accepts. */
    public enum ClientMode {
        Disabled,
        Optional,
        Required
    }

    /** Whether clients present a certificate, with the values of ZooKeeper's {@code ssl.clientAuth}. */
    public enum ClientAuth {
        None,
        Want,
        Need
    }

    @SuppressWarnings("NullAway") // the decoder passes null for omitted fields
    public TlsSpec {
        peers = peers == null ? PeerMode.Required : peers;
        admin = admin == null ? AdminMode.Required : admin;
        clients = clients == null ? ClientMode.Required : clients;
        clientAuth = clientAuth == null ? ClientAuth.None : clientAuth;
        certificateValidityDays =
                certificateValidityDays == null ? DEFAULT_CERTIFICATE_VALIDITY_DAYS : certificateValidityDays;
        caValidityDays = caValidityDays == null ? DEFAULT_CA_VALIDITY_DAYS : caValidityDays;
        caOverlapSeconds = caOverlapSeconds == null ? DEFAULT_CA_OVERLAP_SECONDS : caOverlapSeconds;
    }

    /** Returns the meaning of {@code tls: {}}: TLS on every port, with the operator's CA. */
    @SuppressWarnings("NullAway") // null selects the default
    public static TlsSpec defaults() {
        return new TlsSpec(null, null, null, null, null, null, null, null, null, null);
    }
}
