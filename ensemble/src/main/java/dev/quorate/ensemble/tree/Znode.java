package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Hash;
import dev.quorate.ensemble.tree.model.Stat;
import dev.quorate.ensemble.tree.model.ZnodeState;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Accessors for the in-memory form of a znode: a single byte array with its metadata, name and data. Metadata that most
 * znodes lack is in optional blocks, each announced by a flag. The layout is flags (1 byte), czxid (8), ctime (8), the
 * blocks in flag order, the name length (a varint of 1 to 3 bytes), the name, and the data.
 *
 * <p>Only the children block is modified in place. Every other change creates a new array, so names and data can be
 * shared without copying.
 */
final class Znode {
    /** The most that the three bytes of a name's length can express. */
    static final int MAX_NAME_BYTES = (1 << 21) - 1;

    /** Block: children ever created (int), current children (int), pzxid (long). Defaults: 0, 0, czxid. */
    private static final int CHILDREN = 1;

    /** Block: mzxid (long), mtime (long), version (int). Defaults: czxid, ctime, 0. */
    private static final int CHANGED = 2;

    /** Block: number in the {@link AclTable} (int), aversion (int). Defaults: 0, 0. */
    private static final int ACCESS = 4;

    /** Block: id of the owning session (long). */
    private static final int EPHEMERAL = 8;

    private static final int CONTAINER = 16;
    private static final int NULL_DATA = 32;

    /** Block: time to live in ms (long). */
    private static final int TTL = 64;

    private static final int BLOCK_FLAGS = CHILDREN | CHANGED | ACCESS | EPHEMERAL | TTL;
    private static final int CZXID_AT = 1;
    private static final int CTIME_AT = 9;
    private static final int BLOCKS_AT = 17;
    private static final int CHILDREN_BYTES = 16;
    private static final int CHANGED_BYTES = 20;
    private static final int ACCESS_BYTES = 8;
    private static final int EPHEMERAL_BYTES = 8;
    private static final int TTL_BYTES = 8;

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private static final int[] BLOCKS_END_BY_FLAGS = new int[BLOCK_FLAGS + 1];

    static {
        Arrays.setAll(BLOCKS_END_BY_FLAGS, Znode::sumBlocks);
    }

    private Znode() {}

    /** Encodes a newly created znode. */
    static byte[] create(
            long zxid, long timeMs, Bytes name, @Nullable Bytes data, int acl, long owner, boolean container) {
        int flags = (acl == AclTable.OPEN ? 0 : ACCESS) | (owner == 0 ? 0 : EPHEMERAL) | (container ? CONTAINER : 0);
        byte[] node = allocate(flags, name, data);
        LONG.set(node, CZXID_AT, zxid);
        LONG.set(node, CTIME_AT, timeMs);
        if (acl != AclTable.OPEN) {
            setAccess(node, acl, 0);
        }
        if (owner != 0) {
            LONG.set(node, at(node, EPHEMERAL), owner);
        }
        return node;
    }

    /** Returns a copy that has a TTL. */
    static byte[] withTtl(byte[] node, long ttlMs) {
        byte[] copy = rebuild(node, TTL, data(node));
        LONG.set(copy, at(copy, TTL), ttlMs);
        return copy;
    }

    /** Encodes a znode from a snapshot or an import. Its child count is set later, when the tree is linked. */
    static byte[] load(Bytes name, ZnodeState state, int acl) {
        boolean children = state.createdChildren() != 0 || state.pzxid() != state.czxid();
        boolean changed = state.mzxid() != state.czxid() || state.mtimeMs() != state.ctimeMs() || state.version() != 0;
        boolean access = acl != AclTable.OPEN || state.aversion() != 0;
        int flags = (children ? CHILDREN : 0)
                | (changed ? CHANGED : 0)
                | (access ? ACCESS : 0)
                | (state.ephemeralOwner() != 0 ? EPHEMERAL : 0)
                | (state.container() ? CONTAINER : 0);
        byte[] node = allocate(flags, name, state.data());
        LONG.set(node, CZXID_AT, state.czxid());
        LONG.set(node, CTIME_AT, state.ctimeMs());
        if (children) {
            setChildren(node, state.createdChildren(), 0, state.pzxid());
        }
        if (changed) {
            setChanged(node, state.mzxid(), state.mtimeMs(), state.version());
        }
        if (access) {
            setAccess(node, acl, state.aversion());
        }
        if (state.ephemeralOwner() != 0) {
            LONG.set(node, at(node, EPHEMERAL), state.ephemeralOwner());
        }
        return state.ttlMs() == 0 ? node : withTtl(node, state.ttlMs());
    }

    /** Returns a copy with new data. */
    static byte[] withData(byte[] node, @Nullable Bytes data, long zxid, long timeMs, int version) {
        byte[] copy = rebuild(node, CHANGED, data);
        setChanged(copy, zxid, timeMs, version);
        return copy;
    }

