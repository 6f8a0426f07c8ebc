package dev.quorate.operator.plan.tls;

import dev.quorate.crds.TlsSpec.ClientMode;
import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.desired.tls.TlsAnnotations;
import dev.quorate.operator.desired.tls.TlsModes;
import dev.quorate.operator.desired.tls.TlsObjects;
import dev.quorate.operator.plan.state.CertificateBundle;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.ObservedTls;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Plans the writes that copy the certificate from its {@link CertificateSource source Secret} to the Secret that
 * members mount, and that publish the CA bundle in the clients' binding Secret. The overlap is the time for which
 * members trust both an old and a new CA before the next write ({@code spec.tls.caOverlapSeconds}).
 *
 * <p>Invariant: every running member trusts the certificate of every other. A certificate from the same CA is copied at
 * once. A new CA takes three writes:
 *
 * <ol>
 *   <li>Add the new CA to {@code ca.crt}.
 *   <li>Replace the certificate, once all members report that they trust the new CA and the overlap has passed.
 *   <li>Remove the old CA, once all members report the new certificate and the overlap has passed again.
 * </ol>
 */
public final class CertificateUpdate {
    /** In the last sixth of the certificate's lifetime, its replacement no longer waits for the overlap. */
    static final int URGENT_PARTS = 6;

    /** The least time between the switch and a CA's expiry. It covers the kubelet's delay, and clocks that are ahead. */
    private static final Duration MIN_MARGIN = Duration.ofHours(1);

    /** If a trusted CA has been expired for this long without a replacement, the clients accept it, as Java does. */
    private static final Duration TOLERATED_AFTER = Duration.ofDays(7);

    private CertificateUpdate() {}

    public static Optional<Step> next(ObservedState observed) {
        if (!ObservedTls.needsCertificate(observed)) {
            return Optional.empty();
        }
        String name = observed.names().memberCertificates();
        Secret mounted = ObservedTls.secret(observed, name)
                .orElseGet(() -> TlsObjects.secret(observed.names(), observed.owner(), name, Map.of(), Map.of()));
        return observed.owner().controls(mounted.getMetadata())
                ? CertificateSource.usable(observed).flatMap(source -> next(observed, mounted, source))
                : Optional.empty();
    }

    private static Optional<Step> next(ObservedState observed, Secret mounted, CertificateBundle source) {
        CertificateBundle current = observed.certificates().usable(mounted).orElse(null);
        if (current == null || (!ObservedTls.isUsedByMembers(observed) && !current.equals(source))) {
            return write(
                    trusting(presenting(observed, new SecretBuilder(mounted), source), source.authorities()),
                    "giving the members their certificate");
        }
        Instant now = observed.planningInputs().time();
        if (!current.authorities().containsAll(source.authorities())) {
            var both = new LinkedHashSet<>(current.authorities());
            // Without its expired root, the old chain would look valid, and would stay for the whole overlap.
            List<X509Certificate> inUse = List.of(current.issuer(), current.firstToExpire());
            both.removeIf(ca -> now.isAfter(ca.getNotAfter().toInstant()) && !inUse.contains(ca));
            both.addAll(source.authorities());
            return write(overlapping(trusting(new SecretBuilder(mounted), List.copyOf(both)), now), "adding a new CA");
        }
        if (!current.chain().equals(source.chain())) {
            if (current.issuer().equals(source.issuer())) {
                return write(presenting(observed, new SecretBuilder(mounted), source), "renewing the certificate");
            }
            // After an expiry, connections fail already, and members may be unable to report.
            return now.isAfter(expiry(mounted, current))
                            || mayAdvance(observed, current, switchTime(observed, mounted, current))
                    ? write(
                            overlapping(presenting(observed, new SecretBuilder(mounted), source), now),
                            "switching to a certificate from the new CA")
                    : Optional.empty();
        }
        if (!source.authorities().containsAll(current.authorities())
                && mayAdvance(observed, current, overlapEnd(observed, mounted))) {
            return write(trusting(new SecretBuilder(mounted), source.authorities()), "removing the old CA");
        }
        return ObservedTls.sourceName(observed).equals(ObservedTls.annotation(mounted, TlsAnnotations.SOURCE))
                        && CertificateSource.hasSameKey(
                                mounted, CertificateSource.secret(observed).orElseThrow())
                ? Optional.empty()
                : write(presenting(observed, new SecretBuilder(mounted), source), "copying its source again");
    }

    private static boolean mayAdvance(ObservedState observed, CertificateBundle current, Instant due) {
        Instant now = observed.planningInputs().time();
        return lagging(observed, current).isEmpty()
                && (!now.isBefore(due) || CertificateBundle.isInLastPart(current.certificate(), URGENT_PARTS, now));
    }

    /**
     * Returns when the first overlap ends, which is before any certificate of the old chain expires. If a CA expires
     * first, clients get five sixths of the time that was left to load the new CA.
     */
    static Instant switchTime(ObservedState observed, Secret mounted, CertificateBundle current) {
        Instant end = Collections.min(List.of(
                overlapEnd(observed, mounted), CertificateBundle.lastPartStart(current.certificate(), URGENT_PARTS)));
        Instant expiry = expiry(mounted, current);
        if (expiry.equals(current.certificate().getNotAfter().toInstant())) {
            return end;
        }
        Instant start = overlapStart(mounted).orElse(Instant.EPOCH);
        Duration margin = Collections.max(
                List.of(MIN_MARGIN, Duration.between(start, expiry).dividedBy(URGENT_PARTS)));
        return Collections.min(List.of(end, expiry.minus(margin).truncatedTo(ChronoUnit.SECONDS)));
    }

