package dev.quorate.ensemble.net;

import io.netty.channel.Channel;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * Limits a set of connections without ever refusing a new one: beyond the limit, it closes the least recently active
 * connection. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // nothing waits for the close to complete
public final class EvictingConnectionLimit {
    private volatile int maxConnections;
    /** The least recently active channel comes first. */
    private final SequencedSet<Channel> channels = new LinkedHashSet<>();

    public EvictingConnectionLimit(int maxConnections) {
        this.maxConnections = maxConnections;
    }

    public int max() {
        return maxConnections;
    }

    /** Lowers the limit if it is higher. Must be called before the first connection. */
    public void lowerTo(int connections) {
        if (connections < maxConnections) {
            maxConnections = connections;
        }
    }

    /**
     * Counts the channel until it is removed or closed.
     *
     * @return the remote address of the channel that was evicted for it, or null if none was
     */
    public @Nullable String add(Channel channel) {
        Channel evicted;
        synchronized (channels) {
            channels.add(channel);
            evicted = channels.size() > maxConnections ? channels.removeFirst() : null;
        }
        channel.closeFuture().addListener(closed -> remove(channel));
        if (evicted == null) {
            return null;
        }
        var address = String.valueOf(evicted.remoteAddress());
        evicted.close();
        return address;
    }

    /** Makes the channel the last to be evicted. */
    public void markActive(Channel channel) {
        synchronized (channels) {
            if (channels.remove(channel)) {
                channels.add(channel);
            }
        }
    }

    public void remove(Channel channel) {
        synchronized (channels) {
            channels.remove(channel);
        }
    }
}
