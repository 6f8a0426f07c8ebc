package dev.quorate.ensemble.tree.model;

/**
 * One change to a znode or session while the tree is being imported from a running Apache ZooKeeper. It states the
 * resulting value, so no ACL, version or quota is checked.
 */
public sealed interface ImportChange {
    /**
     * Adds a znode below an existing parent, or overwrites it and keeps its children. The parent's pzxid and sequence
     * counter stay. {@code /zookeeper/config} takes only the ACL and its version.
     */
    record PutZnode(String path, ZnodeState state) implements ImportChange {}

    /** Sets the fields of an existing znode that change with its children. */
    record PutChildCounters(String path, int createdChildren, long pzxid) implements ImportChange {}

    /** Removes a znode without children, if it exists. The parent's pzxid and sequence counter stay. */
    record RemoveZnode(String path) implements ImportChange {}

    /** Adds or overwrites a session, with ZooKeeper's password for its id and without an owner. */
    record PutSession(long id, int timeoutMs) implements ImportChange {}

    /** Removes a session, if it exists. Its ephemeral znodes must have been removed. */
    record RemoveSession(long id) implements ImportChange {}
}
