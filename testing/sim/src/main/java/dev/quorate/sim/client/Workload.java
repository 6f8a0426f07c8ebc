package dev.quorate.sim.client;

import dev.quorate.sim.history.AclEntry;
import dev.quorate.sim.history.Call;
import dev.quorate.sim.kernel.SimRandom;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Generates the random calls of one simulated client. All clients create, set and delete the same few znodes below
 * {@code /r}, called registers. {@code /q} holds sequential znodes, and {@code /e} ephemeral ones.
 */
final class Workload {
    static final List<String> ROOTS = List.of("/r", "/q", "/e");
    private static final int MAX_QUEUED = 5;
    /** Three sectors, so that a batch may have several of zeros, and may end anywhere in one. */
    private static final int MAX_ZEROS = 3 * 512;

    private final SimRandom random;
    private final ClientOptions options;
    private final int client;
    private final Map<String, Integer> versions = new HashMap<>();
    private final Deque<String> queued = new ArrayDeque<>();
    private @Nullable TtlQuotaWorkload ttlsAndQuotas;
    private @Nullable KeeperWorkload keeperExtensions;
    private @Nullable TenantWorkload tenants;
    private @Nullable SimRandom zeros;
    private int values;
    private int rootsAsked;
    private int aclsAsked;

    Workload(SimRandom random, ClientOptions options, int client) {
        this.random = random;
        this.options = options;
        this.client = client;
    }

    void addTtlsAndQuotas(SimRandom stream) {
        ttlsAndQuotas = new TtlQuotaWorkload(stream, this::value);
    }

    void addKeeperExtensions(SimRandom stream) {
        keeperExtensions = new KeeperWorkload(stream, this::value);
    }

    void addTenants(SimRandom stream) {
        tenants = new TenantWorkload(stream, this::value, user(client));
    }

    void addZeros(SimRandom stream) {
        zeros = stream;
    }

    /** @param hasLevelTwo tells whether the client's member is at feature level 2 */
    Call next(BooleanSupplier hasLevelTwo) {
        if (rootsAsked < ROOTS.size()) {
            return new Call.Create(ROOTS.get(rootsAsked++), "", false, false);
        }
        if (ttlsAndQuotas != null && ttlsAndQuotas.isNext()) {
            return ttlsAndQuotas.next();
        }
        if (keeperExtensions != null && keeperExtensions.isNext() && hasLevelTwo.getAsBoolean()) {
            return keeperExtensions.next();
        }
        if (tenants != null && tenants.isNext() && hasLevelTwo.getAsBoolean()) {
            return tenants.next();
        }
        if (random.chance(options.readShare())) {
            return read();
        }
        if (options.aclShare() > 0 && random.chance(options.aclShare())) {
            return setAcl();
        }
        if (random.chance(options.closeShare())) {
            return new Call.CloseSession();
        }
        return random.chance(0.15) ? multi() : write();
    }

    private Call read() {
        if (random.chance(options.syncShare())) {
            return new Call.Sync("/r");
        }
        if (random.chance(0.02)) {
            return new Call.Watch(random.chance(0.5) ? random.pick(ROOTS) : key(), random.chance(0.5));
        }
        boolean watch = random.chance(0.3);
        return switch (random.below(7)) {
            case 1 -> new Call.GetChildren(random.pick(ROOTS), watch);
            case 2, 3 -> new Call.Exists(key(), watch);
            case 4 -> new Call.GetData(ephemeral(), watch);
            default -> new Call.GetData(key(), watch);
        };
    }

    private Call.Step write() {
        String key = key();
        return switch (random.below(12)) {
            case 0, 1 -> new Call.Create(key, value(), false, false);
            case 2 -> new Call.Delete(key, version(key));
            case 3, 4 -> queue();
            case 5 -> new Call.Create(ephemeral(), value(), true, false);
            case 6 -> new Call.Delete(ephemeral(), -1);
            case 7 -> new Call.Create("/e/s-", value(), true, true);
            default -> new Call.SetData(key, value(), version(key));
        };
    }

    private Call.Step queue() {
        if (queued.size() >= MAX_QUEUED) {
            return new Call.Delete(queued.remove(), -1);
        }
        return new Call.Create("/q/n-", value(), false, true);
    }

    /** Every ACL keeps the admin permission for some client: for all on a root, and for one on a register. */
    private Call setAcl() {
        if (random.chance(0.05)) {
            return new Call.SetAcl(
                    random.pick(ROOTS),
                    List.of(new AclEntry(AclEntry.ANYONE, AclEntry.ADMIN | random.below(AclEntry.ALL + 1))));
        }
        AclEntry.Scheme scheme = ++aclsAsked % 2 == 0 ? AclEntry.Scheme.SASL : AclEntry.Scheme.DIGEST;
        AclEntry owner = new AclEntry(user(1 + random.below(options.clients())), AclEntry.ALL, scheme);
        AclEntry certificate = new AclEntry(user(client), AclEntry.ALL, AclEntry.Scheme.X509);
        return new Call.SetAcl(
                key(),
                switch (random.below(4)) {
                    case 0 -> AclEntry.OPEN;
                    case 1 -> List.of(new AclEntry(AclEntry.ANYONE, AclEntry.READ), owner);
                    case 2 -> List.of(new AclEntry(AclEntry.ANYONE, 1 + random.below(AclEntry.ALL)), owner);
                    default -> aclsAsked % 3 == 0 ? List.of(certificate, owner) : List.of(owner);
                });
    }

    /** The user name with which a client authenticates. */
    static String user(int client) {
        return "u" + client;
    }

    private Call.Multi multi() {
        String key = key();
        Call.Step check = new Call.Check(key, version(key));
        return random.chance(0.5)
                ? new Call.Multi(List.of(check, write(), write()))
                : new Call.Multi(List.of(write(), check));
    }

    private String key() {
        return "/r/" + random.below(options.keys());
    }

    private String ephemeral() {
        return "/e/" + random.below(options.keys());
    }

    private String value() {
        String unique = "c" + client + "-" + ++values;
        return zeros != null && zeros.chance(0.3) ? unique + "\0".repeat((int) zeros.between(1, MAX_ZEROS)) : unique;
    }

    private int version(String path) {
        return random.chance(0.3) ? -1 : versions.getOrDefault(path, 0);
    }

    /** Records a version that the client has seen. */
    void onVersion(String path, int version) {
        versions.put(path, version);
    }

    /** Records a created znode, so that queue entries can be deleted later. */
    void onCreated(String path) {
        if (path.startsWith("/q/")) {
            queued.add(path);
        }
    }
}
