package dev.quorate.sim.inject;

import dev.quorate.sim.check.InvariantViolation;
import dev.quorate.sim.client.SimClient;
import dev.quorate.sim.fault.Fault;
import dev.quorate.sim.kernel.Scheduler;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.member.SimContext;
import dev.quorate.sim.member.SimMember;
import dev.quorate.sim.member.SimProcess;
import java.util.List;
import java.util.stream.Stream;

/**
 * Cuts one member of a healthy ensemble off from its peers, by resetting its links or by dropping their packets. The
 * clients are idle, and still reach every member. It checks that:
 *
 * <ul>
 *   <li>a client is disconnected before its session expires;
 *   <li>no session with a timeout of at least 6 s expires;
 *   <li>the clients of the other members stay connected, also through an ordinary election.
 * </ul>
 */
public final class CutOffScenario {
    private static final long MS = 1_000_000;
    private static final long STEP_NS = 10 * MS;
    private static final int SAFE_TIMEOUT_MS = 6_000;
    /** An ordinary election ends within this time, and within half of the session timeout. */
    private static final int ELECTION_MS = 2_000;
    /** The last activity before the cut may be unconfirmed for this long. */
    private static final int CONFIRMATION_MS = 500;

    private record Watched(SimClient client, long session, SimProcess process, int dropped, long heardNs) {}

    private final SimContext context;
    private final Scheduler scheduler;
    private final List<SimMember> members;
    private final List<SimClient> clients;
    private final int timeoutMs;
    private final SimRandom random;

    public CutOffScenario(
            SimContext context, List<SimMember> members, List<SimClient> clients, int timeoutMs, SimRandom random) {
        this.context = context;
        this.scheduler = context.scheduler();
        this.members = members;
        this.clients = clients;
        this.timeoutMs = timeoutMs;
        this.random = random;
    }

    /** Cuts off the leader, or a learner that has clients. Does nothing unless the ensemble can do without any member. */
    public void run(boolean cutsLeader) {
        if (!isHealthy()) {
            return;
        }
        clients.forEach(client -> client.behaveLikeIdleJavaClient(true));
        scheduler.runUntil(scheduler.nowNs() + random.between(timeoutMs / 2, timeoutMs) * MS);
        List<Watched> watched = clients.stream()
                .flatMap(client -> Stream.ofNullable(client.servedBy())
                        .map(process ->
                                new Watched(client, client.session(), process, client.dropped(), client.heardNs())))
                .toList();
        List<SimMember> victims = ensemble().stream()
                .filter(member -> member.isLeader() == cutsLeader)
                .filter(member -> cutsLeader || watched.stream().anyMatch(each -> each.process.id() == member.id()))
                .toList();
        if (isHealthy() && !victims.isEmpty()) {
            SimMember victim = random.pick(victims);
            cut(victim.id(), random.chance(0.5));
            observe(victim, watched);
            context.network().heal();
        }
        clients.forEach(client -> client.behaveLikeIdleJavaClient(false));
    }

    /** Cuts any member off from its clients too. */
    void runWithLockHolders() {
        new LockHolderScenario(new SimEnsemble(context, members, clients), timeoutMs, random).run();
    }

    private void cut(int victim, boolean resets) {
        context.faultCounts().count(Fault.CUT_OFF);
        context.trace().event(scheduler.nowNs(), victim, "cut off", 0, resets ? "reset" : "dropped");
        for (SimMember other : members) {
            if (other.id() != victim) {
                if (resets) {
                    context.network().reset(victim, other.id());
                }
                context.network().block(victim, other.id());
                context.network().block(other.id(), victim);
            }
        }
    }

    private void observe(SimMember victim, List<Watched> watched) {
        long cutNs = scheduler.nowNs();
        long lastUnsettledNs = cutNs;
        boolean cutsLeader = victim.isLeader();
        while (scheduler.nowNs() < cutNs + (timeoutMs + ELECTION_MS) * MS) {
            scheduler.runUntil(scheduler.nowNs() + STEP_NS);
            watched.forEach(each -> checkSession(each, victim));
            if (!cutsLeader && timeoutMs >= SAFE_TIMEOUT_MS) {
                watched.stream()
                        .filter(each -> each.process.id() == victim.id())
                        .forEach(this::checkLeftInTime);
            }
            List<SimMember> others =
                    ensemble().stream().filter(member -> !member.equals(victim)).toList();
            if (!others.stream().allMatch(SimMember::isInSync)
                    || others.stream().noneMatch(SimMember::isLeader)) {
                lastUnsettledNs = scheduler.nowNs();
            }
        }
        long electionMs = (lastUnsettledNs - cutNs) / MS;
        if (electionMs < Math.min(ELECTION_MS, timeoutMs / 2) - CONFIRMATION_MS) {
            for (Watched each : watched) {
                // A client that flow control has evicted may try the cut-off member next, which must refuse it.
                InvariantViolation.unless(
                        each.process.id() == victim.id()
                                || each.client.droppedBySince(each.dropped).stream()
                                        .allMatch(id -> id == victim.id()),
                        () -> "An election of %d ms disconnected a client (timeout %d ms) of member %d"
                                .formatted(electionMs, timeoutMs, each.process.id()));
            }
        }
    }

    /** The client needs the last tenth of its timeout to reach another member. */
    private void checkLeftInTime(Watched each) {
        long overdueNs = scheduler.nowNs() - each.heardNs - timeoutMs * MS * 9 / 10;
        boolean isDue = overdueNs > 0 && overdueNs <= STEP_NS;
        InvariantViolation.unless(
                !isDue || !each.client.isAt(each.process),
                () -> "The cut-off member %d left a client (timeout %d ms) no time to move"
                        .formatted(each.process.id(), timeoutMs));
    }

    private void checkSession(Watched each, SimMember victim) {
        if (context.sessions().hasExpired(each.session)) {
            SimProcess process = each.client.servedBy();
            InvariantViolation.unless(
                    each.client.session() != each.session || process == null || process.id() != victim.id(),
                    () -> "Session 0x%x expired while its client was still connected to the cut-off member %d"
                            .formatted(each.session, victim.id()));
            InvariantViolation.unless(
                    timeoutMs < SAFE_TIMEOUT_MS,
                    () -> "A healthy client lost its session (timeout %d ms) when member %d was cut off"
                            .formatted(timeoutMs, victim.id()));
        }
    }

    private boolean isHealthy() {
        return new SimEnsemble(context, members, clients).canSpareAnyMember();
    }

    private List<SimMember> ensemble() {
        return members.stream().filter(SimMember::isMember).toList();
    }
}
