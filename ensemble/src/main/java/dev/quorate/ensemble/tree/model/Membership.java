package dev.quorate.ensemble.tree.model;

import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The replicated membership state: the current configuration and any change in progress.
 *
 * @param jointFor the zxid of the request that a joint configuration belongs to; 0 if the leader started it on its own
 *     or the configuration is not joint
 * @param pending the accepted, unfinished change; null if there is none
 */
public record Membership(
        Configuration configuration,
        long jointFor,
        @Nullable PendingChange pending) {
    /** Returns true if a change is in progress, so that another one has to wait. */
    public boolean isChanging() {
        return pending != null || configuration.isJoint();
    }

    /** Returns the members after the change in progress, or null if there is no change. */
    public @Nullable List<ConfigMember> wanted() {
        return configuration.isJoint() || pending == null ? configuration.next() : pending.members();
    }

    /** Returns a platform-independent hash of all fields. */
    public long digest() {
        long hash = Hash.mix(configuration.version(), configuration.level() ^ ((long) configuration.highestId() << 32));
        hash = digest(configuration.members(), Hash.mix(hash, jointFor));
        List<ConfigMember> next = configuration.next();
        if (next != null) {
            hash = digest(next, hash);
        }
        PendingChange change = pending;
        if (change != null) {
            Origin origin = change.origin();
            hash = Hash.mix(Hash.mix(hash, change.zxid()), Hash.mix(change.seq(), change.level()));
            hash = Hash.mix(hash, Hash.mix(origin.id() ^ origin.incarnation(), origin.boot()));
            hash = digest(change.members(), hash);
        }
        return hash;
    }

    private static long digest(List<ConfigMember> members, long before) {
        long hash = Hash.mix(before, members.size());
        for (ConfigMember member : members) {
            byte[] address = member.address().getBytes(StandardCharsets.UTF_8);
            hash = Hash.mix(hash, Hash.mix(member.id(), member.incarnation()));
            hash = Hash.mix(hash, Hash.bytes(address, 0, address.length) + (member.voter() ? 1 : 0));
        }
        return hash;
    }
}
