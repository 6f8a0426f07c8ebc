package dev.quorate.ensemble.member.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/**
 * Spreads the disconnects of a shutdown's TLS clients over its time. Clients with equal timeouts leave evenly. It knows
 * only the connections that were open at its start, so a client that comes back stays until the member exits.
 *
 * <p>A client waits only for a part of its timeout before it tries yet another member. Short timeouts therefore go first,
 * before a queue has formed, and get more of the time. No session is renewed, because its client may be dead. Instead,
 * the client that was heard last goes next, because it has the most of its timeout left.
 */
public final class ShutdownOrder {
    /** A request in flight would fail, so idle clients precede busy ones. */
    private static final Comparator<Client> ORDER = Comparator.comparingInt(
                    (Client client) -> client.lease().timeoutMs())
            .thenComparing(client -> client.pipeline().size() > 0)
            .thenComparingLong(client -> -client.lease().lastActiveMs());

    /** Even new members with half a CPU take this many, so a few short timeouts do not use up the time. */
    private static final int MIN_PER_ROUND = 2;

    private final List<Client> remaining;
    private final Consumer<Client> close;

    ShutdownOrder(Collection<Client> clients, Consumer<Client> close) {
        this.remaining = new ArrayList<>(clients);
        this.close = close;
        remaining.removeIf(client -> !client.connection().usesTls());
    }

    /**
     * Closes the connections of one round, and returns whether others remain. Their sessions stay open.
     *
     * @param roundsLeft includes this round
     */
    public boolean disconnectDue(int roundsLeft) {
        remaining.removeIf(Client::isClosed);
        remaining.sort(ORDER);
        List<Client> due = due(remaining, roundsLeft);
        due.forEach(close);
        return due.size() < remaining.size();
    }

    private static List<Client> due(List<Client> sorted, int roundsLeft) {
        if (roundsLeft <= 1) {
            return sorted;
        }
        double share = sorted.stream().mapToDouble(ShutdownOrder::weight).sum() / roundsLeft;
        int count = 0;
        while (count < sorted.size() && (count < MIN_PER_ROUND || weight(sorted.get(count)) <= share)) {
            share -= weight(sorted.get(count++));
        }
        return sorted.subList(0, count);
    }

    /** It falls steeply, because a session with twice the timeout outlasts a queue that is as long as the shutdown. */
    private static double weight(Client client) {
        double timeoutMs = Math.max(1, client.lease().timeoutMs());
        return 1 / (timeoutMs * timeoutMs * timeoutMs);
    }
}
