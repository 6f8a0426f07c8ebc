package dev.quorate.ensemble.wire;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AddWatchMode;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.ChildFilter;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Request.ReplyShape;
import dev.quorate.ensemble.tree.model.WatcherType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Decodes the bodies of client requests. Trailing bytes are ignored, as in ZooKeeper. */
final class RequestReader {
    /** The header, an empty path and the watch flag. */
    private static final int MIN_READ_BYTES = 9 + 4 + 1;

    /** The heap of an operation of a multi, without its path, data and ACL. */
    private static final int OPERATION_BYTES = 56;

    private RequestReader() {}

    static Request read(int opcode, ByteReader in, int maxReads) {
        try {
            return opcode == OpCode.MULTI_READ ? multiRead(in, maxReads) : body(opcode, in);
        } catch (MalformedPacketException e) {
            return new Request.Malformed(ErrorCode.MARSHALLING_ERROR, "Opcode " + opcode + ": " + e.getMessage());
        }
    }

    private static Request body(int opcode, ByteReader in) throws MalformedPacketException {
        return switch (opcode) {
            case OpCode.CREATE, OpCode.CREATE2, OpCode.CREATE_CONTAINER, OpCode.CREATE_TTL -> {
                Command.Create create = create(opcode, in);
                yield create == null
                        ? new Request.Malformed(ErrorCode.BAD_ARGUMENTS, "Unknown create mode")
                        : new Request.Write(containerOnlyByOpcode(opcode, create), shape(opcode));
            }
            case OpCode.DELETE,
                    OpCode.SET_DATA,
                    OpCode.CHECK_NOT_EXISTS,
                    OpCode.CREATE_IF_NOT_EXISTS,
                    OpCode.REMOVE_RECURSIVE -> new Request.Write(op(opcode, in), ReplyShape.PLAIN);
            case OpCode.SET_ACL ->
                new Request.Write(
                        new Command.SetAcl(in.readString(), in.readNullableAcl(), in.readInt()), ReplyShape.PLAIN);
            case OpCode.RECONFIG ->
                new Request.Write(
                        new Command.Reconfig(
                                in.readNullableString(), in.readNullableString(), in.readStringOrNull(), in.readLong()),
                        ReplyShape.PLAIN);
            case OpCode.MULTI -> multi(in);
            case OpCode.EXISTS -> new Request.Exists(in.readString(), in.readBoolean());
            case OpCode.GET_DATA -> new Request.GetData(in.readString(), in.readBoolean());
            case OpCode.GET_CHILDREN -> new Request.GetChildren(in.readString(), in.readBoolean(), false);
            case OpCode.GET_CHILDREN2 -> new Request.GetChildren(in.readString(), in.readBoolean(), true);
            case OpCode.FILTERED_LIST ->
                new Request.GetChildren(in.readString(), in.readBoolean(), true, childFilter(in));
            case OpCode.GET_ACL -> new Request.GetAcl(in.readString());
            case OpCode.SYNC -> new Request.Sync(in.readString());
            case OpCode.PING -> new Request.Ping();
            case OpCode.CLOSE_SESSION -> new Request.CloseSession();
            case OpCode.AUTH -> new Request.Auth(in.readInt(), in.readString(), in.readNullableBytes());
            case OpCode.SASL -> new Request.Sasl(Objects.requireNonNullElse(in.readNullableBytes(), Bytes.utf8("")));
            case OpCode.WHO_AM_I -> new Request.WhoAmI();
            case OpCode.GET_EPHEMERALS -> new Request.GetEphemerals(in.readNullableString());
            case OpCode.GET_ALL_CHILDREN_NUMBER -> new Request.GetAllChildrenNumber(in.readString());
            case OpCode.SET_WATCHES ->
                new Request.SetWatches(
                        in.readLong(), in.readStrings(), in.readStrings(), in.readStrings(), List.of(), List.of());
            case OpCode.SET_WATCHES2 ->
                new Request.SetWatches(
                        in.readLong(),
                        in.readStrings(),
                        in.readStrings(),
                        in.readStrings(),
                        in.readStrings(),
                        in.readStrings());
            case OpCode.ADD_WATCH -> new Request.AddWatch(in.readString(), addWatchMode(in));
            case OpCode.REMOVE_WATCHES -> new Request.RemoveWatches(in.readString(), watcherType(in));
            case OpCode.CHECK_WATCHES -> new Request.CheckWatches(in.readString(), watcherType(in));
            default -> new Request.Unknown(opcode);
        };
    }

    private static Request multi(ByteReader in) throws MalformedPacketException {
        List<Command.Op> ops = new ArrayList<>();
        List<ReplyShape> shapes = new ArrayList<>();
        for (int opcode = multiHeader(in); opcode != OpCode.ERROR; opcode = multiHeader(in)) {
            ops.add(op(opcode, in));
            shapes.add(shape(opcode));
            in.countObjects(OPERATION_BYTES);
        }
        return new Request.WriteMulti(new Command.Multi(ops), shapes);
    }

    private static Request multiRead(ByteReader in, int maxReads) throws MalformedPacketException {
        int[] positions = new int[Math.min(in.remaining() / MIN_READ_BYTES, maxReads)];
        int count = 0;
        boolean keeperDialect = false;
        int position = in.position();
        for (int opcode = skipRead(in); opcode != OpCode.ERROR; opcode = skipRead(in)) {
            if (count == maxReads) {
                throw new MultiReadTooLargeException(maxReads + " operations");
            }
            keeperDialect |= opcode == OpCode.EXISTS || opcode == OpCode.FILTERED_LIST;
            positions[count++] = position;
            position = in.position();
        }
        return new Request.MultiRead(in.listAt(Arrays.copyOf(positions, count), RequestReader::readOp), keeperDialect);
    }

