package dev.quorate.ensemble.member.health;

import dev.quorate.ensemble.logging.RateLimitedLog;
import dev.quorate.ensemble.member.port.MemberContext;
import dev.quorate.ensemble.member.replica.PeerDriver;
import dev.quorate.ensemble.zab.Deadline;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Event;
import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.ensemble.zab.MemberMessage.Probe;
import dev.quorate.ensemble.zab.PeerInfo;
import dev.quorate.ensemble.zab.PeerView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;

/** Probes the links to all peers. It starts a hand-over if the leader's links stay far slower than another voter's. */
public final class LinkHealth {
    /** A healthy path between continents is faster. */
    private static final long MIN_SLOW_MS = 400;

    private static final int SUCCESSOR_SPEEDUP = 4;
    /** Behind more uncommitted data than this, a probe measures the load, which would follow the leader. */
    private static final long MAX_BACKLOG_BYTES = 64 << 10;

    private static final long NO_OFFER_MS = 600_000;

    /** The link to one member. {@code roundTripMs} is the shortest of the last few. */
    public record Link(int member, long roundTripMs, boolean slow, boolean flapping) {}

    private final MemberContext context;
    private final PeerDriver driver;
    private final MemberHealth health;
    private final RateLimitedLog log;
    private final long slowMs;
    private final Map<Integer, LinkMeter> meters = new TreeMap<>();
    private long nextProbeMs = Long.MIN_VALUE;
    private long offersFromMs = Long.MIN_VALUE;
    /** The probes in a row that this member has sent as a leader without a backlog. */
    private long unloadedProbes;
    /** As of the last probe that this member has sent. */
    private boolean isQuorumSlow;

    LinkHealth(MemberContext context, PeerDriver driver, MemberHealth health) {
        this.context = context;
        this.driver = driver;
        this.health = health;
        this.log = new RateLimitedLog(context.log());
        this.slowMs = Math.max(MIN_SLOW_MS, context.settings().peerTimeoutMs() * 2L / 5);
    }

    public void onLinkUp(int peer, long link, PeerInfo info) {
        LinkMeter meter = meters.get(peer);
        if (meter != null && meter.isSameProcess(info)) {
            meter.onReconnected(link, context.clock().monotonicMs());
        } else {
            meters.put(peer, new LinkMeter(info, link, slowMs, context.clock().monotonicMs()));
        }
    }

    public void onLinkDown(int peer, long link) {
        LinkMeter meter = meters.get(peer);
        if (meter != null && meter.link() == link) {
            meter.onLinkDown();
        }
    }

    public void onProbe(int peer, long link, Probe probe) {
        LinkMeter meter = meters.get(peer);
        if (meter != null && meter.link() == link) {
            long nowMs = context.clock().monotonicMs();
            long interruptedMs = meter.interruptedMs(nowMs);
            if (interruptedMs > 0) {
                log.info(
                        nowMs,
                        peer,
                        "The link to member {} was interrupted: no probe arrived for {} ms",
                        MemberIds.number(peer),
                        interruptedMs);
            }
            meter.onProbe(probe, nowMs);
            reportRoundTrip(nowMs);
        }
    }

    private void reportRoundTrip(long nowMs) {
        long roundTripMs = quorumRoundTripMs(driver.view(), voter -> {
            LinkMeter meter = meters.get(voter);
            return meter == null ? Probe.NONE : meter.recentRoundTripMs(nowMs);
        });
        if (roundTripMs != Probe.NONE) {
            driver.step(new Event.RoundTripMeasured(roundTripMs));
        }
    }

    void tick(boolean sendsCatchUp, long nowMs) {
        if (nowMs < nextProbeMs || meters.isEmpty()) {
            return;
        }
        nextProbeMs = nowMs + LinkMeter.PROBE_INTERVAL_MS;
        PeerView view = driver.view();
        meters.entrySet()
                .removeIf(each ->
                        each.getValue().link() == 0 && view.configuration().member(each.getKey()) == null);
        long ownMs = quorumRoundTripMs(view, voter -> {
            LinkMeter meter = meters.get(voter);
            return meter == null || meter.link() == 0 ? Probe.NONE : meter.roundTripMs();
        });
        isQuorumSlow = ownMs > slowMs && ownMs != Probe.NONE;
        long offerMs = hasHandedOver(nowMs)
                ? Probe.NONE
                : quorumRoundTripMs(view, voter -> {
                    LinkMeter meter = meters.get(voter);
                    return meter == null || voter == view.leader() ? Probe.NONE : meter.worstRoundTripMs(nowMs);
                });
        meters.forEach((peer, meter) ->
                context.transport().send(peer, meter.link(), new Probe(nowMs, meter.echoMs(nowMs), offerMs)));
        unloadedProbes = driver.isLeader() && !sendsCatchUp && !hasBacklog(view) ? unloadedProbes + 1 : 0;
        if (unloadedProbes > LinkMeter.SAMPLES && view.inSync() && view.othersAreQuorum()) {
            handOverIfSlow(view, nowMs);
        }
    }

