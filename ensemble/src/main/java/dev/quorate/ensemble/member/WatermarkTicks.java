package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.rollback.DiskRollbackDetector;
import dev.quorate.ensemble.member.rollback.WatermarkSender;

/** Adds the periodic work of the {@link DiskRollbackDetector} to a member's ticks. An idle ensemble has none. */
public final class WatermarkTicks implements Loop.Handler {
    private final Loop.Handler member;
    private final Clock clock;
    private final DiskRollbackDetector detector;
    private final WatermarkSender sender;
    private final Runnable requestPersist;
    private long nextMs;

    /** @param requestPersist makes another thread call {@link DiskRollbackDetector#persist} */
    public WatermarkTicks(
            Loop.Handler member,
            Clock clock,
            DiskRollbackDetector detector,
            WatermarkSender sender,
            Runnable requestPersist) {
        this.member = member;
        this.clock = clock;
        this.detector = detector;
        this.sender = sender;
        this.requestPersist = requestPersist;
        this.nextMs = clock.monotonicMs() + DiskRollbackDetector.INTERVAL_MS;
    }

    @Override
    public void tick() {
        member.tick();
        long nowMs = clock.monotonicMs();
        if (nowMs >= nextMs && detector.hasWork()) {
            nextMs = nowMs + DiskRollbackDetector.INTERVAL_MS;
            detector.announce(sender);
            requestPersist.run();
        }
    }

    @Override
    public long nextTickMs() {
        long memberMs = member.nextTickMs();
        return nextMs < memberMs && detector.hasWork() ? nextMs : memberMs;
    }

    @Override
    public void endBatch() {
        member.endBatch();
    }

    @Override
    public boolean hasBacklog() {
        return member.hasBacklog();
    }
}