    /** Checks one operation of a multiRead. Returns its opcode, or ERROR after the last operation. */
    private static int skipRead(ByteReader in) throws MalformedPacketException {
        int opcode = multiHeader(in);
        switch (opcode) {
            case OpCode.ERROR -> {}
            case OpCode.GET_DATA, OpCode.GET_CHILDREN, OpCode.EXISTS, OpCode.FILTERED_LIST -> {
                in.skipString();
                in.readBoolean();
                if (opcode == OpCode.FILTERED_LIST) {
                    childFilter(in);
                }
            }
            default -> throw new MalformedPacketException("Opcode " + opcode + " is not allowed in a multiRead");
        }
        return opcode;
    }

    private static Request.ReadOp readOp(ByteReader in) throws MalformedPacketException {
        return (Request.ReadOp) body(multiHeader(in), in);
    }

    private static ChildFilter childFilter(ByteReader in) throws MalformedPacketException {
        byte type = in.readByte();
        return switch (type) {
            case 0 -> ChildFilter.ALL;
            case 1 -> ChildFilter.PERSISTENT;
            case 2 -> ChildFilter.EPHEMERAL;
            default -> throw new MalformedPacketException("Unknown list type " + type);
        };
    }

    /** Reads a multi header. Returns the next operation's opcode, or ERROR after the last operation. */
    private static int multiHeader(ByteReader in) throws MalformedPacketException {
        int opcode = in.readInt();
        boolean done = in.readBoolean();
        in.readInt();
        if (!done && opcode == OpCode.ERROR) {
            throw new MalformedPacketException("An operation in a multi has no opcode");
        }
        return done ? OpCode.ERROR : opcode;
    }

    private static Command.Op op(int opcode, ByteReader in) throws MalformedPacketException {
        return switch (opcode) {
            case OpCode.CREATE,
                    OpCode.CREATE2,
                    OpCode.CREATE_CONTAINER,
                    OpCode.CREATE_TTL,
                    OpCode.CREATE_IF_NOT_EXISTS -> {
                Command.Create create = create(opcode, in);
                if (create == null) {
                    throw new MalformedPacketException("Unknown create mode");
                }
                yield opcode == OpCode.CREATE_IF_NOT_EXISTS ? new Command.CreateIfNotExists(create) : create;
            }
            case OpCode.DELETE -> new Command.Delete(in.readString(), in.readInt());
            case OpCode.SET_DATA -> new Command.SetData(in.readString(), in.readNullableBytes(), in.readInt());
            case OpCode.CHECK -> new Command.Check(in.readString(), in.readInt());
            case OpCode.CHECK_NOT_EXISTS -> new Command.CheckNotExists(in.readString(), in.readInt());
            case OpCode.REMOVE_RECURSIVE -> new Command.RemoveRecursive(in.readString(), in.readInt());
            default -> throw new MalformedPacketException("Opcode " + opcode + " is not allowed in a multi");
        };
    }

    /** Returns null if the create mode is unknown. */
    private static Command.@Nullable Create create(int opcode, ByteReader in) throws MalformedPacketException {
        String path = in.readString();
        Bytes data = in.readNullableBytes();
        List<Acl> acl = in.readNullableAcl();
        CreateMode mode = CreateMode.ofFlag(in.readInt());
        long ttlMs = opcode == OpCode.CREATE_TTL ? in.readLong() : -1;
        return mode == null ? null : new Command.Create(path, data, acl, mode, ttlMs(mode, ttlMs));
    }

    /** Outside a multi, ZooKeeper makes a container only for createContainer. Otherwise the znode is never reaped. */
    private static Command.Create containerOnlyByOpcode(int opcode, Command.Create create) {
        return create.mode() == CreateMode.CONTAINER && opcode != OpCode.CREATE_CONTAINER
                ? new Command.Create(create.path(), create.data(), create.acl(), CreateMode.PERSISTENT, create.ttlMs())
                : create;
    }

    /** On the wire, a TTL mode needs a positive TTL, and any other mode a negative one. */
    private static long ttlMs(CreateMode mode, long requestedMs) {
        if (mode.hasTtl()) {
            return requestedMs > 0 ? requestedMs : Command.Create.INVALID_TTL;
        }
        return requestedMs < 0 ? Command.Create.NO_TTL : Command.Create.INVALID_TTL;
    }

    private static ReplyShape shape(int opcode) {
        return switch (opcode) {
            case OpCode.CREATE2, OpCode.CREATE_CONTAINER, OpCode.CREATE_TTL -> ReplyShape.WITH_STAT;
            default -> ReplyShape.PLAIN;
        };
    }

    private static AddWatchMode addWatchMode(ByteReader in) throws MalformedPacketException {
        int mode = in.readInt();
        return switch (mode) {
            case 0 -> AddWatchMode.PERSISTENT;
            case 1 -> AddWatchMode.PERSISTENT_RECURSIVE;
            default -> throw new MalformedPacketException("Unknown addWatch mode " + mode);
        };
    }

    private static WatcherType watcherType(ByteReader in) throws MalformedPacketException {
        int code = in.readInt();
        WatcherType type = WatcherType.of(code);
        if (type == null) {
            throw new MalformedPacketException("Unknown watcher type " + code);
        }
        return type;
    }
}
