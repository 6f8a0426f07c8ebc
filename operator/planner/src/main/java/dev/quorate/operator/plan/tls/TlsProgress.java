package dev.quorate.operator.plan.tls;

import dev.quorate.crds.TlsSpec.ClientMode;
import dev.quorate.crds.TlsStatus;
import dev.quorate.operator.desired.tls.TlsAnnotations;
import dev.quorate.operator.desired.tls.TlsModes;
import dev.quorate.operator.plan.state.CaSwitch;
import dev.quorate.operator.plan.state.CertificateBundle;
import dev.quorate.operator.plan.state.Explanation;
import dev.quorate.operator.plan.state.MaintenanceWindows;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.ObservedTls;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.state.TlsReport;
import io.fabric8.kubernetes.api.model.Secret;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reports which step a TLS change or a certificate rotation is in, and what it is waiting for. */
public final class TlsProgress {
    /** The values of {@code status.tls.certificate}. The names are public API and must not change. */
    private enum Phase {
        Missing,
        TrustingNewCa,
        Loading,
        RetiringOldCa,
        Current
    }

    private TlsProgress() {}

    /** Returns {@code status.tls}. A mode is reported only once no member runs, or may come back, with a weaker one. */
    public static TlsStatus status(ObservedState observed, ObservedState applicable) {
        List<TlsModes> used = ObservedTls.modes(observed);
        List<TlsModes> modes =
                used.isEmpty() ? List.of(TlsModes.of(applicable.spec().tls())) : used;
        Optional<CertificateBundle> current = current(observed);
        return new TlsStatus(
                weakest(modes, TlsModes::peers),
                weakest(modes, TlsModes::admin),
                weakest(modes, TlsModes::clients),
                current.map(bundle -> phase(observed, bundle))
                        .orElse(Phase.Missing)
                        .name(),
                current.map(bundle -> bundle.notAfter().toString()).orElse(null),
                current.filter(bundle -> !ObservedTls.isCaPublished(observed))
                        .map(bundle -> new String(
                                Base64.getDecoder().decode(CertificateBundle.secretData(bundle.authorities())),
                                StandardCharsets.US_ASCII))
                        .orElse(null));
    }

    /** The modes of a port are declared in order, from plain text to TLS only. */
    private static <M extends Enum<M>> String weakest(List<TlsModes> modes, Function<TlsModes, M> port) {
        return modes.stream()
                .map(port)
                .min(Comparator.naturalOrder())
                .orElseThrow()
                .name();
    }

    private static Optional<CertificateBundle> current(ObservedState observed) {
        return ObservedTls.mounted(observed).flatMap(observed.certificates()::usable);
    }

    private static Phase phase(ObservedState observed, CertificateBundle current) {
        CertificateBundle source = CertificateSource.usable(observed).orElse(current);
        if (!source.issuer().equals(current.issuer())) {
            return Phase.TrustingNewCa;
        }
        if (!source.chain().equals(current.chain())
                || !loading(observed, current).isEmpty()) {
            return Phase.Loading;
        }
        return source.authorities().containsAll(current.authorities()) ? Phase.Current : Phase.RetiringOldCa;
    }

    /** Leaves out members that do not report, because that is a problem of its own. */
    private static List<ObservedPod> loading(ObservedState observed, CertificateBundle current) {
        return CertificateUpdate.lagging(observed, current).stream()
                .filter(pod -> observed.report(pod.id()).isPresent())
                .toList();
    }

    /** @param applicable the state with the spec that members can be given now */
    public static List<Problem> problems(ObservedState requested, ObservedState applicable) {
        return ObservedTls.needsCertificate(requested)
                ? Stream.concat(certificate(requested).stream(), modes(requested, applicable).stream())
                        .toList()
                : List.of();
    }

    private static Optional<Problem> certificate(ObservedState observed) {
        CertificateBundle source = CertificateSource.usable(observed).orElse(null);
        if (source == null) {
            return Optional.of(CertificateSource.problem(observed));
        }
        Instant now = observed.planningInputs().time();
        if (CertificateBundle.isInLastPart(source.certificate(), CertificateUpdate.URGENT_PARTS, now)
                || now.isAfter(source.notAfter())) {
            return Optional.of(new Problem(Reason.CertificateExpiring, describeExpiry(observed, source)));
        }
        CertificateBundle current = current(observed).orElse(null);
        return current == null
                ? Optional.of(new Problem(
                        Reason.LoadingCertificates,
                        "Copying the certificate to Secret " + observed.names().memberCertificates()))
                : rotation(observed, current).or(() -> expiringCa(observed, source, now));
    }

    /**
     * An Ensemble stays Ready while all clients accept its CA. A CA gives no longer notice than the members' certificate,
     * because a sixth of its own lifetime can be years.
     */
    private static Optional<Problem> expiringCa(ObservedState observed, CertificateBundle source, Instant now) {
        int parts = CertificateUpdate.URGENT_PARTS;
        Duration notice = CertificateBundle.lifetime(source.certificate()).dividedBy(parts);
        return !now.plus(notice).isBefore(source.notAfter())
                        && CertificateBundle.isInLastPart(source.firstToExpire(), parts, now)
                ? Optional.of(new Problem(Reason.CaExpiring, describeExpiry(observed, source)))
                : Optional.empty();
    }

    private static String describeExpiry(ObservedState observed, CertificateBundle source) {
        String expiry = " in Secret " + ObservedTls.sourceName(observed)
                + (observed.planningInputs().time().isAfter(source.notAfter()) ? " expired at " : " expires at ")
                + source.notAfter();
        X509Certificate first = source.firstToExpire();
        return first.equals(source.certificate())
                ? "The certificate" + expiry + ". Renew it, because members cannot connect to each other afterward"
                : "The CA " + first.getSubjectX500Principal().getName() + expiry
                        + ". Replace the CA and then renew the certificate, because connections can fail after that time";
    }

