package dev.quorate.ensemble.member.client;

import dev.quorate.ensemble.member.port.Clock;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Drives the {@link RateLimit}s of a member with its clock. */
final class Throttle {
    private final Clock clock;
    /** Includes every limit for which a client waits. */
    private final Set<RateLimit> exceeded = new LinkedHashSet<>();

    Throttle(Clock clock) {
        this.clock = clock;
    }

    /** Returns false if the client's next request must wait for {@link RequestPipeline#onAdmitted}. */
    boolean admit(Client client) {
        TenantShare tenant = client.tenant();
        if (tenant == null || tenant.rateLimit().tryAcquire(client, clock.monotonicMs())) {
            return true;
        }
        exceeded.add(tenant.rateLimit());
        return false;
    }

    void tick(long nowMs) {
        for (RateLimit limit : List.copyOf(exceeded)) {
            if (!limit.release(nowMs)) {
                exceeded.remove(limit);
            }
        }
    }
}
