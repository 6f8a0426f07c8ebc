package dev.quorate.operator.plan.tls;

import dev.quorate.admin.tls.Certificates;
import dev.quorate.crds.TlsSpec;
import dev.quorate.operator.desired.tls.TlsAnnotations;
import dev.quorate.operator.desired.tls.TlsModes;
import dev.quorate.operator.desired.tls.TlsObjects;
import dev.quorate.operator.plan.objects.OptionalObjects;
import dev.quorate.operator.plan.state.CertificateBundle;
import dev.quorate.operator.plan.state.Explanation;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.ObservedTls;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.certmanager.api.model.v1.Certificate;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plans the issuing of the members' certificate by the operator's CA or by cert-manager, and validates the source
 * Secret that holds it, which may also be the user's own. No member mounts the source Secret, so it may change at any
 * time: {@link CertificateUpdate} copies it to the members, with a period in which they trust both the old and the new
 * CA.
 */
public final class CertificateSource {
    /** Certificates and CAs are renewed in the last third of their lifetime. */
    private static final int RENEWAL_PARTS = 3;

    private static final List<String> REQUESTS = List.of(TlsAnnotations.RENEW, TlsAnnotations.ROTATE_CA);

    private CertificateSource() {}

    /** Creates, renews or rotates what the operator's CA has issued. */
    public static Optional<Step> issue(ObservedState observed) {
        String name = observed.names().operatorCa();
        Secret live = ObservedTls.secret(observed, name).orElse(null);
        if (!ObservedTls.needsCertificate(observed)
                || !ObservedTls.sourceName(observed).equals(name)
                || (live != null && !observed.owner().controls(live.getMetadata()))) {
            return Optional.empty();
        }
        if (live == null) {
            Secret empty = TlsObjects.secret(observed.names(), observed.owner(), name, Map.of(), Map.of());
            return Optional.of(step(observed, empty, true, "there is none yet"));
        }
        CertificateBundle bundle = contents(observed, live).orElse(null);
        if (bundle == null) {
            return Optional.of(step(observed, live, !hasCaKey(live), "its Secret is damaged"));
        }
        return due(observed, live, TlsAnnotations.ROTATE_CA, bundle)
                .map(why -> step(observed, live, true, why))
                .or(() -> due(observed, live, TlsAnnotations.RENEW, bundle)
                        .or(() -> otherNames(observed, bundle))
                        .map(why -> step(observed, live, !hasCaKey(live), why)));
    }

    private static Optional<String> due(ObservedState observed, Secret live, String request, CertificateBundle bundle) {
        String value = observed.planningInputs().annotations().get(request);
        if (value != null && !value.equals(ObservedTls.annotation(live, request))) {
            return Optional.of("the annotation " + request + " requests it");
        }
        var certificate = request.equals(TlsAnnotations.ROTATE_CA) ? bundle.issuer() : bundle.certificate();
        return CertificateBundle.isInLastPart(certificate, RENEWAL_PARTS, time(observed))
                ? Optional.of("the current one expires at "
                        + certificate.getNotAfter().toInstant())
                : Optional.empty();
    }

    private static Optional<String> otherNames(ObservedState observed, CertificateBundle bundle) {
        return observed.spec().tls() == null
                        || new TreeSet<>(dnsNames(observed))
                                .equals(new TreeSet<>(Certificates.dnsNames(bundle.certificate())))
                ? Optional.empty()
                : Optional.of("its DNS names have changed");
    }

    /** Includes localhost for port-forwards. While TLS is being switched off, clients still need the earlier names. */
    private static List<String> dnsNames(ObservedState observed) {
        Stream<String> earlier = ObservedTls.mounted(observed)
                .filter(secret -> observed.spec().tls() == null)
                .flatMap(observed.certificates()::usable)
                .stream()
                .flatMap(bundle -> Certificates.dnsNames(bundle.certificate()).stream());
        return Stream.of(
                        TlsObjects.dnsNames(observed.names(), ObservedTls.spec(observed)).stream(),
                        Stream.of("localhost"),
                        earlier)
                .flatMap(names -> names)
                .distinct()
                .toList();
    }

    private static boolean hasCaKey(Secret secret) {
        try {
            CertificateBundle.keyEntry(secret, TlsObjects.CA, TlsObjects.CA_KEY);
            return true;
        } catch (GeneralSecurityException damaged) {
            return false;
        }
    }

    /** The requests are recorded in the same write as the new certificate, so each takes effect exactly once. */
    private static Step step(ObservedState observed, Secret before, boolean newCa, String why) {
        var requests = new TreeMap<>(observed.planningInputs().annotations());
        requests.keySet().retainAll(REQUESTS);
        TlsSpec spec = ObservedTls.spec(observed);
        return new Step.IssueCertificate(
                new SecretBuilder(before)
                        .editMetadata()
                        .addToAnnotations(requests)
                        .endMetadata()
                        .build(),
                newCa ? Duration.ofDays(spec.caValidityDays()) : null,
                Duration.ofDays(spec.certificateValidityDays()),
                dnsNames(observed),
                time(observed),
                why);
    }

