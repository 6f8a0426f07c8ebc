/**
 * A member's persistent state: opens and recovers the data directory, and combines the log, the snapshots and the epoch
 * file behind {@link dev.quorate.ensemble.storage.FileStorage}. A <em>history</em> is one transaction log with its
 * snapshots.
 *
 * <p>All I/O goes through {@code Disk}, and the work that the event loop requests runs on a {@code LogExecutor}. The
 * simulator can therefore run this code on a simulated disk. Log entries and snapshots are opaque bytes here.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.storage;
