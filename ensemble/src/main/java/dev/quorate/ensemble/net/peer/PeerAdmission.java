package dev.quorate.ensemble.net.peer;

import dev.quorate.ensemble.logging.LogText;
import dev.quorate.ensemble.logging.RateLimitedLog;
import dev.quorate.ensemble.member.port.Transport.LocalInfo;
import dev.quorate.ensemble.member.port.Transport.PeerAddress;
import dev.quorate.ensemble.member.port.TreeInquiries.TreeInfo;
import dev.quorate.ensemble.member.rollback.DiskRollbackDetector;
import dev.quorate.ensemble.member.twin.TwinDetector;
import dev.quorate.ensemble.net.EvictingConnectionLimit;
import dev.quorate.ensemble.zab.MemberIds;
import io.netty.channel.Channel;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides which connections may become links. It holds this member's identity and key, limits the number of
 * unauthenticated connections, and counts and logs refusals. Thread-safe.
 */
final class PeerAdmission {
    private static final int MAX_UNAUTHENTICATED_CONNECTIONS = 64;

    /** Why a connection was refused. The log is rate-limited for each cause. */
    enum Refusal {
        TOO_MANY_UNAUTHENTICATED,
        BAD_FRAME,
        INCOMPATIBLE_HELLO,
        WRONG_KEY,
        TLS_HANDSHAKE,
        WRONG_CERTIFICATE,
        LOCAL_DISK_ROLLBACK,
        PEER_DISK_ROLLBACK,
        TWIN,
        REFUSED_BY_PEER
    }

    /** Holds the dialed id and not the id in the hello, which an unauthenticated peer can choose freely. */
    private record LogKey(Refusal cause, int dialedId) {}

    private volatile @Nullable PeerProof proof;
    private final DiskRollbackDetector rollbackDetector;
    private final TwinDetector twins;
    private final Consumer<PeerAddress> identify;
    private final PeerCounters counters;
    private final RateLimitedLog warnings;
    private final EvictingConnectionLimit unauthenticated =
            new EvictingConnectionLimit(MAX_UNAUTHENTICATED_CONNECTIONS);
    private final SecureRandom random = new SecureRandom();
    /** Null until the transport is started. */
    private volatile @Nullable LocalInfo self;
    /** Null unless this member answers inquiries. */
    private volatile @Nullable Supplier<TreeInfo> treeInfo;

    /**
     * @param key the shared key, or null if peers are not authenticated
     * @param identify opens a connection that {@link Dial#onlyIdentifies}
     */
    PeerAdmission(
            byte @Nullable [] key,
            DiskRollbackDetector rollbackDetector,
            TwinDetector twins,
            Consumer<PeerAddress> identify,
            PeerCounters counters,
            Logger log) {
        this.proof = key == null ? null : new PeerProof(List.of(key));
        this.rollbackDetector = rollbackDetector;
        this.twins = twins;
        this.identify = identify;
        this.counters = counters;
        this.warnings = new RateLimitedLog(log);
    }

    void setLocalInfo(LocalInfo local) {
        self = local;
    }

    void setTreeInfo(Supplier<TreeInfo> own) {
        treeInfo = own;
    }

    boolean isStarted() {
        return self != null;
    }

    int selfId() {
        return local().id();
    }

    /** Returns null if peers are not authenticated. */
    @Nullable
    PeerProof proof() {
        return proof;
    }

    /** Any thread may call this. */
    void setKeys(List<byte[]> keys) {
        proof = keys.isEmpty() ? null : new PeerProof(keys);
    }

    DiskRollbackDetector rollbackDetector() {
        return rollbackDetector;
    }

    /** Only for the thread that the loop shares with the peer connections. */
    TwinDetector twins() {
        return twins;
    }

    /** Finds out which process is at this member id's address. Only for the thread of {@link #twins}. */
    void identify(int member) {
        twins.addressesOf(member).forEach(identify);
    }

    /** Returns this member's hello with a fresh nonce. Only for the thread of {@link #twins}. */
    PeerHello newHello(boolean inquires) {
        var tree = treeInfo;
        byte[] nonce = new byte[PeerHello.NONCE_BYTES];
        random.nextBytes(nonce);
        return new PeerHello(
                local(),
                rollbackDetector.startWatermark(),
                proof != null,
                nonce,
                tree == null ? null : tree.get(),
                inquires);
    }

    /** Returns the reason to refuse the sender of the hello, or null if the handshake may continue. */
    @Nullable
    String checkHello(PeerHello own, PeerHello hello, int dialedId) {
        var peer = hello.member();
        var local = local();
        if (peer.id() == local.id()) {
            return "both sides have member id " + MemberIds.number(local.id()) + ". Member ids must be unique";
        }
        if (dialedId != PeerConnection.ACCEPTED && peer.id() != dialedId) {
            return "the address of server." + MemberIds.number(dialedId) + " leads to member "
                    + MemberIds.number(peer.id());
        }
        boolean forLink = !own.inquires() && !hello.inquires();
        if (forLink
                && !peer.clusterId().isEmpty()
                && !local.clusterId().isEmpty()
                && !peer.clusterId().equals(local.clusterId())) {
            return "member " + MemberIds.number(peer.id()) + " belongs to ensemble " + LogText.quote(peer.clusterId())
                    + ", but member "
                    + MemberIds.number(local.id()) + " belongs to " + LogText.quote(local.clusterId())
                    + ". If this persists, correct the server lines of the misplaced member, or start it with the data of its own ensemble";
        }
        if (forLink && own.isAloneLike(hello)) {
            return "both members have started alone, so their trees are separate. Run 'quorate status' for the next step";
        }
        if (hello.authenticates() != (proof != null)) {
            return "member " + MemberIds.number(proof == null ? local.id() : peer.id())
                    + " has no peer key, but the other side requires one. Set quorate.peerKeyFile on all members";
        }
        return null;
    }

    void limitUnauthenticated(int connections) {
        unauthenticated.lowerTo(connections);
    }

    /** Counts the channel as unauthenticated, and closes the oldest such channel if there are too many. */
    void onAccepted(Channel channel) {
        var evicted = unauthenticated.add(channel);
        if (evicted != null) {
            onRefused(
                    Refusal.TOO_MANY_UNAUTHENTICATED,
                    PeerConnection.ACCEPTED,
                    evicted,
                    "more than " + unauthenticated.max()
                            + " connections are unauthenticated (fixed limit), and this is the oldest");
        }
    }

    void onAuthenticated(Channel channel) {
        unauthenticated.remove(channel);
    }

    /** Counts and logs a connection that this member refused. */
    void onRefused(Refusal cause, int dialedId, String peer, String reason) {
        if (cause == Refusal.WRONG_KEY) {
            counters.authFailures.increment();
        }
        counters.refused.increment();
        warnings.warn(
                System.nanoTime() / 1_000_000,
                new LogKey(cause, dialedId),
                "Closed the peer connection with {}: {}",
                peer,
                reason);
    }

    /** Logs that a dialed member refused this one. */
    void onRefusedByPeer(int dialedId, String reason) {
        warnings.warn(
                System.nanoTime() / 1_000_000,
                new LogKey(Refusal.REFUSED_BY_PEER, dialedId),
                "Member {} refused the connection. It reports: {}",
                MemberIds.number(dialedId),
                reason);
    }

    private LocalInfo local() {
        return Objects.requireNonNull(self);
    }
}
