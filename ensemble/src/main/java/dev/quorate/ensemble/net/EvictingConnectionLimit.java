package dev.quorate.ensemble.net;

import io.netty.channel.Channel;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * Connections of which there may be only so many, and which yet may never keep a new one out: when there are too many,
 * the one that has said nothing of worth for longest is closed. All methods may be called from any thread.
 */
@SuppressWarnings("FutureReturnValueIgnored")
public // nothing depends on when a channel is closed
final class EvictingConnectionLimit {
    private final int most;
    /** Who spoke last, or came last, stands last. */
    private final SequencedSet<Channel> channels = new LinkedHashSet<>();

    public EvictingConnectionLimit(int most) {
        this.most = most;
    }

    /** One more is here, until it leaves or is closed; tells whether another one had to go for it. */
    public boolean enter(Channel channel) {
        Channel quietest;
        synchronized (channels) {
            channels.add(channel);
            quietest = channels.size() > most ? channels.removeFirst() : null;
        }
        channel.closeFuture().addListener(closed -> leave(channel));
        if (quietest != null) {
            quietest.close();
        }
        return quietest != null;
    }

    /** It said something: others go before it. */
    public void spoke(Channel channel) {
        synchronized (channels) {
            if (channels.remove(channel)) {
                channels.add(channel);
            }
        }
    }

    /** It is a guest no more. */
    public void leave(Channel channel) {
        synchronized (channels) {
            channels.remove(channel);
        }
    }
}
