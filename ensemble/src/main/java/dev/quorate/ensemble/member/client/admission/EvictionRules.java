package dev.quorate.ensemble.member.client.admission;

import dev.quorate.ensemble.member.refusal.Cause;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/**
 * Every rule by which flow control disconnects a client. Waiting alone is never a reason: the client must have stopped
 * reading or sending, or hold the most of some memory that is exhausted. Its session stays open.
 */
final class EvictionRules {
    /** How long one client may keep others waiting. */
    static final int MAX_BLOCKING_MS = 2_000;

    /** How long buffers may exceed twice their limit. Clients need some time to read a burst of watch events. */
    private static final int MAX_OVERFLOW_MS = 1_000;

    /** The least time between two evictions for outstanding requests, so that the freed room can take effect. */
    private static final int EVICTION_INTERVAL_MS = 1_000;

    private final AdmissionControl shared;
    private final ClientLimits.Connections limits;
    private int overflowMs;
    private int nextEvictionInMs;

    EvictionRules(AdmissionControl shared) {
        this.shared = shared;
        this.limits = shared.limits.connections();
    }

    /** Applies the rules that cannot wait for the next check. */
    void afterPoll(ConnectionFlow polled, int queuedMessages) {
        if (queuedMessages > limits.maxQueued()) {
            polled.evict(
                    Cause.QUEUED_OUTPUT,
                    queuedMessages + " replies and events are queued for it, more than " + limits.maxQueued());
        } else if (holdsBuffers(polled)) {
            evictUntilBuffersFit(3);
        }
    }

    /** Applies the rules about time. */
    void check(List<ConnectionFlow> connections, int elapsedMs) {
        connections.forEach(this::evictIfSlowReader);
        evictSlowSenders(connections);

        overflowMs = shared.bufferBytes() > 2 * limits.maxTotalUnreadBytes()
                ? Math.min(overflowMs + elapsedMs, MAX_OVERFLOW_MS)
                : 0;
        if (overflowMs == MAX_OVERFLOW_MS) {
            evictUntilBuffersFit(2);
        }

        nextEvictionInMs = Math.max(0, nextEvictionInMs - elapsedMs);
        for (ConnectionFlow connection : connections) {
            Pool.Account starved = connection.starvedAccount();
            if (starved != null && connection.starvedMs() >= MAX_BLOCKING_MS && nextEvictionInMs == 0) {
                nextEvictionInMs = EVICTION_INTERVAL_MS;
                evictBusiest(starved, starved == connection.input.bytes);
            }
        }
    }

    private void evictIfSlowReader(ConnectionFlow connection) {
        UnreadOutput output = connection.output;
        if (output.stalledMs() >= limits.slowTimeoutMs()) {
            connection.evict(Cause.SLOW_READER, "it has read nothing for " + output.stalledMs() + " ms");
        } else if (output.blockedMs() > MAX_BLOCKING_MS && output.memory.keepsOthersWaiting()) {
            connection.evict(
                    Cause.MOST_UNREAD_BYTES,
                    "it has not finished reading a reply for " + output.blockedMs()
                            + " ms, while others wait for that memory");
        }
    }

    /**
     * Evicts the largest first, and spares the rest if their memory would let no other client in. A client may be late
     * through no fault of its own, because TCP's retransmissions back off while its request waits.
     */
    private static void evictSlowSenders(List<ConnectionFlow> connections) {
        List<ConnectionFlow> slow = connections.stream()
                .filter(each -> slowRequestBytes(each) > 0)
                .sorted(Comparator.comparingLong(EvictionRules::slowRequestBytes)
                        .reversed())
                .toList();
        long remainingBytes =
                slow.stream().mapToLong(EvictionRules::slowRequestBytes).sum();
        for (ConnectionFlow connection : slow) {
            LargeRequest request = Objects.requireNonNull(connection.largeRequest);
            if (request.memory.keepsOthersWaiting() && request.memory.isShortOfAtMost(remainingBytes)) {
                connection.evict(
                        Cause.SLOW_SENDER,
                        "it sends a request of " + request.bytes + " bytes too slowly, while others wait");
            }
            remainingBytes -= request.bytes;
        }
    }

    private static long slowRequestBytes(ConnectionFlow connection) {
        LargeRequest request = connection.largeRequest;
        return request != null && request.slowMs() > MAX_BLOCKING_MS ? request.memory.held() : 0;
    }

    /** Evicts the largest holders of the tenant that holds the most. */
    private void evictUntilBuffersFit(int timesTheLimit) {
        while (buffersExceed(timesTheLimit * limits.maxTotalUnreadBytes())) {
            ConnectionFlow largest = shared.connections().stream()
                    .filter(this::holdsBuffers)
                    .max(Comparator.comparingLong(EvictionRules::bufferBytesOfGroup)
                            .thenComparingLong(EvictionRules::bufferBytes))
                    .orElse(null);
            if (largest == null) {
                return;
            }
            largest.evict(
                    Cause.MOST_UNREAD_BYTES,
                    "it has " + bufferBytes(largest) + " of the " + shared.bufferBytes()
                            + " bytes in the buffers of all clients, which exceed twice the limit of "
                            + limits.maxTotalUnreadBytes());
        }
    }

    /** Output counts only once its socket has refused it. Until then, others would be evicted in its place. */
    private boolean buffersExceed(long limitBytes) {
        long excessBytes = shared.bufferBytes() - limitBytes;
        return excessBytes > 0
                && excessBytes
                        > shared.connections().stream()
                                .filter(each -> !each.output.isSocketFull())
                                .mapToLong(each -> each.output.queuedBytes())
                                .sum();
    }

    /**
     * A client without any request is not read, so its session would expire. This evicts the client that holds the most
     * of what it waits for, and prefers one that has stopped reading.
     */
    private void evictBusiest(Pool.Account starved, boolean byBytes) {
        Function<ConnectionFlow, Pool.Account> account = each -> byBytes ? each.input.bytes : each.input.unanswered;
        shared.connections().stream()
                .filter(each ->
                        account.apply(each).held() > 0 && account.apply(each).competesWith(starved))
                .max(Comparator.comparing((ConnectionFlow each) -> each.output.stalledMs() > 0)
                        .thenComparingLong(each -> account.apply(each).heldByGroup())
                        .thenComparingLong(each -> account.apply(each).held()))
                .ifPresent(busiest -> busiest.evict(
                        Cause.BLOCKS_OTHER_CLIENTS,
                        "its " + account.apply(busiest).held() + (byBytes ? " bytes of" : "")
                                + " outstanding requests keep other clients from being read"));
    }

    /**
     * A connection whose socket is not full may be about to send all of its output. Such a burst is no reason to evict
     * those that wait to be read, so they count only if their buffers exceed the limit by themselves.
     */
    private boolean holdsBuffers(ConnectionFlow connection) {
        return connection.output.isSocketFull()
                || (connection.receiveBuffer.held() > 0
                        && shared.receiveBuffers.total() > limits.maxTotalUnreadBytes());
    }

    private static long bufferBytes(ConnectionFlow connection) {
        return connection.output.memory.held() + connection.receiveBuffer.held();
    }

    private static long bufferBytesOfGroup(ConnectionFlow connection) {
        return connection.output.memory.heldByGroup() + connection.receiveBuffer.heldByGroup();
    }
}
