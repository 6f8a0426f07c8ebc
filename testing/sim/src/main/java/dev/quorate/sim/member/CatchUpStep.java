package dev.quorate.sim.member;

/** The steps of a learner that replaces its history or its tree, in order. */
public enum CatchUpStep {
    /** The first chunk of the leader's snapshot has arrived. */
    RECEIVING,
    /** The whole snapshot is durable beside the member's own history. */
    SNAPSHOT_STAGED,
    /** Log entries are being appended to the staged history. */
    LOG_STAGED,
    /** The write of the epochs that switches to the staged history was requested. */
    SWITCHING,
    /** The tree was dropped, and nothing is loaded yet. */
    TREE_DROPPED,
    /** The snapshot was read from disk. */
    SNAPSHOT_LOADED,
    /** Log entries after the snapshot were applied. */
    REPLAYING,
    TREE_LOADED;

    /** Observes the catch-up of one member. */
    public interface Observer {
        Observer NONE = step -> {};

        /** Called on the member's loop. */
        void onStep(CatchUpStep step);

        /** The member has stored its leader's epoch as the current one. */
        default void onEpochAdopted() {}

        /** Returns how long the member takes to link the snapshot that it has just read. */
        default long linkingNs() {
            return 0;
        }
    }
}
