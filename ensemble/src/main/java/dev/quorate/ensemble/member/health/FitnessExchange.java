package dev.quorate.ensemble.member.health;

import dev.quorate.ensemble.member.port.MemberContext;
import dev.quorate.ensemble.member.replica.PeerDriver;
import dev.quorate.ensemble.zab.Event;
import dev.quorate.ensemble.zab.MemberMessage.FitnessReport;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tells all peers this member's {@link Fitness}, and the protocol theirs. Any member may be the next leader, and may
 * have to hand over at once.
 */
public final class FitnessExchange {
    private record Linked(long link, int handicap) {}

    private final MemberContext context;
    private final PeerDriver driver;
    private final Map<Integer, Linked> peers = new TreeMap<>();
    private Fitness announced = Fitness.FIT;

    FitnessExchange(MemberContext context, PeerDriver driver) {
        this.context = context;
        this.driver = driver;
    }

    public void onLinkUp(int peer, long link) {
        var linked = new Linked(link, 0);
        peers.put(peer, linked);
        if (announced.handicap() > 0) {
            send(peer, linked);
        }
    }

    public void onLinkDown(int peer, long link) {
        Linked linked = peers.get(peer);
        if (linked != null && linked.link() == link) {
            peers.remove(peer);
        }
    }

    void announce(Fitness own) {
        if (own.handicap() != announced.handicap()) {
            announced = own;
            peers.forEach(this::send);
        }
    }

    private void send(int peer, Linked linked) {
        var report = new FitnessReport(announced.lowOnSpace(), announced.slowDisk(), announced.slowLinks());
        context.transport().send(peer, linked.link(), report);
    }

    public void onReport(int peer, FitnessReport report) {
        var fitness = new Fitness(report.lowOnSpace(), report.slowDisk(), report.slowLinks());
        Linked linked = peers.get(peer);
        if (linked != null && linked.handicap() != fitness.handicap()) {
            peers.put(peer, new Linked(linked.link(), fitness.handicap()));
            driver.step(new Event.HandicapReported(peer, fitness.handicap()));
        }
    }

    /** Returns whether a peer is linked, and has not announced the worst fitness, as one that shuts down does. */
    public boolean isStaying(int peer) {
        return peers.containsKey(peer) && handicapOf(peer) < Fitness.WORST.handicap();
    }

    int handicapOf(int peer) {
        Linked linked = peers.get(peer);
        return linked == null ? 0 : linked.handicap();
    }
}
