package dev.quorate.ensemble.tree.model;

/** The modes of a persistent watch. Their wire codes are 0 and 1. */
public enum AddWatchMode {
    PERSISTENT,
    PERSISTENT_RECURSIVE
}
