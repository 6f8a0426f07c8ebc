package dev.quorate.ensemble.tree.model;

/**
 * What a tenant uses of the tree.
 *
 * @param znodes including the root of its subtree
 * @param bytes as the tree's size limit counts them. An ACL counts once for each tenant that uses it
 * @param watches of its clients on this member
 */
public record TenantUsage(long znodes, long bytes, long watches) {}
