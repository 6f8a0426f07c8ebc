package dev.quorate.ensemble.zab;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds the member's current {@link History}, advances its committed zxid, and replaces it after a resynchronization or
 * a repair.
 */
final class LogState {
    private final PeerSettings settings;
    private final Effects effects;
    private History history;
    /** The staged history that a pending {@link Effect.SaveEpochs} installs on disk, even if its role ends first. */
    private @Nullable History installing;

    private long committedEpoch;
    private boolean hasTree = true;

    LogState(PeerSettings settings, Effects effects, History history) {
        this.settings = settings;
        this.effects = effects;
        this.history = history;
    }

    History history() {
        return history;
    }

    /** Returns the latest epoch whose leader has advanced the commit point since this process started. */
    long committedEpoch() {
        return committedEpoch;
    }

    /** Commits up to {@code zxid} on behalf of the leader of {@code epoch}. Returns false if nothing is new. */
    boolean commit(long epoch, long zxid) {
        if (zxid <= history.committedZxid()) {
            return false;
        }
        committedEpoch = Math.max(committedEpoch, epoch);
        List<Entry> entries = history.commit(zxid);
        effects.emit(new Effect.Commit(zxid, hasTree ? entries : List.of()));
        return true;
    }

    /** Returns false from {@link Event.TreeDropped} to {@link Event.TreeLoaded}. */
    boolean hasTree() {
        return hasTree;
    }

    void onTreeDropped() {
        hasTree = false;
    }

    /** Passes on the commits that the load missed. They are not durable here yet, so they are still in memory. */
    void onTreeLoaded(long zxid) {
        hasTree = true;
        if (history.committedZxid() > zxid) {
            effects.emit(new Effect.Commit(history.committedZxid(), history.committedAfter(zxid)));
        }
    }

    /** Records that the {@link Effect.SaveEpochs} just emitted will install this staged history. */
    void beginInstall(History staged) {
        installing = staged;
    }

    /** Makes the history from {@link #beginInstall}, if any, the current one. */
    void completeInstall() {
        if (installing != null) {
            history = installing;
            installing = null;
            boolean beginsWithSnapshot = history.markInstalled();
            if (beginsWithSnapshot) {
                effects.emit(new Effect.Installed(history.floorZxid()));
            }
        }
    }

    /** Aligns the history with the disk after a fence: no write is pending, and the log ends at {@code zxid}. */
    void onFenced(long zxid) {
        completeInstall();
        if (zxid < history.lastZxid()) {
            history.truncate(zxid);
        }
        history.markDurable(zxid);
    }

    /** Replaces the damaged history once all of its holes are filled. */
    void onRepaired(RecoveredState repaired, List<ConfigurationAt> configurations) {
        Hole last = history.holes().getLast();
        Invariants.check(
                last.isLastWrite()
                        ? repaired.lastZxid() >= last.afterZxid() && repaired.lastZxid() <= last.toZxid()
                        : repaired.lastZxid() == history.reportedZxid(),
                "The repaired history does not end at the same zxid as the damaged one");
        history = History.of(settings, repaired, configurations);
    }
}
