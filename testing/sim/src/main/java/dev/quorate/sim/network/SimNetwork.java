package dev.quorate.sim.network;

import dev.quorate.ensemble.member.port.Transport.PeerAddress;
import dev.quorate.ensemble.member.rollback.DiskRollbackDetector;
import dev.quorate.ensemble.member.twin.TwinDetector;
import dev.quorate.ensemble.net.peer.Dial;
import dev.quorate.sim.kernel.Scheduler;
import dev.quorate.sim.kernel.SimRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The simulated network between members 1 to n. Two members have one link or one attempt at a time, provided that at
 * least one dials the other. Members are reached by id, and addresses are ignored.
 */
public final class SimNetwork {
    /** The first backoff of the server's {@code PeerDialer}. */
    private static final long PROMPT_REDIAL_NS = 20_000_000;

    private final Scheduler scheduler;
    private final SimRandom random;
    private final NetworkOptions options;
    private final int members;
    private final @Nullable SimTransport[] transports;
    /** The state of each direction, indexed by from * (members + 1) + to. */
    private final boolean[] blocked;

    private final long[] cloggedUntilNs;
    private final long[] extraDelayNs;
    private final List<MemberConnection> connections = new ArrayList<>();
    private final boolean[] dialing;
    /** Alternates for each pair, so that both sides dial without a random draw. */
    private final boolean[] secondDialsNext;

    private final boolean[] moved;
    private final CodecRoundTrip wire = new CodecRoundTrip();
    private long opened;
    private boolean redialsPromptly;
    private int dropsLargePacketsOf;
    private List<Integer> separated = List.of();

    public SimNetwork(Scheduler scheduler, SimRandom random, NetworkOptions options, int members) {
        this.scheduler = scheduler;
        this.random = random;
        this.options = options;
        this.members = members;
        this.transports = new SimTransport[members + 1];
        this.blocked = new boolean[(members + 1) * (members + 1)];
        this.cloggedUntilNs = new long[blocked.length];
        this.extraDelayNs = new long[blocked.length];
        this.dialing = new boolean[blocked.length];
        this.secondDialsNext = new boolean[blocked.length];
        this.moved = new boolean[members + 1];
    }

    /** Creates the transport for a starting process. */
    public SimTransport attach(NetworkHost host, DiskRollbackDetector rollbackDetector, TwinDetector twins) {
        SimTransport transport = new SimTransport(this, host, rollbackDetector, twins);
        transports[host.id()] = transport;
        return transport;
    }

    /**
     * Removes a stopped process.
     *
     * @param silently true if the machine went down, which leaves its connections half-open
     */
    public void detach(int member, boolean silently) {
        SimTransport stopped = transports[member];
        transports[member] = null;
        for (MemberConnection connection : List.copyOf(connections)) {
            Endpoint end = connection.endpointOf(member);
            if (end != null && end.transport() == stopped && !end.isClosed()) {
                end.onProcessExit(silently);
            }
        }
        forgetClosed();
    }

    /** Blocks one direction until {@link #heal}. The connection stays open and its packets are held. */
    public void block(int from, int to) {
        blocked[index(from, to)] = true;
    }

    /** Ends all partitions and delivers the held packets. */
    public void heal() {
        Arrays.fill(blocked, false);
        dropsLargePacketsOf = 0;
        for (MemberConnection connection : List.copyOf(connections)) {
            connection.release();
        }
    }

    /** Ends all partitions, and begins one between these members and the others that only the next call ends. */
    public void separate(List<Integer> ids) {
        separated = ids;
        heal();
    }

    /** Delays packets in one direction until the given time. */
    public void clog(int from, int to, long untilNs) {
        cloggedUntilNs[index(from, to)] = untilNs;
    }

    /** Until {@link #heal}, each connection of this member stalls at its first transaction. New connections open. */
    public void dropLargePackets(int member) {
        dropsLargePacketsOf = member;
    }

    boolean dropsLargePackets(int from, int to) {
        return from == dropsLargePacketsOf || to == dropsLargePacketsOf;
    }

    /** Adds a delay to every packet in one direction, until the next call. */
    public void slowDown(int from, int to, long delayNs) {
        extraDelayNs[index(from, to)] = delayNs;
    }

    /** Whether any direction is currently delayed. */
    public boolean isClogged() {
        return Arrays.stream(cloggedUntilNs).anyMatch(untilNs -> untilNs > scheduler.nowNs());
    }

