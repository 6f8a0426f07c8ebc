package dev.quorate.ensemble.net.tls;

import dev.quorate.admin.MemberStatus.UnusableFile;
import dev.quorate.admin.tls.Certificates;
import dev.quorate.ensemble.logging.LogText;
import dev.quorate.ensemble.settings.ClientAuth;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertPathValidator;
import java.security.cert.CertStore;
import java.security.cert.CertificateException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.PKIXRevocationChecker;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the TLS engines for either the client or the quorum certificate, reloads its files, checks the other side's
 * certificate for expiry and revocation, and owns the handshake threads. An open connection keeps the keys of its own
 * handshake, so a new key pair or CA does not affect it. Thread-safe.
 */
public final class TlsContext {
    private static final Logger LOG = LoggerFactory.getLogger(TlsContext.class);
    private static final int IDLE_THREAD_SECONDS = 30;

    private final String name;
    private final TlsReloader reloader;
    private final TlsOptions options;
    private final ThreadPoolExecutor handshakes;
    private final LongAdder outstandingHandshakes = new LongAdder();
    private final LongAdder failedHandshakes = new LongAdder();

    private volatile @Nullable Long lastFailureNs;

    /**
     * @param name {@code client} or {@code quorum}
     * @param linksMembers whether the peer port uses this context
     */
    TlsContext(String name, TlsSettings.Profile profile, boolean linksMembers) {
        this.name = name;
        this.reloader = new TlsReloader(profile, linksMembers);
        this.options = profile.options();
        // Each context has its own threads, so that a burst of clients delays no link between members.
        int threads = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        handshakes = new ThreadPoolExecutor(
                threads,
                threads,
                IDLE_THREAD_SECONDS,
                TimeUnit.SECONDS,
                new PriorityBlockingQueue<>(),
                Thread.ofPlatform().daemon().name("tls-" + name + "-", 1).factory());
        handshakes.allowCoreThreadTimeOut(true);
        logLoaded();
    }

    public String name() {
        return name;
    }

    public TlsOptions options() {
        return options;
    }

    public TlsMaterial material() {
        return reloader.material();
    }

    public List<UnusableFile> unusableFiles() {
        return reloader.unusableFiles();
    }

    /** Returns why some files on disk are not in use, or null if all are. */
    public @Nullable String reloadError() {
        var messages = unusableFiles().stream().map(UnusableFile::message).toList();
        return messages.isEmpty() ? null : String.join(". ", messages);
    }

    long outstandingHandshakes() {
        return outstandingHandshakes.sum();
    }

    public long failedHandshakes() {
        return failedHandshakes.sum();
    }

    /** Switches to those files on disk that have changed and are usable. Blocks. Only one thread may call this. */
    void reload() {
        var reported = unusableFiles();
        if (reloader.reload()) {
            logLoaded();
            material().authorityProblems().forEach(problem -> LOG.warn("The {} TLS certificates: {}", name, problem));
        }
        for (var file : unusableFiles()) {
            if (!reported.contains(file)) {
                LOG.warn("A {} TLS file is unusable: {}", name, file.message());
            }
        }
    }

    private void logLoaded() {
        var material = material();
        var certificate = material.certificate();
        LOG.info(
                "Loaded the {} TLS certificate: subject={}, notAfter={}, sha256={}, trustedCAs={}",
                name,
                LogText.quote(certificate.getSubjectX500Principal().getName()),
                certificate.getNotAfter().toInstant(),
                Certificates.sha256(certificate),
                material.trusted().size());
    }

    SSLEngine newServerEngine(ClientAuth clientAuth) {
        var engine = newEngine(false);
        switch (clientAuth) {
            case NEED -> engine.setNeedClientAuth(true);
            case WANT -> engine.setWantClientAuth(true);
            case NONE -> engine.setNeedClientAuth(false);
        }
        return engine;
    }

    /** Also generates the keys of the first handshake message, so it must not run on a network thread. */
    SSLEngine newClientEngine() throws SSLException {
        var engine = newEngine(true);
        engine.beginHandshake();
        return engine;
    }

    private SSLEngine newEngine(boolean clientMode) {
        var engine = material().context().createSSLEngine();
        engine.setUseClientMode(clientMode);
        engine.setEnabledProtocols(options.protocols().toArray(String[]::new));
        if (!options.cipherSuites().isEmpty()) {
            engine.setEnabledCipherSuites(options.cipherSuites().toArray(String[]::new));
        }
        return engine;
    }

    /** They run only {@link HandshakeTasks}. */
    Executor handshakeThreads() {
        return handshakes;
    }

    void onHandshakeStarted() {
        outstandingHandshakes.increment();
    }

    void onHandshakeEnded() {
        outstandingHandshakes.decrement();
    }

    /** @param attempted false if the other side has sent nothing, like a port scan or a load balancer's check */
    void onHandshakeFailed(boolean attempted) {
        failedHandshakes.increment();
        if (attempted) {
            lastFailureNs = System.nanoTime();
        }
    }

    boolean hasFailedWithin(long ms) {
        Long atNs = lastFailureNs;
        return atNs != null && System.nanoTime() - atNs < TimeUnit.MILLISECONDS.toNanos(ms);
    }

    /**
     * Checks what the handshake does not: revocation, and the expiry of a certificate from a resumed session. It may
     * wait for the network. Inside the handshake it would hold a lock that a network thread needs to close the
     * connection.
     */
    void checkStillValid(List<X509Certificate> chain) throws GeneralSecurityException {
        var current = material();
        chain.getFirst().checkValidity();
        for (var certificate : chain) {
            if (current.isRevoked(certificate)) {
                throw new CertificateException(
                        "the certificate of " + certificate.getSubjectX500Principal() + " is revoked");
            }
        }
        if (options.fetchesCrls() || options.asksOcsp()) {
            checkRevocationOnline(chain, current.trusted());
        }
    }

    private void checkRevocationOnline(List<X509Certificate> chain, List<X509Certificate> trusted)
            throws GeneralSecurityException {
        var builder = CertPathBuilder.getInstance("PKIX");
        var revocation = (PKIXRevocationChecker) builder.getRevocationChecker();
        if (!options.asksOcsp()) {
            revocation.setOptions(
                    EnumSet.of(PKIXRevocationChecker.Option.PREFER_CRLS, PKIXRevocationChecker.Option.NO_FALLBACK));
        }
        var target = new X509CertSelector();
        target.setCertificate(chain.getFirst());
        var parameters = new PKIXBuilderParameters(
                trusted.stream()
                        .map(authority -> new TrustAnchor(authority, null))
                        .collect(Collectors.toSet()),
                target);
        parameters.addCertStore(CertStore.getInstance("Collection", new CollectionCertStoreParameters(chain)));
        parameters.setRevocationEnabled(false);
        // The builder reports only that it found no path. The validator says which certificate is revoked.
        var path = builder.build(parameters).getCertPath();
        parameters.addCertPathChecker(revocation);
        CertPathValidator.getInstance("PKIX").validate(path, parameters);
    }
}
