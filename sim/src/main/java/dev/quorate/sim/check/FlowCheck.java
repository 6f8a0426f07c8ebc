package dev.quorate.sim.check;

import dev.quorate.ensemble.member.client.admission.AdmissionControl;
import dev.quorate.ensemble.member.client.admission.ClientLimits;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Checks that the clients of one process stay within its memory. It adds up what the simulated sockets hold, and does
 * not rely on the member's own counts.
 */
public final class FlowCheck {
    /** The last connection that finds room may pass this many requests. */
    private static final int MAX_OVERSHOOT_REQUESTS = 16;

    /** What one open connection holds. */
    public interface Holdings {
        /** The requests that the loop has received and not answered. */
        int unanswered();

        /** Those of them that are pings, which may exceed the limits. */
        int unansweredPings();

        /** Whether it has decoded requests that the loop has not received. */
        boolean hasBacklog();

        /** The length of a large request whose rest the member is reading, or 0. */
        int largeRequestBytes();

        /** The output in the member and in its socket. */
        long unreadBytes();

        /** Whether output waits because the socket takes no more. */
        boolean isSocketFull();
    }

    private final int member;
    private final ClientLimits limits;
    private final AdmissionControl admission;
    private final Set<Holdings> open = new LinkedHashSet<>();
    private long exhaustions;

    public FlowCheck(int member, ClientLimits limits, AdmissionControl admission) {
        this.member = member;
        this.limits = limits;
        this.admission = admission;
    }

    public void onOpened(Holdings connection) {
        open.add(connection);
    }

    public void onClosed(Holdings connection) {
        open.remove(connection);
    }

    /** Counts the batches after which so many bytes of requests were held that not even a ping may be read. */
    public long exhaustions() {
        return exhaustions;
    }

    public void afterBatch() {
        long unanswered = 0;
        long pings = 0;
        long largeBytes = 0;
        long stuckBytes = 0;
        boolean hasRequests = false;
        for (Holdings each : open) {
            require(
                    "requests of one client",
                    each.unanswered() - each.unansweredPings(),
                    limits.requests().perConnection());
            unanswered += each.unanswered();
            pings += each.unansweredPings();
            largeBytes += each.largeRequestBytes();
            stuckBytes += each.isSocketFull() ? each.unreadBytes() : 0;
            hasRequests |= each.unanswered() > 0 || each.hasBacklog();
        }
        ClientLimits.Requests requests = limits.requests();
        require("requests", unanswered - pings, 2L * requests.total() + MAX_OVERSHOOT_REQUESTS);
        require("bytes of partial requests", largeBytes, requests.partialBytes() + requests.maxPacketBytes());
        require(
                "bytes for clients that do not read",
                stuckBytes,
                3 * limits.connections().maxTotalUnreadBytes());

        AdmissionControl.Usage counted = admission.usage();
        long oneReadEach = open.size() * ((long) limits.sockets().receiveBytes() + requests.maxPacketBytes());
        require("bytes of requests", counted.requestBytes(), hasRequests ? 2 * requests.totalBytes() + oneReadEach : 0);
        long expected = unanswered;
        boolean isEmpty = counted.largeRequestBytes() == 0 && counted.bufferBytes() == 0;
        InvariantViolation.unless(
                counted.requests() == expected && (isEmpty || !open.isEmpty()),
                () -> "Member %d counts %s for %d connections".formatted(member, counted, open.size()));
        exhaustions += counted.requestBytes() >= requests.totalBytes() / 2 ? 1 : 0;
    }

    private void require(String what, long held, long limit) {
        if (held > limit) {
            throw new InvariantViolation("Member %d exceeds its budget: it holds %d %s, and the bound is %d"
                    .formatted(member, held, what, limit));
        }
    }
}