    private static Optional<Problem> rotation(ObservedState observed, CertificateBundle current) {
        Phase phase = phase(observed, current);
        if (phase == Phase.Current) {
            return Optional.empty();
        }
        List<ObservedPod> lagging = CertificateUpdate.lagging(observed, current);
        if (!lagging.isEmpty() || phase == Phase.Loading) {
            return Optional.of(new Problem(
                    Reason.LoadingCertificates,
                    "Waiting for members to load Secret " + observed.names().memberCertificates()
                            + lagging.stream()
                                    .map(pod -> ". Not loaded by " + pod.name() + reloadError(observed, pod))
                                    .collect(Collectors.joining())));
        }
        // CaOverlap tells users to distribute the binding's CA bundle, so that must hold the new CA by then.
        if (phase == Phase.TrustingNewCa && !isNewCaPublished(observed, current)) {
            return Optional.of(new Problem(
                    Reason.LoadingCertificates,
                    "Adding the new CA to Secrets " + observed.names().memberCertificates() + " and "
                            + observed.names().binding()));
        }
        Secret mounted = ObservedTls.mounted(observed).orElseThrow();
        return Optional.of(new Problem(
                Reason.CaOverlap,
                phase == Phase.TrustingNewCa
                        ? "Members switch to a certificate from a new CA at "
                                + CertificateUpdate.switchTime(observed, mounted, current)
                                + " at the latest. Before then, "
                                + (ObservedTls.publishesCa(observed)
                                        ? "clients must load ca.crt from Secret "
                                                + observed.names().binding()
                                        : "your own callers of the admin port must load status.tls.adminCa")
                        : "Members use a certificate from the new CA, and trust the old CA until "
                                + CertificateUpdate.overlapEnd(observed, mounted)));
    }

    /** Returns the switch that concerns clients, from the publication of a new CA until the old one is removed. */
    public static Optional<CaSwitch> caSwitch(ObservedState observed) {
        if (!ObservedTls.needsCertificate(observed)
                || ObservedTls.modes(observed).stream().allMatch(modes -> modes.clients() == ClientMode.Disabled)) {
            return Optional.empty();
        }
        CertificateBundle current = current(observed).orElse(null);
        // The usual case of one CA needs no check of the source's key.
        if (current == null || current.authorities().size() == 1) {
            return Optional.empty();
        }
        CertificateBundle source = CertificateSource.usable(observed).orElse(current);
        Secret mounted = ObservedTls.mounted(observed).orElseThrow();
        if (!source.issuer().equals(current.issuer())) {
            return isNewCaPublished(observed, current)
                    ? Optional.of(new CaSwitch(CertificateUpdate.switchTime(observed, mounted, current), false))
                    : Optional.empty();
        }
        return CertificateUpdate.overlapStart(mounted)
                .filter(start -> current.authorities().containsAll(source.authorities())
                        && !source.authorities().containsAll(current.authorities()))
                .map(start -> new CaSwitch(start, true));
    }

    private static boolean isNewCaPublished(ObservedState observed, CertificateBundle current) {
        CertificateBundle source = CertificateSource.usable(observed).orElse(current);
        return current.authorities().containsAll(source.authorities())
                && CertificateUpdate.publish(observed).isEmpty();
    }

    private static String reloadError(ObservedState observed, ObservedPod pod) {
        return observed.report(pod.id())
                .map(report -> report.loaded().tls())
                .map(TlsReport::reloadError)
                .map(error -> " (" + error + ")")
                .orElse("");
    }

    private static Optional<Problem> modes(ObservedState observed, ObservedState applicable) {
        TlsModes wanted = TlsModes.of(observed.spec().tls());
        List<TlsModes> used = ObservedTls.modes(observed);
        if (used.stream().allMatch(wanted::equals)) {
            return Optional.empty();
        }
        TlsModes next = TlsModes.of(applicable.spec().tls());
        if (used.equals(List.of(next))) {
            // A missing certificate also holds the change back. That is a problem of its own.
            return next.clients() == ClientMode.Optional && ClientPortGate.isClosed(observed)
                    ? Optional.of(waitingForClients(observed, wanted.clients()))
                    : Optional.empty();
        }
        return observed.spec().paused() || !MaintenanceWindows.isOpen(observed)
                ? Optional.empty()
                : Optional.of(new Problem(
                        Reason.SwitchingTls,
                        "Switching TLS in steps. This rolling update sets " + text(next)
                                + (next.equals(wanted) ? "" : ", on the way to " + text(wanted))));
    }

    private static Problem waitingForClients(ObservedState observed, ClientMode wanted) {
        String kind = wanted == ClientMode.Required ? "in plain text" : "with TLS";
        if (ClientPortGate.membersWithAffectedClients(observed).isEmpty()) {
            return new Problem(
                    Reason.SwitchingTls,
                    "The client port accepts both TLS and plain text until no client has been connected " + kind
                            + " for " + ClientPortGate.QUIET_PERIOD.toSeconds() + " s");
        }
        return new Problem(
                Reason.WaitingForClients,
                Explanation.of("The client port still accepts both TLS and plain text, because clients are connected "
                                + kind + ". Reconfigure them, or lock them out: ")
                        .thenCommand(observed.names().annotateCommand(TlsAnnotations.DISCONNECT_CLIENTS + "=true")));
    }

    private static String text(TlsModes modes) {
        return "peers=" + modes.peers() + " admin=" + modes.admin() + " clients=" + modes.clients();
    }
}
