package dev.quorate.ensemble.server.metrics;

import dev.quorate.admin.tls.Certificates;
import dev.quorate.ensemble.admin.PrometheusWriter;
import dev.quorate.ensemble.net.tls.TlsContext;
import java.security.cert.X509Certificate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Stream;

/** Adds the TLS metrics to the Prometheus page. They have samples only for the certificates that are in use. */
public final class TlsMetrics {
    private TlsMetrics() {}

    private record Loaded(String use, String kind, X509Certificate certificate) {
        static final List<String> LABELS = List.of("kind", "sha256", "subject", "use");

        List<String> labelValues() {
            return List.of(
                    kind,
                    Certificates.sha256(certificate),
                    certificate.getSubjectX500Principal().getName(),
                    use);
        }
    }

    public static void write(List<TlsContext> contexts, PrometheusWriter out) {
        var certificates = contexts.stream().flatMap(TlsMetrics::certificates).toList();
        out.labeled(certificates, Loaded.LABELS, Loaded::labelValues)
                .gauge(
                        "quorate_tls_certificate_expiry_timestamp_seconds",
                        "When a loaded certificate expires, in seconds since 1970. The kind is own, issuer or trusted.",
                        each -> each.certificate().getNotAfter().toInstant().getEpochSecond());
        var uses = out.labeled(contexts, List.of("use"), context -> List.of(context.name()));
        uses.gauge(
                "quorate_tls_reload_failed",
                "1 if a TLS file on disk is unusable and its previous content is in use, otherwise 0.",
                context -> context.reloadError() == null ? 0 : 1);
        uses.counter(
                "quorate_tls_handshake_failures_total",
                "Number of connections closed because their TLS handshake failed or timed out.",
                TlsContext::failedHandshakes);
    }

    private static Stream<Loaded> certificates(TlsContext context) {
        var material = context.material();
        var kinds = new LinkedHashMap<X509Certificate, String>();
        kinds.put(material.certificate(), "own");
        material.ownAndIssuers().forEach(issuer -> kinds.putIfAbsent(issuer, "issuer"));
        material.trusted().forEach(authority -> kinds.putIfAbsent(authority, "trusted"));
        return kinds.entrySet().stream().map(entry -> new Loaded(context.name(), entry.getValue(), entry.getKey()));
    }
}
