package dev.quorate.ensemble.member.client;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Selects the connections that this member closes when it is asked to rebalance. The member sets the pace, so no
 * caller, and no number of callers, can disconnect many clients at once.
 *
 * <p>The client decides where it reconnects, and some always come back. A session is therefore selected only once in
 * {@link #MEMORY_MS}, which also ends a rebalancing that cannot succeed.
 */
final class ConnectionShedder {
    /** The minimum time between two rounds. It lets the clients of the last round reconnect. */
    static final long ROUND_MS = 3_000;

    /** Longer than the operator or the command-line tool keeps asking. */
    static final long MEMORY_MS = 300_000;

    private static final int PERCENT_PER_ROUND = 10;
    /** A session with a shorter timeout could expire while its client waits to reconnect. */
    private static final int MIN_TIMEOUT_MS = 4_000;

    /** When each session was last selected. */
    private final Map<Long, Long> selectedMs = new HashMap<>();

    private long nextRoundMs = Long.MIN_VALUE;

    /**
     * Returns the clients to disconnect now. Idle clients go first, because a request in flight would fail.
     *
     * @param clients all clients of this member, the oldest connection first
     */
    List<Client> select(Collection<Client> clients, long targetConnections, long nowMs) {
        if (nowMs < nextRoundMs) {
            return List.of();
        }
        selectedMs.values().removeIf(atMs -> nowMs - atMs >= MEMORY_MS);
        int limit = Math.ceilDiv(clients.size() * PERCENT_PER_ROUND, 100);
        List<Client> selected = clients.stream()
                .filter(client -> keepsSession(client) && !selectedMs.containsKey(client.sessionId()))
                .sorted(Comparator.comparing(client -> client.pipeline().size() > 0))
                .limit(Math.clamp(clients.size() - targetConnections, 0, limit))
                .toList();
        selected.forEach(client -> selectedMs.put(client.sessionId(), nowMs));
        if (!selected.isEmpty()) {
            nextRoundMs = nowMs + ROUND_MS;
        }
        return selected;
    }

    /** ClickHouse, which uses Keeper's dialect, gives up its session when its connection closes. */
    private static boolean keepsSession(Client client) {
        return client.sessionId() != 0
                && !client.isReadOnly()
                && !client.usesKeeperDialect()
                && client.lease().timeoutMs() >= MIN_TIMEOUT_MS;
    }
}
