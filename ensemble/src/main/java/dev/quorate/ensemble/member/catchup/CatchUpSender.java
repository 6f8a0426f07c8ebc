package dev.quorate.ensemble.member.catchup;

import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.zab.Effect;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Event;
import dev.quorate.ensemble.zab.MemberMessage;
import dev.quorate.ensemble.zab.Message;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.Zxid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Streams the log and snapshots from disk to learners that are catching up. It reads the next chunk only while the
 * link's send queue is short, so heartbeats on the same link never wait behind more than a few chunks.
 */
public final class CatchUpSender {
    /** Under load each read waits for an fsync of the log, so the size of a chunk sets the speed of a transfer. */
    private static final int SNAPSHOT_CHUNK_BYTES = 1_000_000;

    private static final int HISTORY_CHUNK_BYTES = 4 << 20;
    private static final long HIGH_WATER_BYTES = 1 << 20;
    /** The limit for adding new writes to a link's send queue, because heartbeats wait behind them. */
    private static final long MAX_LINK_QUEUE_BYTES = 1 << 20;
    /**
     * Writes that are queued ahead of a read are what the learner still lacks after that read. This share of the log's
     * write queue keeps them well within the part of the log that the leader holds in memory.
     */
    private static final int LOG_QUEUE_DIVISOR_DURING_CATCH_UP = 4;

    private final Storage storage;
    private final long logQueueBytes;
    private final Transport transport;
    private final Consumer<Event> step;
    private final LogRepairSource repairs;
    private final Runnable requestSnapshot;
    private final BooleanSupplier isOutvoted;
    private final Map<Long, Transfer> transfers = new HashMap<>();
    /**
     * The read token of each peer's completed snapshot transfer. It keeps the log after the snapshot from being purged
     * until the learner has what it needs.
     */
    private final Map<Integer, Long> sentSnapshots = new HashMap<>();

    private final Map<Integer, Long> links = new HashMap<>();
    private long lastToken;

    /**
     * @param requestSnapshot called when a learner needs a snapshot and there is no intact one on disk
     * @param isOutvoted whether a majority contradicts this member's tree, which its snapshots may then hold
     */
    public CatchUpSender(
            Storage storage,
            long logQueueBytes,
            Transport transport,
            Consumer<Event> step,
            Runnable requestSnapshot,
            BooleanSupplier isOutvoted) {
        this.logQueueBytes = logQueueBytes;
        this.storage = storage;
        this.transport = transport;
        this.step = step;
        this.repairs = new LogRepairSource(storage, transport);
        this.requestSnapshot = requestSnapshot;
        this.isOutvoted = isOutvoted;
    }

    /** One transfer on one link. {@code position} is the last zxid sent, or the offset in the snapshot. */
    private static final class Transfer {
        final int peer;
        final long link;
        final long epoch;
        final long toZxid;
        final boolean snapshot;
        long position;
        boolean waiting;

        Transfer(int peer, long link, long epoch, long position, long toZxid, boolean snapshot) {
            this.peer = peer;
            this.link = link;
            this.epoch = epoch;
            this.position = position;
            this.toZxid = toZxid;
            this.snapshot = snapshot;
        }
    }

    public void sendHistory(Effect.SendHistory effect) {
        begin(new Transfer(effect.peer(), effect.link(), effect.epoch(), effect.afterZxid(), effect.toZxid(), false));
        release(effect.peer());
    }

    public void sendSnapshot(Effect.SendSnapshot effect) {
        begin(new Transfer(effect.peer(), effect.link(), 0, 0, 0, true));
    }

    /** Answers a member that is repairing its damaged log. Any role does this. */
    public void sendRecords(Effect.SendRecords effect) {
        repairs.send(effect);
    }

    public void onRecordsRead(long token, List<Entry> entries) {
        repairs.onRecordsRead(token, entries);
    }

    private void begin(Transfer transfer) {
        long token = ++lastToken;
        transfers.put(token, transfer);
        readNext(token, transfer);
    }

    private void readNext(long token, Transfer transfer) {
        if (transfer.snapshot) {
            storage.readSnapshot(token, transfer.position, SNAPSHOT_CHUNK_BYTES);
        } else {
            storage.readHistory(token, transfer.position, transfer.toZxid, historyBytes());
        }
    }

    /**
     * Reads twice as much as is queued for writing ahead of the read, so that a learner gains on the leader under any
     * write load.
     */
    private int historyBytes() {
        return (int) Math.min(Math.max(2 * storage.queuedBytes(), HISTORY_CHUNK_BYTES), logQueueBytes);
    }

