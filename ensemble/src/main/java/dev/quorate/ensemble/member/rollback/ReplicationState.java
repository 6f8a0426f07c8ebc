package dev.quorate.ensemble.member.rollback;

import dev.quorate.ensemble.zab.PeerView;
import java.util.function.Supplier;

/**
 * Gives {@link DiskRollbackDetector} the last zxid that is committed and durable on this member, and tells it which
 * members were removed. Called on the event loop.
 */
public interface ReplicationState {
    /** The last zxid that is both committed and durable, which no truncation can remove. */
    long durableCommittedZxid();

    /** Whether the member was removed from the ensemble. */
    boolean isRemoved(int member);

    /** Reads the state from the protocol's current view. */
    static ReplicationState of(Supplier<PeerView> view) {
        return new ReplicationState() {
            @Override
            public long durableCommittedZxid() {
                return view.get().durableCommittedZxid();
            }

            @Override
            public boolean isRemoved(int member) {
                return view.get().configuration().hasRemoved(member);
            }
        };
    }
}
