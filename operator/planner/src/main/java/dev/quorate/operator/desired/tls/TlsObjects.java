package dev.quorate.operator.desired.tls;

import dev.quorate.crds.EnsembleNames;
import dev.quorate.crds.IssuerRef;
import dev.quorate.crds.TlsSpec;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import io.fabric8.certmanager.api.model.v1.Certificate;
import io.fabric8.certmanager.api.model.v1.CertificateBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the Secrets and the cert-manager Certificate of an ensemble with TLS. All members share one certificate. */
public final class TlsObjects {
    /** The key of the certificate chain in a Secret. */
    public static final String CERTIFICATE = "tls.crt";

    /** The key of the certificate's private key. */
    public static final String KEY = "tls.key";

    /** The key of the trusted CAs. */
    public static final String CA = EnsembleNames.CA_BUNDLE_KEY;

    /** The key of the private key of the operator's CA. No Pod mounts it. */
    public static final String CA_KEY = "ca.key";

    /** The key in the binding Secret of the port that accepts TLS. */
    public static final String SECURE_PORT = EnsembleNames.SECURE_PORT_KEY;

    private static final String DEFAULT_CLUSTER_DOMAIN = ".cluster.local";

    /** The limit of X.509. */
    private static final int MAX_COMMON_NAME_CHARS = 64;

    private TlsObjects() {}

    /** Builds a Secret of the ensemble from base64 data. */
    public static Secret secret(
            ResourceNames names, Owner owner, String name, Map<String, String> data, Map<String, String> annotations) {
        return new SecretBuilder()
                .withMetadata(owner.metadata(names, name))
                .editMetadata()
                .addToAnnotations(new TreeMap<>(annotations))
                .endMetadata()
                .withType("Opaque")
                .withData(new TreeMap<>(data))
                .build();
    }

    /**
     * Returns the data of the binding Secret.
     *
     * @param authorities the CA bundle in base64, or null if clients need none
     * @param secure whether the client port of every member accepts TLS
     */
    public static Map<String, String> bindingData(Secret binding, @Nullable String authorities, boolean secure) {
        var data = new TreeMap<>(binding.getData());
        data.compute(CA, (key, before) -> authorities);
        data.compute(SECURE_PORT, (key, before) -> secure ? binding.getData().get("port") : null);
        return data;
    }

    /** Returns the name of the Secret from which the members' certificate comes. */
    public static String source(ResourceNames names, TlsSpec spec) {
        return Objects.requireNonNullElse(
                spec.secretName(), spec.issuerRef() == null ? names.operatorCa() : names.issuedCertificate());
    }

    /** Returns the DNS names of the members and their Services, and the additional ones of the spec, sorted. */
    public static List<String> dnsNames(ResourceNames names, TlsSpec spec) {
        var all = new TreeSet<>(Objects.requireNonNullElse(spec.dnsNames(), List.of()));
        for (String service : List.of(names.client(), names.leader(), names.members(), "*." + names.members())) {
            String qualified = service + "." + names.namespace();
            all.addAll(List.of(service, qualified, qualified + ".svc", qualified + ".svc" + DEFAULT_CLUSTER_DOMAIN));
        }
        // Verifiers reject a wildcard directly below a top-level name.
        all.remove("*." + names.members());
        return List.copyOf(all);
    }

    /** Vault's roles require a common name by default, and check it like a DNS name, so it is one of those. */
    private static String commonName(ResourceNames names) {
        return Stream.of(names.clientHost(), names.client() + "." + names.namespace())
                .filter(name -> name.length() <= MAX_COMMON_NAME_CHARS)
                .findFirst()
                .orElse(names.client());
    }

    /** Builds the Certificate that asks cert-manager for the members' certificate. */
    public static Certificate certificate(ResourceNames names, Owner owner, TlsSpec spec, IssuerRef issuer) {
        return new CertificateBuilder()
                .withMetadata(owner.metadata(names, names.issuedCertificate()))
                .withNewSpec()
                .withSecretName(names.issuedCertificate())
                .withNewIssuerRef()
                .withName(issuer.name())
                .withKind(Objects.requireNonNullElse(issuer.kind(), "Issuer"))
                .withGroup(Objects.requireNonNullElse(issuer.group(), "cert-manager.io"))
                .endIssuerRef()
                // Without a subject, some issuers produce a certificate that the JDK refuses to parse.
                .withNewSubject()
                .withOrganizations("quorate")
                .endSubject()
                .withCommonName(commonName(names))
                .withDnsNames(dnsNames(names, spec))
                .withDuration(
                        new io.fabric8.kubernetes.api.model.Duration(Duration.ofDays(spec.certificateValidityDays())))
                .withUsages("digital signature", "key encipherment", "server auth", "client auth")
                .withNewPrivateKey()
                .withRotationPolicy("Always")
                .endPrivateKey()
                .endSpec()
                .build();
    }
}
