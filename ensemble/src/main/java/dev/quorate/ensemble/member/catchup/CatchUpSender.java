package dev.quorate.ensemble.member.catchup;

import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.zab.Effect;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Event;
import dev.quorate.ensemble.zab.Message;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.Zxid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Streams history and snapshots from disk to learners that catch up. It reads a piece, sends it, and reads on only
 * while the link's queue is short, so heartbeats on the same link never wait behind more than a few pieces.
 */
public final class CatchUpSender {
    private static final int SNAPSHOT_CHUNK_BYTES = 256 << 10;
    private static final int HISTORY_CHUNK_BYTES = 4 << 20;
    private static final long HIGH_WATER_BYTES = 1 << 20;
    /** Of a link over which new entries go: heartbeats wait behind them. */
    private static final long MAX_LINK_QUEUE_BYTES = 1 << 20;
    /** Far less than memory keeps for learners: what was queued before a read is what the learner lacks after it. */
    private static final long MAX_LOG_QUEUE_BYTES_DURING_CATCH_UP = 8 << 20;

    private final Storage storage;
    private final Transport transport;
    private final Consumer<Event> step;
    private final Runnable requestSnapshot;
    private final Map<Long, Transfer> transfers = new HashMap<>();
    /** By peer, who read a snapshot to its end: the log after it stays until the learner has what it needs of it. */
    private final Map<Integer, Long> sentSnapshots = new HashMap<>();
    private final Map<Integer, Long> links = new HashMap<>();
    private long lastToken;

    /** @param requestSnapshot told when a learner needs a snapshot and none on disk is intact */
    public CatchUpSender(Storage storage, Transport transport, Consumer<Event> step, Runnable requestSnapshot) {
        this.storage = storage;
        this.transport = transport;
        this.step = step;
        this.requestSnapshot = requestSnapshot;
    }

    /** One stream to one link; {@code position} is the last zxid sent, or the offset in the snapshot. */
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
     * Twice what is written before it is this read's turn: so a learner comes closer however much clients write.
     */
    private int historyBytes() {
        return (int) Math.clamp(2 * storage.queuedBytes(), HISTORY_CHUNK_BYTES, Storage.MAX_QUEUED_BYTES);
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
        if (zxid == Zxid.NONE) {
            finish(token);
            requestSnapshot.run();
            transport.disconnect(transfer.peer, transfer.link, "there is no intact snapshot to send yet; one is taken");
            return;
        }
        transport.send(transfer.peer, transfer.link, new Message.SnapshotChunk(zxid, offset, bytes, last));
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

    /** Those in sync need nothing of the log any more. */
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

    /** A link's queue is short again. */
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

    /** Whether the queue of the link to a peer is short. */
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

    /** Whether the log may be given more to write. */
    public boolean hasLogCapacity() {
        return storage.queuedBytes() <= (transfers.isEmpty() ? Storage.MAX_QUEUED_BYTES : MAX_LOG_QUEUE_BYTES_DURING_CATCH_UP);
    }

    /** Whether the log is being read for somebody. */
    public boolean isSending() {
        return !transfers.isEmpty();
    }

    /** This member leads no more: nothing is fed. */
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
