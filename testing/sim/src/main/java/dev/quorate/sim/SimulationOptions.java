package dev.quorate.sim;

import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.sim.client.ClientOptions;
import dev.quorate.sim.disk.DiskOptions;
import dev.quorate.sim.fault.Fault;
import dev.quorate.sim.fault.FaultOptions;
import dev.quorate.sim.fault.Profile;
import dev.quorate.sim.fault.Profile.Option;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.member.EnsembleSettings;
import dev.quorate.sim.network.NetworkOptions;
import java.util.List;

/**
 * The parameters that a seed selects before its run: ensemble, network, disk, faults and clients. Each part has its own
 * random stream, so a {@link Restriction} changes only what it names.
 */
public record SimulationOptions(
        EnsembleSettings ensemble,
        NetworkOptions network,
        DiskOptions disk,
        FaultOptions faults,
        ClientOptions clients) {

    /** Factor for batch size, segment size and snapshot interval in runs with slow disks. */
    private static final int SLOW_DISK_SCALE = 16;

    /** Only seeds that are multiples of this migrate, so that the other runs keep all their time for clients. */
    private static final int MIGRATION_SEED_STEP = 7;

    /** The seeds that are multiples of this have tenants, unless they migrate. */
    private static final int TENANTS_SEED_STEP = 3;

    static SimulationOptions draw(SimRandom random, Schedule schedule) {
        Profile profile = schedule.profile();
        Restriction restriction = profile.isNone() ? restriction(schedule) : schedule.restriction();
        FaultOptions drawn = FaultOptions.draw(random.split());
        FaultOptions faults = (profile.isNone() ? drawn : profile.faults()).without(restriction.without());
        SimRandom network = random.split();
        SimRandom ensemble = random.split();
        SimRandom disk = random.split();
        SimRandom clients = random.split();
        SimRandom access = random.split();
        // Models a throttled or busy volume, on which discovery takes longer than the peer timeout.
        boolean slow = random.split().below(12) == 0 && profile.isNone();
        EnsembleSettings settings = ensemble(ensemble, faults, slow, restriction, profile);
        return new SimulationOptions(
                settings,
                new NetworkOptions(
                        network.logUniform(20_000, 2_000_000),
                        profile.getNs(Option.NETWORK_DELAY_MS, network.logUniform(20_000, 10_000_000)),
                        network.logUniform(20_000_000, 500_000_000)),
                disk(disk, faults, slow ? settings.peerTimeoutMs() * 1_000_000L / 4 : 0, profile),
                faults,
                clients(clients, access, restriction, profile));
    }

    /** A migration needs feature level 2 from the start and an empty tree, so it replaces the upgrade and tenants. */
    private static Restriction restriction(Schedule schedule) {
        boolean migrates = schedule.seed() % MIGRATION_SEED_STEP == 0;
        Restriction restriction = schedule.restriction().without(migrates ? Fault.UPGRADE : Fault.MIGRATION);
        return migrates || schedule.seed() % TENANTS_SEED_STEP != 0 ? restriction.without(Fault.TENANTS) : restriction;
    }

    private static EnsembleSettings ensemble(
            SimRandom random, FaultOptions faults, boolean slowDisk, Restriction restriction, Profile profile) {
        int scale = slowDisk ? SLOW_DISK_SCALE : 1;
        int voters =
                Math.min(profile.get(Option.VOTERS, random.pick(List.of(1, 3, 3, 3, 3, 5, 5))), restriction.voters());
        int observers = Math.min(
                profile.get(Option.OBSERVERS, random.chance(0.25) ? 1 + random.below(2) : 0), restriction.observers());
        int timeoutMs = profile.get(Option.PEER_TIMEOUT_MS, random.logUniform(300, 2_000));
        int sector = random.chance(0.5) ? 512 : 4096;
        StorageSettings.Limits limits = new StorageSettings.Limits(
                scale * (long) profile.get(Option.SEGMENT_BYTES, random.logUniform(4 << 10, 64 << 10)),
                2 * sector,
                sector,
                scale * (int) random.logUniform(512, 64 << 10),
                1 + random.below(3),
                random.logUniform(1 << 10, 64 << 10),
                256L * sector);
        long maxCounter = faults.has(Fault.COUNTER_END)
                ? random.split().logUniform(100, 1_000)
                : EnsembleSettings.DEFAULT_MAX_COUNTER;
        return new EnsembleSettings(
                voters,
                observers,
                random.chance(0.5) ? "given" : "",
                timeoutMs,
                (int) random.between(20, 50),
                random.logUniform(1_000, 1_000_000),
                scale * profile.get(Option.SNAP_COUNT, random.logUniform(5, 500)),
                maxCounter,
                profile.get(Option.TAIL_ENTRIES, random.logUniform(4, 1_000)),
                faults.has(Fault.DRIFT) ? 0.01 : 0,
                limits);
    }

    /** @param slowNs mean fsync duration of a slow disk; 0 for a normal disk */
    private static DiskOptions disk(SimRandom random, FaultOptions faults, long slowNs, Profile profile) {
        long forceNs = profile.getNs(Option.FSYNC_MS, random.logUniform(100_000, 20_000_000));
        return new DiskOptions(
                slowNs > 0 ? slowNs : forceNs,
                random.logUniform(1_000, 20_000),
                faults.has(Fault.SLOW_FORCE) && slowNs == 0 ? 0.01 : 0,
                faults.has(Fault.TORN_SECTORS),
                random.chance(0.5),
                faults.has(Fault.REORDERED_NAMES));
    }

    private static ClientOptions clients(SimRandom random, SimRandom access, Restriction restriction, Profile profile) {
        return new ClientOptions(
                Math.min(profile.get(Option.CLIENTS, 2 + random.below(5)), restriction.clients()),
                profile.getNs(Option.THINK_MS, random.logUniform(100_000_000, 2_000_000_000)),
                1 + random.below(4),
                profile.get(Option.SESSION_TIMEOUT_MS, random.logUniform(2_000, 10_000)),
                1 + random.below(6),
                random.between(2, 8) / 10.0,
                random.between(0, 6) / 10.0,
                random.chance(0.4) ? random.logUniform(2, 100) / 1000.0 : 0,
                access.below(6) == 5 ? access.logUniform(20, 200) / 1000.0 : 0);
    }

    @Override
    public String toString() {
        return "  " + ensemble + "\n  " + network + "\n  " + disk + "\n  " + faults + "\n  " + clients;
    }
}
