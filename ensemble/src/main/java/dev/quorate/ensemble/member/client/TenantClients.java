package dev.quorate.ensemble.member.client;

import dev.quorate.admin.Limit;
import dev.quorate.ensemble.member.refusal.LimitReport;
import dev.quorate.ensemble.member.replica.Forwarder;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.settings.Settings;
import dev.quorate.ensemble.tree.Confinement;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.ensemble.tree.model.TenantReserve;
import dev.quorate.ensemble.tree.model.TenantUsage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Assigns this member's clients to their tenants. It enforces the limit on connections, and closes the sessions whose
 * credentials are revoked. Confinement does not depend on it: the tree decides that for each request.
 */
final class TenantClients {
    private final Replica replica;
    private final Forwarder forwarder;
    private final RefusalLog refusals;
    private final Consumer<Client> closer;
    private final boolean skipsAcl;

    /** 0 for no limit. */
    private final int maxConnections;

    private final IntSupplier connections;

    /** By name. A client is in the set of a share exactly while {@link Client#tenant} is that share. */
    private final Map<String, TenantShare> shares = new HashMap<>();

    /** @param connections returns the number of all clients */
    TenantClients(ClientContext context, IntSupplier connections) {
        this.connections = connections;
        this.maxConnections = context.settings().get(Settings.MAX_CNXNS);
        this.replica = context.replica();
        this.forwarder = context.forwarder();
        this.refusals = context.refusals();
        this.closer = context.closer();
        this.skipsAcl = context.settings().get(Settings.SKIP_ACL);
    }

    Confinement confinement(Caller caller) {
        return Confinement.of(replica.tree().tenants(), caller.identities());
    }

    /** With {@code skipACL} every client is a superuser, so this member must serve none while there are tenants. */
    boolean conflictsWithSkipAcl() {
        return skipsAcl && !replica.tree().tenants().isEmpty();
    }

    /**
     * Assigns a client that has got its session or a further identity. Returns false if its tenant has no connection
     * left on this member.
     */
    boolean admit(Client client) {
        Tenant tenant = confinement(client.caller()).tenant();
        if (tenant != null && client.tenant() == null) {
            TenantShare share = share(tenant);
            if (Tenant.Limits.exceeds(
                    share.clients().size() + 1L, tenant.limits().connections())) {
                refusals.onTenantConnectionLimit(client, tenant);
                return false;
            }
            if (maxConnections > 0
                    && TenantReserve.applies(replica.tree().tenants())
                    && !TenantReserve.admits(share.clients().size(), connections.getAsInt() - 1L, maxConnections)) {
                refusals.onConnectionReserve(client, tenant, maxConnections);
                return false;
            }
        }
        assign(client, tenant);
        return true;
    }

    void remove(Client client) {
        assign(client, null);
    }

    /** @param clients a copy of the list of all clients, including those in the handshake */
    void onTenantsChanged(List<Client> clients) {
        for (Client client : clients) {
            Confinement confinement = confinement(client.caller());
            if (conflictsWithSkipAcl()) {
                refusals.onSkipAclWithTenants(client.connection(), client.sessionId());
                closer.accept(client);
            } else if (client.tenant() != null && confinement.tenant() == null) {
                revoke(client);
            } else if (client.sessionId() != 0) {
                assign(client, confinement.tenant());
            }
        }
        shares.keySet().removeIf(name -> replica.tree().tenants().named(name) == null);
        refusals.refusals()
                .counts()
                .retainTenants(name -> replica.tree().tenants().named(name) != null);
    }

    /** Closes the session too, so that the client cannot keep its locks by resuming it without credentials. */
    private void revoke(Client client) {
        refusals.onRevoked(client);
        closer.accept(client);
        forwarder.submit(client.caller(), new Command.CloseSession(client.sessionId(), false), (zxid, outcome) -> {});
    }

    private void assign(Client client, @Nullable Tenant tenant) {
        TenantShare before = client.tenant();
        if (before != null) {
            before.clients().remove(client);
        }
        TenantShare after = tenant == null ? null : share(tenant);
        if (after != null) {
            after.clients().add(client);
        }
        client.setTenant(after);
        client.connection()
                .setTenant(
                        client.tenantName(),
                        after != null && TenantReserve.applies(replica.tree().tenants()));
        client.pipeline()
                .setRateLimit(
                        after == null ? null : after.rateLimit(), client.lease().timeoutMs());
    }

    /** Also updates the share's rate limit, which may have changed by a transaction or with a snapshot. */
    private TenantShare share(Tenant tenant) {
        TenantShare share = shares.computeIfAbsent(tenant.name(), TenantShare::new);
        share.rateLimit().setRequestsPerSecond(tenant.limits().requestsPerSecond());
        return share;
    }

    void addUseTo(LimitReport report) {
        DataTree tree = replica.tree();
        for (Tenant tenant : tree.tenants().all()) {
            String name = tenant.name();
            Tenant.Limits limits = tenant.limits();
            TenantUsage usage = tree.usage(tenant);
            TenantShare share = shares.get(name);
            report.addUse(Limit.TENANT_ZNODES, name, usage.znodes(), limits.znodes());
            report.addUse(Limit.TENANT_BYTES, name, usage.bytes(), limits.bytes());
            report.addUse(Limit.TENANT_WATCHES, name, usage.watches(), limits.watches());
            report.addUse(
                    Limit.TENANT_CONNECTIONS,
                    name,
                    share == null ? 0 : share.clients().size(),
                    limits.connections());
            report.addUse(Limit.TENANT_REQUEST_RATE, name, 0, limits.requestsPerSecond());
        }
    }

    List<TenantStatus> status() {
        DataTree tree = replica.tree();
        return tree.tenants().all().stream()
                .map(tenant -> share(tenant)
                        .status(tenant, tree.usage(tenant), refusals.refusals().counts()))
                .toList();
    }
}
