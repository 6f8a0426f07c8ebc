package dev.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.Status;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.PeerView.RoleName;
import dev.quorate.sim.check.Invariants;
import dev.quorate.sim.check.SessionCheck;
import dev.quorate.sim.disk.DiskOptions;
import dev.quorate.sim.fault.FaultCounts;
import dev.quorate.sim.kernel.Scheduler;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.kernel.Trace;
import dev.quorate.sim.member.EnsembleSettings;
import dev.quorate.sim.member.SimContext;
import dev.quorate.sim.member.SimMember;
import dev.quorate.sim.network.NetworkOptions;
import dev.quorate.sim.network.SimNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/** Simulated members without faults or clients. Their disks sync in about 1 ms. */
public class TestEnsemble {
    static final long MS_NS = 1_000_000;
    static final int TICK_MS = 10;

    protected final Scheduler scheduler = new Scheduler();
    protected final SimRandom random;
    protected final List<SimMember> members = new ArrayList<>();
    protected final SimContext context;

    /** @param delayNs the mean of the random part of a packet's delay */
    TestEnsemble(long seed, int voters, int observers, int peerTimeoutMs, long delayNs) {
        random = new SimRandom(seed);
        var settings = new EnsembleSettings(
                voters,
                observers,
                "idle",
                peerTimeoutMs,
                TICK_MS,
                10_000,
                1_000,
                EnsembleSettings.DEFAULT_MAX_COUNTER,
                1_000,
                0,
                new StorageSettings.Limits(16 << 10, 1024, 512, 4 << 10, 1, 16 << 10, 0));

        context = new SimContext(
                scheduler,
                new Trace(null),
                new SimNetwork(
                        scheduler, random.split(), new NetworkOptions(20_000, delayNs, 20_000_000), settings.members()),
                new Invariants(settings.members(), this::onCommit),
                new SessionCheck(),
                settings,
                new FaultCounts(),
                random.split());
    }

    private void onCommit(Entry entry) {
        context.invariants().migration().onCommit(entry, context.sessions(), scheduler.nowNs());
    }

    void startAll(int build) {
        for (int id = 1; id <= context.settings().members(); id++) {
            var member =
                    new SimMember(context, id, random.split(), new DiskOptions(1_000_000, 1_000, 0, true, false, true));
            member.install(build);
            members.add(member);
        }
        members.forEach(SimMember::start);
        msUntil(() -> members.stream().allMatch(SimMember::isInSync));
        pass(3_000);
    }

    protected SimMember member(RoleName role) {
        return members.stream()
                .filter(member -> status(member).peer().role() == role)
                .findFirst()
                .orElseThrow();
    }

    protected static Status status(SimMember member) {
        return Objects.requireNonNull(member.process()).status();
    }

    protected void pass(long ms) {
        scheduler.runUntil(scheduler.nowNs() + ms * MS_NS);
    }

    protected int msUntil(BooleanSupplier condition) {
        int ms = 0;
        for (; !condition.getAsBoolean(); ms++) {
            assertThat(ms).isLessThan(60_000);
            pass(1);
        }
        return ms;
    }
}
