package dev.quorate.ensemble.member.client.fairness;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Delays the requests that exceed their tenant's {@link RateLimit}. A tick visits only the limits that are exceeded. */
public final class RateScheduler {
    /** Includes every limit for which a client waits. */
    private final Set<RateLimit> exceeded = new LinkedHashSet<>();

    /** Returns false if the client's next request must wait. It is then admitted through its ticket. */
    public boolean tryAdmit(RateLimit.Ticket client, long nowMs) {
        if (client.limit().tryAcquire(client, nowMs)) {
            return true;
        }
        exceeded.add(client.limit());
        return false;
    }

    public void tick(long nowMs) {
        for (RateLimit limit : List.copyOf(exceeded)) {
            if (!limit.release(nowMs)) {
                exceeded.remove(limit);
            }
        }
    }

    public boolean hasWaiters() {
        return !exceeded.isEmpty();
    }

    public void leave(RateLimit.Ticket client) {
        client.limit().leave(client);
    }
}
