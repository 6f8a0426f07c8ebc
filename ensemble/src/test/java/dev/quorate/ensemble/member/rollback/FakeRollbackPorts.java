package dev.quorate.ensemble.member.rollback;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Fakes the watermark store and the replication state of a {@link DiskRollbackDetector}, and records the rollbacks that
 * it reports.
 */
public final class FakeRollbackPorts implements WatermarkStore, ReplicationState {
    /** The reasons with which the detector reported a rollback. */
    public final List<String> rollbacks = new CopyOnWriteArrayList<>();

    public volatile List<DiskWatermark> stored = List.of();
    public volatile long durableCommittedZxid;
    volatile Set<Integer> removed = Set.of();
    volatile boolean storeFails;

    public DiskRollbackDetector newDetector(DiskWatermark start, List<DiskWatermark> initial) {
        stored = initial;
        return new DiskRollbackDetector(start, this, this, rollbacks::add);
    }

    @Override
    public List<DiskWatermark> read() throws IOException {
        checkStore();
        return stored;
    }

    @Override
    public void write(List<DiskWatermark> watermarks) throws IOException {
        checkStore();
        stored = watermarks;
    }

    @Override
    public long durableCommittedZxid() {
        return durableCommittedZxid;
    }

    @Override
    public boolean isRemoved(int member) {
        return removed.contains(member);
    }

    private void checkStore() throws IOException {
        if (storeFails) {
            throw new IOException("Input/output error");
        }
    }
}
