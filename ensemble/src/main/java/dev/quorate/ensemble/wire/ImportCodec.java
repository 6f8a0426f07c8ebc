package dev.quorate.ensemble.wire;

import dev.quorate.ensemble.tree.model.ImportChange;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes a batch of {@link ImportChange}s for a live migration from Apache ZooKeeper, in the primitive
 * types of {@link ByteWriter}.
 *
 * <pre>
 * batch  = list of change
 * change = type 1, and the fields of its record in their order
 * </pre>
 */
public final class ImportCodec {
    private static final int PUT_ZNODE = 1;
    private static final int PUT_CHILD_COUNTERS = 2;
    private static final int REMOVE_ZNODE = 3;
    private static final int PUT_SESSION = 4;
    private static final int REMOVE_SESSION = 5;
    private static final int MIN_CHANGE_BYTES = 5;
    private static final int CHANGE_OBJECT_BYTES = 32;

    private ImportCodec() {}

    public static byte[] encode(List<ImportChange> changes) {
        var out = new ByteWriter(256);
        write(out, changes);
        return out.toArray();
    }

    /**
     * The data of the znodes are views of {@code bytes}.
     *
     * @param maxObjectBytes the heap that the changes may take beside those
     */
    public static List<ImportChange> decode(byte[] bytes, long maxObjectBytes) throws MalformedPacketException {
        var in = new ByteReader(bytes, 0, bytes.length);
        in.limitObjects(maxObjectBytes);
        List<ImportChange> changes = read(in);
        if (in.remaining() > 0) {
            throw new MalformedPacketException(in.remaining() + " bytes follow the last change");
        }
        return changes;
    }

    static void write(ByteWriter out, List<ImportChange> changes) {
        out.writeInt(changes.size());
        for (ImportChange change : changes) {
            switch (change) {
                case ImportChange.PutZnode znode -> {
                    out.writeByte(PUT_ZNODE);
                    out.writeString(znode.path());
                    ZnodeCodec.write(znode.state(), false, out);
                }
                case ImportChange.PutChildCounters counters -> {
                    out.writeByte(PUT_CHILD_COUNTERS);
                    out.writeString(counters.path());
                    out.writeInt(counters.createdChildren());
                    out.writeLong(counters.pzxid());
                }
                case ImportChange.RemoveZnode remove -> {
                    out.writeByte(REMOVE_ZNODE);
                    out.writeString(remove.path());
                }
                case ImportChange.PutSession session -> {
                    out.writeByte(PUT_SESSION);
                    out.writeLong(session.id());
                    out.writeInt(session.timeoutMs());
                }
                case ImportChange.RemoveSession remove -> {
                    out.writeByte(REMOVE_SESSION);
                    out.writeLong(remove.id());
                }
            }
        }
    }

    static List<ImportChange> read(ByteReader in) throws MalformedPacketException {
        int count = in.readCount(MIN_CHANGE_BYTES);
        var changes = new ArrayList<ImportChange>(count);
        for (int i = 0; i < count; i++) {
            changes.add(readChange(in));
            in.countObjects(CHANGE_OBJECT_BYTES);
            in.checkObjects();
        }
        return changes;
    }

    private static ImportChange readChange(ByteReader in) throws MalformedPacketException {
        int type = in.readByte();
        return switch (type) {
            case PUT_ZNODE -> new ImportChange.PutZnode(in.readString(), ZnodeCodec.read(false, 0, in));
            case PUT_CHILD_COUNTERS -> new ImportChange.PutChildCounters(in.readString(), in.readInt(), in.readLong());
            case REMOVE_ZNODE -> new ImportChange.RemoveZnode(in.readString());
            case PUT_SESSION -> new ImportChange.PutSession(in.readLong(), in.readInt());
            case REMOVE_SESSION -> new ImportChange.RemoveSession(in.readLong());
            default -> throw new MalformedPacketException("Unknown type " + type + " of an imported change");
        };
    }
}
