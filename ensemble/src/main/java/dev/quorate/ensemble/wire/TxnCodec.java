package dev.quorate.ensemble.wire;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AuthIdentity;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.tree.model.TxnFlags;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Payload;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes transactions as the payloads that are logged and sent between members. A decoded transaction may share the
 * payload's array. Sizes are in bytes; see {@link ByteWriter} and {@link ConfigurationCodec} for the other types.
 *
 * <pre>
 * txn     = format 1 (1), origin id 4, incarnation 8, boot 8, seq 8, session id 8, list of identities, [flags], command
 * flags   = marker 18 (1), {@link TxnFlags} 4; only if a flag is set, which needs feature level 2
 * command = type 1, fields
 *
 *  1 BOOTSTRAP         feature level 4, clusterId string, clusterKey bytes, members
 *  2 CREATE            path string, data bytes, acl, {@link CreateMode} flag 1
 *  3 DELETE            path string, version 4
 *  4 SET_DATA          path string, data bytes, version 4
 *  5 SET_ACL           path string, acl, version 4
 *  6 CHECK             path string, version 4
 *  7 MULTI             list of commands of type 2, 3, 4 or 6
 *  8 CREATE_SESSION    timeoutMs 4
 *  9 ATTACH_SESSION    session id 8, password bytes
 * 10 CLOSE_SESSION     session id 8, expired bool
 * 11 DELETE_CONTAINER  path string
 * 12 RECONFIG          joining string, leaving string, hasNewMembers bool, newMembers string, fromVersion 8
 * 13 RAISE_LEVEL       feature level 4
 * 14 JOINT             change zxid 8, configuration
 * 15 FINAL             change zxid 8, feature level 4, highestId 4, members
 * 16 ABANDON           change zxid 8, {@link ErrorCode} 4
 * 17 RECOVER           feature level 4, highestId 4, members
 * 20 CREATE_TTL        the fields of CREATE, ttlMs 8; feature level 2, also in a MULTI
 * 30 ANNOUNCE_CAPACITY bytes 8 (feature level 2)
 * 40 CHECK_NOT_EXISTS      path string, version 4; feature level 2, also in a MULTI
 * 41 CREATE_IF_NOT_EXISTS  a command of type 2 or 20; feature level 2, also in a MULTI
 * 42 REMOVE_RECURSIVE      path string, limit 4; feature level 2, also in a MULTI
 *
 * A migration, at feature level 2:
 * 50 BEGIN_IMPORT    attempt 8
 * 51 APPLY_IMPORT    attempt 8, batch 8, sourceZxid 8, the changes as in {@link ImportCodec}
 * 52 ADOPT_IMPORT    attempt 8, lastBatch 8, sourceZxid 8
 * 53 PREPARE_EXPORT
 * 54 FENCE
 * 55 REOPEN
 *
 * Tenants, at feature level 3:
 * 60 SET_TENANT     a tenant as in {@link TenantCodec}, adopt bool, fromVersion 8
 * 61 DELETE_TENANT  name string, deleteData bool, fromVersion 8, list of path strings
 * </pre>
 */
public final class TxnCodec {
    /**
     * The maximum size of a forwarded transaction, which must fit into one peer message. The largest request that
     * {@code jute.maxbuffer} can allow, 64 MiB, fits with its overhead. A request with invalid UTF-8 may not, because
     * its strings grow when they are re-encoded.
     */
    public static final int MAX_BYTES = 72 << 20;

    private static final byte FORMAT = 1;
    private static final int ID_AT = 1;
    private static final int INCARNATION_AT = 5;
    private static final int BOOT_AT = 13;
    private static final int SEQ_AT = 21;
    private static final int SESSION_AT = 29;
    private static final int HEADER_BYTES = 37;

    /**
     * The encoded origin id of the leader's own transactions above feature level 1. A member decodes those with id 0 as
     * soon as it logs them, to find configurations. An older build must first apply the transaction that raised the
     * level, where it exits with a clear message.
     */
    private static final int LEADER_ABOVE_LEVEL_ONE = -1;

    private static final int BOOTSTRAP = 1;
    private static final int CREATE = 2;
    private static final int DELETE = 3;
    private static final int SET_DATA = 4;
    private static final int SET_ACL = 5;
    private static final int CHECK = 6;
    private static final int MULTI = 7;
    private static final int CREATE_SESSION = 8;
    private static final int ATTACH_SESSION = 9;
    private static final int CLOSE_SESSION = 10;
    private static final int DELETE_CONTAINER = 11;
    private static final int RECONFIG = 12;
    private static final int RAISE_LEVEL = 13;
    private static final int JOINT = 14;
    private static final int FINAL = 15;
    private static final int ABANDON = 16;
    private static final int RECOVER = 17;