    /** Applies the cert-manager Certificate, and deletes it once no member depends on it. */
    public static Optional<Step> request(ObservedState observed) {
        TlsSpec spec = observed.spec().tls();
        Certificate wanted = spec == null || spec.issuerRef() == null
                ? null
                : TlsObjects.certificate(observed.names(), observed.owner(), spec, spec.issuerRef());
        if (wanted != null && isIssuedWithoutCommonName(observed, wanted)) {
            wanted.getSpec().setCommonName(null);
        }
        return spec == null && ObservedTls.isUsedByMembers(observed)
                ? Optional.empty()
                : OptionalObjects.reconcile(
                        observed, "Certificate", observed.names().issuedCertificate(), wanted);
    }

    /** Adding the name would make cert-manager reissue a certificate that works, with a subject that it may refuse. */
    private static boolean isIssuedWithoutCommonName(ObservedState observed, Certificate wanted) {
        String name = observed.names().issuedCertificate();
        return observed.live("Certificate", name).orElse(null) instanceof Certificate live
                && live.getSpec().getCommonName() == null
                && wanted.getSpec().getIssuerRef().equals(live.getSpec().getIssuerRef())
                && ObservedTls.secret(observed, name).isPresent()
                && Stream.ofNullable(live.getStatus())
                        .flatMap(status -> status.getConditions().stream())
                        .noneMatch(condition ->
                                "Ready".equals(condition.getType()) && "False".equals(condition.getStatus()));
    }

    /** Returns the source's contents if members can use them. */
    static Optional<CertificateBundle> usable(ObservedState observed) {
        return secret(observed)
                .flatMap(secret -> contents(observed, secret))
                .filter(bundle -> defect(observed, bundle).isEmpty());
    }

    private static Optional<CertificateBundle> contents(ObservedState observed, Secret secret) {
        try {
            return Optional.of(parse(observed, secret));
        } catch (GeneralSecurityException unusable) {
            return Optional.empty();
        }
    }

    /** A key that the members already have with this certificate was checked before it was given to them. */
    private static CertificateBundle parse(ObservedState observed, Secret secret) throws GeneralSecurityException {
        CertificateBundle bundle = observed.certificates().parse(secret);
        boolean checked = ObservedTls.mounted(observed)
                .filter(mounted -> hasSameKey(mounted, secret))
                .flatMap(observed.certificates()::usable)
                .filter(current -> current.chain().equals(bundle.chain()))
                .isPresent();
        if (!checked) {
            CertificateBundle.keyEntry(secret, TlsObjects.CERTIFICATE, TlsObjects.KEY);
        }
        return bundle;
    }

    static boolean hasSameKey(Secret one, Secret other) {
        String key = one.getData().get(TlsObjects.KEY);
        return key != null && key.equals(other.getData().get(TlsObjects.KEY));
    }

    static Optional<Secret> secret(ObservedState observed) {
        String name = ObservedTls.sourceName(observed);
        return ObservedTls.secret(observed, name)
                .filter(secret -> !name.equals(observed.names().operatorCa())
                        || observed.owner().controls(secret.getMetadata()));
    }

    private static Optional<String> defect(ObservedState observed, CertificateBundle bundle) {
        return Stream.concat(Stream.of(TlsModes.of(observed.spec().tls())), ObservedTls.modes(observed).stream())
                .flatMap(modes -> bundle.defect(observed.names(), modes, time(observed)).stream())
                .findFirst();
    }

    /** Explains why the source is not {@link #usable}. */
    static Problem problem(ObservedState observed) {
        String name = ObservedTls.sourceName(observed);
        Secret secret = secret(observed).orElse(null);
        if (secret == null && name.equals(observed.names().operatorCa())) {
            return new Problem(Reason.CertificatePending, "The operator is creating its CA in Secret " + name);
        }
        if (secret == null && name.equals(observed.names().issuedCertificate())) {
            return new Problem(
                    Reason.CertificatePending,
                    Explanation.of("Waiting for cert-manager to write Secret " + name + ". For its progress, run ")
                            .thenCommand(observed.names().kubectl() + "describe certificates.cert-manager.io " + name));
        }
        String remedy = name.equals(observed.names().operatorCa())
                ? "The operator issues a new one"
                : "Correct the Secret or spec.tls";
        return new Problem(
                Reason.CertificateUnusable,
                "Secret " + name + " cannot be used for TLS: " + why(observed, secret)
                        + ". Members keep the certificate that they have. " + remedy);
    }

    private static String why(ObservedState observed, @Nullable Secret secret) {
        try {
            return secret == null
                    ? "it does not exist"
                    : defect(observed, parse(observed, secret)).orElseThrow();
        } catch (GeneralSecurityException unusable) {
            return String.valueOf(unusable.getMessage());
        }
    }

    private static Instant time(ObservedState observed) {
        return observed.planningInputs().time();
    }
}
