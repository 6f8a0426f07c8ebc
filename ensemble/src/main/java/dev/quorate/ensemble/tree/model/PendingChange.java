package dev.quorate.ensemble.tree.model;

import dev.quorate.ensemble.zab.ConfigMember;
import java.util.List;

/**
 * An accepted membership change that has not finished. It is replicated, so that a new leader can continue it.
 *
 * @param zxid the zxid of the request, which identifies the change
 * @param origin the member that is waiting for the result
 * @param seq the sequence number of the request
 * @param level the requested feature level
 * @param members the requested members; their incarnations are determined when the change starts
 */
public record PendingChange(long zxid, Origin origin, long seq, int level, List<ConfigMember> members) {}