    // Feature level 2.
    private static final int FLAGS = 18;
    private static final int ANNOUNCE_CAPACITY = 30;
    private static final int CREATE_TTL = 20;
    private static final int CHECK_NOT_EXISTS = 40;
    private static final int CREATE_IF_NOT_EXISTS = 41;
    private static final int REMOVE_RECURSIVE = 42;
    private static final int BEGIN_IMPORT = 50;
    private static final int APPLY_IMPORT = 51;
    private static final int ADOPT_IMPORT = 52;
    private static final int PREPARE_EXPORT = 53;
    private static final int FENCE = 54;
    private static final int REOPEN = 55;

    // Feature level 3.
    private static final int SET_TENANT = 60;
    private static final int DELETE_TENANT = 61;

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private TxnCodec() {}

    public static Payload encode(Txn txn) {
        ByteWriter out = new ByteWriter(estimate(txn));
        out.writeByte(FORMAT);
        int id = txn.origin().id();
        out.writeInt(id == 0 && txn.requiredLevel() > FeatureLevel.ONE ? LEADER_ABOVE_LEVEL_ONE : id);
        out.writeLong(txn.origin().incarnation());
        out.writeLong(txn.origin().boot());
        out.writeLong(txn.seq());
        out.writeLong(txn.caller().sessionId());
        List<AuthIdentity> identities = txn.caller().identities();
        out.writeInt(identities.size());
        for (int i = 0; i < identities.size(); i++) {
            out.writeIdentity(identities.get(i));
        }
        if (txn.flags() != TxnFlags.NONE) {
            out.writeByte(FLAGS);
            out.writeInt(txn.flags());
        }
        writeCommand(txn.command(), out);
        return new Payload(out.toArray());
    }