    /** Returns a copy with new data, but the same version, mzxid and mtime. */
    static byte[] withUnversionedData(byte[] node, Bytes data) {
        return rebuild(node, 0, data);
    }

    /** Returns a copy with a new ACL. */
    static byte[] withAcl(byte[] node, int acl, int aversion) {
        byte[] copy = rebuild(node, ACCESS, data(node));
        setAccess(copy, acl, aversion);
        return copy;
    }

    /** Returns a copy that has a children block. */
    static byte[] withChildren(byte[] node) {
        byte[] copy = rebuild(node, CHILDREN, data(node));
        setChildren(copy, createdChildren(node), children(node), pzxid(node));
        return copy;
    }

    static boolean hasChildrenBlock(byte[] node) {
        return (node[0] & CHILDREN) != 0;
    }

    /** Updates the children block in place. The block must exist. */
    static void setChildren(byte[] node, int created, int count, long pzxid) {
        int at = BLOCKS_AT;
        INT.set(node, at, created);
        INT.set(node, at + 4, count);
        LONG.set(node, at + 8, pzxid);
    }

    private static void setChanged(byte[] node, long mzxid, long mtimeMs, int version) {
        int at = at(node, CHANGED);
        LONG.set(node, at, mzxid);
        LONG.set(node, at + 8, mtimeMs);
        INT.set(node, at + 16, version);
    }

    private static void setAccess(byte[] node, int acl, int aversion) {
        int at = at(node, ACCESS);
        INT.set(node, at, acl);
        INT.set(node, at + 4, aversion);
    }

    static long czxid(byte[] node) {
        return (long) LONG.get(node, CZXID_AT);
    }

    static long ctimeMs(byte[] node) {
        return (long) LONG.get(node, CTIME_AT);
    }

    static long mzxid(byte[] node) {
        return (node[0] & CHANGED) == 0 ? czxid(node) : (long) LONG.get(node, at(node, CHANGED));
    }

    static long mtimeMs(byte[] node) {
        return (node[0] & CHANGED) == 0 ? ctimeMs(node) : (long) LONG.get(node, at(node, CHANGED) + 8);
    }

    static int version(byte[] node) {
        return (node[0] & CHANGED) == 0 ? 0 : (int) INT.get(node, at(node, CHANGED) + 16);
    }

    static int createdChildren(byte[] node) {
        return (node[0] & CHILDREN) == 0 ? 0 : (int) INT.get(node, BLOCKS_AT);
    }

    static int children(byte[] node) {
        return (node[0] & CHILDREN) == 0 ? 0 : (int) INT.get(node, BLOCKS_AT + 4);
    }

    static long pzxid(byte[] node) {
        return (node[0] & CHILDREN) == 0 ? czxid(node) : (long) LONG.get(node, BLOCKS_AT + 8);
    }

    static int acl(byte[] node) {
        return (node[0] & ACCESS) == 0 ? AclTable.OPEN : (int) INT.get(node, at(node, ACCESS));
    }

    static int aversion(byte[] node) {
        return (node[0] & ACCESS) == 0 ? 0 : (int) INT.get(node, at(node, ACCESS) + 4);
    }

    /** Returns the owning session's id, or 0 if the znode is not ephemeral. */
    static long owner(byte[] node) {
        return (node[0] & EPHEMERAL) == 0 ? 0 : (long) LONG.get(node, at(node, EPHEMERAL));
    }

    /** Returns the time to live, or 0 if the znode has none. */
    static long ttlMs(byte[] node) {
        return (node[0] & TTL) == 0 ? 0 : (long) LONG.get(node, at(node, TTL));
    }

    static boolean isContainer(byte[] node) {
        return (node[0] & CONTAINER) != 0;
    }

    static Bytes name(byte[] node) {
        int at = nameAt(node);
        return new Bytes(node, at, nameLength(node));
    }

    static int nameAt(byte[] node) {
        int at = blocksEnd(node[0]);
        return at + varintBytes(node, at);
    }

    static int nameLength(byte[] node) {
        int at = blocksEnd(node[0]);
        int low = node[at];
        if (low >= 0) {
            return low;
        }
        int middle = node[at + 1];
        return middle >= 0
                ? (low & 0x7F) | (middle << 7)
                : (low & 0x7F) | ((middle & 0x7F) << 7) | (node[at + 2] << 14);
    }

    static boolean hasName(byte[] node, byte[] path, int from, int to) {
        int length = nameLength(node);
        if (length != to - from) {
            return false;
        }
        int at = nameAt(node);
        for (int i = 0; i < length; i++) {
            if (node[at + i] != path[from + i]) {
                return false;
            }
        }
        return true;
    }

    static int dataAt(byte[] node) {
        return nameAt(node) + nameLength(node);
    }

    static int dataLength(byte[] node) {
        return node.length - dataAt(node);
    }

    static @Nullable Bytes data(byte[] node) {
        if ((node[0] & NULL_DATA) != 0) {
            return null;
        }
        int at = dataAt(node);
        return new Bytes(node, at, node.length - at);
    }

