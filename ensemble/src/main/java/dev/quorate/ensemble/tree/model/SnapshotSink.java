package dev.quorate.ensemble.tree.model;

/** Receives the records of a snapshot as the tree emits them. */
@FunctionalInterface
public interface SnapshotSink {
    void record(SnapshotRecord record);
}