    /** @throws MalformedPacketException if the payload is not a valid transaction */
    public static Txn decode(Payload payload) throws MalformedPacketException {
        ByteReader in = new ByteReader(payload.bytes(), 0, payload.size());
        byte format = in.readByte();
        if (format != FORMAT) {
            throw new MalformedPacketException(
                    "Unsupported transaction format " + format + "; this build supports " + FORMAT);
        }
        Origin origin = new Origin(decodeOriginId(in.readInt()), in.readLong(), in.readLong());
        long seq = in.readLong();
        long sessionId = in.readLong();
        int count = in.readCount(8);
        List<AuthIdentity> identities = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            identities.add(in.readIdentity());
        }
        int type = in.readByte();
        int flags = TxnFlags.NONE;
        if (type == FLAGS) {
            flags = readFlags(in);
            type = in.readByte();
        }
        Txn txn = new Txn(origin, seq, new Caller(sessionId, identities), readCommand(type, in), flags);
        if (in.remaining() != 0) {
            throw new MalformedPacketException("A transaction has " + in.remaining() + " trailing bytes");
        }
        return txn;
    }

    /**
     * Decodes a transaction as a build that supports feature levels up to {@code highestLevel} does.
     *
     * @throws MalformedPacketException if the payload is not a valid transaction of those levels
     */
    public static Txn decode(Payload payload, int highestLevel) throws MalformedPacketException {
        Txn txn = decode(payload);
        if (txn.requiredLevel() > highestLevel) {
            throw new MalformedPacketException("A transaction needs feature level " + txn.requiredLevel()
                    + "; this build supports " + highestLevel);
        }
        return txn;
    }

    /** Decodes only the origin. The payload must come from {@link #encode}. */
    public static Origin origin(Payload payload) {
        byte[] bytes = payload.bytes();
        return new Origin(originId(payload), (long) LONG.get(bytes, INCARNATION_AT), (long) LONG.get(bytes, BOOT_AT));
    }

    /** Decodes only the origin's member id. */
    public static int originId(Payload payload) {
        return decodeOriginId((int) INT.get(payload.bytes(), ID_AT));
    }

    private static int decodeOriginId(int encoded) {
        return encoded == LEADER_ABOVE_LEVEL_ONE ? 0 : encoded;
    }

    /** Decodes only the origin's sequence number. */
    public static long seq(Payload payload) {
        return (long) LONG.get(payload.bytes(), SEQ_AT);
    }

    /**
     * Returns the configuration that a log entry sets, or null. Only the leader's own transactions (origin 0) can set
     * one, so no others are decoded.
     *
     * @throws IllegalStateException if the log entry cannot be decoded
     */
    public static @Nullable Configuration configuration(Entry entry) {
        if (originId(entry.payload()) != 0) {
            return null;
        }
        try {
            return switch (decode(entry.payload()).command()) {
                case Command.Bootstrap bootstrap -> bootstrap.configuration(entry.zxid());
                case Command.Joint joint -> joint.configuration();
                case Command.Final done -> done.configuration(entry.zxid());
                case Command.Recover recover -> recover.configuration(entry.zxid());
                default -> null;
            };
        } catch (MalformedPacketException e) {
            throw new IllegalStateException("Cannot decode a log entry with a valid checksum", e);
        }
    }

    /** Returns the id of the session that this transaction attaches, or 0 for any other transaction. */
    public static long attachedSession(Payload payload) {
        // A connecting client has no session yet, which rules out most transactions cheaply.
        if ((long) LONG.get(payload.bytes(), SESSION_AT) != 0) {
            return 0;
        }
        ByteReader in = new ByteReader(payload.bytes(), HEADER_BYTES, payload.size());
        try {
            for (int i = in.readCount(8); i > 0; i--) {
                in.readIdentity();
            }
            return in.readByte() == ATTACH_SESSION ? in.readLong() : 0;
        } catch (MalformedPacketException e) {
            throw new IllegalArgumentException("The payload is not a transaction", e);
        }
    }

    /** The size is exact for the common writes with ASCII text, so that the writer's array needs no copy. */
    private static int estimate(Txn txn) {
        int bytes = HEADER_BYTES + 4 + (txn.flags() == TxnFlags.NONE ? 0 : 1 + 4) + estimate(txn.command());
        for (AuthIdentity identity : txn.caller().identities()) {
            bytes += estimate(identity);
        }
        return bytes;
    }

    private static int estimate(Command command) {
        int bytes = 1;
        switch (command) {
            case Command.Create create -> {
                bytes += 4 + create.path().length() + 4 + length(create.data()) + 4 + 1;
                for (Acl entry : create.acl()) {
                    bytes += 4 + estimate(entry.identity());
                }
            }
            case Command.SetData set -> bytes += 4 + set.path().length() + 4 + length(set.data()) + 4;
            case Command.Delete delete -> bytes += 4 + delete.path().length() + 4;
            case Command.Multi multi -> {
                bytes += 4;
                for (Command.Op op : multi.ops()) {
                    bytes += estimate(op);
                }
            }
            default -> bytes += 64;
        }
        return bytes;
    }

    private static int estimate(AuthIdentity identity) {
        return 4 + identity.scheme().length() + 4 + identity.id().length();
    }

    private static int length(@Nullable Bytes bytes) {
        return bytes == null ? 0 : bytes.length();
    }

    private static void writeMulti(Command.Multi multi, ByteWriter out) {
        out.writeByte(MULTI);
        out.writeInt(multi.ops().size());
        for (Command.Op op : multi.ops()) {
            writeOp(op, out);
        }
    }

    private static void writeCommand(Command command, ByteWriter out) {
        switch (command) {
            case Command.Op op -> writeOp(op, out);
            case Command.Multi multi -> writeMulti(multi, out);
            case Command.MigrationStep step -> writeMigrationStep(step, out);
            case Command.TenantChange change -> writeTenantChange(change, out);
            case Command.SetAcl set -> {
                out.writeByte(SET_ACL);
                out.writeString(set.path());
                out.writeAcl(set.acl());
                out.writeInt(set.version());
            }
            case Command.CreateSession create -> {
                out.writeByte(CREATE_SESSION);
                out.writeInt(create.timeoutMs());
            }
            case Command.AttachSession attach -> {
                out.writeByte(ATTACH_SESSION);
                out.writeLong(attach.sessionId());
                out.writeBytes(attach.password());
            }
            case Command.CloseSession close -> {
                out.writeByte(CLOSE_SESSION);
                out.writeLong(close.sessionId());
                out.writeBoolean(close.expired());
            }
            case Command.DeleteContainer delete -> {
                out.writeByte(DELETE_CONTAINER);
                out.writeString(delete.path());
            }
            case Command.Reconfig reconfig -> writeReconfig(reconfig, out);
            case Command.AnnounceCapacity capacity -> {
                out.writeByte(ANNOUNCE_CAPACITY);
                out.writeLong(capacity.bytes());
            }
            case Command.RaiseLevel raise -> {
                out.writeByte(RAISE_LEVEL);
                out.writeInt(raise.level());
            }
            case Command.Joint joint -> {
                out.writeByte(JOINT);
                out.writeLong(joint.change());
                ConfigurationCodec.write(joint.configuration(), out);
            }
            case Command.Final done -> {
                out.writeByte(FINAL);
                out.writeLong(done.change());
                out.writeInt(done.level());
                out.writeInt(done.highestId());
                ConfigurationCodec.writeMembers(done.members(), out);
            }
            case Command.Abandon abandon -> {
                out.writeByte(ABANDON);
                out.writeLong(abandon.change());
                out.writeInt(abandon.error().code());
            }
            case Command.Recover recover -> {
                out.writeByte(RECOVER);
                out.writeInt(recover.level());
                out.writeInt(recover.highestId());
                ConfigurationCodec.writeMembers(recover.members(), out);
            }
            case Command.Bootstrap bootstrap -> {
                out.writeByte(BOOTSTRAP);
                out.writeInt(bootstrap.level());
                out.writeString(bootstrap.clusterId());
                out.writeBytes(bootstrap.clusterKey());
                ConfigurationCodec.writeMembers(bootstrap.members(), out);
            }
        }
    }

    private static void writeMigrationStep(Command.MigrationStep step, ByteWriter out) {
        switch (step) {
            case Command.BeginImport begin -> {
                out.writeByte(BEGIN_IMPORT);
                out.writeLong(begin.attempt());
            }
            case Command.ApplyImport batch -> {
                out.writeByte(APPLY_IMPORT);
                out.writeLong(batch.attempt());
                out.writeLong(batch.batch());
                out.writeLong(batch.sourceZxid());
                ImportCodec.write(out, batch.changes());
            }
            case Command.AdoptImport adopt -> {
                out.writeByte(ADOPT_IMPORT);
                out.writeLong(adopt.attempt());
                out.writeLong(adopt.lastBatch());
                out.writeLong(adopt.sourceZxid());
            }
            case Command.PrepareExport prepare -> out.writeByte(PREPARE_EXPORT);
            case Command.Fence fence -> out.writeByte(FENCE);
            case Command.Reopen reopen -> out.writeByte(REOPEN);
        }
    }

    private static void writeTenantChange(Command.TenantChange change, ByteWriter out) {
        switch (change) {
            case Command.SetTenant set -> {
                out.writeByte(SET_TENANT);
                TenantCodec.write(set.tenant(), out);
                out.writeBoolean(set.adopt());
                out.writeLong(set.fromVersion());
            }
            case Command.DeleteTenant delete -> {
                out.writeByte(DELETE_TENANT);
                out.writeString(delete.name());
                out.writeBoolean(delete.deleteData());
                out.writeLong(delete.fromVersion());
                TenantCodec.writeStrings(delete.paths(), out);
            }
        }
    }

    private static void writeReconfig(Command.Reconfig reconfig, ByteWriter out) {
        out.writeByte(RECONFIG);
        out.writeString(reconfig.joining());
        out.writeString(reconfig.leaving());
        out.writeBoolean(reconfig.newMembers() != null);
        out.writeString(reconfig.newMembers() == null ? "" : reconfig.newMembers());
        out.writeLong(reconfig.fromVersion());
    }

    private static void writeOp(Command.Op op, ByteWriter out) {
        switch (op) {
            case Command.Create create -> {
                boolean hasTtl = create.ttlMs() != Command.Create.NO_TTL;
                out.writeByte(hasTtl ? CREATE_TTL : CREATE);
                out.writeString(create.path());
                out.writeBytes(create.data());
                out.writeAcl(create.acl());
                out.writeByte(create.mode().flag());
                if (hasTtl) {
                    out.writeLong(create.ttlMs());
                }
            }
            case Command.Delete delete -> {
                out.writeByte(DELETE);
                out.writeString(delete.path());
                out.writeInt(delete.version());
            }
            case Command.SetData set -> {
                out.writeByte(SET_DATA);
                out.writeString(set.path());
                out.writeBytes(set.data());
                out.writeInt(set.version());
            }
            case Command.CheckNotExists check -> {
                out.writeByte(CHECK_NOT_EXISTS);
                out.writeString(check.path());
                out.writeInt(check.version());
            }
            case Command.CreateIfNotExists conditional -> {
                out.writeByte(CREATE_IF_NOT_EXISTS);
                writeOp(conditional.create(), out);
            }
            case Command.RemoveRecursive remove -> {
                out.writeByte(REMOVE_RECURSIVE);
                out.writeString(remove.path());
                out.writeInt(remove.limit());
            }
            case Command.Check check -> {
                out.writeByte(CHECK);
                out.writeString(check.path());
                out.writeInt(check.version());
            }
        }
    }

    private static int readFlags(ByteReader in) throws MalformedPacketException {
        int flags = in.readInt();
        if (flags == TxnFlags.NONE || (flags & ~TxnFlags.ALL) != 0) {
            throw new MalformedPacketException("Invalid transaction flags 0x" + Integer.toHexString(flags));
        }
        return flags;
    }

    private static Command readCommand(int type, ByteReader in) throws MalformedPacketException {
        return switch (type) {
            case BOOTSTRAP ->
                new Command.Bootstrap(
                        in.readInt(), in.readString(), in.readBytes(), ConfigurationCodec.readMembers(in));
            case SET_ACL -> new Command.SetAcl(in.readString(), in.readAcl(), in.readInt());
            case CREATE_SESSION -> new Command.CreateSession(in.readInt());
            case ATTACH_SESSION -> new Command.AttachSession(in.readLong(), in.readBytes());
            case CLOSE_SESSION -> new Command.CloseSession(in.readLong(), in.readBoolean());
            case DELETE_CONTAINER -> new Command.DeleteContainer(in.readString());
            case RECONFIG ->
                reconfig(in.readString(), in.readString(), in.readBoolean(), in.readString(), in.readLong());
            case ANNOUNCE_CAPACITY -> new Command.AnnounceCapacity(in.readLong());
            case RAISE_LEVEL -> new Command.RaiseLevel(in.readInt());
            case JOINT -> new Command.Joint(in.readLong(), ConfigurationCodec.read(in));
            case FINAL ->
                new Command.Final(in.readLong(), in.readInt(), in.readInt(), ConfigurationCodec.readMembers(in));
            case ABANDON -> new Command.Abandon(in.readLong(), error(in.readInt()));
            case RECOVER -> new Command.Recover(in.readInt(), in.readInt(), ConfigurationCodec.readMembers(in));
            case BEGIN_IMPORT -> new Command.BeginImport(in.readLong());
            case APPLY_IMPORT ->
                new Command.ApplyImport(in.readLong(), in.readLong(), in.readLong(), ImportCodec.read(in));
            case ADOPT_IMPORT -> new Command.AdoptImport(in.readLong(), in.readLong(), in.readLong());
            case PREPARE_EXPORT -> new Command.PrepareExport();
            case FENCE -> new Command.Fence();
            case REOPEN -> new Command.Reopen();
            case SET_TENANT -> new Command.SetTenant(TenantCodec.read(in), in.readBoolean(), in.readLong());
            case DELETE_TENANT ->
                new Command.DeleteTenant(in.readString(), in.readBoolean(), in.readLong(), TenantCodec.readStrings(in));
            case MULTI -> {
                int count = in.readCount(9);
                List<Command.Op> ops = new ArrayList<>(count);
                for (int i = 0; i < count; i++) {
                    ops.add(readOp(in.readByte(), in));
                }
                yield new Command.Multi(ops);
            }
            default -> readOp(type, in);
        };
    }

    private static ErrorCode error(int code) throws MalformedPacketException {
        ErrorCode error = ErrorCode.of(code);
        if (error == null) {
            throw new MalformedPacketException("Unknown error code " + code);
        }
        return error;
    }

    private static Command.Reconfig reconfig(String joining, String leaving, boolean all, String members, long from) {
        return new Command.Reconfig(joining, leaving, all ? members : null, from);
    }

    private static Command.Op readOp(int type, ByteReader in) throws MalformedPacketException {
        return switch (type) {
            case CREATE, CREATE_TTL -> {
                String path = in.readString();
                Bytes data = in.readNullableBytes();
                List<Acl> acl = in.readAcl();
                byte flag = in.readByte();
                CreateMode mode = CreateMode.ofFlag(flag);
                if (mode == null) {
                    throw new MalformedPacketException("Unknown create mode " + flag);
                }
                yield new Command.Create(
                        path, data, acl, mode, type == CREATE_TTL ? in.readLong() : Command.Create.NO_TTL);
            }
            case DELETE -> new Command.Delete(in.readString(), in.readInt());
            case SET_DATA -> new Command.SetData(in.readString(), in.readNullableBytes(), in.readInt());
            case CHECK -> new Command.Check(in.readString(), in.readInt());
            case CHECK_NOT_EXISTS -> new Command.CheckNotExists(in.readString(), in.readInt());
            case CREATE_IF_NOT_EXISTS -> {
                int inner = in.readByte();
                if (inner != CREATE && inner != CREATE_TTL) {
                    throw new MalformedPacketException("Command type " + inner + " is not a create");
                }
                yield new Command.CreateIfNotExists((Command.Create) readOp(inner, in));
            }
            case REMOVE_RECURSIVE -> new Command.RemoveRecursive(in.readString(), in.readInt());
            default -> throw new MalformedPacketException("Unknown command type " + type);
        };
    }
}
