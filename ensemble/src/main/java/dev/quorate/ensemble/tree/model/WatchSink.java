package dev.quorate.ensemble.tree.model;

/** Takes the events that fire, in order, while {@link DataTree} applies or reads. */
@FunctionalInterface
public interface WatchSink {
    void onEvent(WatchEvent event);
}