    /** Returns the size of the name plus the data. */
    static int contentBytes(byte[] node) {
        return node.length - nameAt(node);
    }

    /** The inverse of {@link #load}. */
    static ZnodeState state(byte[] node, List<Acl> acl) {
        return new ZnodeState(
                czxid(node),
                mzxid(node),
                pzxid(node),
                ctimeMs(node),
                mtimeMs(node),
                version(node),
                createdChildren(node),
                aversion(node),
                owner(node),
                isContainer(node),
                acl,
                data(node),
                ttlMs(node));
    }

    static Stat stat(byte[] node) {
        int children = children(node);
        return new Stat(
                czxid(node),
                mzxid(node),
                ctimeMs(node),
                mtimeMs(node),
                version(node),
                2 * createdChildren(node) - children,
                aversion(node),
                owner(node),
                dataLength(node),
                children,
                pzxid(node));
    }

    /** Returns the znode's contribution to the digest, excluding the children block. */
    static long hash(byte[] node, long pathHash, long aclHash) {
        long hash = Hash.mix(pathHash, czxid(node));
        hash = Hash.mix(hash, ctimeMs(node));
        if ((node[0] & CHANGED) != 0) {
            hash = Hash.mix(hash, mzxid(node) + Hash.mix(mtimeMs(node), version(node)));
        }
        if ((node[0] & ACCESS) != 0) {
            hash = Hash.mix(hash, aclHash + aversion(node));
        }
        if ((node[0] & TTL) != 0) {
            hash = Hash.mix(hash, ttlMs(node));
        }
        long kind = owner(node) + (node[0] & (CONTAINER | NULL_DATA));
        return Hash.mix(hash + kind, Hash.bytes(node, dataAt(node), node.length));
    }

    /** Returns the children block's contribution to the digest. */
    static long childrenHash(byte[] node, long pathHash) {
        int created = createdChildren(node);
        long pzxid = pzxid(node);
        return created == 0 && pzxid == czxid(node) ? 0 : Hash.mix(pathHash ^ pzxid, created);
    }

    private static byte[] allocate(int flags, Bytes name, @Nullable Bytes data) {
        int blocks = blocksEnd(flags);
        int length = name.length();
        int nameAt = blocks + (length < 1 << 7 ? 1 : length < 1 << 14 ? 2 : 3);
        byte[] node = new byte[nameAt + length + (data == null ? 0 : data.length())];
        node[0] = (byte) (flags | (data == null ? NULL_DATA : 0));
        int at = blocks;
        int rest = length;
        while (at < nameAt - 1) {
            node[at++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        node[at] = (byte) rest;
        name.copyTo(node, nameAt);
        if (data != null) {
            data.copyTo(node, nameAt + length);
        }
        return node;
    }

    /** Returns a copy with the given data that includes {@code block}. The caller fills in that block. */
    private static byte[] rebuild(byte[] node, int block, @Nullable Bytes data) {
        int flags = (node[0] & ~NULL_DATA) | block;
        byte[] copy = allocate(flags, name(node), data);
        System.arraycopy(node, CZXID_AT, copy, CZXID_AT, BLOCKS_AT - CZXID_AT);
        copyBlock(node, copy, CHILDREN, CHILDREN_BYTES);
        copyBlock(node, copy, CHANGED, CHANGED_BYTES);
        copyBlock(node, copy, ACCESS, ACCESS_BYTES);
        copyBlock(node, copy, EPHEMERAL, EPHEMERAL_BYTES);
        copyBlock(node, copy, TTL, TTL_BYTES);
        return copy;
    }

    private static void copyBlock(byte[] from, byte[] to, int block, int bytes) {
        if ((from[0] & block) != 0) {
            System.arraycopy(from, at(from, block), to, at(to, block), bytes);
        }
    }

    /** Returns the offset of a block, which follows the blocks with lower flags. */
    private static int at(byte[] node, int block) {
        return blocksEnd(node[0] & (block - 1));
    }

    /** Most accessors inline this. A branch would discard their compiled code at the first znode of another kind. */
    private static int blocksEnd(int flags) {
        return BLOCKS_END_BY_FLAGS[flags & BLOCK_FLAGS];
    }

    private static int sumBlocks(int flags) {
        return BLOCKS_AT
                + ((flags & CHILDREN) != 0 ? CHILDREN_BYTES : 0)
                + ((flags & CHANGED) != 0 ? CHANGED_BYTES : 0)
                + ((flags & ACCESS) != 0 ? ACCESS_BYTES : 0)
                + ((flags & EPHEMERAL) != 0 ? EPHEMERAL_BYTES : 0)
                + ((flags & TTL) != 0 ? TTL_BYTES : 0);
    }

    private static int varintBytes(byte[] node, int at) {
        return node[at] >= 0 ? 1 : node[at + 1] >= 0 ? 2 : 3;
    }
}
