package dev.quorate.sim.network;

import dev.quorate.sim.kernel.SimRandom;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A connection between two member processes. Each endpoint sees it open and close at its own time. */
final class MemberConnection {
    private final SimNetwork network;
    private final Endpoint one;
    private final Endpoint other;

    MemberConnection(SimNetwork network, SimTransport first, SimTransport second) {
        this.network = network;
        this.one = new Endpoint(network, this, first);
        this.other = new Endpoint(network, this, second);
        one.connect(other);
        other.connect(one);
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

    /**
     * Reports the link as up at both endpoints. An endpoint that still holds a half-open older connection drops it, and
     * sees that link go down either before or after the new one comes up.
     */
    void open(List<MemberConnection> old) {
        for (Endpoint end : List.of(one, other)) {
            SimRandom random = network.random();
            boolean delayed = random.chance(0.5);
            for (MemberConnection connection : old) {
                Endpoint stale = connection.endpointOf(end.member());
                if (stale != null && !stale.isClosed()) {
                    stale.onReplaced(delayed);
                }
            }
            end.announce();
        }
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
