package dev.quorate.sim.search;

import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.PeerView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the checks and the choice of steps can see of one member.
 *
 * @param formerDisks what its disk held each time that it was emptied
 * @param history the log on disk, followed by the pending appends
 * @param tree the transactions in its tree; null while the tree must be loaded
 * @param nextDiskTask null if the disk is idle
 * @param isStaging whether a snapshot is on the disk beside the history
 */
record Observation(
        int id,
        PeerView view,
        boolean isActivated,
        Disk disk,
        List<Disk> formerDisks,
        List<Entry> history,
        @Nullable List<Entry> tree,
        @Nullable Record nextDiskTask,
        boolean isStaging) {

    boolean isLeading() {
        return view.role() == PeerView.RoleName.LEADING;
    }

    boolean isLooking() {
        return view.role() == PeerView.RoleName.LOOKING;
    }

    /** Returns the part of its history that it knows to be committed. */
    List<Entry> committed() {
        return Logs.upTo(history, view.committedZxid());
    }
}
