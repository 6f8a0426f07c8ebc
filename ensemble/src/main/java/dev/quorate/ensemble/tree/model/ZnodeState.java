package dev.quorate.ensemble.tree.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Everything that is stored for a znode, except its place in the tree. The {@link Stat} that clients see follows from
 * this and the number of children, and describes the fields that both have.
 *
 * @param createdChildren the number of children ever created, which may overflow
 * @param ttlMs the time to live, or 0
 */
public record ZnodeState(
        long czxid,
        long mzxid,
        long pzxid,
        long ctimeMs,
        long mtimeMs,
        int version,
        int createdChildren,
        int aversion,
        long ephemeralOwner,
        boolean container,
        List<Acl> acl,
        @Nullable Bytes data,
        long ttlMs) {}
