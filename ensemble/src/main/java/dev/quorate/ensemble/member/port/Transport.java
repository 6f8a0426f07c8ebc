package dev.quorate.ensemble.member.port;

import dev.quorate.ensemble.zab.Message;
import dev.quorate.ensemble.zab.PeerInfo;
import java.util.List;
import java.util.Map;

/**
 * The links to the other members. A link is one connection: while it is up, messages arrive in order and none is lost.
 * When it breaks, any suffix of the sent messages may be lost. All calls come from the loop and never block, and the
 * listener is called on the loop.
 */
public interface Transport {
    /** Starts accepting links from any server of this ensemble, including servers that are not in the configuration. */
    void start(Listener listener, LocalInfo self);

    /**
     * Sets the members to keep links to. An established link stays up even if its member is no longer dialed.
     *
     * @param own the addresses in the current configuration, which are sent to all peers
     * @param dialTargets the addresses to dial; several addresses of one member are tried in turn
     */
    void setPeers(Directory own, List<PeerAddress> dialTargets);

    /** Sets the identity that later link handshakes send, for example after bootstrap. */
    void updateLocalInfo(LocalInfo self);

    /** Queues a message. The message is dropped if the link is down. */
    void send(int peer, long link, Message message);

    /** Writes the queued messages. Called at the end of a batch. */
    void flush();

    /** Returns the bytes queued on a link that the socket has not accepted yet; 0 if the link is down. */
    long queuedBytes(int peer, long link);

    /** Closes a link. A new link is established after a delay. */
    void disconnect(int peer, long link, String reason);

    /** Closes a link because the peer broke the protocol. */
    default void reject(int peer, long link, String violation) {
        disconnect(peer, link, violation);
    }

    /** Tells a peer that it gets no data on this link, for its log and status. Nothing else depends on its arrival. */
    default void announceRefusal(int peer, long link) {}

    /** Returns false if that member has no link, or its link has a certificate that is not valid for that host. */
    default boolean isCertifiedFor(PeerAddress address) {
        return true;
    }

    /**
     * The identity that this member sends in a link handshake.
     *
     * @param clusterId empty before bootstrap, unless it is configured
     */
    record LocalInfo(int id, String clusterId, PeerInfo info) {}

    /**
     * The peer address of a member.
     *
     * @param host a name or IP address; it is resolved again for each connection
     */
    record PeerAddress(int id, String host, int port) {}

    /**
     * The addresses of a configuration's members. A directory from a peer is used for dialing, never for counting a
     * quorum.
     *
     * @param version the version of that configuration
     * @param voterDisks the incarnation of each voter, by id; empty for a config file
     */
    record Directory(long version, List<PeerAddress> members, Map<Integer, Long> voterDisks) {
        public static final Directory EMPTY = new Directory(0, List.of());

        public Directory(long version, List<PeerAddress> members) {
            this(version, members, Map.of());
        }
    }

    /** Receives link events and messages on the loop. */
    interface Listener {
        void onLinkUp(int peer, long link, PeerInfo info, String clusterId);

        void onLinkDown(int peer, long link);

        void onMessage(int peer, long link, Message message);

        /** Part of a long message has arrived, which shows that the peer is alive. */
        void onPartialMessage(int peer, long link);

        /** Whether one of the two members is synchronizing with the other. The transport then keeps a silent link. */
        default boolean carriesCatchUp(int peer) {
            return false;
        }

        /** See {@link Transport#announceRefusal}. */
        default void onRefusalAnnounced(int peer, long link) {}

        /** A peer has sent the addresses of its configuration's members. */
        void onDirectory(int peer, Directory directory);

        /** The link's send queue has fallen below its low-water mark. */
        void onDrained(int peer, long link);
    }
}
