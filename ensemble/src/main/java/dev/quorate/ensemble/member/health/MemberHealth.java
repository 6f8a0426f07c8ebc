package dev.quorate.ensemble.member.health;

import dev.quorate.ensemble.member.port.MemberContext;
import dev.quorate.ensemble.member.replica.PeerDriver;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Deadline;
import dev.quorate.ensemble.zab.Event;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.Zxid;
import java.util.List;

/**
 * Combines the detectors for disk space, disk speed and links into this member's {@link Fitness} to lead. It starts a
 * hand-over (Raft's leadership transfer) on request, or when a detector finds the leader unfit.
 */
public final class MemberHealth {
    /** Requests within this time count as one hand-over in the log. A shutdown makes two requests, for example. */
    private static final long LOG_INTERVAL_MS = 5_000;

    private final MemberContext context;
    private final PeerDriver driver;
    private final DiskPressure pressure;
    private final SlowDiskDetector slowDisk = new SlowDiskDetector();

    private final LinkHealth links;
    private final FitnessExchange exchange;
    private long loggedEpoch = -1;
    private long loggedMs;
    private boolean shuttingDown;

    public MemberHealth(MemberContext context, PeerDriver driver) {
        this.context = context;
        this.driver = driver;
        this.exchange = new FitnessExchange(context, driver);
        this.links = new LinkHealth(context, driver, this);
        this.pressure = new DiskPressure(
                context.settings().id(), context.storage().identity().incarnation());
    }

    /** Returns the part that tracks free space and decides which writes are rejected. */
    public DiskPressure pressure() {
        return pressure;
    }

    /** Returns the part that the log writer reports its appends to. */
    public SlowDiskDetector slowDisk() {
        return slowDisk;
    }

    /** Returns the part that measures the links. */
    public LinkHealth links() {
        return links;
    }

    public FitnessExchange exchange() {
        return exchange;
    }

    public Fitness fitness(long nowMs) {
        return new Fitness(pressure.isLow(), slowDisk.isSuspect(nowMs), links.areSlow(nowMs));
    }

    public void tick(boolean sendsCatchUp, long nowMs) {
        if (pressure.isCheckDue(nowMs)) {
            context.storage().checkFreeSpace();
        }
        links.tick(sendsCatchUp, nowMs);
        exchange.announce(shuttingDown ? Fitness.WORST : fitness(nowMs));
    }

    /** Makes this member the last choice as a successor. */
    public void onShutdown() {
        shuttingDown = true;
        exchange.announce(Fitness.WORST);
    }

    /** A leader needs every tick while it may have to hand over: it is low on space, or waits for its disk. */
    public long nextTickMs() {
        return (pressure.isLow() || slowDisk.isWaiting()) && driver.isLeader()
                ? Deadline.NOW
                : Math.min(pressure.latestCheckMs(), links.nextTickMs());
    }

    public void onRoleChanged(PeerView previous, PeerView next) {
        if (next.role() != previous.role() || next.leader() != previous.leader()) {
            slowDisk.reset();
        }
    }

    /** Called on every tick of an activated leader. */
    public void handOverIfUnfit(PeerView view, boolean isCatchUpReading, long nowMs) {
        if (slowDisk.shouldHandOver(view, isCatchUpReading, nowMs)) {
            handOver("the disk is slow (" + slowDisk + ")");
        } else if (pressure.shouldHandOver(view, nowMs)) {
            handOver("the disk is low on space", pressure.unfitSuccessors(view));
        }
    }

    /** The protocol chooses the fittest successor that is ready. */
    public void handOver(String reason) {
        handOver(reason, List.of());
    }

    private void handOver(String reason, List<Integer> exceptTo) {
        PeerView view = driver.view();
        // Only a leader has learners, and it needs a voter among them to hand over to.
        if (view.learners().stream().anyMatch(learner -> learner.voter() && learner.inSync())) {
            logRequest(view, reason);
        }
        driver.step(new Event.HandOver(exceptTo));
    }

    /** Hands over to one voter. Returns false, and does nothing, if it is low on space while another voter is not. */
    public boolean handOverTo(int successor, String reason) {
        PeerView view = driver.view();
        if (pressure.unfitSuccessors(view).contains(successor)) {
            return false;
        }
        logRequest(view, reason);
        driver.step(new Event.HandOver(view.configuration().members().stream()
                .map(ConfigMember::id)
                .filter(id -> id != successor)
                .toList()));
        return true;
    }

    private void logRequest(PeerView view, String reason) {
        long nowMs = context.clock().monotonicMs();
        if (view.epoch() == loggedEpoch && nowMs - loggedMs < LOG_INTERVAL_MS) {
            return;
        }
        loggedEpoch = view.epoch();
        loggedMs = nowMs;
        context.log()
                .info(
                        "Handing over leadership of epoch {} at zxid {}: {}",
                        view.epoch(),
                        Zxid.text(view.lastLoggedZxid()),
                        reason);
    }
}
