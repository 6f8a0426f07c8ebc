package dev.quorate.sim.disk;

/**
 * The timing and crash behavior of a simulated disk.
 *
 * @param forceMeanNs mean of the exponentially distributed fsync duration
 * @param writeNs duration of any other operation
 * @param slowChance probability that an fsync takes up to a hundred times as long
 * @param tornSectors whether an unsynced sector may hold zeros or garbage after a power loss, besides its old or new
 *     content
 * @param keepsFailed whether unwritten data stays in the page cache after a failed fsync, as on ext4 and XFS
 * @param reorderNames whether a power loss may lose any unsynced directory changes, not only the most recent ones
 */
public record DiskOptions(
        long forceMeanNs,
        long writeNs,
        double slowChance,
        boolean tornSectors,
        boolean keepsFailed,
        boolean reorderNames) {}
