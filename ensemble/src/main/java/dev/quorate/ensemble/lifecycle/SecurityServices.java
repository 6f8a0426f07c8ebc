package dev.quorate.ensemble.lifecycle;

import dev.quorate.admin.MemberStatus.UnusableFile;
import dev.quorate.ensemble.audit.AuditLog;
import dev.quorate.ensemble.auth.SaslService;
import dev.quorate.ensemble.auth.SaslSettings;
import dev.quorate.ensemble.config.Config;
import dev.quorate.ensemble.config.SecretFiles;
import dev.quorate.ensemble.member.port.ClientSecurity;
import dev.quorate.ensemble.net.peer.PeerTransport;
import dev.quorate.ensemble.net.tls.MemberTls;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.zab.MemberIds;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Owns the threads that evaluate SASL tokens, write the audit log, reload the {@link SecretFiles}, and check the users' files and the keytab. */
public final class SecurityServices implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SecurityServices.class);
    private static final int RELOAD_INTERVAL_MS = 2500;

    /** A file on a dead mount holds one of them. */
    private static final int LOGIN_FILE_THREADS = 4;

    private final SecretFiles secrets;
    private final PeerTransport transport;
    private final SaslService sasl;
    private final @Nullable AuditLog audit;
    private final ScheduledExecutorService reloader = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("secrets").daemon().factory());

    private final ScheduledThreadPoolExecutor loginFileChecks = new ScheduledThreadPoolExecutor(
            LOGIN_FILE_THREADS,
            Thread.ofPlatform().name("login-files-", 1).daemon().factory(),
            new ThreadPoolExecutor.DiscardPolicy()); // only after close()

    private final MemberTls tls;
    private final Runnable onRevoked;
    private List<UnusableFile> reported = List.of();

    /**
     * @param loop runs tasks on the member's loop
     * @param closeRevoked runs on the loop after a credential may have been revoked
     */
    public SecurityServices(
            Config config, PeerTransport transport, MemberTls tls, Executor loop, Runnable closeRevoked) {
        var isPosted = new AtomicBoolean();
        // It visits every connection, so users that are removed together share a run.
        this.onRevoked = () -> {
            if (!isPosted.getAndSet(true)) {
                loop.execute(() -> {
                    isPosted.set(false);
                    closeRevoked.run();
                });
            }
        };
        this.tls = tls;
        this.secrets = config.secrets();
        this.transport = transport;
        sasl = new SaslService(Objects.requireNonNullElse(config.sasl(), SaslSettings.NONE), loop);
        audit = config.get(Settings.AUDIT_ENABLED) ? newAuditLog(config) : null;
        transport.setKeys(secrets.peerKeys());
    }

    private static AuditLog newAuditLog(Config config) {
        var file = config.get(Settings.AUDIT_FILE);
        return new AuditLog(
                MemberIds.number(config.identity().id()),
                file.toString().isEmpty() ? AuditLog.Output.standardOutput() : AuditLog.Output.file(file));
    }

    public ClientSecurity forClients() {
        return new ClientSecurity(
                sasl, secrets::superPassword, tls::isClientRevoked, audit == null ? null : audit::onClientOperation);
    }

    public void start() {
        if (audit != null) {
            audit.start();
        }
        logUnusableFiles();
        tls.start(onRevoked);
        if (!secrets.loginFiles().isEmpty()) {
            loginFileChecks.prestartAllCoreThreads();
            loginFileChecks.execute(this::checkLoginFiles);
        }
        if (secrets.hasFiles()) {
            var unused = reloader.scheduleWithFixedDelay(
                    this::reload, RELOAD_INTERVAL_MS, RELOAD_INTERVAL_MS, TimeUnit.MILLISECONDS);
        }
    }

    /** Records a command of the admin port in the audit log, if there is one. */
    public void onAdminCommand(String route, String tenant, String from, int httpStatus) {
        if (audit != null) {
            audit.onAdminCommand(route, tenant, from, httpStatus);
        }
    }

    public long droppedAuditEvents() {
        return audit == null ? 0 : audit.dropped();
    }

    /** It schedules the next check first, because this one may never return. */
    private void checkLoginFiles() {
        var unused = loginFileChecks.schedule(this::checkLoginFiles, RELOAD_INTERVAL_MS, TimeUnit.MILLISECONDS);
        secrets.loginFiles().check(onRevoked);
        logUnusableFiles();
    }

    private void reload() {
        if (secrets.reload()) {
            onRevoked.run();
            transport.setKeys(secrets.peerKeys());
            LOG.info(
                    "Reloaded the secret files: peerKeyIds={}, adminTokens={}",
                    transport.keyIds(),
                    secrets.adminTokens().size());
        }
        logUnusableFiles();
    }

    private synchronized void logUnusableFiles() {
        var unusable = secrets.unusableFiles();
        for (var file : unusable) {
            if (!reported.contains(file) && !reloader.isShutdown()) {
                LOG.warn("A secret file is unusable: {}", file.message());
            }
        }
        reported = unusable;
    }

    @Override
    public void close() {
        reloader.shutdownNow();
        loginFileChecks.shutdownNow();
        sasl.close();
        if (audit != null) {
            audit.close();
        }
    }
}
