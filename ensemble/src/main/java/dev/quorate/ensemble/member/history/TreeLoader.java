package dev.quorate.ensemble.member.history;

import dev.quorate.ensemble.member.client.ClientTable;
import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.port.MemberContext;
import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.member.replica.PeerDriver;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.metrics.ReplicationMetrics;
import dev.quorate.ensemble.zab.ConfigurationAt;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Event;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.Zxid;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Loads the data tree from the snapshot and the transaction log: at start-up, and again whenever the history on disk
 * no longer matches the tree.
 */
final class TreeLoader {
    private final Storage storage;
    private final Replica replica;
    private final SnapshotTaker snapshots;
    private final ClientTable clients;
    private final PeerDriver driver;
    private final ReplicationMetrics metrics;
    private final Clock clock;
    private final Logger log;

    private Runnable onFirstLoad = () -> {};
    /** Non-null during a reload. */
    private @Nullable ResumeEvent resumeEvent;

    private long startedMs;
    private long replayStartedMs;
    private long replayedEntries;

    TreeLoader(
            MemberContext context,
            Replica replica,
            SnapshotTaker snapshots,
            ClientTable clients,
            PeerDriver driver,
            ReplicationMetrics metrics) {
        this.replica = replica;
        this.snapshots = snapshots;
        this.clients = clients;
        this.driver = driver;
        this.metrics = metrics;
        this.storage = context.storage();
        this.clock = context.clock();
        this.log = context.log();
    }

    /** Creates the event with which the protocol resumes after a reload. */
    interface ResumeEvent {
        Event create(List<ConfigurationAt> loadedConfigurations);
    }

    void start(Runnable onLoaded) {
        onFirstLoad = onLoaded;
        load();
    }

    private void load() {
        startedMs = clock.monotonicMs();
        replayedEntries = 0;
        storage.load();
    }

    /** Discards the tree and loads it again. The protocol pauses, so that nothing is applied to a partial tree. */
    void reload(ResumeEvent event) {
        snapshots.abandon();
        // This member will never learn the outcomes of writes that reach the tree by loading.
        clients.closeAll("this member is reloading its data from disk");
        resumeEvent = event;
        driver.pause();
        replica.beginLoading();
        load();
    }

    boolean hasAppliedBeyond(long zxid) {
        return replica.tree().lastZxid() > zxid;
    }

    void onSnapshotChunk(Payload bytes) {
        replica.loadSnapshot(bytes);
    }

    void onEntries(List<Entry> entries) {
        endSnapshotUnlessReplaying();
        replica.loadEntries(entries);
        snapshots.onApplied(entries);
        replayedEntries += entries.size();
    }

    private void endSnapshotUnlessReplaying() {
        if (replayedEntries == 0) {
            replica.endSnapshot();
            replayStartedMs = clock.monotonicMs();
        }
    }

    void onLoaded(long lastZxid) {
        endSnapshotUnlessReplaying();
        replica.endLoading(lastZxid);
        ResumeEvent event = resumeEvent;
        resumeEvent = null;
        long snapshotZxid = replica.loadedSnapshotZxid();
        snapshots.onLoaded(snapshotZxid);
        log.info(
                "{} from disk in {} ms: {}, {} transactions replayed, last zxid {}, {} znodes, {} sessions",
                event == null ? "Recovered" : "Reloaded",
                clock.monotonicMs() - startedMs,
                snapshotZxid == Zxid.NONE ? "no snapshot" : "snapshot at zxid " + Zxid.text(snapshotZxid),
                replayedEntries,
                Zxid.text(lastZxid),
                replica.tree().znodeCount(),
                replica.tree().sessionCount());
        if (event == null) {
            metrics.snapshotLoadNs.record(TimeUnit.MILLISECONDS.toNanos(replayStartedMs - startedMs));
            metrics.replayNs.record(TimeUnit.MILLISECONDS.toNanos(clock.monotonicMs() - replayStartedMs));
            metrics.replayedTransactions.record(replayedEntries);
            onFirstLoad.run();
        } else {
            driver.resume(event.create(replica.loadedConfigurations()));
        }
    }
}
