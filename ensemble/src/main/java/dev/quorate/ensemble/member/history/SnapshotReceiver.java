package dev.quorate.ensemble.member.history;

import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Event;
import dev.quorate.ensemble.zab.MemberMessage;
import org.jspecify.annotations.Nullable;

/**
 * Receives the leader's snapshot on a learner. The chunks are staged on disk and decoded into a second data tree, which
 * replaces the current tree when the snapshot is installed.
 */
final class SnapshotReceiver {
    private final Storage storage;
    private final Replica replica;
    private @Nullable Transfer transfer;

    SnapshotReceiver(Storage storage, Replica replica) {
        this.storage = storage;
        this.replica = replica;
    }

    private static final class Transfer {
        final long generation;
        long zxid;
        long timeMs;

        @Nullable
        Configuration configuration;

        long receivedBytes;
        /** All chunks have arrived, but the tree is not complete yet. */
        boolean buildingTree;

        Transfer(long generation) {
            this.generation = generation;
        }

        /** Counts the chunk if it is the next one. Chunks left over from an earlier transfer are rejected. */
        boolean accept(MemberMessage.SnapshotChunk chunk) {
            if (chunk.offset() == 0 && receivedBytes == 0) {
                zxid = chunk.zxid();
            }
            if (chunk.zxid() != zxid || chunk.offset() != receivedBytes) {
                return false;
            }
            receivedBytes += chunk.bytes().size();
            return true;
        }
    }

    void begin(long generation) {
        transfer = new Transfer(generation);
        replica.beginStaging();
    }

    /** The storage is switching to the staged history. The staged tree now survives the end of the role. */
    void keepStagedTree() {
        transfer = null;
    }

    /** Drops the staged tree, unless {@link #keepStagedTree} was called. */
    void discard() {
        if (transfer != null) {
            transfer = null;
            replica.dropStaged();
        }
    }

    void onChunk(MemberMessage.SnapshotChunk chunk) {
        Transfer current = transfer;
        if (current == null || !current.accept(chunk)) {
            return;
        }
        if (chunk.offset() == 0) {
            storage.beginStaging(chunk.zxid());
        }
        storage.writeStaged(chunk.bytes());
        replica.stage(chunk.bytes());
        if (chunk.last()) {
            current.buildingTree = true;
            tick();
        }
    }

    /** Builds the next slice of the tree once all chunks have arrived. */
    void tick() {
        Transfer current = transfer;
        if (current == null || !current.buildingTree) {
            return;
        }
        DataTree tree = replica.endStaging();
        if (tree == null) {
            return;
        }
        current.buildingTree = false;
        current.timeMs = tree.lastTimeMs();
        current.configuration = tree.configuration();
        storage.endStaging(current.generation, current.timeMs);
    }

    /** Returns the event that reports the staged snapshot to the protocol, or null if the snapshot was discarded. */
    @Nullable
    Event stagedEvent(long generation) {
        if (transfer == null || transfer.generation != generation) {
            return null;
        }
        return new Event.SnapshotStaged(generation, transfer.zxid, transfer.timeMs, transfer.configuration);
    }
}
