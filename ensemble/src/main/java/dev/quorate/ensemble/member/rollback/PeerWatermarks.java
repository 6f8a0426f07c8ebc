package dev.quorate.ensemble.member.rollback;

import dev.quorate.ensemble.zab.Zxid;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The latest watermark of each peer disk. Only the loop updates it, and any thread may read it. */
final class PeerWatermarks {
    /** Far more disks than an ensemble has at one time. The least recently updated ones are evicted. */
    static final int MAX_DISKS = 256;

    /** Immutable, and ordered from the least to the most recently updated. */
    private volatile List<DiskWatermark> latest;

    PeerWatermarks(List<DiskWatermark> stored) {
        latest = List.copyOf(stored);
    }

    List<DiskWatermark> all() {
        return latest;
    }

    /** Records a watermark. Neither the boot number nor the zxid of a disk ever decreases. */
    void record(DiskWatermark watermark) {
        var next = new ArrayList<DiskWatermark>();
        long previousZxid = Zxid.NONE;
        for (var each : latest) {
            if (!each.isSameDisk(watermark)) {
                next.add(each);
            } else if (each.boot() > watermark.boot()) {
                return; // a delayed message from an earlier boot
            } else {
                previousZxid = each.zxid();
            }
        }
        next.add(watermark.at(Math.max(previousZxid, watermark.zxid())));
        latest = List.copyOf(next.subList(Math.max(0, next.size() - MAX_DISKS), next.size()));
    }

    @Nullable
    String evidenceAgainst(DiskWatermark start) {
        for (var each : latest) {
            if (each.isSameDisk(start)) {
                return each.evidenceAgainst(start);
            }
        }
        return null;
    }
}
