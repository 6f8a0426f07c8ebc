package dev.quorate.operator.plan.state;

import dev.quorate.operator.desired.tls.TlsObjects;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The certificates in an ensemble's Secrets, which many rules need, and whose signatures are slow to verify. They are
 * found by a Secret's content, and any other content is parsed when it is asked for. So this class changes no result.
 */
public final class ParsedCertificates {
    public static final ParsedCertificates NONE = new ParsedCertificates(Map.of());

    /** All that {@link CertificateBundle#parse} reads. */
    private record Content(@Nullable String chain, @Nullable String authorities) {
        static Content of(Secret secret) {
            Map<String, String> data = Objects.requireNonNullElse(secret.getData(), Map.of());
            return new Content(data.get(TlsObjects.CERTIFICATE), data.get(TlsObjects.CA));
        }
    }

    private final Map<Content, CertificateBundle> bundles;

    private ParsedCertificates(Map<Content, CertificateBundle> bundles) {
        this.bundles = bundles;
    }

    /** Returns the certificates of only these objects. Those that are known here are not parsed again. */
    public ParsedCertificates updatedTo(List<HasMetadata> objects) {
        var updated = new HashMap<Content, CertificateBundle>();
        for (HasMetadata object : objects) {
            if (object instanceof Secret secret && Content.of(secret).chain != null) {
                updated.computeIfAbsent(Content.of(secret), _ -> usable(secret).orElse(null));
            }
        }
        return new ParsedCertificates(Map.copyOf(updated));
    }

    /** See {@link CertificateBundle#parse}. */
    public CertificateBundle parse(Secret secret) throws GeneralSecurityException {
        CertificateBundle known = bundles.get(Content.of(secret));
        return known == null ? CertificateBundle.parse(secret) : known;
    }

    /** Like {@link #parse}, but returns empty for an unusable Secret. */
    public Optional<CertificateBundle> usable(Secret secret) {
        try {
            return Optional.of(parse(secret));
        } catch (GeneralSecurityException unusable) {
            return Optional.empty();
        }
    }
}
