package dev.quorate.ensemble.member.health;

/**
 * What speaks against a member as the leader.
 *
 * @param lowOnSpace from {@link DiskPressure}
 * @param slowDisk from {@link SlowDiskDetector}
 * @param slowLinks from {@link LinkHealth}
 */
public record Fitness(boolean lowOnSpace, boolean slowDisk, boolean slowLinks) {
    static final Fitness FIT = new Fitness(false, false, false);
    static final Fitness WORST = new Fitness(true, true, true);

    /**
     * Returns 0 for a fit member, and more for a worse one. A full disk ends a leader, a slow one delays its activation
     * by several fsyncs, and slow links delay each write.
     */
    int handicap() {
        return (lowOnSpace ? 4 : 0) + (slowDisk ? 2 : 0) + (slowLinks ? 1 : 0);
    }
}
