package dev.quorate.ensemble.member.health;

/**
 * What speaks against a member as the leader.
 *
 * @param lowOnSpace from {@link DiskPressure}
 * @param slowDisk from {@link SlowDiskDetector}
 * @param slowLinks from {@link LinkHealth}
 */
public record Fitness(boolean lowOnSpace, boolean slowDisk, boolean slowLinks) {}
