package dev.quorate.ensemble.member.history;

import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.tree.FeatureLevels;
import dev.quorate.ensemble.tree.model.Membership;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.zab.Event;
import dev.quorate.ensemble.zab.MemberMessage;
import org.jspecify.annotations.Nullable;

/**
 * Receives the leader's snapshot on a learner, and stages it on disk. It builds no tree: the member keeps its own until
 * the staged history is installed, so a failed transfer costs no reload.
 */
final class SnapshotReceiver {
    private final Storage storage;
    private final FeatureLevels levels;
    private @Nullable Transfer transfer;

    SnapshotReceiver(Storage storage, FeatureLevels levels) {
        this.storage = storage;
        this.levels = levels;
    }

    private static final class Transfer {
        final long generation;
        final SnapshotCheck check;
        long zxid;
        long receivedBytes;

        /** Null until all chunks have arrived. */
        @Nullable
        Event staged;

        Transfer(long generation, SnapshotCheck check) {
            this.generation = generation;
            this.check = check;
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
        transfer = new Transfer(generation, new SnapshotCheck(levels));
    }

    /** Ignores what still arrives of the current transfer. */
    void end() {
        transfer = null;
    }

    void onChunk(int leader, MemberMessage.SnapshotChunk chunk) {
        Transfer current = transfer;
        if (current == null || !current.accept(chunk)) {
            return;
        }
        if (chunk.offset() == 0) {
            storage.beginStaging(chunk.zxid(), leader);
        }
        current.check.accept(chunk.bytes());
        storage.writeStaged(chunk.bytes());
        if (chunk.last()) {
            SnapshotRecord.Header header = current.check.finish(current.zxid);
            Membership membership = header.membership();
            current.staged = new Event.SnapshotStaged(
                    current.generation,
                    current.zxid,
                    header.timeMs(),
                    membership == null ? null : membership.configuration());
            storage.endStaging(current.generation, header.timeMs());
        }
    }

    /** Returns the event that reports the staged snapshot to the protocol, or null if the snapshot was discarded. */
    @Nullable
    Event stagedEvent(long generation) {
        return transfer == null || transfer.generation != generation ? null : transfer.staged;
    }
}
