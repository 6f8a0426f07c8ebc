package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.catchup.CatchUpSender;
import dev.quorate.ensemble.member.catchup.LogRepairSource;
import dev.quorate.ensemble.member.catchup.SnapshotReceiver;
import dev.quorate.ensemble.member.catchup.SnapshotTaker;
import dev.quorate.ensemble.member.health.DiskPressure;
import dev.quorate.ensemble.member.port.FatalErrorHandler;
import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Event;
import dev.quorate.ensemble.zab.Hole;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.RecoveredState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Receives the results of storage operations and passes each one to the protocol or the component that awaits it. */
final class StorageEventHandler implements Storage.Listener {
    private final PeerDriver driver;
    private final TreeLoader loader;
    private final LogWriter logWriter;
    private final SnapshotTaker snapshots;
    private final SnapshotReceiver snapshotReceiver;
    private final CatchUpSender catchUp;
    private final LogRepairSource repairSource;
    private final DiskPressure diskPressure;
    private final LocalIdentity identity;
    private final Transport transport;
    private final FatalErrorHandler failureHandler;

    StorageEventHandler(
            PeerDriver driver,
            TreeLoader loader,
            LogWriter logWriter,
            SnapshotTaker snapshots,
            SnapshotReceiver snapshotReceiver,
            CatchUpSender catchUp,
            LogRepairSource repairSource,
            DiskPressure diskPressure,
            LocalIdentity identity,
            Transport transport,
            FatalErrorHandler failureHandler) {
        this.driver = driver;
        this.loader = loader;
        this.logWriter = logWriter;
        this.snapshots = snapshots;
        this.snapshotReceiver = snapshotReceiver;
        this.catchUp = catchUp;
        this.repairSource = repairSource;
        this.diskPressure = diskPressure;
        this.identity = identity;
        this.transport = transport;
        this.failureHandler = failureHandler;
    }

    @Override
    public void onSnapshotChunkLoaded(Payload bytes) {
        loader.onSnapshotChunk(bytes);
    }

    @Override
    public void onEntriesLoaded(List<Entry> entries) {
        loader.onEntries(entries);
    }

    @Override
    public void onLoaded(long lastZxid) {
        loader.onLoaded(lastZxid);
    }

    @Override
    public void onAppended(long generation, long zxid) {
        logWriter.onAppended(generation, zxid);
        driver.step(new Event.Appended(generation, zxid));
    }

    @Override
    public void onEpochsSaved(long generation) {
        Event event = new Event.EpochsSaved(generation);
        if (logWriter.finishResync()) {
            loader.reload(configurations -> event);
        } else {
            driver.step(event);
        }
    }

    @Override
    public void onTruncated(long generation, long zxid) {
        Event event = new Event.Truncated(generation, zxid);
        if (loader.hasAppliedBeyond(zxid)) {
            // Recovery from disk applied transactions that are not in the leader's history.
            loader.reload(configurations -> event);
        } else {
            driver.step(event);
        }
    }

    @Override
    public void onHoleFilled(long generation, List<Hole> holes, @Nullable RecoveredState repaired) {
        if (repaired == null) {
            driver.step(new Event.Filled(generation, holes));
        } else {
            loader.reload(configurations -> new Event.Repaired(generation, repaired, configurations));
        }
    }

    @Override
    public void onRecordsRead(long token, List<Entry> entries) {
        repairSource.onRecordsRead(token, entries);
    }

    @Override
    public void onFenced(long generation, long zxid) {
        driver.step(new Event.Fenced(generation, zxid));
    }

    @Override
    public void onInitialMembersSaved() {
        identity.onInitialMembersSaved();
        transport.updateLocalInfo(identity.localInfo());
        driver.step(new Event.InitialMembersSaved());
    }

    @Override
    public void onHistoryRead(long token, List<Entry> entries) {
        catchUp.onHistoryRead(token, entries);
    }

    @Override
    public void onSnapshotRead(long token, long zxid, long offset, Payload bytes, boolean last) {
        catchUp.onSnapshotRead(token, zxid, offset, bytes, last);
    }

    @Override
    public void onSnapshotChunkWritten() {
        snapshots.onChunkWritten();
    }

    @Override
    public void onSnapshotFinished(long zxid, long floorZxid) {
        snapshots.onFinished(zxid);
        driver.step(new Event.FloorRaised(floorZxid));
    }

    @Override
    public void onFreeSpace(long usableBytes, boolean isLow) {
        snapshots.onFreeSpace(usableBytes, isLow);
        diskPressure.onLocalFreeSpace(usableBytes, isLow);
    }

    @Override
    public void onSnapshotStaged(long generation) {
        Event event = snapshotReceiver.stagedEvent(generation);
        if (event != null) {
            driver.step(event);
        }
    }

    @Override
    public void onFailure(String operation, Exception cause) {
        failureHandler.onStorageFailure(operation, cause);
    }
}
