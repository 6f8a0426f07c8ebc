package dev.quorate.ensemble.tree.model;

/**
 * A znode's metadata, as ZooKeeper reports it.
 *
 * @param czxid the zxid of its creation
 * @param mzxid the zxid of the last data change
 * @param ctimeMs the creation time, in milliseconds since 1970
 * @param mtimeMs the time of the last data change
 * @param version the number of data changes
 * @param cversion the number of child changes: twice the children ever created, minus the current children
 * @param aversion the number of ACL changes
 * @param ephemeralOwner the owning session's id, or 0 if the znode is not ephemeral
 * @param dataLength the size of the data in bytes
 * @param pzxid the zxid of the last creation or deletion of a child
 */
public record Stat(
        long czxid,
        long mzxid,
        long ctimeMs,
        long mtimeMs,
        int version,
        int cversion,
        int aversion,
        long ephemeralOwner,
        int dataLength,
        int numChildren,
        long pzxid) {}
