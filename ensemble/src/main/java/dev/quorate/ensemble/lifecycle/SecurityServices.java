package dev.quorate.ensemble.lifecycle;

import dev.quorate.ensemble.audit.AuditLog;
import dev.quorate.ensemble.auth.SaslService;
import dev.quorate.ensemble.auth.SaslSettings;
import dev.quorate.ensemble.config.Config;
import dev.quorate.ensemble.config.SecretFiles;
import dev.quorate.ensemble.member.port.ClientSecurity;
import dev.quorate.ensemble.net.peer.PeerTransport;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.zab.MemberIds;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Owns the threads that evaluate SASL tokens, write the audit log, and reload the {@link SecretFiles}. */
public final class SecurityServices implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SecurityServices.class);
    private static final int RELOAD_INTERVAL_MS = 2500;

    private final SecretFiles secrets;
    private final PeerTransport transport;
    private final SaslService sasl;
    private final @Nullable AuditLog audit;
    private final ScheduledExecutorService reloader = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("secrets").daemon().factory());

    /** @param loop runs tasks on the member's loop */
    public SecurityServices(Config config, PeerTransport transport, Executor loop) {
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
        return new ClientSecurity(sasl, secrets::superPassword, audit == null ? null : audit::onClientOperation);
    }

    public void start() {
        if (audit != null) {
            audit.start();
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

    private void reload() {
        var reported = secrets.unusableFiles();
        if (secrets.reload()) {
            transport.setKeys(secrets.peerKeys());
            LOG.info(
                    "Reloaded the secret files: peerKeyIds={}, adminTokens={}",
                    transport.keyIds(),
                    secrets.adminTokens().size());
        }
        for (var file : secrets.unusableFiles()) {
            if (!reported.contains(file) && !reloader.isShutdown()) {
                LOG.warn("A secret file is unusable: {}", file.message());
            }
        }
    }

    @Override
    public void close() {
        reloader.shutdownNow();
        sasl.close();
        if (audit != null) {
            audit.close();
        }
    }
}
