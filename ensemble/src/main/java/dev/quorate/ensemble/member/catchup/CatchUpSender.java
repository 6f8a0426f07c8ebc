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
    private static final int SNAPSHOT_PIECE_BYTES = 256 << 10;
    private static final int HISTORY_PIECE_BYTES = 4 << 20;
    private static final long HIGH_WATER_BYTES = 1 << 20;
    /** Of a link over which new entries go: heartbeats wait behind them. */
    private static final long SHORT_QUEUE_BYTES = 1 << 20;
    /** Far less than memory keeps for learners: what was queued before a read is what the learner lacks after it. */
    private static final long QUEUED_WHILE_FEEDING_BYTES = 8 << 20;

    private final Storage storage;
    private final Transport transport;
    private final Consumer<Event> step;
    private final Runnable snapshotWanted;
    private final Map<Long, Feed> feeds = new HashMap<>();
    /** By peer, who read a snapshot to its end: the log after it stays until the learner has what it needs of it. */
    private final Map<Integer, Long> sentSnapshots = new HashMap<>();
    private final Map<Integer, Long> links = new HashMap<>();
    private long lastToken;

    /** @param snapshotWanted told when a learner needs a snapshot and none on disk is intact */
    public CatchUpSender(Storage storage, Transport transport, Consumer<Event> step, Runnable snapshotWanted) {
        this.storage = storage;
        this.transport = transport;
        this.step = step;
        this.snapshotWanted = snapshotWanted;
    }

    /** One stream to one link; {@code position} is the last zxid sent, or the offset in the snapshot. */
    private static final class Feed {
        final int peer;
        final long link;
        final long epoch;
        final long toZxid;
        final boolean snapshot;
        long position;
        boolean waiting;

        Feed(int peer, long link, long epoch, long position, long toZxid, boolean snapshot) {
            this.peer = peer;
            this.link = link;
            this.epoch = epoch;
            this.position = position;
            this.toZxid = toZxid;
            this.snapshot = snapshot;
        }
    }

    public void sendHistory(Effect.SendHistory effect) {
        begin(new Feed(effect.peer(), effect.link(), effect.epoch(), effect.afterZxid(), effect.toZxid(), false));
        release(effect.peer());
    }

    public void sendSnapshot(Effect.SendSnapshot effect) {
        begin(new Feed(effect.peer(), effect.link(), 0, 0, 0, true));
    }

    private void begin(Feed feed) {
        long token = ++lastToken;
        feeds.put(token, feed);
        readOn(token, feed);
    }

    private void readOn(long token, Feed feed) {
        if (feed.snapshot) {
            storage.readSnapshot(token, feed.position, SNAPSHOT_PIECE_BYTES);
        } else {
            storage.readHistory(token, feed.position, feed.toZxid, historyBytes());
        }
    }

    /**
     * Twice what is written before it is this read's turn: so a learner comes closer however much clients write.
     */
    private int historyBytes() {
        return (int) Math.clamp(2 * storage.queuedBytes(), HISTORY_PIECE_BYTES, Storage.MAX_QUEUED_BYTES);
    }

    public void historyRead(long token, List<Entry> entries) {
        Feed feed = feeds.get(token);
        if (feed == null) {
            return;
        }
        if (entries.isEmpty()) {
            end(token);
            step.accept(new Event.HistoryGone(feed.peer, feed.link, feed.position));
            return;
        }
        transport.send(feed.peer, feed.link, new Message.Propose(feed.epoch, entries));
        feed.position = entries.getLast().zxid();
        if (feed.position < feed.toZxid) {
            readOnOrWait(token, feed);
        } else {
            end(token);
            step.accept(new Event.HistorySent(feed.peer, feed.link, feed.position));
        }
    }

    public void snapshotRead(long token, long zxid, long offset, Payload bytes, boolean last) {
        Feed feed = feeds.get(token);
        if (feed == null) {
            return;
        }
        if (zxid == Zxid.NONE) {
            end(token);
            snapshotWanted.run();
            transport.disconnect(feed.peer, feed.link, "there is no intact snapshot to send yet; one is taken");
            return;
        }
        transport.send(feed.peer, feed.link, new Message.SnapshotChunk(zxid, offset, bytes, last));
        feed.position = offset + bytes.size();
        if (!last) {
            readOnOrWait(token, feed);
        } else {
            feeds.remove(token);
            release(feed.peer);
            sentSnapshots.put(feed.peer, token);
            step.accept(new Event.SnapshotSent(feed.peer, feed.link, zxid));
        }
    }

    private void release(int peer) {
        Long token = sentSnapshots.remove(peer);
        if (token != null) {
            storage.endRead(token);
        }
    }

    /** Those in sync need nothing of the log any more. */
    public void look(List<PeerView.LearnerView> learners) {
        for (int i = 0; i < learners.size() && !sentSnapshots.isEmpty(); i++) {
            if (learners.get(i).inSync()) {
                release(learners.get(i).id());
            }
        }
    }

    private void readOnOrWait(long token, Feed feed) {
        feed.waiting = transport.queuedBytes(feed.peer, feed.link) > HIGH_WATER_BYTES;
        if (!feed.waiting) {
            readOn(token, feed);
        }
    }

    /** A link's queue is short again. */
    public void drained(int peer, long link) {
        for (Map.Entry<Long, Feed> each : new ArrayList<>(feeds.entrySet())) {
            Feed feed = each.getValue();
            if (feed.peer != peer || feed.link != link || !feed.waiting) {
                continue;
            }
            feed.waiting = false;
            readOn(each.getKey(), feed);
        }
    }

    public void linkUp(int peer, long link) {
        links.put(peer, link);
    }

    /** Whether the queue of the link to a peer is short. */
    public boolean hasRoom(int peer) {
        Long link = links.get(peer);
        return link != null && transport.queuedBytes(peer, link) <= SHORT_QUEUE_BYTES;
    }

    public void linkDown(int peer, long link) {
        if (links.remove(peer, link)) {
            release(peer);
        }
        for (Map.Entry<Long, Feed> each : new ArrayList<>(feeds.entrySet())) {
            if (each.getValue().peer == peer && each.getValue().link == link) {
                end(each.getKey());
            }
        }
    }

    /** Whether the log may be given more to write. */
    public boolean logHasRoom() {
        return storage.queuedBytes() <= (feeds.isEmpty() ? Storage.MAX_QUEUED_BYTES : QUEUED_WHILE_FEEDING_BYTES);
    }

    /** Whether the log is being read for somebody. */
    public boolean isFeeding() {
        return !feeds.isEmpty();
    }

    /** This member leads no more: nothing is fed. */
    public void stop() {
        for (Long token : new ArrayList<>(feeds.keySet())) {
            end(token);
        }
        for (Integer peer : new ArrayList<>(sentSnapshots.keySet())) {
            release(peer);
        }
    }

    private void end(long token) {
        feeds.remove(token);
        storage.endRead(token);
    }
}
