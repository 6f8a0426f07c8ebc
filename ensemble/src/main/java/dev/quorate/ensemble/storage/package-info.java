/**
 * A member's persistent state: opens and recovers the data directory, and combines the log, the snapshots and the epoch
 * file behind {@link dev.quorate.ensemble.storage.FileStorage}. All I/O goes through {@code Disk} and runs on a {@code
 * LogExecutor}, so the simulator runs this code on a simulated disk. Log entries and snapshots are opaque bytes here.
 */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.storage;
