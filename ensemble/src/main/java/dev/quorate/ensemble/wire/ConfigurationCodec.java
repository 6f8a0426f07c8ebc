package dev.quorate.ensemble.wire;

import dev.quorate.ensemble.tree.model.Membership;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.PendingChange;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes configurations and the membership state inside transactions and snapshots. Sizes are in bytes, and
 * {@link ByteWriter} defines the primitive types.
 *
 * <pre>
 * members       = list of (id 4, incarnation 8, voter bool, address string)
 * configuration = version 8, feature level 4, highestId 4, members, joint bool, next members if joint
 * membership    = present bool; if present: configuration, jointFor 8, hasPending bool, pending if hasPending
 * pending       = zxid 8, origin id 4, incarnation 8, boot 8, seq 8, feature level 4, members
 * </pre>
 */
final class ConfigurationCodec {
    private static final int SMALLEST_MEMBER_BYTES = 17;

    private ConfigurationCodec() {}

    static void write(Configuration configuration, ByteWriter out) {
        out.writeLong(configuration.version());
        out.writeInt(configuration.level());
        out.writeInt(configuration.highestId());
        writeMembers(configuration.members(), out);
        List<ConfigMember> next = configuration.next();
        out.writeBoolean(next != null);
        if (next != null) {
            writeMembers(next, out);
        }
    }

    static Configuration read(ByteReader in) throws MalformedPacketException {
        long version = in.readLong();
        int level = in.readInt();
        int highestId = in.readInt();
        List<ConfigMember> members = readMembers(in);
        List<ConfigMember> next = in.readBoolean() ? readMembers(in) : null;
        try {
            return new Configuration(version, level, highestId, members, next);
        } catch (IllegalArgumentException e) {
            throw new MalformedPacketException("Invalid configuration: " + e.getMessage());
        }
    }

    static void writeNullable(@Nullable Membership membership, ByteWriter out) {
        out.writeBoolean(membership != null);
        if (membership != null) {
            write(membership.configuration(), out);
            out.writeLong(membership.jointFor());
            PendingChange change = membership.pending();
            out.writeBoolean(change != null);
            if (change != null) {
                out.writeLong(change.zxid());
                out.writeInt(change.origin().id());
                out.writeLong(change.origin().incarnation());
                out.writeLong(change.origin().boot());
                out.writeLong(change.seq());
                out.writeInt(change.level());
                writeMembers(change.members(), out);
            }
        }
    }

    static @Nullable Membership readNullable(ByteReader in) throws MalformedPacketException {
        return in.readBoolean()
                ? new Membership(read(in), in.readLong(), in.readBoolean() ? readChange(in) : null)
                : null;
    }

    private static PendingChange readChange(ByteReader in) throws MalformedPacketException {
        long zxid = in.readLong();
        Origin origin = new Origin(in.readInt(), in.readLong(), in.readLong());
        return new PendingChange(zxid, origin, in.readLong(), in.readInt(), readMembers(in));
    }

    static void writeMembers(List<ConfigMember> members, ByteWriter out) {
        out.writeInt(members.size());
        for (ConfigMember member : members) {
            out.writeInt(member.id());
            out.writeLong(member.incarnation());
            out.writeBoolean(member.voter());
            out.writeString(member.address());
        }
    }

    static List<ConfigMember> readMembers(ByteReader in) throws MalformedPacketException {
        int count = in.readCount(SMALLEST_MEMBER_BYTES);
        List<ConfigMember> members = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            members.add(new ConfigMember(in.readInt(), in.readLong(), in.readBoolean(), in.readString()));
        }
        return members;
    }
}
