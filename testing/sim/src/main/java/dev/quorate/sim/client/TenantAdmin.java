package dev.quorate.sim.client;

import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.sim.fault.Fault;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.member.SimContext;
import dev.quorate.sim.member.SimMember;
import dev.quorate.sim.member.SimProcess;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An administrator who creates, changes, locks and deletes tenants during fault phases, through any member that is in
 * sync at feature level 3. Many of its requests conflict with each other, or are outdated when they arrive.
 */
public final class TenantAdmin {
    private static final List<String> NAMES = List.of("a", "b", "c");

    /** The subtrees of the other workloads, and some that overlap the usual ones. */
    private static final List<String> OTHER_ROOTS = List.of("/r", "/e", "/k/0", "/n", "/n/0/1", "/n/1/0");

    private final SimContext context;
    private final List<SimMember> members;
    private final int clients;
    private final BooleanSupplier isFaultPhase;
    private final SimRandom random;
    private final long meanPauseNs;

    /** The zxid of the last request that it saw succeed. */
    private long knownVersion;

    public TenantAdmin(
            SimContext context, List<SimMember> members, int clients, BooleanSupplier isFaultPhase, SimRandom random) {
        this.context = context;
        this.members = members;
        this.clients = clients;
        this.isFaultPhase = isFaultPhase;
        this.random = random;
        this.meanPauseNs = random.logUniform(300_000_000, 5_000_000_000L);
    }

    public void start() {
        context.scheduler().after(random.exponential(meanPauseNs), () -> {
            SimMember member = random.pick(members);
            if (isFaultPhase.getAsBoolean() && acceptsChanges(member.process())) {
                member.submit(nextChange(), (zxid, outcome) -> {
                    if (outcome instanceof Outcome.TenantChanged) {
                        context.faultCounts().count(Fault.TENANTS);
                        knownVersion = zxid;
                    }
                });
            }
            start();
        });
    }

    private static boolean acceptsChanges(@Nullable SimProcess process) {
        return process != null
                && process.isRunning()
                && process.isLoaded()
                && process.status().peer().inSync()
                && process.status().membership().level() >= FeatureLevel.THREE;
    }

    private Command nextChange() {
        int index = random.below(NAMES.size());
        long fromVersion = random.chance(0.2) ? knownVersion : Command.ANY_VERSION;
        if (random.chance(0.15)) {
            return new Command.DeleteTenant(NAMES.get(index), random.chance(0.5), fromVersion);
        }
        String root = index == 2 || random.chance(0.1) ? random.pick(OTHER_ROOTS) : "/n/" + index;
        List<AuthIdentity> identities = IntStream.rangeClosed(1, clients)
                .filter(client -> random.chance(client % NAMES.size() == index ? 0.8 : 0.1))
                .mapToObj(Users::identityOf)
                .toList();
        List<String> passwords = random.chance(0.5) ? List.of() : List.of("%032x".formatted(random.below(4)));
        var limits = new Tenant.Limits(
                random.chance(0.5) ? 0 : random.between(1, 6),
                random.chance(0.5) ? 0 : random.between(100, 2_000),
                0,
                0,
                random.chance(0.5) ? 0 : random.logUniform(5, 500));
        return new Command.SetTenant(
                new Tenant(NAMES.get(index), root, identities, passwords, limits), random.chance(0.8), fromVersion);
    }
}
