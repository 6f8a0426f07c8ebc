package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.catchup.CatchUpSender;
import dev.quorate.ensemble.member.catchup.LogRepairSource;
import dev.quorate.ensemble.member.catchup.SnapshotReceiver;
import dev.quorate.ensemble.member.catchup.SnapshotTaker;
import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Event;
import dev.quorate.ensemble.zab.Hole;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.Recovered;
import dev.quorate.ensemble.zab.Zxid;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the disk has done, handed to those who wait for it: the protocol, the tree that is loaded, learners, snapshots.
 */
final class DiskEvents implements Storage.Listener {
    private final Owner owner;
    private final Storage storage;
    private final Replica replica;
    private final SnapshotTaker snapshots;
    private final SnapshotReceiver received;
    private final CatchUpSender feeder;
    private final LogRepairSource lender;
    private @Nullable Supplier<Event> afterLoading;

    /** The member whose disk it is. */
    interface Owner {
        void step(Event event);

        /** The tree was loaded for the first time. */
        void loaded();

        /** The tree was loaded again; {@code event} comes before all that came in meanwhile. */
        void loadedAgain(Event event);

        void foundingSaved();

        void room(long usableBytes, boolean isShort);

        /** The tree is about to be loaded again. */
        void treeLost();

        void failed(String what, Exception cause);
    }

    DiskEvents(Owner owner, Storage storage, Replica replica, SnapshotTaker snapshots, SnapshotReceiver received,
            CatchUpSender feeder, LogRepairSource lender) {
        this.owner = owner;
        this.storage = storage;
        this.replica = replica;
        this.snapshots = snapshots;
        this.received = received;
        this.feeder = feeder;
        this.lender = lender;
    }

    /** Whether the tree is being loaded again: until then nothing may be committed to half a tree. */
    boolean isLoadingAgain() {
        return afterLoading != null;
    }

    @Override
    public void onSnapshotChunkLoaded(Payload bytes) {
        replica.loadSnapshot(bytes);
    }

    @Override
    public void onEntriesLoaded(List<Entry> entries) {
        replica.loadEntries(entries);
        snapshots.onApplied(entries);
    }

    @Override
    public void onLoaded(long lastZxid) {
        replica.endLoading(lastZxid);
        Supplier<Event> event = afterLoading;
        afterLoading = null;
        if (event == null) {
            owner.loaded();
        } else {
            owner.loadedAgain(event.get());
        }
    }

    @Override
    public void onAppended(long generation, long zxid) {
        received.appended(zxid);
        owner.step(new Event.Appended(generation, zxid));
    }

    @Override
    public void onEpochsSaved(long generation) {
        Event event = new Event.EpochsSaved(generation);
        if (received.takeRefilled()) {
            loadAgain(() -> event);
        } else {
            owner.step(event);
        }
    }

    @Override
    public void onTruncated(long generation, long zxid) {
        Event event = new Event.Truncated(generation, zxid);
        if (replica.tree().lastZxid() <= zxid) {
            owner.step(event);
            return;
        }
        // Recovery had applied entries that are not part of the leader's history.
        loadAgain(() -> event);
    }

    @Override
    public void onHoleFilled(long generation, List<Hole> holes, @Nullable Recovered whole) {
        if (whole == null) {
            owner.step(new Event.Filled(generation, holes));
        } else {
            loadAgain(() -> new Event.Repaired(generation, whole, replica.loadedConfigurations()));
        }
    }

    @Override
    public void onRecordsRead(long token, List<Entry> entries) {
        lender.onRecordsRead(token, entries);
    }

    /** The disk holds another history than the tree: the tree is built anew before the protocol hears of it. */
    private void loadAgain(Supplier<Event> then) {
        owner.treeLost();
        afterLoading = then;
        replica.beginLoading();
        storage.load();
    }

    @Override
    public void onFenced(long generation, long zxid) {
        owner.step(new Event.Fenced(generation, zxid));
    }

    @Override
    public void onInitialMembersSaved() {
        owner.foundingSaved();
        owner.step(new Event.InitialMembersSaved());
    }

    @Override
    public void onHistoryRead(long token, List<Entry> entries) {
        feeder.onHistoryRead(token, entries);
    }

    @Override
    public void onSnapshotRead(long token, long zxid, long offset, Payload bytes, boolean last) {
        feeder.onSnapshotRead(token, zxid, offset, bytes, last);
    }

    @Override
    public void onSnapshotChunkWritten() {
        snapshots.onChunkWritten();
    }

    @Override
    public void onSnapshotFinished(long zxid, long floorZxid) {
        snapshots.onFinished(zxid != Zxid.NONE);
        owner.step(new Event.FloorRaised(floorZxid));
    }

    @Override
    public void onFreeSpace(long usableBytes, boolean isShort) {
        snapshots.onFreeSpace(usableBytes, isShort);
        owner.room(usableBytes, isShort);
    }

    @Override
    public void onSnapshotStaged(long generation) {
        Event event = received.staged(generation);
        if (event != null) {
            owner.step(event);
        }
    }

    @Override
    public void onFailure(String what, Exception cause) {
        owner.failed(what, cause);
    }
}
