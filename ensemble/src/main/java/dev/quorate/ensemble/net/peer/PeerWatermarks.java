package dev.quorate.ensemble.net.peer;

import dev.quorate.ensemble.member.port.DiskWatermark;
import dev.quorate.ensemble.zab.Zxid;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The last life that was seen on each disk of the other members. One that was put back to an older state has forgotten
 * what it promised and acknowledged, so its votes could undo what clients were told. Changed on the loop, read anywhere.
 */
public final class PeerWatermarks {
    /** Far more disks than an ensemble has at a time; those that were not heard of for longest are forgotten. */
    static final int MAX_DISKS = 256;

    private final DiskWatermark start;
    private final Listener listener;
    private volatile List<DiskWatermark> last;

    /** Called on the loop. */
    public interface Listener {
        /** A member that has proved who it is remembers more of this one's disk than that holds, and wants no link. */
        void outdated(int witness, String evidence);
    }

    /**
     * @param start this member's own life, with what it found on its disk
     * @param remembered from its earlier lives, as {@link #all} gave it
     */
    public PeerWatermarks(DiskWatermark start, List<DiskWatermark> remembered, Listener listener) {
        this.start = start;
        this.last = List.copyOf(remembered);
        this.listener = listener;
    }

    /** What is worth keeping for the next start. */
    public List<DiskWatermark> all() {
        return last;
    }

    DiskWatermark start() {
        return start;
    }

    void outdated(int witness, String evidence) {
        listener.outdated(witness, evidence);
    }

    /** @param life with a zxid that is durable and committed: no truncation takes that away */
    void seen(DiskWatermark life) {
        var next = new ArrayList<DiskWatermark>();
        long before = Zxid.NONE;
        for (var each : last) {
            if (!each.isOnDiskOf(life)) {
                next.add(each);
            } else if (each.boot() > life.boot()) {
                return; // the late word of a process that has ended
            } else {
                before = each.zxid();
            }
        }
        next.add(life.at(Math.max(before, life.zxid())));
        last = List.copyOf(next.subList(Math.max(0, next.size() - MAX_DISKS), next.size()));
    }

    /** What shows that a member started on an older state of its disk; null when nothing does. */
    @Nullable
    String evidenceAgainst(DiskWatermark started) {
        for (var each : last) {
            if (each.isOnDiskOf(started)) {
                return each.forgottenBy(started);
            }
        }
        return null;
    }
}
