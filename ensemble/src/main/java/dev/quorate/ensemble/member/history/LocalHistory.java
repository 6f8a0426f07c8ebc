package dev.quorate.ensemble.member.history;

import dev.quorate.ensemble.member.catchup.CatchUpSender;
import dev.quorate.ensemble.member.client.ClientTable;
import dev.quorate.ensemble.member.health.MemberHealth;
import dev.quorate.ensemble.member.membership.LocalMembership;
import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.port.MemberContext;
import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.member.replica.PeerDriver;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.metrics.ReplicationMetrics;
import dev.quorate.ensemble.zab.Deadline;
import dev.quorate.ensemble.zab.Effect;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Event;
import dev.quorate.ensemble.zab.Hole;
import dev.quorate.ensemble.zab.MemberMessage;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.RecoveredState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * This member's history on disk: the transaction log, the epochs and the snapshots. It performs the protocol's writes,
 * and keeps the data tree in step when the history is cut or replaced. It receives the results of all storage
 * operations, and passes on those that another subsystem awaits.
 */
public final class LocalHistory implements Storage.Listener {
    private final MemberContext context;
    private final PeerDriver driver;
    private final Replica replica;
    private final ClientTable clients;
    private final CatchUpSender catchUp;
    private final MemberHealth health;
    private final LocalMembership membership;
    private final SnapshotTaker snapshots;
    private final SnapshotReceiver snapshotReceiver;
    private final LogWriter logWriter;
    private final TreeLoader loader;

    public LocalHistory(
            MemberContext context,
            PeerDriver driver,
            Replica replica,
            ClientTable clients,
            CatchUpSender catchUp,
            MemberHealth health,
            LocalMembership membership,
            ReplicationMetrics metrics) {
        this.context = context;
        this.driver = driver;
        this.replica = replica;
        this.clients = clients;
        this.catchUp = catchUp;
        this.health = health;
        this.membership = membership;
        Storage storage = context.storage();
        Clock clock = context.clock();
        snapshots = new SnapshotTaker(
                storage,
                replica,
                clock,
                context.settings(),
                context.random(),
                context.latencies().snapshot,
                context.log());
        snapshotReceiver = new SnapshotReceiver(storage, context.settings().levels());
        logWriter = new LogWriter(storage, snapshotReceiver, health.slowDisk(), clock, context.log());
        loader = new TreeLoader(context, replica, snapshots, clients, driver, metrics);
    }

    /** Starts to load the data tree from disk. */
    public void load(Runnable onLoaded) {
        loader.start(onLoaded);
    }

    public void tick(long nowMs) {
        context.storage().tick(nowMs);
        loader.tick();
    }

    public long nextTickMs() {
        return replica.isLoading() || snapshots.isWalking()
                ? Deadline.NOW
                : context.storage().nextTickMs();
    }

    public SnapshotTaker snapshots() {
        return snapshots;
    }

    public void write(Effect.Write write) {
        switch (write) {
            case Effect.Append append -> {
                health.pressure().onAppend();
                logWriter.append(append);
            }
            case Effect.SaveEpochs save -> logWriter.saveEpochs(save);
            case Effect.Truncate truncate -> context.storage().truncate(truncate.generation(), truncate.zxid());
            case Effect.BeginResync resync -> logWriter.beginResync(resync);
            case Effect.Fill fill -> context.storage().fillHole(fill.generation(), fill.entries());
            case Effect.Fence fence -> logWriter.fence(fence.generation());
            case Effect.StageSnapshot stage -> {
                // This member will never learn the outcomes of writes that the snapshot already contains.
                clients.closeAll("this member is receiving a snapshot from the leader");
                logWriter.beginStaging(stage.generation());
            }
        }
    }

    public void onChunkFromLeader(int leader, MemberMessage.SnapshotChunk chunk) {
        snapshotReceiver.onChunk(leader, chunk);
    }

    @Override
    public void onSnapshotChunkLoaded(Payload bytes) {
        loader.onSnapshotChunk(bytes);
    }

    @Override
    public void onSnapshotLoaded(Runnable proceed) {
        loader.onSnapshotLoaded(proceed);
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
        if (logWriter.finishSwitch()) {
            loader.reload("the leader's history has replaced this member's");
        }
        driver.step(new Event.EpochsSaved(generation));
    }

    @Override
    public void onTruncated(long generation, long zxid) {
        if (replica.mayReachBeyond(zxid)) {
            loader.reload("it holds transactions that are not in the leader's history");
        }
        driver.step(new Event.Truncated(generation, zxid));
    }

    @Override
    public void onHoleFilled(long generation, List<Hole> holes, @Nullable RecoveredState repaired) {
        if (repaired == null) {
            driver.step(new Event.Filled(generation, holes));
        } else {
            loader.reloadRepaired(generation, repaired);
        }
    }

    @Override
    public void onRecordsRead(long token, List<Entry> entries) {
        catchUp.onRecordsRead(token, entries);
    }

    @Override
    public void onFenced(long generation, long zxid) {
        driver.step(new Event.Fenced(generation, zxid));
    }

    @Override
    public void onInitialMembersSaved() {
        membership.onInitialMembersSaved();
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
        health.pressure().onLocalFreeSpace(usableBytes, isLow);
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
        if (driver.isHalted()) {
            return;
        }
        context.log().error("The disk failed: {}", operation, cause);
        // A voter that has the whole log can take over without an election.
        health.handOver("the disk failed");
        driver.step(new Event.DiskFailed(operation));
        context.transport().flush();
        driver.halt();
        clients.closeAll("the disk of this member failed");
        clients.flush();
        context.fatal().onStorageFailure(operation, cause);
    }
}