    /** A probe may wait for the tick of a heartbeat, unless a hand-over may follow it. */
    long nextTickMs() {
        if (meters.isEmpty()) {
            return Deadline.NEVER;
        }
        for (LinkMeter meter : meters.values()) {
            if (meter.isSlow()) {
                return nextProbeMs;
            }
        }
        return nextProbeMs + LinkMeter.PROBE_INTERVAL_MS / 4;
    }

    /** Whether this member needs a slow link to reach a quorum, or has recently handed over for that reason. */
    boolean areSlow(long nowMs) {
        return isQuorumSlow || hasHandedOver(nowMs);
    }

    /** Whether this member has recently handed over because of its links. */
    private boolean hasHandedOver(long nowMs) {
        return nowMs < offersFromMs;
    }

    private boolean hasBacklog(PeerView view) {
        if (!view.joined()) {
            return true;
        }
        long bytes = 0;
        if (view.lastLoggedZxid() > view.committedZxid()) {
            for (Entry entry : driver.entries(view.committedZxid(), view.lastLoggedZxid())) {
                bytes += entry.payload().size();
            }
        }
        return bytes > MAX_BACKLOG_BYTES;
    }

    private void handOverIfSlow(PeerView view, long nowMs) {
        long ownMs = quorumRoundTripMs(view, voter -> {
            LinkMeter meter = meters.get(voter);
            if (view.learners().stream().noneMatch(learner -> learner.id() == voter)) {
                return Probe.NONE;
            }
            return meter == null ? 0 : meter.roundTripMs();
        });
        if (ownMs <= slowMs || ownMs == Probe.NONE) {
            return;
        }
        int successor = 0;
        long bestMs = 0;
        int bestHandicap = Integer.MAX_VALUE;
        for (PeerView.LearnerView learner : view.learners()) {
            LinkMeter meter = meters.get(learner.id());
            long offeredMs = meter == null ? Probe.NONE : meter.offeredRoundTripMs(nowMs);
            int handicap = health.exchange().handicapOf(learner.id());
            boolean isBetter = handicap < bestHandicap || (handicap == bestHandicap && offeredMs <= bestMs);
            if (learner.voter() && learner.hasTree() && offeredMs <= ownMs / SUCCESSOR_SPEEDUP && isBetter) {
                successor = learner.id();
                bestMs = offeredMs;
                bestHandicap = handicap;
            }
        }
        if (successor != 0
                && health.handOverTo(
                        successor,
                        "the links are slow (this member needs %d ms to reach a quorum, and member %d would need %d ms)"
                                .formatted(ownMs, MemberIds.number(successor), bestMs))) {
            offersFromMs = nowMs + NO_OFFER_MS;
            unloadedProbes = 0;
        }
    }

    /** Returns the time within which a quorum answers this member. */
    private long quorumRoundTripMs(PeerView view, IntToLongFunction roundTripMs) {
        return -view.configuration()
                .quorumValue((voter, disk) -> voter == context.settings().id() ? 0 : -roundTripMs.applyAsLong(voter));
    }

    /** Returns the links that are up or flapping, ascending by member. */
    public List<Link> links(long nowMs) {
        List<Link> links = new ArrayList<>();
        meters.forEach((peer, meter) -> {
            if (meter.link() != 0 || meter.isFlapping(nowMs)) {
                boolean slow = hasHandedOver(nowMs) ? meter.isSlow() : meter.hasStayedSlow(nowMs);
                links.add(new Link(peer, meter.roundTripMs(), slow, meter.isFlapping(nowMs)));
            }
        });
        return links;
    }
}
