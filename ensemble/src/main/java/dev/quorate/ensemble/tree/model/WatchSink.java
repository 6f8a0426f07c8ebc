package dev.quorate.ensemble.tree.model;

/** Receives watch events in order, while the tree applies a transaction or answers a read. */
@FunctionalInterface
public interface WatchSink {
    void onEvent(WatchEvent event);
}
