package dev.quorate.ensemble.member.rollback;

import dev.quorate.ensemble.member.port.DataLoss;
import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.ensemble.zab.Zxid;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that a member's disk was reverted to an earlier state. Such a disk is consistent in itself, but has lost
 * promises and acknowledgments, so its votes could undo committed writes. Only its peers can notice:
 *
 * <ol>
 * <li>Each member {@linkplain #announce announces} how far its log is committed and durable.
 * <li>Its peers {@linkplain #onPeerWatermark record} and {@linkplain #persist persist} that watermark. It must survive
 * a restart, because the peer that missed the lost writes was usually down.
 * <li>In the handshake, each side sends its {@link #startWatermark} and {@linkplain #evidenceAgainst checks} the other
 * side's. If either has evidence, it sends the evidence and no link is established.
 * <li>A member that {@linkplain #onEvidence receives evidence} quarantines its data and restarts without a vote.
 * </ol>
 *
 * <p>The owner calls {@link #announce} and {@link #persist} within {@link #INTERVAL_MS} whenever it {@link #hasWork}.
 */
public final class DiskRollbackDetector {
    public static final int INTERVAL_MS = 500;
    private static final Logger LOG = LoggerFactory.getLogger(DiskRollbackDetector.class);

    private final DiskWatermark start;
    private final WatermarkStore store;
    private final ReplicationState replication;
    private final Consumer<String> onRollback;
    private final PeerWatermarks peers;
    /** Owned by the loop. */
    private long announcedZxid = Zxid.NONE;
    /** Owned by the thread that calls {@link #persist}. */
    private boolean storeFailing;

    /** The last value of {@link PeerWatermarks#all} that the store has taken. */
    private volatile List<DiskWatermark> persisted;

    /**
     * Loads the stored watermarks.
     *
     * @param start the state that this member recovered from its disk
     * @param onRollback must stop the member and quarantine its data. It is called on the loop, possibly more than
     *     once, with the {@link DataLoss} sentence to store
     */
    public DiskRollbackDetector(
            DiskWatermark start, WatermarkStore store, ReplicationState replication, Consumer<String> onRollback) {
        this.start = start;
        this.store = store;
        this.replication = replication;
        this.onRollback = onRollback;
        this.peers = new PeerWatermarks(load(store));
        this.persisted = peers.all();
    }

    private static List<DiskWatermark> load(WatermarkStore store) {
        try {
            return store.read();
        } catch (IOException e) {
            LOG.warn("Cannot read the disk watermarks of other members: {}", e.toString());
            return List.of();
        }
    }

    /** The watermark to send in a handshake. Any thread may call this. */
    public DiskWatermark startWatermark() {
        return start;
    }

    /** Describes why a peer's disk was rolled back, or returns null if nothing shows that. Any thread may call this. */
    public @Nullable String evidenceAgainst(DiskWatermark peerStart) {
        return peers.evidenceAgainst(peerStart);
    }

    /** Handles an authenticated peer's evidence that this member's disk was rolled back. Called on the loop. */
    public void onEvidence(int peer, String evidence) {
        // A removed member must not be able to take votes away from the ensemble by coming back.
        if (!replication.isRemoved(peer)) {
            onRollback.accept(DataLoss.DISK_ROLLED_BACK.encode(MemberIds.number(peer), evidence));
        }
    }

    /** Whether there is a watermark to announce or to persist. Called on the loop. */
    public boolean hasWork() {
        return replication.durableCommittedZxid() > announcedZxid
                || !peers.all().equals(persisted);
    }

    /** Broadcasts this member's watermark if it has advanced. Called on the loop. */
    public void announce(WatermarkSender sender) {
        long zxid = replication.durableCommittedZxid();
        if (zxid > announcedZxid) {
            announcedZxid = zxid;
            sender.broadcastWatermark(zxid);
        }
    }

    /** The zxid to send first on a new link, so that the peer learns of this boot. Called on the loop. */
    public long announcedZxid() {
        return announcedZxid;
    }

    /** Records that a linked peer has announced a zxid. Called on the loop. */
    public void onPeerWatermark(DiskWatermark peerStart, long zxid) {
        peers.record(peerStart.at(zxid));
    }

    /**
     * Writes the peers' watermarks to the store. It may block, so the loop must not call it. A failure only weakens
     * detection, so it is logged and retried by the next call.
     */
    public void persist() {
        try {
            List<DiskWatermark> watermarks = peers.all();
            store.write(watermarks);
            persisted = watermarks;
            storeFailing = false;
        } catch (IOException e) {
            if (!storeFailing) {
                LOG.warn("Cannot write the disk watermarks of other members: {}", e.toString());
            }
            storeFailing = true;
        }
    }
}
