package dev.quorate.operator.act;

import dev.quorate.admin.AdminClient;
import dev.quorate.admin.tls.AdminTls;
import dev.quorate.crds.EnsembleNames;
import dev.quorate.crds.TlsSpec.AdminMode;
import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.desired.tls.TlsObjects;
import dev.quorate.operator.plan.state.CertificateBundle;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.ObservedTls;
import io.fabric8.kubernetes.api.model.Secret;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Provides the client and the address for each member's admin API. It selects HTTP or HTTPS according to the settings
 * with which the member's Pod was created. HTTPS never falls back to HTTP, and trusts only the CAs of the member's own
 * ensemble.
 */
public final class AdminClients implements AutoCloseable {
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(10);

    /** The client and the base URI for one member. */
    public record Endpoint(AdminClient client, URI address) {}

    private record Https(List<X509Certificate> authorities, AdminClient client) {}

    private final AdminClient plain = AdminClient.forPolling(STATUS_TIMEOUT, COMMAND_TIMEOUT, null);
    private final Map<String, Https> byPodUid = new ConcurrentHashMap<>();

    /** Returns how to reach a Pod of the last {@link Registration#update}. */
    public Endpoint of(String podUid, String ip) {
        Https https = byPodUid.get(podUid);
        return https == null
                ? new Endpoint(plain, AdminClient.address(ip, EnsembleNames.ADMIN_PORT))
                : new Endpoint(https.client(), AdminClient.httpsAddress(ip, EnsembleNames.ADMIN_PORT));
    }

    public boolean usesTls(String podUid) {
        return byPodUid.containsKey(podUid);
    }

    /** Returns the registration of a further ensemble. */
    public Registration register() {
        return new Registration();
    }

    /** The HTTPS client of one ensemble, and the Pods that need it. */
    public final class Registration implements AutoCloseable {
        private @Nullable Https current;
        private List<String> registeredUids = List.of();

        private Registration() {}

        /** Takes note of the ensemble's Pods and CAs. It must precede every call to those Pods. */
        public synchronized void update(ObservedState observed) {
            ResourceNames names = observed.names();
            List<String> podUids = observed.pods().values().stream()
                    .filter(pod -> PodInputs.tlsModes(pod.origin().inputs()).admin() == AdminMode.Required)
                    .map(ObservedPod::uid)
                    .toList();
            if (podUids.isEmpty()) {
                close();
                return;
            }
            Https before = current;
            // Members keep their certificate if the Secret is deleted or damaged, so the CAs are kept too.
            List<X509Certificate> authorities = ObservedTls.mounted(observed)
                    .flatMap(secret -> observed.certificates()
                            .usable(secret)
                            .map(CertificateBundle::authorities)
                            .or(() -> authorities(secret)))
                    .orElse(before == null ? List.of() : before.authorities());
            Https https =
                    before != null && before.authorities().equals(authorities) ? before : https(names, authorities);
            current = https;
            podUids.forEach(uid -> byPodUid.put(uid, https));
            registeredUids.stream().filter(uid -> !podUids.contains(uid)).forEach(byPodUid::remove);
            registeredUids = podUids;
            if (before != null && !before.equals(https)) {
                before.client().close();
            }
        }

        /** Releases the client. A Pod that a newer Ensemble has adopted stays registered. */
        @Override
        public synchronized void close() {
            Https https = current;
            if (https != null) {
                registeredUids.forEach(uid -> byPodUid.remove(uid, https));
                https.client().close();
            }
            current = null;
            registeredUids = List.of();
        }
    }

    /** The CAs can be intact beside a damaged certificate. */
    private static Optional<List<X509Certificate>> authorities(Secret secret) {
        try {
            return Optional.of(CertificateBundle.certificates(secret, TlsObjects.CA));
        } catch (GeneralSecurityException damaged) {
            return Optional.empty();
        }
    }

    private static Https https(ResourceNames names, List<X509Certificate> authorities) {
        try {
            var context = AdminTls.context(authorities, names.anyHost(), null);
            return new Https(authorities, AdminClient.forPolling(STATUS_TIMEOUT, COMMAND_TIMEOUT, context));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Cannot create a TLS context", e);
        }
    }

    @Override
    public void close() {
        Set.copyOf(byPodUid.values()).forEach(https -> https.client().close());
        plain.close();
    }
}
