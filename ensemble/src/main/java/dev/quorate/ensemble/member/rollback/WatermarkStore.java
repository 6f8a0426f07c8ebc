package dev.quorate.ensemble.member.rollback;

import java.io.IOException;
import java.util.List;

/** Keeps the peers' watermarks across restarts. It may lose watermarks, but must never return one that was not written. */
public interface WatermarkStore {
    /** Returns the stored watermarks in the order in which they were written. */
    List<DiskWatermark> read() throws IOException;

    /** Replaces the stored watermarks. It is called periodically, also when nothing has changed. */
    void write(List<DiskWatermark> watermarks) throws IOException;
}