    public void onHistoryRead(long token, List<Entry> entries) {
        Transfer transfer = transfers.get(token);
        if (transfer == null) {
            return;
        }
        if (entries.isEmpty()) {
            finish(token);
            step.accept(new Event.HistoryGone(transfer.peer, transfer.link, transfer.position));
            return;
        }
        transport.send(transfer.peer, transfer.link, new Message.Propose(transfer.epoch, entries));
        transfer.position = entries.getLast().zxid();
        if (transfer.position < transfer.toZxid) {
            readNextOrWait(token, transfer);
        } else {
            finish(token);
            step.accept(new Event.HistorySent(transfer.peer, transfer.link, transfer.position));
        }
    }

    public void onSnapshotRead(long token, long zxid, long offset, Payload bytes, boolean last) {
        Transfer transfer = transfers.get(token);
        if (transfer == null) {
            return;
        }
        if (isOutvoted.getAsBoolean()) {
            finish(token);
            transport.disconnect(transfer.peer, transfer.link, "A member whose tree differs sends no snapshot");
            return;
        }
        if (zxid == Zxid.NONE) {
            finish(token);
            requestSnapshot.run();
            transport.disconnect(transfer.peer, transfer.link, "No intact snapshot to send yet; taking one");
            return;
        }
        transport.send(transfer.peer, transfer.link, new MemberMessage.SnapshotChunk(zxid, offset, bytes, last));
        transfer.position = offset + bytes.size();
        if (!last) {
            readNextOrWait(token, transfer);
        } else {
            transfers.remove(token);
            release(transfer.peer);
            sentSnapshots.put(transfer.peer, token);
            step.accept(new Event.SnapshotSent(transfer.peer, transfer.link, zxid));
        }
    }

    private void release(int peer) {
        Long token = sentSnapshots.remove(peer);
        if (token != null) {
            storage.endRead(token);
        }
    }

    /** Releases the log that was retained for learners that are now in sync. */
    public void releaseSyncedLearners(List<PeerView.LearnerView> learners) {
        for (int i = 0; i < learners.size() && !sentSnapshots.isEmpty(); i++) {
            if (learners.get(i).inSync()) {
                release(learners.get(i).id());
            }
        }
    }

    private void readNextOrWait(long token, Transfer transfer) {
        transfer.waiting = transport.queuedBytes(transfer.peer, transfer.link) > HIGH_WATER_BYTES;
        if (!transfer.waiting) {
            readNext(token, transfer);
        }
    }

    /** Resumes the transfers that were waiting for this link's send queue. */
    public void onDrained(int peer, long link) {
        for (Map.Entry<Long, Transfer> each : new ArrayList<>(transfers.entrySet())) {
            Transfer transfer = each.getValue();
            if (transfer.peer != peer || transfer.link != link || !transfer.waiting) {
                continue;
            }
            transfer.waiting = false;
            readNext(each.getKey(), transfer);
        }
    }

    public void onLinkUp(int peer, long link) {
        links.put(peer, link);
    }

    /** Whether the peer is connected and its link's send queue is short. */
    public boolean hasLinkCapacity(int peer) {
        Long link = links.get(peer);
        return link != null && transport.queuedBytes(peer, link) <= MAX_LINK_QUEUE_BYTES;
    }

    public void onLinkDown(int peer, long link) {
        if (links.remove(peer, link)) {
            release(peer);
        }
        for (Map.Entry<Long, Transfer> each : new ArrayList<>(transfers.entrySet())) {
            if (each.getValue().peer == peer && each.getValue().link == link) {
                finish(each.getKey());
            }
        }
    }

    /** Whether the log's write backlog allows more proposals. */
    public boolean hasLogCapacity() {
        return storage.queuedBytes()
                <= (transfers.isEmpty() ? logQueueBytes : logQueueBytes / LOG_QUEUE_DIVISOR_DURING_CATCH_UP);
    }

    /** Whether any transfer is in progress. */
    public boolean isSending() {
        return !transfers.isEmpty();
    }

    /** Cancels all transfers and releases the retained log. Called when this member is not the leader. */
    public void stop() {
        for (Long token : new ArrayList<>(transfers.keySet())) {
            finish(token);
        }
        for (Integer peer : new ArrayList<>(sentSnapshots.keySet())) {
            release(peer);
        }
    }

    private void finish(long token) {
        transfers.remove(token);
        storage.endRead(token);
    }
}
