package dev.quorate.ensemble.tree.model;

/**
 * The replicated state of a live migration from or to Apache ZooKeeper.
 *
 * @param attempt the id of the import that is in progress or was adopted; 0 if there is none
 * @param batches how many batches that import has applied; while it is 0, an importing tree is empty
 * @param sourceZxid the last zxid of ZooKeeper that the batches cover
 */
public record Migration(Phase phase, long attempt, long batches, long sourceZxid) {
    /** The state of a tree that has never migrated. It adds nothing to the digest or to a snapshot. */
    public static final Migration NONE = new Migration(Phase.NONE, 0, 0, 0);

    /** The phases. {@code MigrationRules} lists their transitions. */
    public enum Phase {
        NONE(0),
        IMPORTING(1),
        IMPORTED(2),
        EXPORTING(3),
        FENCED(4);

        private final int code;

        Phase(int code) {
            this.code = code;
        }

        /** Returns the number that stands for the phase in snapshots, in the digest and in the metric. */
        public int code() {
            return code;
        }
    }

    /** Returns true if no client is served and nothing expires. */
    public boolean isClosed() {
        return phase == Phase.IMPORTING || phase == Phase.FENCED;
    }

    public boolean isAdopted() {
        return attempt != 0 && phase != Phase.IMPORTING;
    }

    public Migration withPhase(Phase next) {
        return new Migration(next, attempt, batches, sourceZxid);
    }

    public long digest() {
        return equals(NONE) ? 0 : Hash.mix(Hash.mix(Hash.mix(phase.code(), attempt), batches), sourceZxid);
    }
}