    /** Resets the connection between two members. Each direction loses a random suffix of its packets in flight. */
    public void reset(int one, int other) {
        for (MemberConnection connection : List.copyOf(connections)) {
            if (connection.joins(one, other)) {
                connection.reset();
            }
        }
    }

    /** Corrupts the next packet in one direction. The receiver's checksum detects it and closes the connection. */
    public void corrupt(int from, int to) {
        for (MemberConnection connection : connections) {
            Endpoint end = connection.endpointOf(from);
            if (end != null && connection.joins(from, to) && from != to) {
                end.corruptNext();
            }
        }
    }

    /** A member that has moved can dial, but cannot be dialed, as behind stale DNS. */
    public void setMoved(int member, boolean hasMoved) {
        moved[member] = hasMoved;
        onListening(member);
    }

    /** While set, members dial as soon as the server does after a start, or after a lasting link has broken. */
    public void setRedialsPromptly(boolean promptly) {
        redialsPromptly = promptly;
    }

    Scheduler scheduler() {
        return scheduler;
    }

    CodecRoundTrip wire() {
        return wire;
    }

    SimRandom random() {
        return random;
    }

    public boolean isBlocked(int from, int to) {
        return blocked[index(from, to)] || separated.contains(from) != separated.contains(to);
    }

    /** Returns the earliest arrival time of a packet that is sent now. */
    long arrivalNs(int from, int to) {
        long delay = options.delayMinNs() + extraDelayNs[index(from, to)] + random.exponential(options.delayMeanNs());
        return Math.max(scheduler.nowNs(), cloggedUntilNs[index(from, to)]) + delay;
    }

    long minDelayNs() {
        return options.delayMinNs();
    }

    /** Starts dialing another member. */
    void call(int member, int other) {
        redial(member, other);
    }

    /** Lets other members reach a transport that has started listening. */
    void onListening(int member) {
        for (int other = 1; other <= members; other++) {
            if (other != member) {
                redial(member, other);
            }
        }
    }

    /** Schedules a reconnect after an endpoint has closed. */
    void onClosed(MemberConnection connection) {
        forgetClosed();
        if (connection.isForLink()) {
            redial(connection.one().member(), connection.other().member());
        }
    }

    void forgetClosed() {
        connections.removeIf(MemberConnection::isClosed);
    }

    private void redial(int one, int other) {
        int pair = index(Math.min(one, other), Math.max(one, other));
        if (!dialing[pair]) {
            dialing[pair] = true;
            long maxNs = redialsPromptly ? PROMPT_REDIAL_NS : options.redialMaxNs();
            scheduler.after(random.between(options.delayMinNs(), maxNs), () -> {
                dialing[pair] = false;
                dial(one, other);
            });
        }
    }

    private void dial(int one, int other) {
        SimTransport first = transports[one];
        SimTransport second = transports[other];
        if (first == null || second == null || !first.isStarted() || !second.isStarted()) {
            return; // dialed again when the missing member starts
        }
        PeerAddress forward = moved[other] ? null : first.addressOf(other);
        PeerAddress backward = moved[one] ? null : second.addressOf(one);
        if (forward == null && backward == null) {
            return; // dialed again when one learns of the other
        }
        if (connections.stream().anyMatch(each -> each.joins(one, other) && each.isForLink() && each.isOpen())) {
            return;
        }
        int pair = index(Math.min(one, other), Math.max(one, other));
        boolean secondDials = forward == null || (backward != null && secondDialsNext[pair]);
        SimTransport dialer = secondDials ? second : first;
        if (connect(dialer, dialer.dialForLink(Objects.requireNonNull(secondDials ? backward : forward))) == null) {
            redial(one, other);
        } else {
            secondDialsNext[pair] = !secondDials;
        }
    }

    void identify(SimTransport dialer, Dial.ForIdentification dial) {
        if (!moved[dial.target().id()]) {
            connect(dialer, dial);
        }
    }

    /** Opens a connection and starts its handshake. Returns null if either side is down, paused or cut off. */
    @Nullable
    MemberConnection connect(SimTransport dialer, Dial dial) {
        int from = dialer.host().id();
        int to = dial.target().id();
        SimTransport acceptor = transports[to];
        if (acceptor == null
                || !acceptor.isStarted()
                || !acceptor.isAccepting()
                || !dialer.isAccepting()
                || isBlocked(from, to)
                || isBlocked(to, from)) {
            return null;
        }
        MemberConnection connection = new MemberConnection(this, dialer, acceptor, dial, ++opened);
        connections.add(connection);
        connection.one().start();
        connection.other().start();
        return connection;
    }

    private int index(int from, int to) {
        return from * (members + 1) + to;
    }
}
