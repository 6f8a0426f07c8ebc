package dev.quorate.ensemble.wire;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.ZnodeState;

/**
 * Encodes and decodes a {@link ZnodeState} in the order of its fields. The form of {@link SnapshotCodec} differs from
 * that of {@link ImportCodec} in two ways: one byte stands for the open ACL, and the TTL is stored elsewhere.
 */
final class ZnodeCodec {
    private ZnodeCodec() {}

    static void write(ZnodeState znode, boolean inSnapshot, ByteWriter out) {
        out.writeLong(znode.czxid());
        out.writeLong(znode.mzxid());
        out.writeLong(znode.pzxid());
        out.writeLong(znode.ctimeMs());
        out.writeLong(znode.mtimeMs());
        out.writeInt(znode.version());
        out.writeInt(znode.createdChildren());
        out.writeInt(znode.aversion());
        out.writeLong(znode.ephemeralOwner());
        out.writeBoolean(znode.container());
        boolean open = inSnapshot && znode.acl().equals(Acl.OPEN);
        if (inSnapshot) {
            out.writeBoolean(open);
        }
        if (!open) {
            out.writeAcl(znode.acl());
        }
        out.writeBytes(znode.data());
        if (!inSnapshot) {
            out.writeLong(znode.ttlMs());
        }
    }

    /** @param snapshotTtlMs the TTL from the start of the snapshot's record */
    static ZnodeState read(boolean inSnapshot, long snapshotTtlMs, ByteReader in) throws MalformedPacketException {
        return new ZnodeState(
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readInt(),
                in.readInt(),
                in.readInt(),
                in.readLong(),
                in.readBoolean(),
                inSnapshot && in.readBoolean() ? Acl.OPEN : in.readAcl(),
                in.readNullableBytes(),
                inSnapshot ? snapshotTtlMs : in.readLong());
    }
}
