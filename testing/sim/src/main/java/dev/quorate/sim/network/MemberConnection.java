package dev.quorate.sim.network;

import dev.quorate.ensemble.net.peer.Dial;
import org.jspecify.annotations.Nullable;

/** A connection between two member processes. Each endpoint sees it open and close at its own time. */
final class MemberConnection {
    private final Endpoint one;
    private final Endpoint other;
    private final Dial dial;
    private final long number;

    MemberConnection(SimNetwork network, SimTransport dialer, SimTransport acceptor, Dial dial, long number) {
        this.number = number;
        this.dial = dial;
        this.one = new Endpoint(network, this, dialer, dial);
        this.other = new Endpoint(network, this, acceptor, null);
        one.connect(other);
        other.connect(one);
    }

    /** A later connection has a larger number. */
    long number() {
        return number;
    }

    Endpoint one() {
        return one;
    }

    Endpoint other() {
        return other;
    }

    boolean joins(int first, int second) {
        return endpointOf(first) != null && endpointOf(second) != null;
    }

    @Nullable
    Endpoint endpointOf(int member) {
        return one.member() == member ? one : other.member() == member ? other : null;
    }

    boolean isClosed() {
        return one.isClosed() && other.isClosed();
    }

    boolean isOpen() {
        return !one.isClosed() && !other.isClosed();
    }

    /** Whether it is the link between two members, or may become it. */
    boolean isForLink() {
        return !(dial instanceof Dial.ForIdentification || one.transport().host() instanceof SimTwin);
    }

    /** Sends the packets that a partition held back. */
    void release() {
        one.release();
        other.release();
    }

    void reset() {
        one.loseSuffix();
        other.loseSuffix();
        one.scheduleReset();
        other.scheduleReset();
    }
}
