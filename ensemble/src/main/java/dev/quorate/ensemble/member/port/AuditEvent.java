package dev.quorate.ensemble.member.port;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One operation of a client, for the audit log. It holds no znode data.
 *
 * @param tenant empty if the client belongs to none
 * @param operation the name that ZooKeeper's audit log uses, where it has one
 * @param path empty if the operation has none
 * @param mode null unless the operation creates a znode
 * @param acl the requested ACL; empty unless the operation sets one
 * @param zxid 0 if the member refused the operation without proposing it
 */
public record AuditEvent(
        Caller caller,
        String tenant,
        String operation,
        String path,
        @Nullable CreateMode mode,
        List<Acl> acl,
        long zxid,
        ErrorCode result) {}
