package dev.quorate.ensemble.net.peer;

import dev.quorate.ensemble.logging.LogText;
import dev.quorate.ensemble.member.port.Transport.LocalInfo;
import dev.quorate.ensemble.member.port.TreeInquiries.TreeInfo;
import dev.quorate.ensemble.member.rollback.DiskRollbackDetector;
import dev.quorate.ensemble.member.twin.TwinDetector;
import dev.quorate.ensemble.zab.MemberIds;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** This member's side of every {@link PeerHandshake}: its identity, its key and its detectors. Thread-safe. */
public final class PeerAdmission {
    private volatile @Nullable PeerProof proof;
    private final DiskRollbackDetector rollbackDetector;
    private final TwinDetector twins;
    /** Null until the transport is started. */
    private volatile @Nullable LocalInfo self;
    /** Null unless this member answers inquiries. */
    private volatile @Nullable Supplier<TreeInfo> treeInfo;

    /** @param key the shared key, or null if peers are not authenticated */
    public PeerAdmission(byte @Nullable [] key, DiskRollbackDetector rollbackDetector, TwinDetector twins) {
        this.proof = key == null ? null : new PeerProof(List.of(key));
        this.rollbackDetector = rollbackDetector;
        this.twins = twins;
    }

    public void setLocalInfo(LocalInfo local) {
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

    public DiskRollbackDetector rollbackDetector() {
        return rollbackDetector;
    }

    /** Only for the thread that the loop shares with the peer connections. */
    public TwinDetector twins() {
        return twins;
    }

    /** Only for the thread of {@link #twins}. */
    PeerHello newHello(byte[] nonce, boolean inquires) {
        var tree = treeInfo;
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
        if (dialedId != PeerHandshake.ACCEPTED && peer.id() != dialedId) {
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

    private LocalInfo local() {
        return Objects.requireNonNull(self);
    }
}
