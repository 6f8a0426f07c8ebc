package dev.quorate.ensemble.tree.model;

/**
 * A notification that one of a session's watches has fired.
 *
 * @param zxid the triggering transaction; -1 where ZooKeeper reports none
 */
public record WatchEvent(long sessionId, EventType type, String path, long zxid) {}
