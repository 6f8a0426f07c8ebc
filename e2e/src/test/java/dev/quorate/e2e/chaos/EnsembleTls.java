package dev.quorate.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.tls.AdminTls;
import dev.quorate.admin.tls.Pem;
import dev.quorate.crds.Condition;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.crds.TlsStatus;
import dev.quorate.e2e.Conditions;
import dev.quorate.localcluster.Cluster;
import io.fabric8.kubernetes.api.model.Secret;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * Lets TLS tests see the Ensemble {@code zk} as a client does: it reads the CAs in the binding Secret and the
 * certificates on the client ports. It also waits for the steps of a TLS change.
 */
final class EnsembleTls {
    private static final int HANDSHAKE_TIMEOUT_MS = 10_000;
    private static final int MAX_STEPS = 20;

    private final Cluster cluster;
    private final LoadedEnsemble ensemble;
    private volatile @Nullable TlsStatus last;

    EnsembleTls(Cluster cluster, LoadedEnsemble ensemble) {
        this.cluster = cluster;
        this.ensemble = ensemble;
    }

    Secret binding() {
        return cluster.secret("zk-binding").require();
    }

    List<X509Certificate> publishedCas() throws GeneralSecurityException {
        return Pem.certificates(Base64.getDecoder()
                .decode(Objects.requireNonNull(binding().getData().get("ca.crt"))));
    }

    /** Trusts what the binding Secret publishes now, and verifies the name of the client Service. */
    SSLContext context() throws GeneralSecurityException {
        return AdminTls.context(publishedCas(), "zk-client." + cluster.namespace() + ".svc", null);
    }

    /** Returns the certificates that the members present. */
    Set<X509Certificate> presented() throws GeneralSecurityException, IOException {
        var certificates = new HashSet<X509Certificate>();
        for (var pod : ensemble.pods()) {
            String[] address =
                    cluster.connectString(List.of(pod.getMetadata().getName())).split(":", -1);
            try (var socket =
                    (SSLSocket) context().getSocketFactory().createSocket(address[0], Integer.parseInt(address[1]))) {
                socket.setSoTimeout(HANDSHAKE_TIMEOUT_MS);
                socket.startHandshake();
                certificates.add((X509Certificate) socket.getSession().getPeerCertificates()[0]);
            }
        }
        return certificates;
    }

    /** Waits until all members present one certificate, which is none of the given ones. */
    Set<X509Certificate> awaitOtherThan(Set<X509Certificate> before) {
        return await().atMost(LoadedEnsemble.LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(this::presented, now -> now.size() == 1 && !before.containsAll(now));
    }

    /** Waits for a status. Each TLS step on the way is printed, and has its own time limit. */
    void awaitStatus(Predicate<EnsembleStatus> reached) {
        var done = new AtomicBoolean();
        for (int step = 0; !done.get(); step++) {
            assertThat(step).as("TLS steps").isLessThan(MAX_STEPS);
            ensemble.awaitStatus(status -> {
                done.set(reached.test(status));
                if (Objects.equals(status.tls(), last)) {
                    return done.get();
                }
                last = status.tls();
                System.out.println(Instant.now() + " " + last);
                return true;
            });
        }
    }

    /** Waits until the Ensemble is not Ready for this reason. */
    void awaitProblem(String reason) {
        awaitStatus(status -> Conditions.is(status, "Ready", Condition.Status.False, reason));
    }

    void awaitSettled(int replicas) {
        awaitStatus(status -> ensemble.isSettled(status, replicas));
    }
}