    /** Returns when the old chain stops working for this ensemble's clients. */
    private static Instant expiry(Secret mounted, CertificateBundle current) {
        Instant earliest = current.notAfter();
        return overlapStart(mounted)
                        .filter(earliest.plus(TOLERATED_AFTER)::isBefore)
                        .isEmpty()
                ? earliest
                : Collections.min(current.chain().stream()
                        .map(link -> link.getNotAfter().toInstant())
                        .toList());
    }

    /** Returns when the current overlap ends by the spec. */
    static Instant overlapEnd(ObservedState observed, Secret mounted) {
        return overlapStart(mounted)
                .map(since -> since.plusSeconds(ObservedTls.spec(observed).caOverlapSeconds()))
                .orElse(Instant.EPOCH);
    }

    static Optional<Instant> overlapStart(Secret mounted) {
        return Optional.ofNullable(ObservedTls.annotation(mounted, TlsAnnotations.OVERLAP_SINCE))
                .flatMap(CertificateUpdate::instant);
    }

    static Optional<Instant> instant(String text) {
        try {
            return Optional.of(Instant.parse(text));
        } catch (DateTimeParseException edited) {
            return Optional.empty();
        }
    }

    /**
     * Returns the Pods that use TLS and have not reported the contents of the members' Secret. A Pod that has not
     * started yet, or never runs again, loads no earlier contents. A member whose status the operator cannot read is
     * given the time that the kubelet needs.
     */
    static List<ObservedPod> lagging(ObservedState observed, CertificateBundle current) {
        Set<String> certificate = CertificateBundle.fingerprints(List.of(current.certificate()));
        Set<String> authorities = CertificateBundle.fingerprints(current.authorities());
        boolean isDelivered = ObservedTls.mounted(observed)
                .flatMap(CertificateUpdate::overlapStart)
                .filter(start -> observed.planningInputs().time().isBefore(start.plus(MIN_MARGIN)))
                .isEmpty();
        return observed.memberPvcs().stream()
                .filter(pvc -> !(isDelivered && observed.isUnsupported(pvc.id())))
                .flatMap(pvc -> Optional.ofNullable(observed.pods().get(pvc.id())).stream())
                .filter(pod -> pod.ours() && pod.started() && !pod.terminal())
                .filter(pod -> PodInputs.tlsModes(pod.origin().inputs()).usesTls())
                .filter(pod -> observed.report(pod.id())
                        .map(report -> report.loaded().tls())
                        .filter(tls -> tls.certificates().equals(certificate)
                                && tls.authorities().equals(authorities))
                        .isEmpty())
                .toList();
    }

    /** Keeps the CA bundle and the secure port in the binding Secret up to date. */
    public static Optional<Step> publish(ObservedState observed) {
        Secret binding = ObservedTls.secret(observed, observed.names().binding())
                .filter(secret -> observed.owner().controls(secret.getMetadata()))
                .orElse(null);
        boolean needed = ObservedTls.publishesCa(observed);
        String authorities = ObservedTls.mounted(observed)
                .filter(secret -> needed)
                .map(mounted -> authoritiesForClients(observed, mounted))
                .orElse(null);
        if (binding == null || (needed && authorities == null)) {
            return Optional.empty();
        }
        List<TlsModes> used = ObservedTls.modes(observed);
        boolean secure = TlsModes.of(observed.spec().tls()).clients() != ClientMode.Disabled
                && used.stream().noneMatch(modes -> modes.clients() == ClientMode.Disabled);
        Map<String, String> data = TlsObjects.bindingData(binding, authorities, secure);
        return data.equals(binding.getData())
                ? Optional.empty()
                : write(
                        new SecretBuilder(binding).withImmutable(null).withData(data),
                        "telling clients how to use TLS");
    }

    /**
     * ZooKeeper's Java client up to 3.9.5 trusts only the last certificate of each subject, so the CA in use must follow
     * all others of its name. Any other bundle stays as it is, because a changed Secret can restart applications.
     */
    private static @Nullable String authoritiesForClients(ObservedState observed, Secret mounted) {
        CertificateBundle bundle = observed.certificates().usable(mounted).orElse(null);
        if (bundle != null) {
            X509Certificate inUse = bundle.issuer();
            var ordered = new ArrayList<>(bundle.authorities());
            if (ordered.subList(ordered.lastIndexOf(inUse) + 1, ordered.size()).stream()
                    .anyMatch(later -> later.getSubjectX500Principal().equals(inUse.getSubjectX500Principal()))) {
                ordered.remove(inUse);
                ordered.add(inUse);
                return CertificateBundle.secretData(ordered);
            }
        }
        return mounted.getData().get(TlsObjects.CA);
    }

    private static SecretBuilder presenting(ObservedState observed, SecretBuilder secret, CertificateBundle source) {
        String key = CertificateSource.secret(observed).orElseThrow().getData().get(TlsObjects.KEY);
        return secret.addToData(TlsObjects.CERTIFICATE, CertificateBundle.secretData(source.chain()))
                .addToData(TlsObjects.KEY, key)
                .editMetadata()
                .addToAnnotations(TlsAnnotations.SOURCE, ObservedTls.sourceName(observed))
                .endMetadata();
    }

    private static SecretBuilder trusting(SecretBuilder secret, List<X509Certificate> authorities) {
        return secret.addToData(TlsObjects.CA, CertificateBundle.secretData(authorities));
    }

    private static SecretBuilder overlapping(SecretBuilder secret, Instant now) {
        return secret.editMetadata()
                .addToAnnotations(TlsAnnotations.OVERLAP_SINCE, now.toString())
                .endMetadata();
    }

    private static Optional<Step> write(SecretBuilder secret, String why) {
        return Optional.of(new Step.WriteSecret(secret.build(), why));
    }
}
