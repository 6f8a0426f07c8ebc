package dev.quorate.ensemble;

import dev.quorate.admin.tls.Certificates;
import dev.quorate.ensemble.admin.MetricsPage;
import dev.quorate.ensemble.admin.MetricsPage.LabeledValue;
import dev.quorate.ensemble.net.tls.TlsContext;
import java.security.cert.X509Certificate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Adds the TLS metrics to the Prometheus page. They have samples only for the certificates that are in use. */
public final class TlsMetrics {
    private TlsMetrics() {}

    public static void addTo(MetricsPage page, List<TlsContext> contexts) {
        page.addGauge(
                "quorate_tls_certificate_expiry_timestamp_seconds",
                "When a loaded certificate expires, in seconds since 1970. The kind is own, issuer or trusted.",
                () -> contexts.stream().flatMap(TlsMetrics::expiries).toList());
        page.addGauge(
                "quorate_tls_reload_failed",
                "1 if the certificate files on disk are unusable and the previous ones are in use, otherwise 0.",
                () -> perContext(contexts, context -> context.reloadError() == null ? 0 : 1));
        page.addLabeledCounter(
                "quorate_tls_handshake_failures_total",
                "Number of connections closed because their TLS handshake failed or timed out.",
                () -> perContext(contexts, TlsContext::failedHandshakes));
    }

    private static List<LabeledValue> perContext(List<TlsContext> contexts, ToLongFunction<TlsContext> value) {
        return contexts.stream()
                .map(context -> new LabeledValue(Map.of("use", context.name()), value.applyAsLong(context)))
                .toList();
    }

    private static Stream<LabeledValue> expiries(TlsContext context) {
        var material = context.material();
        var kinds = new LinkedHashMap<X509Certificate, String>();
        kinds.put(material.certificate(), "own");
        material.ownAndIssuers().forEach(issuer -> kinds.putIfAbsent(issuer, "issuer"));
        material.trusted().forEach(authority -> kinds.putIfAbsent(authority, "trusted"));
        return kinds.entrySet().stream()
                .map(entry -> new LabeledValue(
                        Map.of(
                                "use", context.name(),
                                "kind", entry.getValue(),
                                "subject",
                                        entry.getKey().getSubjectX500Principal().getName(),
                                "sha256", Certificates.sha256(entry.getKey())),
                        entry.getKey().getNotAfter().toInstant().getEpochSecond()));
    }
}
