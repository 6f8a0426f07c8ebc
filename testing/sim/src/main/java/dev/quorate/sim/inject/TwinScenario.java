package dev.quorate.sim.inject;

import dev.quorate.ensemble.member.Status;
import dev.quorate.ensemble.member.rollback.DiskWatermark;
import dev.quorate.ensemble.zab.Message;
import dev.quorate.ensemble.zab.Zxid;
import dev.quorate.sim.check.InvariantViolation;
import dev.quorate.sim.fault.Fault;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.member.SimMember;
import dev.quorate.sim.network.SimNetwork;
import dev.quorate.sim.network.SimTwin;
import java.util.List;
import java.util.Objects;

/**
 * Lets a twin of one member dial all others, while the real member loses its links, restarts and moves. No member may
 * take the twin for the real one, all must report it, and the real one must get back in. The twin is only its
 * handshake and its first message, because the run fails as soon as those are accepted.
 */
public final class TwinScenario {
    private static final long EPOCHS_PER_GENERATION = 1 << 24;

    private enum Kind {
        /** Its data is as new as that of the real member. */
        CLONE,
        /** It has quarantined its data, and has a new incarnation. */
        NEW_DISK,
        /** It knows later boots of the other members' disks, from their twins. */
        REPORTS_ROLLBACK,
        /** It has elected leaders with other twins, and has restarted since. */
        LATER_EPOCH,
        /** It has forced a recovery since it started, so its handshake does not show that. */
        RECOVERED
    }

    private final SimEnsemble ensemble;
    private final SimNetwork network;
    private final FaultInjector faults;
    private final SimRandom random;
    private final Kind kind;
    /** Whether the twin appears while the real member is down. A plain copy would then pass for one that has moved. */
    private final boolean appearsAlone;

    private boolean isRunning;

    public TwinScenario(SimEnsemble ensemble, FaultInjector faults, SimRandom random) {
        this.ensemble = ensemble;
        this.network = ensemble.context().network();
        this.faults = faults;
        this.random = random;
        this.kind = random.pick(List.of(Kind.values()));
        this.appearsAlone = kind != Kind.CLONE && kind != Kind.NEW_DISK && random.chance(0.5);
    }

    /** Does nothing unless the ensemble can do without any member. */
    void run() {
        if (!ensemble.canSpareAnyMember()) {
            return;
        }
        List<SimMember> all =
                ensemble.members().stream().filter(SimMember::isMember).toList();
        SimMember real = random.pick(all);
        List<SimMember> others =
                all.stream().filter(each -> each.id() != real.id()).toList();
        Status copied = status(real);
        ensemble.context().faultCounts().count(Fault.TWIN);
        ensemble.context().trace().event(ensemble.nowNs(), real.id(), "twin", 0, kind);
        ensemble.pauseClients(false);
        // A member that stays without a link for a peer timeout counts as unreachable, and a twin may take its place.
        network.setRedialsPromptly(true);

        if (appearsAlone) {
            stop(real);
        } else if (random.chance(0.5)) {
            others.forEach(other -> network.reset(real.id(), other.id()));
        }
        isRunning = true;
        long epoch = copied.peer().epoch() + (kind == Kind.RECOVERED ? EPOCHS_PER_GENERATION : 0);
        DiskWatermark twin = twinOf(copied);
        var first = new Message.Lead(epoch, true, epoch, Zxid.of(epoch, 1));
        others.forEach(other -> keepDialing(twinFor(other, twin, first), other));
        awaitReports(others);

        stop(real);
        network.setMoved(real.id(), random.chance(0.5));
        start(real);
        network.setMoved(real.id(), false);

        SimMember forgetful = random.pick(others);
        stop(forgetful);
        start(forgetful);
        awaitReports(others);
        isRunning = false;
        network.setRedialsPromptly(false);
        ensemble.pauseClients(true);
    }

    private DiskWatermark twinOf(Status copied) {
        Status.MemberInfo real = copied.identity();
        long zxid = copied.peer().lastLoggedZxid() + (kind == Kind.LATER_EPOCH ? Zxid.of(1_000, 0) : 0);
        return kind == Kind.NEW_DISK
                ? new DiskWatermark(real.id(), random.nextLong(), 1, random.nextLong(), Zxid.NONE)
                : new DiskWatermark(real.id(), real.incarnation(), real.boot() + 1, random.nextLong(), zxid);
    }

    private SimTwin twinFor(SimMember target, DiskWatermark twin, Message first) {
        Status.MemberInfo known = status(target).identity();
        List<DiskWatermark> remembered = kind == Kind.REPORTS_ROLLBACK
                ? List.of(new DiskWatermark(known.id(), known.incarnation(), known.boot() + 100, 0, Zxid.NONE))
                : List.of();
        return new SimTwin(
                network,
                twin,
                known.clusterId(),
                remembered,
                target.id(),
                detector -> InvariantViolation.unless(
                        !canTell(target) || (appearsAlone && !detector.believes(twin, first)),
                        () -> "Member %d took a twin (%s) for member %d".formatted(target.id(), kind, twin.id())));
    }

    /** Without the real member, only a working quorum can tell the twin from it. */
    private boolean canTell(SimMember target) {
        return isRunning && (!appearsAlone || target.isInSync());
    }

    private void keepDialing(SimTwin twin, SimMember target) {
        if (canTell(target)) {
            twin.dial();
        }
        if (isRunning) {
            ensemble.context()
                    .scheduler()
                    .after(random.between(1, peerTimeoutNs() / 2), () -> keepDialing(twin, target));
        }
    }

    private void awaitReports(List<SimMember> others) {
        ensemble.await(
                "every member to report the twin",
                () -> others.stream()
                        .allMatch(other ->
                                other.isInSync() && !status(other).twins().isEmpty()));
    }

    /** A power loss leaves the member's connections half open. */
    private void stop(SimMember member) {
        member.keepDown(true);
        faults.crash(member, random.chance(0.5), random);
        ensemble.runFor(random.logUniform(peerTimeoutNs() / 10, 10 * peerTimeoutNs()));
    }

    private void start(SimMember member) {
        member.keepDown(false);
        member.start();
        ensemble.await("a member to rejoin beside a twin", member::isInSync);
    }

    private long peerTimeoutNs() {
        return ensemble.context().settings().peerTimeoutMs() * 1_000_000L;
    }

    private static Status status(SimMember member) {
        return Objects.requireNonNull(member.process()).status();
    }
}
